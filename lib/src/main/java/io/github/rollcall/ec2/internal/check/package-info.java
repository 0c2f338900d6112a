/** Checks the instance metadata service. */
package io.github.rollcall.ec2.internal.check;

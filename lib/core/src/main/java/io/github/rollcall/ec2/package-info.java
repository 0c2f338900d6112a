/** Reads the identity of this instance from the EC2 instance metadata service. */
package io.github.rollcall.ec2;

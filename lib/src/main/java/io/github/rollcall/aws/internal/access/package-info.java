/** Gives the library access to the settings behind a set of AWS clients. */
package io.github.rollcall.aws.internal.access;

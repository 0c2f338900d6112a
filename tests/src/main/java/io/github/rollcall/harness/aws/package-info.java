/** A stand-in for AWS that has its request limits, delays and intermediate states. */
package io.github.rollcall.harness.aws;

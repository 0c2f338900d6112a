/** Checks the AWS identity, and tests IAM permissions with requests that have no effect. */
package io.github.rollcall.aws.internal.check;

/** Reads the variables and files that configure calls to AWS, and selects, obtains and renews the credentials. */
package io.github.rollcall.aws.internal.credentials;

/** Selects, obtains and renews AWS credentials. */
package io.github.rollcall.aws.internal.credentials;

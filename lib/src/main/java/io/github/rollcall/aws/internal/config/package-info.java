/** Reads the variables and files that configure calls to AWS. */
package io.github.rollcall.aws.internal.config;

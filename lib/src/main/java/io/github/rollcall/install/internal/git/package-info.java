/** Runs git and interprets the addresses of repositories. */
package io.github.rollcall.install.internal.git;

/** Runs the checks of {@code --check} and prints their report. */
package io.github.rollcall.check.internal;

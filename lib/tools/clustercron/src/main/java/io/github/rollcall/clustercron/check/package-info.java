/**
 * Decides what {@code --check} reports about a job's fleet, command and time zone. The packages {@code store} and
 * {@code protection} have their own checks.
 */
package io.github.rollcall.clustercron.check;

/** Finds out what the words of a job's command mean: its programs, its shell syntax, and where its work runs. */
package io.github.rollcall.clustercron.internal.command;

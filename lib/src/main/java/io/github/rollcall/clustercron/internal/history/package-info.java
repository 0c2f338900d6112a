/** The records of a job's runs, the states that follow from them, and their output formats. */
package io.github.rollcall.clustercron.internal.history;

/** The interface of a job store, and the steps of a run that uses one. */
package io.github.rollcall.clustercron.internal.store;

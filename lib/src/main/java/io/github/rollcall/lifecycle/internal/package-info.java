/** The clock and the threads on which an instance's lifecycle runs. */
package io.github.rollcall.lifecycle.internal;

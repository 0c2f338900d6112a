/** The one sequence by which an instance enters and leaves service, its ports, and the checks of hooks and notices. */
package io.github.rollcall.lifecycle.internal;

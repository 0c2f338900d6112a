/** The one sequence by which an instance enters and leaves service, and the ports that the tools implement for it. */
package io.github.rollcall.lifecycle.internal.sequence;

/** The parts of clustercron that other packages of the library use. */
package io.github.rollcall.clustercron.internal;

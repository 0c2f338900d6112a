/** Implements {@code --check} for the daemon and for {@code announce}. */
package io.github.rollcall.lbmanager.check;

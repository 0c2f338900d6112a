/**
 * Implements {@code --check}, which only reads. {@code DaemonCheck} lists the checks of the daemon, and {@code
 * AnnounceCheck} those of {@code announce}.
 */
package io.github.rollcall.lbmanager.check;

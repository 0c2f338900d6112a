/** The options with which a tool tests its set-up instead of running. */
package io.github.rollcall.check;

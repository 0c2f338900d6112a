/** Takes members out of service for a script, remembers them, and puts them back. */
package io.github.rollcall.script.internal.traffic;

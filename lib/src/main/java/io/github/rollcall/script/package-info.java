/** The entry point for operators' scripts and for JShell. */
package io.github.rollcall.script;

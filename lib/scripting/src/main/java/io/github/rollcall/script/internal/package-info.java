/** Connects the entry point for scripts to AWS, etcd, notices, commands and clustercron's jobs. */
package io.github.rollcall.script.internal;

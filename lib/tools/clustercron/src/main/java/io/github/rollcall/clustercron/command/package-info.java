/** One run of a job on this node: its slot, its command, its processes and its pings. */
package io.github.rollcall.clustercron.command;

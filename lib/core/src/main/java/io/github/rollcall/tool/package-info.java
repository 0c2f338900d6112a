/** What it means to run a tool: options, exit codes, logging, durations, retries, tables. Uses nothing else of ours. */
package io.github.rollcall.tool;

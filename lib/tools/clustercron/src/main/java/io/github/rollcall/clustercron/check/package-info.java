/** The checks of a job's fleet, command and time zone. */
package io.github.rollcall.clustercron.check;

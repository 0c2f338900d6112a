/** Reports runs to a monitoring service. */
package io.github.rollcall.clustercron.internal.ping;

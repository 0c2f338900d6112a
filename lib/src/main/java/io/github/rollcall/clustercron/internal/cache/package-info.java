/** The settings of the health cache, and the rule for files that it trusts. */
package io.github.rollcall.clustercron.internal.cache;

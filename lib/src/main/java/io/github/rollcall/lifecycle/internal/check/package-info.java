/** Checks lifecycle hooks and the notices of the metadata service. */
package io.github.rollcall.lifecycle.internal.check;

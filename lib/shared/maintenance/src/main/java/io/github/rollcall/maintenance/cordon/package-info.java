/** Writes, renews and deletes the cordons of a script. {@code TakeoverRule} decides which earlier cordons a new one replaces. */
package io.github.rollcall.maintenance.cordon;

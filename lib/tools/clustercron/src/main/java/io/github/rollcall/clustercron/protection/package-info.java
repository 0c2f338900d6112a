/**
 * Protects this instance from scale-in during a run. {@code ScaleInProtection} decides when the protection is set and
 * removed.
 */
package io.github.rollcall.clustercron.protection;

/** Prepares JBang catalogs, their git branches and the earlier releases that they include. */
package io.github.rollcall.install.internal.catalog;

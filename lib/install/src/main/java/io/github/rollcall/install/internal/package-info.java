/** The parts of an installation or a publication: git, the catalog, the contents of a bundle, and the training plan. */
package io.github.rollcall.install.internal;

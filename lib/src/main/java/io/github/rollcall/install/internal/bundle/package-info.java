/** Describes the libraries and the maintainer of a bundle or a Debian package. */
package io.github.rollcall.install.internal.bundle;

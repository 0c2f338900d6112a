/** Installs, bundles and publishes the tools. */
package io.github.rollcall.install;

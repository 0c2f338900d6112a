/**
 * Installs, bundles and publishes the tools.
 *
 * <p>Safety rules, with their classes and tests:
 *
 * <p>A later publication never replaces a file that user data requests: {@code InstallerScript}, and {@code .github/release}
 * for a release. Tested by {@code InstallerScriptTest}, {@code ReleaseFilesTest}.
 */
package io.github.rollcall.install;

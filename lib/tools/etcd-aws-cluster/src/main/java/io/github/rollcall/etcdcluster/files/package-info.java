/**
 * Reads a member's data directory without etcd, and writes the output file. {@code DataDirectory} decides whether a
 * node has data, and whose data it is. {@code PackageData} protects the keys of Debian's etcd.
 */
package io.github.rollcall.etcdcluster.files;

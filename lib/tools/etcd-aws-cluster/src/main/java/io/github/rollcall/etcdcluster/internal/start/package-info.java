/** What a node observes, decides, runs and writes before etcd starts, including a restore and its drill. */
package io.github.rollcall.etcdcluster.internal.start;

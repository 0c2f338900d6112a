/** Reads long streams of responses from etcd. */
package io.github.rollcall.etcd.internal.stream;

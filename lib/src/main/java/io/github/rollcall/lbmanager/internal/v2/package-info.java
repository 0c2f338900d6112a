/** Reads keys through etcd's v2 API and mirrors them in its v3 API. */
package io.github.rollcall.lbmanager.internal.v2;

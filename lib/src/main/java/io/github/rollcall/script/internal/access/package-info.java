/** Connects the scripts' entry point to load balancers, etcd and the metadata service. */
package io.github.rollcall.script.internal.access;

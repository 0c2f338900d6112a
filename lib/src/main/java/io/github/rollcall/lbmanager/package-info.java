/** The commands of lbmanager, which synchronizes the members of load balancers with keys in etcd. */
package io.github.rollcall.lbmanager;

/** Names etcd's alarms. */
package io.github.rollcall.etcd.internal.alarm;

/**
 * Imports keys from etcd's v2 API. {@code V2Plan} decides which keys are copied or deleted, and {@code V2Mirror}
 * writes them.
 */
package io.github.rollcall.lbmanager.v2;

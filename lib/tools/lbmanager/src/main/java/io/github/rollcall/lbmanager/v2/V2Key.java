package io.github.rollcall.lbmanager.v2;

import org.jspecify.annotations.NullMarked;

/**
 * A key in etcd's v2 API.
 *
 * @param name the key below the configuration's path
 * @param index the index at which the key was last set. A refresh of the TTL does not change it.
 * @param expires true if the key has a TTL
 * @param directory the innermost directory of the key that does not expire
 */
@NullMarked
public record V2Key(String name, String value, long index, boolean expires, V2Directory directory) {}

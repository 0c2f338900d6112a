#!/bin/sh
# Starts etcd-presence in a container. On a bridge network, 127.0.0.1 is the container itself, so the default endpoints
# also include the Docker host: etcd's client port, and port 4001, which etcd-container-presence used.

# Prints the default gateway if it is reached through a veth device. With --network host, the gateway is a router.
docker_host() {
  while read -r device destination gateway _; do
    [ "$destination" = 00000000 ] || continue
    read -r index <"/sys/class/net/$device/ifindex" && read -r peer <"/sys/class/net/$device/iflink" || return
    [ "$index" != "$peer" ] || return
    # The kernel prints the address in hexadecimal, in the byte order of amd64 and arm64.
    address=$((0x$gateway))
    echo "$((address & 255)).$((address >> 8 & 255)).$((address >> 16 & 255)).$((address >> 24 & 255))"
    return
  done </proc/net/route
}

if [ -z "${ETCDCTL_ENDPOINTS:-}${ETCD_HOST:-}" ] && host=$(docker_host 2>/dev/null) && [ -n "$host" ]; then
  export ETCDCTL_ENDPOINTS="http://127.0.0.1:2379,http://$host:2379,http://$host:4001"
fi
exec /bin/etcd-presence "$@"

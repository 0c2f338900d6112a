# Builds an image from a bundle on an empty base. The image has the bundle, a shell for its launcher, the programs that the
# tools call, and the C libraries that they load. Only the base of the first stage is downloaded.
#   ./jbang install --bundle site/bundles etcd-presence
#   docker build -t etcd-presence --build-arg BUNDLE=etcd-presence-VERSION-linux-amd64 -f examples/docker/Dockerfile site/bundles
#   docker run etcd-presence --help
# BASE must have the bundle's architecture, and a C library at least as new as that of the machine that made the bundle.
# For clustercron and elb-presence, BASE must also have /usr/bin/setsid. Otherwise every command exits with 126.
ARG BASE=debian:stable-slim
FROM ${BASE} AS parts
ARG BUNDLE
ADD ${BUNDLE}.tar.gz /image/opt/
WORKDIR /image
# Backups are staged in /var/tmp. A new volume that is mounted there gets the folder's mode, so every user can write to it.
# --verify-backup deletes its copy of the data with rm. The guard of clustercron's --no-overlap waits with sleep.
RUN set -e; mkdir bin etc run var; mkdir -m 1777 tmp var/tmp; \
    cp -L /bin/sh /bin/readlink bin/; \
    for name in base64 rm sleep; do \
      for program in /bin/$name /usr/bin/$name; do [ ! -f $program ] || cp -L $program bin/; done; \
    done; \
    [ ! -f /usr/bin/setsid ] || cp -L --parents /usr/bin/setsid .; \
    for part in bin/* usr/bin/* opt/*/lib/runtime/bin/java opt/*/lib/runtime/lib/*.so opt/*/lib/runtime/lib/server/*.so; do \
      LD_LIBRARY_PATH=$(echo opt/*/lib/runtime/lib/server) $(echo /lib*/ld-linux*.so.*) --list "$part" || true; \
    done | sed -n 's/.*\(=> \|^\t\)\(\/[^ ]*\) (.*/\2/p' | sort -u | while read -r library; do \
      case $library in *opt/*) ;; *) cp -L --parents "$library" . ;; esac; \
    done; \
    for loader in /lib*/ld-linux*.so.*; do cp -L --parents "$loader" .; done; \
    for command in opt/*/bin/*; do ln -s "../$command" bin/; done
# Docker's socket can be mounted at /run/docker.sock or at /var/run/docker.sock. Only root may use it, so etcd-presence runs
# as root. All other tools run as user 65534.
RUN set -e; ln -s ../run var/run; tool=${BUNDLE%%-[0-9]*}; \
    if [ "$tool" = etcd-presence ]; then id=0; else id=65534; fi; \
    echo "rollcall:x:$id:$id::/:/bin/sh" > etc/passwd; echo "rollcall:x:$id:" > etc/group; \
    if [ -f opt/*/lib/docker-entrypoint ]; then ln -s opt/*/lib/docker-entrypoint tool; else ln -s "bin/$tool" tool; fi

FROM scratch
COPY --from=parts /image /
ENV PATH=/bin LANG=C.UTF-8
# Kubernetes' runAsNonRoot needs a numeric user: build with --build-arg RUN_AS=65534:65534.
ARG RUN_AS=rollcall
USER ${RUN_AS}
ENTRYPOINT ["/tool"]

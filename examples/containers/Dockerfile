# A host with a Docker engine and swarm. The context is the top folder of the repository.
FROM debian:13 AS host
RUN apt-get update && apt-get install -y --no-install-recommends \
        docker.io docker-cli iproute2 iptables openjdk-25-jre-headless \
        busybox ca-certificates curl less man-db procps

FROM host AS build
RUN apt-get install -y --no-install-recommends make openjdk-25-jdk-headless
COPY Makefile /swarm/
COPY man /swarm/man
COPY src /swarm/src
# Git for Windows may have changed the ends of lines.
RUN find /swarm -type f -exec sed -i 's/\r$//' {} + && make -C /swarm

FROM host
COPY --from=build /swarm/swarm.jar /tmp/
# Adds the command `swarm`, the manual, and the class caches with which it starts faster.
RUN java -jar /tmp/swarm.jar install && rm /tmp/swarm.jar
COPY examples/image.sh /usr/local/lib/
COPY examples/stack.yml /root/
COPY --chmod=755 examples/containers/entrypoint.sh /usr/local/bin/entrypoint
COPY --chmod=755 examples/containers/form.sh /usr/local/bin/form-swarm
WORKDIR /root
# With `container`, the engine loads no AppArmor profile into the kernel that it shares.
ENV container=docker SWARM_HOST=unix:///run/docker.sock
HEALTHCHECK --start-period=5m --start-interval=1s --interval=1h CMD test -e /run/booted
ENTRYPOINT ["entrypoint"]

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
RUN for tool in vi ping wget ifconfig; do ln -s /usr/bin/busybox /usr/local/bin/$tool; done
COPY examples/image.sh /usr/local/lib/
COPY examples/stack.yml /root/
COPY examples/containers/entrypoint.sh /usr/local/bin/entrypoint
COPY examples/containers/form.sh /usr/local/bin/form-swarm
# A checkout may lack the modes, and without buildx COPY cannot set them.
RUN chmod 755 /usr/local/bin/entrypoint /usr/local/bin/form-swarm
WORKDIR /root
# With `container`, the engine loads no AppArmor profile into the kernel that it shares.
ENV container=docker SWARM_HOST=unix:///run/docker.sock
# No registry has this tag, so no node pulls it.
RUN sed -i 's/IMAGE:-busybox}/IMAGE:-busybox:lab}/' stack.yml
# Podman ignores a separate interval for the start.
HEALTHCHECK --start-period=5m --interval=5s CMD test -e /run/booted
ENTRYPOINT ["entrypoint"]

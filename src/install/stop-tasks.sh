#!/bin/sh
# stop-tasks.sh: for swarm-tasks.service. If the host is shutting down, stops all tasks at once,
# each with its own stop signal and grace period.
[ "$(systemctl is-system-running)" = stopping ] || exit 0
systemctl --quiet is-active docker.service || exit 0
# The engine's socket after `swarm docker-socket on`.
moved=/run/docker-engine.sock
[ -n "${DOCKER_HOST:-}" ] || [ ! -S $moved ] || export DOCKER_HOST=unix://$moved
case ${DOCKER_HOST:-unix:} in
# The client stops at most 50 containers at a time.
unix:*) timeout 30 docker ps -q --filter label=io.swarm.owner | xargs -r -n 50 -P 0 docker stop ;;
esac

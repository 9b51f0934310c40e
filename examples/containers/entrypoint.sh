#!/bin/bash
# The first process of a node. It runs the engine and swarm's daemon, and ends when either does.
set -eu
engine='' daemon=''

# The engine stops first, and gives each task its grace period. In the other order, the managers
# would take the stop for a restart of the daemon alone, and would not replace the tasks at once.
shut_down() {
    trap '' TERM INT
    for pid in $engine $daemon; do
        if kill "$pid" 2>/dev/null; then wait "$pid" || true; fi
    done
}
trap shut_down EXIT
trap 'exit 0' TERM INT

# Waits until process $1 answers on socket $2. Fails if it has ended.
await() {
    until curl -fs -o /dev/null --unix-socket "$2" http://localhost/_ping; do
        kill -0 "$1"
        sleep 0.2
    done
}

# Control groups of version 1 nest as they are. In version 2, only a group without processes can
# pass its controllers on. A health check may enter the group meanwhile, so this is repeated.
groups=/sys/fs/cgroup
if [ -e $groups/cgroup.controllers ]; then
    mkdir -p $groups/init
    until
        xargs -n 1 < $groups/cgroup.procs > $groups/init/cgroup.procs 2>/dev/null || true
        sed 's/[^ ]\+/+&/g' $groups/cgroup.controllers > $groups/cgroup.subtree_control
    do sleep 0.2; done
fi

# The state of both daemons is on the node's volume. Mounts propagate, as they do under systemd.
for state in docker swarm; do
    mkdir -p /disk/$state /var/lib/$state
    mount --bind /disk/$state /var/lib/$state
done
mount --make-rshared /

export DOCKER_HOST=unix:///run/docker-engine.sock
dockerd --host $DOCKER_HOST --log-level warn &
engine=$!
await $engine /run/docker-engine.sock

# The first node makes the image for all. With one id everywhere, no task waits for a registry.
flock /shared sh -ec '[ ! -e /shared/busybox.tar ] || exit 0
    sh /usr/local/lib/image.sh
    docker tag busybox:lab busybox
    docker save --output /shared/busybox.tar busybox:lab busybox:latest'
docker image inspect busybox:lab >/dev/null 2>&1 || docker load --quiet --input /shared/busybox.tar

# The daemon takes Docker's place. Its socket is on the volume of all nodes, for form-swarm.
ln -sf "/shared/$HOSTNAME.sock" /run/docker.sock
swarm daemon --host "unix:///shared/$HOSTNAME.sock" &
daemon=$!
await $daemon /run/docker.sock

touch /run/booted
wait -n $engine $daemon

#!/bin/sh
# Two hosts and a router with a NAT between them, for the lesson "Behind a NAT". Needs root, dockerd,
# iptables and busybox.
#
#     nat.sh up                     start the machines; cloud and home each get a Docker engine
#     nat.sh on HOST COMMAND...     run a command, such as swarm or docker, on cloud, router or home
#     nat.sh down                   stop everything and remove its files
#
#     cloud 203.0.113.1 ---- 203.0.113.2 router 192.168.1.1 ---- 192.168.1.2 home
#
# Each machine is a network namespace. None is connected to the network of this machine.
set -eu

top=$(cd "$(dirname "$0")/.." && pwd)
dir=/run/swarm-nat
if [ -z "${JAVA:-}" ]; then
    # shellcheck source=src/install/jdk.sh
    . "$top/src/install/jdk.sh" || exit 1
    JAVA=$JDK/bin/java
fi

on() {
    host=$1
    shift
    case ${2:-} in init | join-token) suggested=HOST ;; *) suggested=$host ;; esac
    [ "$1" != swarm ] ||
        { shift; set -- "$JAVA" "-Dswarm.program=$0 on $suggested swarm" -jar "$top/swarm.jar" "$@"; }
    DOCKER_HOST=unix://$dir/$host/docker.sock SWARM_HOST=unix://$dir/$host/swarm.sock \
        SWARM_DATA_DIR=$dir/$host/state SWARM_HOSTNAME=$host \
        nsenter "--net=/run/netns/swarm-$host" "$@"
}

# Connects host $1, at address $2, to the router, at address $3.
cable() {
    on router ip link add "to-$1" up type veth peer name eth0 netns "swarm-$1"
    on router ip address add "$3/24" dev "to-$1"
    on "$1" ip address add "$2/24" dev eth0
    on "$1" ip link set eth0 up
    on "$1" ip route add default via "$3"
}

start_engine() {
    at=$dir/$1
    mkdir "$at"
    (
        exec >"$at/log" 2>&1 </dev/null
        on "$1" setsid dockerd --config-file "$dir/daemon.json" --data-root "$at/data" \
            --exec-root "$at/exec" --pidfile "$at/pid" --host "unix://$at/docker.sock" \
            --storage-driver vfs
    ) &
    until on "$1" docker version >/dev/null 2>&1; do
        kill -0 $! 2>/dev/null || { tail -n 3 "$at/log" >&2; exit 1; }
        sleep 0.2
    done
    on "$1" sh "$top/examples/image.sh" || { echo "the engine runs no containers" >&2; exit 1; }
}

up() {
    [ ! -e $dir ] || { echo "the machines run already; end them with nat.sh down" >&2; exit 1; }
    command -v busybox >/dev/null || { echo "install the package busybox" >&2; exit 1; }
    mkdir $dir
    mount -t tmpfs swarm-nat $dir    # /run may not allow programs
    echo '{}' >$dir/daemon.json
    for machine in cloud router home; do
        ip netns add swarm-$machine
        on $machine ip link set lo up
    done
    cable cloud 203.0.113.1 203.0.113.2
    cable home 192.168.1.2 192.168.1.1
    on router sh -c 'echo 1 >/proc/sys/net/ipv4/ip_forward'
    on router iptables -t nat -A POSTROUTING -o to-cloud -j MASQUERADE
    on router iptables -A FORWARD -i to-cloud -m conntrack --ctstate NEW -j DROP
    start_engine cloud
    start_engine home
    echo "cloud, router and home run"
}

down() {
    for machine in home cloud; do
        on $machine swarm leave --force || true
        on $machine swarm daemon --stop || true
        if pid=$(cat $dir/$machine/pid) && kill "$pid"; then
            while kill -0 "$pid"; do sleep 0.1; done
        fi
    done >/dev/null 2>&1
    for machine in cloud router home; do ip netns del swarm-$machine 2>/dev/null || true; done
    [ ! -e $dir ] || { umount -l $dir && rmdir $dir; }
}

[ "$(id -u)" -eq 0 ] || { echo "nat.sh needs root" >&2; exit 1; }
case ${1:-}:$# in
up:1 | down:1) "$1" ;;
on:[3-9] | on:??) "$@" ;;
*) sed -n '5,7s/^#//p' "$0" >&2; exit 2 ;;
esac

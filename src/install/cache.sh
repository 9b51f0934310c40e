#!/bin/sh
# cache.sh JAVA LIB: writes the class caches (JEP 483) next to the jar in LIB: daemon.aot for the
# daemon and swarm.aot for commands. Each is written by a run of the program itself, in a swarm of
# two nodes on loopback with a temporary directory. Without the caches everything works but starts
# slower, so no failure here is an error.
java=$1 lib=$2
rm -f "$lib/daemon.aot" "$lib/swarm.aot"
work=$(mktemp -d) || exit 0
trap 'rm -rf "$work"' EXIT
# After TERM the daemon would go on to write its cache.
trap 'kill -KILL $peer $! 2>/dev/null; exit 1' HUP INT TERM
peer='' cache=''

# run NODE WORD...: becomes swarm on a node. If `cache` has a name, the JVM writes it at its end.
# The caches get no machine code: it would be for this processor, and they may be used on another.
# They get no profiles either: each start would compile what this run has compiled.
run() {
    node=$work/$1
    shift
    exec "$java" -XX:+IgnoreUnrecognizedVMOptions -XX:+UseSerialGC -XX:TieredStopAtLevel=1 \
        -XX:-UsePerfData -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching \
        -XX:-AOTRecordTraining ${cache:+-Dswarm.training=true "-XX:AOTCacheOutput=$lib/$cache"} \
        -jar "$lib/swarm.jar" --engine none --data-dir "$node" --host "unix://$node.sock" "$@"
}

start() {
    run "$1" daemon &
    while [ ! -S "$work/$1.sock" ] && kill -0 $!; do sleep 0.1; done
}

# enter NODE WORD...: runs `init` or `join`, and sets `addr` to the node's address. Any free port
# will do: this host's own swarm may use the default one.
enter() {
    for port in 1237 2237 3237; do
        addr=127.0.0.1:$port$1
        (run "$@" --advertise-addr "$addr" --listen-addr "$addr") && return
    done
}

# form FIRST SECOND: makes both nodes the managers of a new swarm.
form() {
    enter "$1" init && enter "$2" join --token "$(run "$1" join-token --quiet manager)" "$addr"
}

# use NODE: gives everyday commands on a node. A manager's first ones then link little code. The
# nodes have no engine, so the task only waits.
use() {
    for words in 'network create --driver overlay cache' \
        'service create --detach --no-resolve-image --network cache --name cache none' \
        'service update --detach --label-add cache=1 cache' 'service ls' 'service ps cache' \
        'service logs cache' 'network ls'; do
        # shellcheck disable=SC2086 # they are words
        (run "$1" $words)
    done
}

exec >/dev/null 2>&1
start 2
peer=$!
cache=daemon.aot
start 1
cache=
# Node 1 plays both parts of a join, and of a request that a follower forwards.
form 2 1
use 1
(run 1 leave --force)
(run 2 leave --force)
form 1 2
use 2
(cache=swarm.aot && run 1 node ls ';' service ls ';' service ps cache ';' service logs cache \
    ';' service inspect cache ';' status)
(run 1 daemon --stop)
kill -KILL $peer
wait
# A cache is used only while it has the date of the jar.
touch -c -r "$lib/swarm.jar" "$lib/daemon.aot" "$lib/swarm.aot"

#!/bin/sh
# cache.sh JAVA LIB: writes the class caches (JEP 483) next to the jar in LIB: daemon.aot for the
# daemon and swarm.aot for commands. Each is written by a run of the program itself: the `init` of a
# swarm in a temporary directory, and commands there. Without the caches everything works but starts
# slower, so no failure here is an error.
java=$1 lib=$2
rm -f "$lib/daemon.aot" "$lib/swarm.aot"
work=$(mktemp -d) || exit 0
trap 'rm -rf "$work"' EXIT
# After TERM the daemon would go on to write its cache.
trap 'kill -KILL $! 2>/dev/null; exit 1' HUP INT TERM
set -- -jar "$lib/swarm.jar" --data-dir "$work/state" --host "unix://$work/socket"

# The caches get no machine code: it would be for this processor, and they may be used on another.
# They get no profiles either: each start would compile what this run has compiled.
run() {
    exec "$java" -XX:+IgnoreUnrecognizedVMOptions -XX:+UseSerialGC -XX:-UsePerfData \
        -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching -XX:-AOTRecordTraining \
        "$@" >/dev/null 2>&1
}

run "-XX:AOTCacheOutput=$lib/daemon.aot" "$@" daemon --engine none &
while [ ! -S "$work/socket" ] && kill -0 $! 2>/dev/null; do sleep 0.1; done
# Any free port will do: this host's own swarm may use the default one.
for port in 12377 22377 32377; do
    (run "$@" init --advertise-addr "127.0.0.1:$port" --listen-addr "127.0.0.1:$port") && break
done
# The node has no engine, so the task only waits. A manager's first service then loads no classes.
(run "$@" service create --detach --no-resolve-image --name cache none)
(run -Dswarm.training=true "-XX:AOTCacheOutput=$lib/swarm.aot" "$@" node ls)
(run "$@" daemon --stop)
wait
# A cache is used only while it has the date of the jar.
touch -c -r "$lib/swarm.jar" "$lib/daemon.aot" "$lib/swarm.aot"

#!/bin/sh
# caches.sh JAVA DIR: writes the class caches of the tests next to the jar in DIR. They are like those
# of src/install/cache.sh, but their daemon also joins, follows, leads and runs tasks. The tests start
# hundreds of daemons, which then find that code loaded and linked. Without caches they are only
# slower, so no failure here is an error.
java=$1 dir=$2
work=$(mktemp -d) || exit 0
trap 'rm -rf "$work"' EXIT

# on NODE WORD...: runs swarm on a node. If `cache` has a name, the JVM writes that cache at its end.
on() {
    node=$1
    shift
    timeout --foreground 300 "$java" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData \
        -XX:+UnlockDiagnosticVMOptions -XX:-AOTRecordTraining \
        ${cache:+"-XX:AOTCacheOutput=$dir/$cache"} -jar "$dir/swarm.jar" --engine process \
        --data-dir "$work/$node" --host "unix://$work/$node.sock" --hostname "n$node" "$@"
}

start() {
    on "$1" daemon &
    while [ ! -S "$work/$1.sock" ] && kill -0 $!; do sleep 0.1; done
}

# Lets node $1 join node $2 as a manager.
enter() {
    on "$1" join --token "$(on "$2" join-token --quiet manager)" \
        --advertise-addr "127.0.0.$1:12377" "127.0.0.$2:12377"
}

exec >"$dir/log" 2>&1
cache=daemon.aot && start 1
cache= && start 2
on 2 init --advertise-addr 127.0.0.2:12377
enter 1 2
on 1 node demote n2
on 2 leave --force
on 1 leave --force
on 1 init --advertise-addr 127.0.0.1:12377
enter 2 1
(cache=swarm.aot && on 1 service create --name web --replicas 2 --no-resolve-image none sleep 300)
on 2 service update --force --update-monitor 1ms web
on 1 service logs web
on 1 status
for node in 2 1; do
    on "$node" leave --force
    on "$node" daemon --stop
done
wait

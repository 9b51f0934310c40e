#!/bin/sh
# Forms a swarm with pinned volumes over ssh. The hosts need Java 25 and a Docker engine, and must
# admit you as root.
#
#     ssh.sh 192.168.1.10 node1 node2 node3 node4
#
# The first host has that address. It is a manager, and with three or more hosts so are the next two.
# A host that is in a swarm stays there, so run this again after a failure, after reboots, or with
# further hosts at the end.
set -eu
[ $# -ge 2 ] || { echo "usage: $0 ADDRESS HOST..., with the first host's address" >&2; exit 2; }
address=$1 first=$2 jar=$(dirname "$0")/../swarm.jar
shift
[ -e "$jar" ] || { echo "swarm.jar is missing; run make" >&2; exit 1; }

swarm='java -jar swarm.jar'
member='test -e /var/lib/swarm/node.json'
on() { ssh -l root "$@"; }

for host; do
    # With the rename, a broken connection leaves the old jar and not half of the new one.
    on "$host" 'cat > swarm.jar.new && mv swarm.jar.new swarm.jar' < "$jar"
    on "$host" "if $member && ! $swarm status >/dev/null 2>&1; then $swarm init; fi"
done
on "$first" "$member || $swarm init --advertise-addr $address --pin-volumes >/dev/null"
shift
role=worker
[ $# -lt 2 ] || role=manager
for host; do
    token=$(on "$first" "$swarm join-token --quiet $role")
    echo "$token" | on "$host" "$member || $swarm join --token-file - $address"
    [ "$host" = "$1" ] || role=worker
done
on "$first" "$swarm node ls"

#!/bin/sh
# Makes node1 to node3 the managers of a swarm, and node4 and node5 its workers. It runs on any
# node, and continues from what is there: a member stays, and only gets its role.
set -eu
nodes='node1 node2 node3 node4 node5'

# on NODE WORD...: runs Docker's client on that node.
on() ( socket=unix:///shared/$1.sock; shift; docker -H "$socket" "$@" )
fact() { on "$1" info --format "{{.Swarm.$2}}"; }
fail() { echo "cannot form the swarm: $*" >&2; exit 1; }

# Prints the name of the first manager; fails if there is none.
find_manager() {
    for one in $nodes; do
        [ "$(fact "$one" ControlAvailable)" = false ] || { echo "$one"; return; }
    done
    return 1
}

# enter NODE ROLE
enter() {
    manager=$(find_manager)
    id=$(fact "$1" NodeID)
    if [ -z "$id" ]; then
        token=$(on "$manager" swarm join-token --quiet "$2")
        printf '%s: ' "$1"
        on "$1" swarm join --token "$token" "$manager:2377" \
            || fail "$1 has not joined; run \`swarm status\` on $manager"
        return
    fi
    members=$(on "$manager" node ls --quiet)
    echo "$members" | grep -qx "$id" \
        || fail "$1 is not in the swarm of $manager; run \`docker swarm leave --force\` on $1"
    on "$manager" node update --role "$2" "$id" >/dev/null
}

for node in $nodes; do
    on "$node" version >/dev/null 2>&1 || fail "$node is off; run \`docker compose up --wait\`"
done
find_manager >/dev/null || on node1 swarm init >/dev/null
for node in node1 node2 node3; do enter $node manager; done
for node in node4 node5; do enter $node worker; done
on "$(find_manager)" node ls

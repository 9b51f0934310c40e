#!/bin/sh
# Grades an exercise. Prints one line for each point, and exits with 0 if all are earned. Copy it
# for exercises of your own.
#
#     grade.sh [EXERCISE]               grade the lab of the user who runs it
#     grade.sh containers [EXERCISE]    grade the nodes in containers
#
# The exercises:
#     shop     In a swarm with the manager node1 and at least two workers, run a service `shop` with
#              four replicas, none of them on a manager. It must survive the loss of a worker. This
#              is the default.
#     swarm    Form a swarm of five nodes, of which node1 and two others are managers. It must
#              survive the loss of its leader.
# shellcheck disable=SC2317 # the checks are called by `point`
set -u

here=$(dirname "$0")
missed=0
asked=1

# The checks need three verbs: `manager` runs a command of swarm on the node `asked`, `lose` and
# `restore` take the number of a node.
if [ "${1:-}" = containers ]; then
    shift
    compose() { docker compose -f "$here/containers/compose.yml" "$@"; }
    manager() { compose exec -T "node$asked" swarm "$@" </dev/null; }
    lose() { compose kill "node$1" 2>/dev/null; }
    restore() { compose start "node$1" 2>/dev/null; }
else
    manager() { "$here/lab.sh" on "$asked" "$@"; }
    lose() { "$here/lab.sh" kill "$1"; }
    restore() { "$here/lab.sh" back "$1" 2>/dev/null; }
fi

# Awards the point named $1 if the rest, a command, succeeds.
point() {
    name=$1
    shift
    if "$@" >/dev/null; then echo "pass: $name"; else echo "FAIL: $name"; missed=1; fi
}

# Whether a command succeeds within a minute.
soon() {
    until_s=$(($(date +%s) + 60))
    until "$@"; do
        [ "$(date +%s)" -lt "$until_s" ] || return 1
        sleep 1
    done
}

# Whether all nodes are ready, and each service has all its replicas or completions.
healthy() {
    nodes=$(manager node ls --format '{{.Status}} {{.ManagerStatus}}' 2>/dev/null) &&
        ! echo "$nodes" | grep -qE 'Down|Unknown|Unreachable' &&
        services=$(manager service ls --format '{{.Replicas}}' 2>/dev/null) &&
        ! echo "$services" | grep -qvE '^$|^([0-9]+)/\1( \(max.*)?$|\(([0-9]+)/\3 completed'
}

# Prints the node of each running task.
places() {
    manager service ps shop --filter desired-state=running \
        --format '{{.Node}} {{.CurrentState}}' 2>/dev/null | awk '$2 == "Running" {print $1}'
}

# Whether exactly four tasks run, all on workers, and none on node $1.
four_on_workers() {
    workers=$(manager node ls --filter role=worker --format '{{.Hostname}}' | grep -vx "node$1")
    found=$(places)
    [ "$(echo "$found" | grep -c .)" -eq 4 ] && ! echo "$found" | grep -qvxF "$workers"
}

# Loses the worker with the most tasks.
survives_loss() {
    four_on_workers none || return 1
    lost=$(places | sort | uniq -c | sort -rn | sed -n '1s/.*node//p')
    lose "$lost" || return 1
    soon four_on_workers "$lost"
    moved=$?
    restore "$lost" && soon healthy && [ "$moved" -eq 0 ]
}

# Whether `node ls` with the options after $1 lists $1 nodes.
has_nodes() {
    wanted=$1
    shift
    [ "$(manager node ls --quiet "$@" 2>/dev/null | grep -c .)" -eq "$wanted" ]
}

# Prints the numbers of the nodes whose status as a manager is $1.
managers() {
    manager node ls --format '{{.Hostname}} {{.ManagerStatus}}' 2>/dev/null |
        sed -n "s/^node\([0-9]*\) $1\$/\1/p"
}

another_leads() { managers Leader | grep -qvx "$lost"; }

# Loses the leader, and asks another manager from then on.
survives_leader() {
    has_nodes 3 --filter role=manager || return 1
    lost=$(managers Leader)
    asked=$(managers Reachable | head -n 1)
    lose "$lost" || return 1
    soon another_leads
    elected=$?
    restore "$lost" && soon healthy && [ "$elected" -eq 0 ]
}

case "$*" in
"" | shop)
    point "the swarm is healthy" soon healthy
    point "shop has four replicas, all on workers" four_on_workers none
    point "they stay on workers when one is lost" survives_loss ;;
swarm)
    point "the swarm is healthy" soon healthy
    point "it has five nodes" has_nodes 5
    point "three of them are managers" has_nodes 3 --filter role=manager
    point "another manager leads when the leader is lost" survives_leader ;;
*)
    echo "usage: $0 [containers] [shop|swarm]" >&2
    exit 2 ;;
esac
exit $missed

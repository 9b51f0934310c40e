#!/bin/sh
# Grades an exercise in the lab of the user who runs it. Prints one line for each point, and exits
# with 0 if all are earned. Copy it for exercises of your own.
#
# The exercise: in the lab of `lab.sh up --no-demo 1 2`, run a service `shop` with four replicas,
# none of them on the manager. It must survive the loss of a worker.
# shellcheck disable=SC2317 # the checks are called by `point`
set -u

lab=$(dirname "$0")/lab.sh
missed=0

# Awards the point named $1 if the rest, a command, succeeds.
point() {
    name=$1
    shift
    if "$@" >/dev/null; then echo "pass: $name"; else echo "FAIL: $name"; missed=1; fi
}

# Prints the node of each running task.
places() {
    "$lab" on 1 service ps shop --filter desired-state=running \
        --format '{{.Node}} {{.CurrentState}}' 2>/dev/null | awk '$2 == "Running" {print $1}'
}

# Whether exactly four tasks run, all on nodes that match $1.
four_on() {
    found=$(places)
    [ "$(echo "$found" | grep -c .)" -eq 4 ] && ! echo "$found" | grep -qvx "$1"
}

survives_loss() {
    four_on 'node.' && "$lab" kill 3 || return 1
    until_s=$(($(date +%s) + 45))
    until four_on node2 || [ "$(date +%s)" -gt "$until_s" ]; do sleep 1; done
    four_on node2
    moved=$?
    "$lab" back 3 2>/dev/null && "$lab" wait && [ "$moved" -eq 0 ]
}

point "the swarm is healthy" "$lab" wait
point "shop has four replicas, all on workers" four_on 'node[23]'
point "they stay on workers when one is lost" survives_loss
exit $missed

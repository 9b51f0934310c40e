#!/bin/sh
# soak.sh MINUTES: runs what is too long for the gate, and ends after that many minutes.
#
# Each part has a share of the time, and is stopped when the share is used up. The simulators get all
# the time that is left. The exit status is 1 if a part has failed; the logs stay in build/soak.
set -u
cd "$(dirname "$0")/../.." || exit 1
case ${1:-} in ''|0*|*[!0-9]*|??????*)
    echo "MINUTES: found \"${1:-}\", expected a whole number from 1 to 99999" >&2
    exit 2
esac
seconds=$(($1 * 60))
end=$(($(date +%s) + seconds))
logs=build/soak
rm -rf $logs && mkdir -p $logs/queue

# part NAME SECONDS ARGUMENT...: runs make in a world of its own, and prints one line with the result.
part() {
    name=$1 limit=$(($2 > 0 ? $2 : 1))
    shift 2
    timeout --foreground "$limit" sh test/run/world.sh make -s "$@" \
        >"$logs/$name" 2>&1
    case $? in
    0) result=$(tail -n 1 "$logs/$name") ;;
    124) result="stopped after $limit s with $(grep -cE '^seed| \| | s, processor ' "$logs/$name") done" ;;
    *) result=FAILED ;;
    esac
    if [ "$result" = FAILED ] || grep -qE '^failed: |^seed [0-9]+ FAILED: | \| SURVIVES ' "$logs/$name"; then
        result="FAILED, see $logs/$name"
        touch $logs/failed
    fi
    echo "$name: $result"
}

if ! sh test/e2e/debian.sh fetch; then
    echo "debian-13: FAILED, its files could not be fetched"
    touch $logs/failed
fi
# These tests mostly wait, so three runners share their classes.
for runner in 1 2 3; do
    part "soak-tests-$runner" $((seconds * 55 / 100)) e2e KIND=soak QUEUE=$logs/queue &
done
wait
if sh test/e2e/engine.sh fetch sid; then
    (
        export SWARM_TEST_DOCKERD='sid+containerd sid installed'
        part newest-engine $((seconds * 15 / 100)) e2e ONLY='.*(Overlay|Ports|Relay|Names|Image|EngineLoss|TaskState).*'
    )
else
    echo "newest-engine: FAILED, the engine could not be fetched"
    touch $logs/failed
fi
part planted-bugs $((seconds * 15 / 100)) mutants

# Each processor runs seeds of its own, of each world in turn.
left=$((end - $(date +%s)))
for processor in $(seq "$(nproc)"); do
    seed=$(date +%s)${processor}00000
    (
        part "raft-from-$seed" $((left / 8)) sim WORLD=raft SEED="$seed" N=100000
        part "split-from-$seed" $((left / 8)) sim WORLD=split SEED="$seed" N=100000
        part "cluster-from-$seed" $((left * 3 / 4)) sim WORLD=cluster SEED="$seed" N=100000
    ) &
done
wait
[ ! -e $logs/failed ]

#!/bin/sh
# The program of every container in a comparison: program.sh KIND SERVICE
#
# It appends lines `EVENT SERVICE CONTAINER [ROW]...` to a journal that all hosts share.
set -eu
service=$2
self=$(hostname)

note() { echo "$1 $service $self ${2:-}" >> /lab/journal; }

# Takes a second, as a database does. A later row is that of a second writer.
close() {
    trap '' TERM
    note signal
    sleep 1
    [ "$(tail -n 1 /data/rows)" = "$self" ] || note overlap
    note stop
    exit 0
}

[ -z "${BROKEN:-}" ] && [ -s /run/secrets/password ] || exit 1
trap 'note stop; exit 143' TERM
case $1 in
writer)
    # The volume may be read-only.
    if echo "$self" >> /data/rows; then trap close TERM; fi
    note start "$(xargs < /data/rows)"
    ;;
server)
    note start
    ;;
once)
    note start
    while [ -e /lab/busy ]; do sleep 0.5; done
    note finish
    exit 0
    ;;
esac
sleep 1d &
wait

#!/bin/sh
# await-mount.sh: for swarm.service. Fails while the disk of the state directory is not mounted, and
# systemd tries again. The daemon would begin a new state below the mount point. `RequiresMountsFor`
# cannot follow a variable, and gives up on a disk that is very late.
state=$(readlink -m "${SWARM_DATA_DIR:-/var/lib/swarm}")
# Has the mount point of the last start, and the identity of the state directory. ZFS and scripts
# mount disks that systemd does not know.
record=/var/lib/swarm-mount
# The longest delay of a boot, and the interval of the message in the journal.
patience_s=10

is_mounted() { findmnt --mountpoint "$1" >/dev/null; }

identity() { stat -c '%i %w' "$state" 2>/dev/null; }

# Whether the directory of the last start is there, as after a bind mount was given up.
is_same_state() { id=$(identity) && grep -qsxF "$id" $record; }

# A record that names its own disk, such as /var, was copied from a host with other partitions.
was_mounted() { grep -qsxF "$1" $record && [ "${record#"$1"/}" = $record ]; }

is_configured() {
    findmnt --fstab --mountpoint "$1" >/dev/null 2>&1 \
        || [ -s "/etc/systemd/system/$(systemd-escape --path --suffix=mount "$1")" ]
}

# Whether the membership below the mount point got there after the disk came into use. It was then
# moved off the disk, which is retired. An earlier one is an old copy. No copy keeps a file's ctime.
was_moved_back() { [ -n "$(find "$state/node.json" -cnewer $record)" ]; }

# Whether the state needs a disk at $1.
is_needed() {
    if is_same_state; then
        return 1
    elif [ -e "$state/node.json" ]; then
        was_mounted "$1" && { is_configured "$1" || ! was_moved_back; }
    else
        was_mounted "$1" || is_configured "$1"
    fi
}

# Sets `mount` to the state's mount point, which is empty for the root. Fails if its disk is missing.
find_mount() {
    mount=$state
    while [ -n "$mount" ] && ! is_mounted "$mount"; do
        ! is_needed "$mount" || return 1
        mount=${mount%/*}
    done
}

command -v findmnt >/dev/null || exit 0
until find_mount; do
    if [ $((patience_s -= 1)) -lt 0 ]; then
        echo "cannot start the daemon: $mount is not mounted, and has the state directory $state;" \
            "mount it. If that disk is gone for good, remove its line in /etc/fstab or its mount" \
            "unit, and $record" >&2
        exit 1
    fi
    sleep 1
done
# The daemon must also start if the record's disk is full.
if [ -z "$mount" ]; then
    rm -f $record
elif ! was_mounted "$mount" || ! is_same_state; then
    printf '%s\n' "$mount" "$(identity)" > $record && sync -d $record
fi || true

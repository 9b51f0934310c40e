#!/bin/sh
# Runs a command in an isolated environment, its world: the command does not see the processes, the
# network, /tmp and /run of this machine, and all its processes end with it.
#
#     world.sh COMMAND [ARGUMENT]...    run COMMAND in the top folder of this tree
#
# The idea: new mount, process, network, IPC and UTS namespaces. /tmp is an empty folder on disk,
# build/world.XXXXXX. /run is an empty tmpfs, and loopback is the only network interface. This tree
# and the cache with JUnit keep their paths, even below /tmp.
#
# Three processes keep a world alive: this script, unshare, and a shell that is process 1 inside and
# reaps. Each is killed when the one before it dies, and with process 1 all processes inside end. So
# the world ends with this script, even after kill -9. The folder that is then left over is removed
# by the next run in this tree.
#
# SWARM_TEST_WORLD is set inside. If it is set already, or if no world can be created (no root, no
# unshare), world.sh runs the command directly.
set -eu

cd "$(dirname "$0")/../.."
unset SUDO_USER    # hints would begin with sudo
cache=${XDG_CACHE_HOME:-${HOME:-}/.cache}/swarm

unshared() {
    setpriv --pdeathsig KILL unshare --mount --pid --net --ipc --uts --fork --kill-child \
        --mount-proc "$@"
}

# Sets up the world of process 1; $1 becomes its /tmp. Folders whose paths become hidden are mounted
# again through open descriptors.
furnish() {
    exec 3<. 4<"$cache"
    mount --bind "$1" /tmp
    mount -t tmpfs -o mode=755 run /run
    mount -t tmpfs -o mode=1777 shm /dev/shm
    mkdir -p "$PWD" "$cache" /tmp/.secrets /var/lib/swarm-secrets
    mount --bind /tmp/.secrets /var/lib/swarm-secrets    # the daemons' mount points
    mount --no-canonicalize --bind /proc/self/fd/3 "$PWD"
    mount --no-canonicalize --bind /proc/self/fd/4 "$cache"
    exec 3<&- 4<&-
    cd "$PWD"
    echo world > /proc/sys/kernel/hostname
    ip link set lo up
    unset TMPDIR XDG_RUNTIME_DIR DOCKER_HOST SWARM_TEST_ENGINE
}

if [ "${1:-}" = --inside ]; then
    furnish "$2"
    shift 2
    status=0
    env --default-signal=INT,QUIT "$@" || status=$?    # `command &` of a script ignores both
    exit $status
fi
[ -z "${SWARM_TEST_WORLD:-}" ] || exec "$@"
if [ "$(id -u)" -ne 0 ] || ! unshared ip link set lo up 2>/dev/null; then
    echo "no world of their own for the tests (that needs root and unshare): they see this machine"
    SWARM_TEST_WORLD=none exec "$@"
fi

mkdir -p build "$cache"
exec 9<build
! flock --nonblock 9 || rm -rf build/world.*    # no other run in this tree: left by killed ones
flock --shared 9
world=$(mktemp -d build/world.XXXXXX)
chmod 1777 "$world"
status=0
SWARM_TEST_WORLD=own unshared sh test/run/world.sh --inside "$world" "$@" 9<&- || status=$?
rm -rf "$world"
exit $status

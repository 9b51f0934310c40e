#!/bin/sh
# Shows a command the control groups of version 2, whatever this machine has mounted.
#
#     cgroup2.sh run NAME COMMAND...    run it in namespaces whose root is the group NAME
#     cgroup2.sh remove NAME            remove that group, once its processes have ended
#
# Nothing outside that group changes, so it has only the controllers that the machine passes on.
# Those that the machine uses in version 1 are not among them.
set -eu
groups=/sys/fs/cgroup
verb=$1 name=$2
shift 2

remount() { umount -l $groups && mount -t cgroup2 cgroup $groups; }
enter() { mkdir -p "$groups/$1" && echo $$ > "$groups/$1/cgroup.procs"; }

case $verb in
run | remove) exec unshare --mount sh "$0" "--$verb" "$name" "$@" ;;
--run)
    remount
    enter "$name"
    exec unshare --cgroup sh "$0" --inside "$name" "$@"
    ;;
--inside)
    remount
    enter engine    # a group with processes cannot pass controllers on
    exec "$@"
    ;;
--remove)
    remount
    [ ! -e "$groups/$name" ] || find "$groups/$name" -depth -type d -exec rmdir {} +
    ;;
esac

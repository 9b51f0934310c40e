#!/bin/sh
# Runs the real udev for the links of a network namespace, as every host with systemd does.
#
#     udev.sh DIR NETNS    start it, write DIR/udev.pid, and wait until it is seen to act
#
# It has only the rule for links, and can change none of this machine's devices. Its command line
# names DIR. Needs root and the package udev.
set -eu

if [ "$1" = --confined ]; then
    mount -t tmpfs run /run
    mkdir /run/dev /run/rules /run/udev
    cp -a /dev/null /dev/urandom /run/dev
    cp /lib/udev/rules.d/80-net-setup-link.rules /run/rules
    tr -d - </proc/sys/kernel/random/uuid >/run/machine-id
    mount --bind /run/dev /dev
    mount --bind /run/rules /lib/udev/rules.d
    mount --bind /run/machine-id /etc/machine-id
    for settings in /etc/udev /etc/systemd; do mount -t tmpfs none $settings; done
    mount -o remount,bind,ro /sys
    exec env -i "$2/systemd-udevd"
fi

[ -x /lib/systemd/systemd-udevd ] || { echo "udev.sh: install the package udev" >&2; exit 1; }
ln -sf /lib/systemd/systemd-udevd "$1"
setsid ip netns exec "$2" unshare --mount sh "$0" --confined "$1" >"$1/udev.log" 2>&1 </dev/null &
echo $! >"$1/udev.pid"

# udev gives a new link a hardware address; 3 is NET_ADDR_SET. It may miss the first events.
ip -n "$2" link add "trial$$" type bridge
timeout 60 ip netns exec "$2" sh -ec "cd /sys/class/net/trial$$
    until grep -q 3 addr_assign_type; do echo add >uevent; sleep 0.1; done" \
    || { echo "udev.sh: udev does not act: $(cat "$1/udev.log")" >&2; exit 1; }
ip -n "$2" link del "trial$$"

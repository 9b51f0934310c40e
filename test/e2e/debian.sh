#!/bin/sh
# Hosts with Debian 13, systemd and udev, without a virtual machine.
#
#     debian.sh fetch                   make the tree in ~/.cache/swarm/debian-13, unless it is there
#     debian.sh fetched                 succeed if it is there
#     debian.sh start DIR NAME NETNS    start a host in that network namespace, wait for its boot
#     debian.sh run DIR SCRIPT          run a shell script on the host
#     debian.sh stop DIR                power the host off
#     debian.sh kill DIR                end all its processes at once, as a loss of power does
#     debian.sh copy DIR OTHER          make a new host with the files of a stopped one
#
# The tree comes from this machine's Debian mirror. A host has no way out, so the tree's cache of apt
# has the packages that the tests install. DIR/files keeps what a host changes. The host has
# namespaces and a control group of its own, and cannot set the clock, load modules, or change the
# kernel's settings outside its network. Needs root, debootstrap, and a kernel with cgroup2.
set -eu

tree=${XDG_CACHE_HOME:-${HOME:-}/.cache}/swarm/debian-13
readme='docker.io docker-cli iproute2 iptables make openjdk-25-jdk-headless'
others='ufw firewalld nftables wireguard-tools wireguard-go podman curl openssh-server sudo busybox'
others="$others systemd-resolved network-manager dhcpcd man-db"
self=$(readlink -f "$0")

fail() { echo "debian.sh: $*" >&2; exit 1; }

# shellcheck disable=SC2016,SC2086 # apt expands the field; the packages are words
fetch() {
    mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | head -n 1)
    [ -n "$mirror" ] || fail "apt knows no Debian mirror; run apt-get update on a Debian host"
    command -v debootstrap >/dev/null || fail "there is no debootstrap; install that package"
    rm -rf "$tree.new"
    debootstrap --variant=minbase --include=systemd-sysv,udev,linux-sysctl-defaults,dbus,procps,ca-certificates \
        trixie "$tree.new" "$mirror" >/dev/null
    chroot "$tree.new" apt-get -qq update
    chroot "$tree.new" apt-get -qq install --download-only $readme
    chroot "$tree.new" apt-get -qq install --download-only --no-install-recommends $others
    truncate --size 0 "$tree.new/etc/machine-id" "$tree.new/etc/resolv.conf"
    echo "$readme $others" > "$tree.new/packages"
    rm -rf "$tree" && mv "$tree.new" "$tree"
}

# Lets udev act on the host's own links, and on no other device. It starts only if /sys itself can
# be written, and only then do the network managers wait for it.
confine_udev() {
    mount -t sysfs sysfs sys
    for part in sys/*; do mount --bind "$part" "$part"; done
    mount --bind sys/devices/virtual/net sys/devices/virtual/net
    for part in sys/*; do mount -o remount,bind,ro "$part"; done
    for rules in usr/lib/udev/rules.d/*; do
        case $rules in
        *-net-* | *-nm-*) ;;
        *) sed -n '/SUBSYSTEM=="net"/p' "$rules" > "etc/udev/rules.d/${rules##*/}" ;;
        esac
    done
    mkdir -p etc/systemd/system/systemd-udev-trigger.service.d
    printf '%s\n' '[Service]' ExecStart= 'ExecStart=udevadm trigger -c add -s net' \
        > etc/systemd/system/systemd-udev-trigger.service.d/links.conf
}

# Mounts the host's root in the current directory and continues there as systemd.
boot() {
    mount -t overlay -o "lowerdir=$tree,upperdir=files,workdir=work" overlay root
    # An engine cannot keep its overlays on an overlay.
    for data in docker containerd; do
        mkdir -p $data root/var/lib/$data
        mount --bind $data root/var/lib/$data
    done
    cd root
    echo "$1" > etc/hostname
    # systemd would give each host the id that D-Bus got in the tree.
    rm -f var/lib/dbus/machine-id
    # udev keeps a hardware address that was set, as it keeps that of a real card.
    ip link set eth0 address "$(ip -br link show eth0 | awk '{print $3}')"
    mount -t tmpfs -o mode=755 run run
    mount -t tmpfs -o mode=755 dev dev
    mkdir dev/net dev/pts dev/shm
    for device in full null random tty urandom zero net/tun; do
        cp -a /dev/$device dev/$device
    done
    mount -t devpts -o newinstance,ptmxmode=666 devpts dev/pts
    ln -s pts/ptmx dev/ptmx
    mount -t proc proc proc
    mount --bind proc/sys proc/sys
    mount --bind proc/sys/net proc/sys/net
    mount -o remount,bind,ro proc/sys
    confine_udev
    mount -t cgroup2 cgroup sys/fs/cgroup
    for unit in systemd-binfmt.service getty.target console-getty.service; do
        ln -sf /dev/null etc/systemd/system/$unit
    done
    mkdir -p old
    pivot_root . old
    cd /
    umount -l old
    # shellcheck disable=SC2086 # the command is words
    exec $confined env -i container=lxc /sbin/init
}
confined='setpriv --bounding-set -sys_time,-sys_module,-sys_rawio,-syslog,-mac_admin'

# Runs the host in a control group of its own, and removes that at its end.
supervise() {
    mount -t cgroup2 cgroup cgroup
    group=cgroup/swt$(pwd | cksum | cut -d ' ' -f 1)
    mkdir -p "$group"
    (
        sh -c 'echo $PPID' > "$group/cgroup.procs"
        sh -c 'echo $PPID' > pid
        exec nsenter "--net=/run/netns/$2" unshare --mount --pid --ipc --uts --cgroup --fork \
            --kill-child sh "$self" --boot "$1"
    ) || true
    rm pid
    find "$group" -depth -type d -exec rmdir {} +
}

first_process() { pgrep -P "$(cat "$1/pid")"; }

# shellcheck disable=SC2086
run() {
    nsenter --target "$(first_process "$1")" --all $confined env -i HOME=/root LC_ALL=C.UTF-8 \
        PATH=/usr/local/bin:/usr/sbin:/usr/bin DEBIAN_FRONTEND=noninteractive sh -c "cd && $2"
}

case ${1:-} in
fetched) grep -qsxF "$readme $others" "$tree/packages" ;;
fetch) sh "$self" fetched || unshare --mount sh "$self" --fetch ;;
--fetch) fetch ;;
--boot) boot "$2" ;;
--supervise) supervise "$2" "$3" ;;
start)
    mkdir -p "$2/files" "$2/work" "$2/root" "$2/cgroup"
    cd "$2"
    flock . unshare --mount sh "$self" --supervise "$3" "$4" >log 2>&1 </dev/null &
    until run . 'systemctl is-system-running --wait' 2>/dev/null | grep -qE 'running|degraded'; do
        kill -0 $! 2>/dev/null || fail "the host in $2 has ended: $(cat log)"
        sleep 0.2
    done
    ;;
run) run "$2" "$3" ;;
stop)
    [ -e "$2/pid" ] || exit 0
    kill -s RTMIN+4 "$(first_process "$2")"
    flock "$2" true
    ;;
kill)
    kill -s KILL "$(first_process "$2")"
    flock "$2" true
    ;;
copy)
    mkdir -p "$3"
    cp -a "$2/files" "$2/docker" "$3"
    : > "$3/files/etc/machine-id"
    ;;
*)
    sed -n '4,10s/^# \{0,4\}//p' "$0" >&2
    exit 2
    ;;
esac

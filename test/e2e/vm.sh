#!/bin/sh
# Hosts with Debian 13 on Debian's own kernel, emulated by qemu.
#
#     vm.sh fetch                 make the tree in ~/.cache/swarm/debian-13-vm, unless it is there
#     vm.sh disk DIR JAR FILE...  make the disk, with the jar installed, and all these files in /root
#     vm.sh start DIR N BRIDGE    power on nodeN, which gets the address 10.77.0.N on that bridge
#     vm.sh run DIR N SCRIPT      run a shell script on the host
#     vm.sh kill DIR N            cut its power: what its kernel has not written is lost
#
# DIR/consoleN has the journal of a host, also of one that no longer answers.
#
# The hosts have modules, udev, networkd, resolved, AppArmor and cgroup2. Packages and the jar are
# installed outside the emulation, where that takes seconds. Needs what debian.sh needs, a machine
# with x86-64, and the packages qemu-system-x86, qemu-utils and openssh-client.
set -eu

cache=${XDG_CACHE_HOME:-${HOME:-}/.cache}/swarm
tree=$cache/debian-13-vm
packages='docker.io docker-cli iproute2 iptables openjdk-25-jre-headless kmod apparmor'
packages="$packages openssh-server wireguard-tools systemd-resolved"

# Runs the script $2 in the tree $1.
inside() {
    unshare --mount --pid --fork chroot "$1" env -i HOME=/root PATH=/usr/sbin:/usr/bin \
        DEBIAN_FRONTEND=noninteractive sh -ec "mount -t proc proc /proc; cd; $2"
}

# The kernel is only unpacked, because it finds an NVMe disk without an initial RAM disk.
# shellcheck disable=SC2016 # the inner shell expands it
fetch() {
    sh "$(dirname "$0")/debian.sh" fetch
    rm -rf "$tree.new" && cp -a "$cache/debian-13" "$tree.new"
    cat /etc/resolv.conf >"$tree.new/etc/resolv.conf"
    printf '#!/bin/sh\nexit 101\n' >"$tree.new/usr/sbin/policy-rc.d"
    chmod +x "$tree.new/usr/sbin/policy-rc.d"
    inside "$tree.new" 'apt-get -qq update
        apt-get download $(apt-cache depends linux-image-cloud-amd64 | sed -n "s/.*Depends: //p")
        apt-get -qq -o Dpkg::Options::=--force-unsafe-io --no-install-recommends install \
            '"$packages"'
        for package in *.deb; do dpkg-deb -x $package kernel; done
        cp -a kernel/boot kernel/usr / && rm -r kernel *.deb /etc/hostname
        depmod $(ls /usr/lib/modules) && apt-get clean' >/dev/null
    echo "$packages" >"$tree.new/packages"
    rm -rf "$tree" && mv "$tree.new" "$tree"
}

# The engine loads its own profile of AppArmor; compiling the others would take minutes.
disk() {
    cp -a "$tree" root
    cp "$@" "$(command -v busybox)" root/root
    for n in 1 2; do
        printf '%s\n' '[Match]' "MACAddress=52:54:00:00:00:0$n" '[Network]' \
            "Address=10.77.0.$n/24" Gateway=10.77.0.250 >root/etc/systemd/network/$n.network
        echo "10.77.0.$n node$n" >>root/etc/hosts
    done
    printf '[Manager]\nDefaultTimeoutStartSec=600\n' >root/etc/systemd/system.conf
    ln -sf ../run/systemd/resolve/stub-resolv.conf root/etc/resolv.conf
    echo "* $(cat root/etc/ssh/ssh_host_ed25519_key.pub)" >root/etc/ssh/ssh_known_hosts
    inside root 'java -jar swarm.jar install
        systemctl enable systemd-networkd
        systemctl mask apparmor.service apt-daily.timer apt-daily-upgrade.timer getty.target
        mkdir -p .ssh image/bin; ssh-keygen -q -t ed25519 -N "" -f .ssh/id_ed25519
        cp .ssh/id_ed25519.pub .ssh/authorized_keys
        cp busybox image/bin; chroot image /bin/busybox --install -s /bin
        tar -C image -cf busybox.tar .'
    cp root/root/.ssh/id_ed25519 root/etc/ssh/ssh_known_hosts .
    cp root/boot/vmlinuz-* kernel
    mke2fs -q -t ext4 -d root disk 6G
    rm -rf root
}

start() {
    if [ ! -e "disk$1" ]; then
        qemu-img create -q -f qcow2 -F raw -b disk "disk$1"
        ip tuntap add "tap$1" mode tap
        ip link set "tap$1" master "$2" up
    fi
    flock "power$1" qemu-system-x86_64 -accel tcg -cpu Westmere -m 1536 -nodefaults -display none \
        -daemonize -pidfile "pid$1" -serial "file:console$1" -kernel kernel \
        -append "root=/dev/nvme0n1 rw rootwait console=ttyS0 quiet mitigations=off nowatchdog \
            net.ifnames=0 systemd.service_watchdogs=no systemd.hostname=node$1 \
            systemd.journald.forward_to_console=1" \
        -uuid "11111111-2222-3333-4444-55555555555$1" -device virtio-rng-pci \
        -drive "file=disk$1,if=none,id=disk" -device "nvme,serial=$1,drive=disk" \
        -netdev "tap,id=lan,ifname=tap$1,script=no,downscript=no" \
        -device "virtio-net-pci,netdev=lan,romfile=,mac=52:54:00:00:00:0$1"
}

# All commands share one connection, because a login takes seconds.
connect() {
    n=$1 && shift
    ssh -q -F none -i id_ed25519 -o BatchMode=yes -o UserKnownHostsFile=ssh_known_hosts \
        -o ConnectTimeout=60 -o ControlMaster=auto -o "ControlPath=$PWD/ssh$n" \
        -o ControlPersist=1h "root@10.77.0.$n" "$@"
}

case ${1:-} in
fetch)
    for program in qemu-system-x86_64 qemu-img ssh; do
        command -v $program >/dev/null || { echo "vm.sh: there is no $program; install" \
            "qemu-system-x86, qemu-utils and openssh-client" >&2; exit 1; }
    done
    grep -qsxF "$packages" "$tree/packages" || fetch
    ;;
disk) cd "$2"; shift 2; disk "$@" ;;
start) cd "$2"; start "$3" "$4" ;;
run) cd "$2"; connect "$3" "$4" ;;
kill)
    cd "$2"
    [ -e "pid$3" ] || exit 0
    kill -s KILL "$(cat "pid$3")"
    flock "power$3" rm "pid$3"
    connect "$3" -O exit || true
    ;;
*)
    sed -n '4,8s/^# \{0,4\}//p' "$0" >&2
    exit 2
    ;;
esac

#!/bin/sh
# Starts and stops a Docker engine for tests, separate from any other engine on this machine.
#
#     engine.sh start DIR     start an engine in DIR (made if absent), import busybox:lab, which
#                             is busybox too, print its address: unix://DIR/docker.sock
#     engine.sh stop DIR      stop it, with its containers, and remove DIR
#     engine.sh restart DIR   stop the engine alone, hard with `restart DIR KILL`, and start it
#     engine.sh halt DIR      the same, without the start
#     engine.sh fetch SUITE   unpack the engine of a Debian suite into ~/.cache/swarm/engines/SUITE
#     engine.sh fetch SUITE PACKAGE   the same for the programs of a package, into SUITE-PACKAGE
#
# SWARM_TEST_DOCKERD chooses the engine: `installed` (the default), a suite that was fetched, or the
# absolute path of a folder with dockerd and containerd. With `+containerd` after it the engine has
# the containerd image store. Of several words the first counts; TestEngine uses the others.
#
# DIR must be short (the path of a socket holds at most 107 bytes) and must not be used for anything
# else. Needs root, dockerd, the docker client and a static busybox. ENGINE_NETNS=NAME runs the
# engine in that network namespace. With ENGINE_LIVE_RESTORE=false its containers end with it, and it
# can have Docker's own swarm. ENGINE_HOSTNAME gives it a host name of its own. ENGINE_FLAGS are further
# flags of dockerd. A network namespace also gets udev (udev.sh), unless ENGINE_UDEV=false.
# Everything is stopped by the pid that the engine wrote into DIR.
set -eu

usage() { sed -n '4,10s/^# \{0,4\}//p' "$0" >&2; exit 2; }
fail() { echo "engine.sh: $*" >&2; exit 1; }

engines=${XDG_CACHE_HOME:-${HOME:-}/.cache}/swarm/engines

# Downloads the packages from this machine's Debian mirror, with lists of their own, and unpacks
# them. Nothing is installed.
fetch() {
    # shellcheck disable=SC2016 # apt expands the field
    mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | head -n 1)
    [ -n "$mirror" ] || fail "apt knows no Debian mirror; run apt-get update on a Debian host"
    name=$1${2:+-$2} packages=${2:-docker.io containerd}
    work=$engines/$name.new
    rm -rf "$work" && mkdir -p "$work/lists/partial" && cd "$work"
    echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $1 main" > list
    apt="apt-get -qq -o Dir::Etc::SourceList=$work/list -o Dir::Etc::SourceParts=-
        -o Dir::State::Lists=$work/lists -o Dir::Cache=$work -o APT::Sandbox::User=$(id -un)
        -o Acquire::Languages=none -o Acquire::Retries=3"
    # shellcheck disable=SC2086 # the packages are words
    { $apt update && $apt download $packages; } || fail "cannot download $packages of $1"
    for package in *.deb; do dpkg-deb -x "$package" root; done
    mkdir programs
    find root/usr -type f -executable ! -path '*/share/*' -exec mv -t programs {} +
    rm -rf "${engines:?}/$name" && mv programs "$engines/$name" && rm -rf "$work"
}

case ${1:-} in start|stop|restart|halt|fetch) ;; *) usage ;; esac
[ -n "${2:-}" ] || usage
[ "$1" != fetch ] || { fetch "$2" "${3:-}"; exit; }
mkdir -p "$2"
dir=$(cd "$2" && pwd)
socket=$dir/docker.sock
containerd=$dir/exec/containerd/containerd.pid
enter=
[ -z "${ENGINE_NETNS:-}" ] || enter="nsenter --net=/run/netns/$ENGINE_NETNS"
[ ${#socket} -le 107 ] || fail "$socket is longer than the 107 bytes a socket's path may have"

# The process id in file $1, only while that is a live process whose command line names this DIR.
alive() {
    pid=$(cat "$1" 2>/dev/null) && tr '\0' ' ' 2>/dev/null < "/proc/$pid/cmdline" | grep -qF "$dir/"
}

answers() { [ -S "$socket" ] && docker -H "unix://$socket" version >/dev/null 2>&1; }

# overlay2 needs a container's cgroup files, a namespace of its own, and a file system that is not
# itself an overlay. vfs works everywhere, but slowly.
driver() {
    case $(stat -f -c %T "$dir") in overlayfs|tmpfs) echo vfs ;; *) echo overlay2 ;; esac
}

# The engine's own bridge, named and numbered after DIR, with the next free addresses. docker-proxy
# publishes the ports, so no firewall rule is made that could be left behind; in a network namespace
# rules end with it, and the engine makes its own.
number=$(printf %s "$dir" | cksum | cut -d ' ' -f 1)
bridge=swt$number

make_bridge() {
    $enter ip link show "$bridge" >/dev/null 2>&1 && return
    $enter ip link add "$bridge" type bridge
    while $enter ip -4 addr show | grep -qF "inet 10.213.$((number % 256)).1/"; do
        number=$((number + 1))
    done
    $enter ip addr add "10.213.$((number % 256)).1/24" dev "$bridge"
    $enter ip link set "$bridge" up
}

# Sets `programs` to the PATH of the chosen engine, and `store` to the flag for its image store.
choose() {
    kind=${SWARM_TEST_DOCKERD:-installed}
    kind=${kind%% *}
    store=--storage-driver=$(driver)
    if [ "$kind" != "${kind%+containerd}" ]; then
        kind=${kind%+containerd}
        echo '{"features":{"containerd-snapshotter":true}}' > "$dir/daemon.json"
        [ "$(driver)" = vfs ] && store=--storage-driver=native || store=
        store="$store --config-file=$dir/daemon.json"
    fi
    programs=$PATH
    [ "$kind" != installed ] || return 0
    case $kind in /*) folder=$kind ;; *) folder=$engines/$kind ;; esac
    [ -x "$folder/dockerd" ] \
        || fail "there is no $folder/dockerd; \`engine.sh fetch SUITE\` unpacks a suite's engine"
    programs=$folder:$PATH
}

launch() {
    choose
    if [ -n "$enter" ] && [ "${ENGINE_UDEV:-true}" = true ] && ! alive "$dir/udev.pid"; then
        sh "$(dirname "$0")/udev.sh" "$dir" "$ENGINE_NETNS"
    fi
    make_bridge
    rules=true
    [ -n "$enter" ] || rules=false
    set -- dockerd
    # shellcheck disable=SC2016 # the inner shell expands it
    [ -z "${ENGINE_HOSTNAME:-}" ] \
        || set -- unshare --uts sh -c 'hostname "$0" && exec dockerd "$@"' "$ENGINE_HOSTNAME"
    # shellcheck disable=SC2086 # the command to enter with, and the store's flags, are words
    PATH=$programs setsid $enter "$@" --data-root "$dir/data" --exec-root "$dir/exec" \
        --host "unix://$socket" --pidfile "$dir/pid" $store --bridge "$bridge" \
        --iptables=$rules --ip6tables=false ${ENGINE_FLAGS:-} \
        --live-restore="${ENGINE_LIVE_RESTORE:-true}" >>"$dir/log" 2>&1 </dev/null &
    started=$!
    i=0
    until answers; do
        i=$((i + 1))
        if [ $i -ge 600 ] || ! kill -0 "$started" 2>/dev/null; then
            tail -n 5 "$dir/log" >&2
            fail "the engine in $dir does not answer"
        fi
        sleep 0.1
    done
}

# A static busybox with its applets as links: an image without a registry.
import_image() {
    docker -H "unix://$socket" image inspect busybox:lab >/dev/null 2>&1 && return
    busybox=$(command -v busybox) || fail "there is no busybox to make an image of"
    root=$dir/busybox
    mkdir -p "$root/bin" "$root/tmp" "$root/etc" "$root/proc" "$root/sys" "$root/dev"
    cp "$busybox" "$root/bin/busybox"
    chroot "$root" /bin/busybox --install -s /bin
    echo 'root:x:0:0:root:/:/bin/sh' > "$root/etc/passwd"
    tar -C "$root" -c . | docker -H "unix://$socket" import --change 'CMD ["sh"]' - busybox:lab \
        >/dev/null
    docker -H "unix://$socket" tag busybox:lab busybox
    rm -rf "$root"
}

# Ends the process of pid file $1 with signal $2, waits until it has ended, and removes the file (an
# engine takes a containerd that is not reaped yet for a running one).
halt() {
    if alive "$1"; then
        kill "-$2" "$pid" 2>/dev/null || true  # containerd ends with its dockerd
        i=0
        while alive "$1"; do
            i=$((i + 1))
            [ $i -lt 300 ] || fail "process $pid does not end"
            sleep 0.1
        done
    fi
    rm -f "$1"
}

case $1 in
start)
    alive "$dir/pid" || launch
    import_image
    echo "unix://$socket"
    ;;
restart|halt)
    halt "$dir/pid" "${3:-TERM}"
    halt "$containerd" KILL
    halt "$dir/udev.pid" TERM
    [ "$1" = restart ] || exit 0
    launch
    echo "unix://$socket"
    ;;
stop)
    if alive "$dir/pid"; then
        containers=$(docker -H "unix://$socket" ps -aq)
        # shellcheck disable=SC2086
        [ -z "$containers" ] || docker -H "unix://$socket" rm -f $containers >/dev/null
    fi
    halt "$dir/pid" TERM
    halt "$containerd" KILL
    halt "$dir/udev.pid" TERM
    # Lazily, because a killed process may close its files a moment after it has ended.
    awk -v d="$dir/" 'index($2, d) == 1 {print $2}' /proc/mounts | sort -r | while read -r mount; do
        umount -l "$mount"
    done
    $enter ip link del "$bridge" 2>/dev/null || true
    rm -rf "$dir"
    ;;
esac

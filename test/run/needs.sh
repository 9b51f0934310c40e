#!/bin/sh
# Provides what the tests need on Debian 12.
#
#     needs.sh build    install the missing packages of the build
#     needs.sh gate     install those of the gate, and unpack Debian 13's engine, client and buildx
#     needs.sh soak     unpack these, the newest engine and client, Compose, Traefik, Valkey, MongoDB
#                       and a Debian 13, and name the missing packages. Some of them start servers,
#                       so the user decides.
#                       Always succeeds: the items that lack something fail.
set -u
cd "$(dirname "$0")/../.." || exit 1
export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1

# Each word is a command or file to look for, and its package.
build='make:make mvn:maven ip:iproute2 nsenter:util-linux'
gate='git:git dockerd:docker.io /usr/bin/docker:docker.io iptables:iptables nft:nftables curl:curl
    ps:procps /usr/share/doc/busybox-static:busybox-static strace:strace openssl:openssl man:man-db
    zsh:zsh docker-registry:docker-registry shellcheck:shellcheck /usr/lib/systemd/systemd:systemd
    /usr/lib/python3/dist-packages/docker/__init__.py:python3-docker faketime:faketime
    /usr/lib/jvm/java-*-openjdk-*/bin/java:default-jre-headless udevadm:udev ipset:ipset
    setfacl:acl'
soak='chromium:chromium qemu-x86_64:qemu-user debootstrap:debootstrap
    promtool:prometheus /usr/lib/postgresql/*/bin/pgbench:postgresql
    haproxy:haproxy nginx:nginx-light wrk:wrk etcd:etcd-server'

# Sets `missing` to the packages of the list $1 that are not installed.
find_missing() {
    missing=
    for pair in $1; do
        # shellcheck disable=SC2086 # it may be a pattern
        { command -v "${pair%:*}" || ls -d /${pair%:*}; } >/dev/null 2>&1 \
            || missing="$missing ${pair#*:}"
    done
}

install_missing() {
    find_missing "$1"
    [ -n "$missing" ] || return 0
    echo "installing$missing"
    # shellcheck disable=SC2086 # the packages are words
    apt-get update -qq \
        && apt-get install -y -qq --no-install-recommends $missing >/dev/null && return
    echo "cannot install$missing"
    return 1
}

fetch() {
    [ -d "${XDG_CACHE_HOME:-$HOME/.cache}/swarm/engines/$1${2:+-$2}" ] \
        || sh test/e2e/engine.sh fetch "$@"
}

# Fetches version $2 of the package $1 with the program $3, which Debian lacks, and the package $4.
fetch_conda() {
    to=${XDG_CACHE_HOME:-$HOME/.cache}/swarm/$1
    [ -x "$to/bin/$3" ] \
        || micromamba create -q -y -p "$to" --override-channels -c conda-forge "$1=$2" ${4:+"$4"} \
        || echo "some items will fail: install micromamba, or put $3 $2 at $to/bin/$3"
}

case ${1:-} in
build) install_missing "$build" ;;
gate) install_missing "$gate" && fetch trixie && fetch trixie docker-cli \
    && fetch trixie docker-buildx ;;
soak)
    fetch trixie
    fetch trixie docker-cli
    fetch trixie docker-buildx
    fetch sid
    fetch sid docker-compose
    fetch sid docker-buildx
    fetch_conda traefik 3 traefik
    fetch_conda valkey-server 9 valkey-server
    fetch_conda mongodb 8 mongod pymongo
    fetch_conda docker-cli 29 docker
    sh test/e2e/debian.sh fetch
    find_missing "$build $gate $soak"
    [ -z "$missing" ] \
        || echo "some items will fail without: apt-get install --no-install-recommends$missing"
    ;;
*) echo "usage: needs.sh build|gate|soak" >&2; exit 2 ;;
esac

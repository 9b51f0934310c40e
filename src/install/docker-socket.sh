#!/bin/sh
# swarm docker-socket on|off: lets the daemon listen on Docker's socket, or gives the socket back.
#
# `on` moves the engine's socket to another path and has systemd listen for the daemon on Docker's.
# The engine is not restarted: its listening socket is the same file under another name. systemd
# keeps the new socket open while the daemon restarts, so containers that mount it stay connected.
#
# The switch goes through swarm.socket: its file is the first that `on` writes and the last that
# `off` removes, so a switch that was cut short can be repeated or undone.
set -eu

docker=/run/docker.sock
engine=/run/docker-engine.sock
units=/etc/systemd/system

fail() { echo "swarm: cannot switch Docker's socket: $*" >&2; exit 1; }

# Prints what tells the engine where to listen: its unit with the files that this reads, and the
# arguments with which it runs.
engine_settings() {
    systemctl show --value --property=ExecStart --property=Environment docker.service
    systemctl show --value --property=EnvironmentFiles docker.service | while read -r file _; do
        grep -sv '^ *#' "$file" || true
    done
    tr '\0' ' ' 2>/dev/null < "/proc/$(systemctl show --value --property=MainPID docker)/cmdline" || true
    cat /etc/docker/daemon.json 2>/dev/null || true
}

# An engine that opens Docker's socket itself would take it back at its next start.
check_engine() {
    settings=$(engine_settings)
    if ! echo "$settings" | grep -qF fd:// \
        || echo "$settings" | grep -qE "unix://((/var)?$docker)?([ \"';]|\$)"; then
        fail "the engine opens $docker itself; let it take its socket from systemd: put" \
            "\`-H fd://\` in the place of \`-H unix://...\` (see \`systemctl cat docker\`)," \
            "restart Docker, and try again"
    fi
}

# Runs a command while the daemon is stopped. Its tasks keep running.
without_daemon() {
    systemctl --quiet is-active swarm.service && active=start || active=
    systemctl stop swarm.service
    "$@"
    # systemd has closed its copy of the engine's socket, because the unit has another path now. Until
    # the next boot a restarted engine therefore needs a new socket from docker.socket.
    mkdir -p /run/systemd/system/docker.socket.d
    printf '%s\n' '[Unit]' PartOf=docker.service > /run/systemd/system/docker.socket.d/restart.conf
    systemctl daemon-reload
    [ ! -e $units/swarm.socket ] || systemctl --quiet enable --now swarm.socket
    [ -z "$active" ] || systemctl start swarm.service
}

take() {
    mkdir -p $units/docker.socket.d $units/swarm.service.d
    printf '%s\n' '[Unit]' "Description=Docker's socket, served by swarm" \
        '[Socket]' ListenStream=$docker Symlinks=/run/swarm.sock SocketMode=0660 SocketGroup=docker \
        '[Install]' WantedBy=sockets.target > $units/swarm.socket
    printf '%s\n' '[Socket]' ListenStream= ListenStream=$engine > $units/docker.socket.d/swarm.conf
    printf '%s\n' '[Unit]' Requires=swarm.socket After=swarm.socket '[Service]' \
        Environment="SWARM_HOST=unix://$docker DOCKER_HOST=unix://$engine" \
        StandardInput=socket StandardOutput=journal StandardError=journal \
        > $units/swarm.service.d/docker-socket.conf
    [ -S $engine ] || [ ! -S $docker ] || mv $docker $engine
}

give_back() {
    systemctl --quiet disable --now swarm.socket
    [ ! -S $engine ] || mv $engine $docker
    rm -f $units/docker.socket.d/swarm.conf /run/swarm.sock $units/swarm.service.d/docker-socket.conf
    rmdir --ignore-fail-on-non-empty $units/docker.socket.d $units/swarm.service.d
    rm $units/swarm.socket
}

case ${1:-} in
on | off) ;;
*)
    echo "Usage: swarm docker-socket on|off" >&2
    exit 2
    ;;
esac
[ "$(id -u)" = 0 ] || fail "permission denied; run it as root"
for unit in docker.socket swarm.service; do
    systemctl cat $unit >/dev/null 2>&1 || fail "systemd has no unit $unit on this host"
done
if [ "$1" = on ]; then
    check_engine
    systemctl --quiet is-active swarm.socket || without_daemon take
    echo "The swarm daemon listens on Docker's socket, $docker; the engine on $engine."
    echo "Containers that mounted the socket before still reach the engine; create them again."
else
    [ ! -e $units/swarm.socket ] || without_daemon give_back
    echo "The engine listens on $docker again; the swarm daemon on /run/swarm.sock."
fi

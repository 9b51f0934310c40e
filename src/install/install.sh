#!/bin/sh
# The installer. The jar carries it, with the files that it installs.
#
#     install.sh install      for `swarm install`: copy, and let systemd run the daemon
#     install.sh uninstall    for `swarm uninstall`: remove
#     install.sh copy         for `make install` and `make bundle`: only put the files in place
#     install.sh remove       for `make uninstall`: stop the unit, and remove the files
#
# The first two find this host's installation themselves. The others take PREFIX, UNITDIR and
# DESTDIR. To install, it also needs JAR, JAVA and DAEMON_FLAGS, the flags of the daemon's JVM.
# files.sh has the work on files, host.sh that outside PREFIX, and node.sh that on the daemon which
# already runs.
set -eu
umask 022

verb=$1
here=$(dirname "$0")
# shellcheck source=src/install/files.sh
. "$here/files.sh"
# shellcheck source=src/install/host.sh
. "$here/host.sh"
# shellcheck source=src/install/node.sh
. "$here/node.sh"

case $verb in uninstall | remove) action=uninstall ;; *) action=install ;; esac
fail() { echo "cannot $action swarm: $*" >&2; exit 1; }

# What precedes root's commands in a hint. As in cli/host/Invocation.java, a shell of root needs none.
sudo=${SUDO_USER:+sudo }
! echo "${SUDO_COMMAND:-}" | grep -qxE '[^ ]*/([a-z]*sh|su)( -[^ ]*| root)*' || sudo=

# Prints the installed command as the user has to type it. On RHEL, sudo's PATH lacks /usr/local/bin.
program() {
    # shellcheck disable=SC3013 # POSIX has -ef since 2024
    if [ "$(command -v swarm)" -ef "$PREFIX/bin/swarm" ]; then
        echo "${sudo}swarm"
    else
        echo "$sudo$PREFIX/bin/swarm"
    fi
}

has_systemd() { [ -d /run/systemd/system ]; }
unit_property() { systemctl show --value --property="$1" "${2:-swarm.service}" 2>/dev/null; }

# Sets `unit` to the file of swarm.service, and `unit_prefix` to the installation that it starts.
# Each is empty if there is none.
find_unit() {
    unit='' unit_prefix=''
    has_systemd || return 0
    unit=$(unit_property FragmentPath) || return 0
    [ -e "$unit" ] || { unit=; return 0; }
    unit_prefix=$(sed -n 's|^ExecStart=\(.*\)/bin/swarm daemon$|\1|p' "$unit")
    [ -e "$unit_prefix/lib/swarm/swarm.jar" ] || unit_prefix=
}

# Whether the jar is that of an installation by make below another PREFIX.
is_other_installation() {
    # shellcheck disable=SC3013 # POSIX has -ef since 2024
    ! is_bundled && [ -e "${JAR%/*}/jdk.sh" ] && [ ! "$JAR" -ef "$PREFIX/lib/swarm/swarm.jar" ]
}

# Chooses the installation that systemd starts, or else the one in /usr/local.
choose_installation() {
    [ "$(id -u)" = 0 ] || fail "permission denied; run \`$SUDO_PROGRAM $action\`"
    ! has_systemd || systemctl daemon-reload
    find_unit
    DESTDIR='' PREFIX=${unit_prefix:-/usr/local}
    ! is_other_installation || fail "this command belongs to ${JAR%/lib/swarm/swarm.jar}, which" \
        "systemd does not start; run \`${sudo}make $action PREFIX=${JAR%/lib/swarm/swarm.jar}\` in a clone"
    UNITDIR=$PREFIX/lib/systemd/system
    follow_unit
}

install_and_start() {
    [ -z "$unit" ] || [ -n "$unit_prefix" ] \
        || fail "systemd has another unit of that name; remove $unit, and try again"
    java_outlasts_a_boot \
        || fail "the Java in $java_home may be gone after a boot; move it to /opt, and try again"
    ! has_systemd || refuse_misread_settings
    find_daemon
    [ -n "$pid" ] || warn_of_users_daemons
    if has_systemd; then
        refuse_other_unit
        refuse_lost_settings
        # Before the slow part, which the user can interrupt without harm.
        { is_current && has_this_jar && has_this_java; } || warn_of_restart
    fi
    avoid_late_mount
    copy_files
    if has_systemd; then start_unit; else name_command; fi
}

start_unit() {
    exempt_from_needrestart
    systemctl daemon-reload
    systemctl --quiet enable swarm.service
    if is_current; then
        echo "The daemon already runs this version, and starts at each boot."
        return
    fi
    if [ -n "$pid" ]; then
        echo "Restarting the daemon. Its tasks keep running."
    else
        echo "Starting the daemon."
    fi
    systemctl restart swarm.service \
        || fail "its files are in place, but the daemon does not start; see \`${sudo}journalctl -u swarm\`"
    echo "The daemon runs, and starts at each boot."
    [ -e "$(unit_setting SWARM_DATA_DIR)/node.json" ] \
        || echo "Next: \`$(program) init\`, or \`$(program) join\`."
}

name_command() {
    settings=$(lost_settings | tr '\n' ' ')
    echo "This host has no systemd. Let its supervisor run this command as root, at each boot and" \
        "after a failure:"
    printf '\n    %s\n\n' "${settings:+env $settings}$PREFIX/bin/swarm daemon"
    [ -z "$pid" ] || echo "A daemon already runs, and keeps its version until it is restarted."
}

name_next_step() {
    if ! has_systemd; then
        echo "Next: \`$(program) init\`, or \`$(program) join\`. An older daemon runs on until" \
            "\`$(program) daemon --stop\`."
    elif systemctl daemon-reload && systemctl --quiet is-active swarm.service; then
        echo "Next: \`${sudo}systemctl restart swarm\` starts the new version. Tasks keep running."
    else
        echo "Next: \`${sudo}systemctl enable --now swarm\` starts the daemon now and at each boot. Then" \
            "\`$(program) init\`, or \`$(program) join\`."
    fi
}

# Copies the files for `make install`, and starts nothing.
copy_to_this_host() {
    ! has_systemd || refuse_misread_settings
    find_unit
    [ "$UNITDIR" != "$PREFIX/lib/systemd/system" ] || follow_unit
    avoid_late_mount
    copy_files
    name_next_step
    find_unit
    [ "$unit_prefix" != "$PREFIX" ] || exempt_from_needrestart
}

# Whether this is the installation of the host's node. make also installs elsewhere.
is_hosts_installation() { [ "$verb" = uninstall ] || [ "$unit_prefix" = "$PREFIX" ]; }

# Stops the daemon that systemd runs from this installation, and removes the files.
stop_and_remove() {
    find_unit
    follow_unit
    state=$(unit_setting SWARM_DATA_DIR)
    ! is_hosts_installation || [ ! -e "$state/node.json" ] || warn_of_membership
    if [ "$unit_prefix" = "$PREFIX" ]; then
        [ ! -e /etc/systemd/system/swarm.socket ] || sh "$here/docker-socket.sh" off
        systemctl --quiet disable --now swarm.service
        systemctl --quiet stop swarm-tasks.service
    fi
    remove_files
    ! is_hosts_installation || remove_traces "$state"
    [ "$unit_prefix" != "$PREFIX" ] || systemctl daemon-reload
    echo "Removed swarm from $PREFIX. No state directory and no container was removed."
    [ "$unit_prefix" != "$PREFIX" ] || [ ! -e "$state/node.json" ] \
        || echo "This host is still a node of its swarm: its tasks keep running, and $state has" \
            "its state. It returns to the swarm when you install again."
    name_remaining_daemons
}

case $verb in
install)
    choose_installation
    install_and_start
    ;;
uninstall)
    choose_installation
    [ -e "$PREFIX/lib/swarm" ] || [ -e "$PREFIX/lib/swarm.new" ] \
        || { echo "swarm is not installed in $PREFIX."; exit; }
    refuse_other_daemon
    stop_and_remove
    ;;
copy)
    if [ -n "$DESTDIR" ]; then copy_files; else copy_to_this_host; fi
    ;;
remove)
    if [ -n "$DESTDIR" ]; then remove_files; else stop_and_remove; fi
    ;;
esac

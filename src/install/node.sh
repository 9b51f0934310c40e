# shellcheck shell=sh disable=SC2154 # `here` and `sudo` are set by install.sh
# The daemon that already runs on this host, and its settings; to be sourced by install.sh.
#
# A daemon saves its settings in the file `options` of its state directory. A setting is named by
# its variable: SWARM_DATA_DIR also stands for --data-dir. The options of the command `install`
# arrive as these variables.

settings='SWARM_HOST SWARM_DATA_DIR SWARM_ENGINE SWARM_HOSTNAME SWARM_GROUP SWARM_API_ADDR
    SWARM_TLSCACERT SWARM_TLSCERT SWARM_TLSKEY SWARM_METRICS_ADDR DOCKER_HOST DOCKER_CONTEXT
    DOCKER_TLS DOCKER_TLS_VERIFY DOCKER_CERT_PATH JDK_JAVA_OPTIONS'
# The time for the user to read a warning, and to interrupt.
warning_s=10

options=$(env | grep '^SWARM_' || true)
file_settings=$(sh "$here/settings.sh" print 2>/dev/null || true)
# The daemons that make the class caches must not get them.
for name in $settings; do
    case $name in SWARM_*) unset "$name" ;; esac
done

# Prints the value $2 of the setting $1, or root's default if that is empty.
or_default() {
    case $1=$2 in
    SWARM_HOST=) echo unix:///run/swarm.sock ;;
    SWARM_DATA_DIR=) echo /var/lib/swarm ;;
    SWARM_ENGINE=) echo docker ;;
    SWARM_HOSTNAME=) cat /proc/sys/kernel/hostname ;;
    DOCKER_HOST= | DOCKER_HOST=unix:///run/docker.sock) echo unix:///var/run/docker.sock ;;
    *) printf '%s\n' "$2" ;;
    esac
}

# Prints the last value that the lines of standard input give to the name $1.
last_value() { sed -n "s/^ *$1=//p" | tail -n 1; }

# Prints the value $2 of the setting $1, with a path made absolute from the directory $3.
absolute() {
    case $1=$2 in
    SWARM_DATA_DIR=[!/]* | SWARM_TLS*=[!/]* | DOCKER_CERT_PATH=[!/]*) printf '%s\n' "$3/$2" ;;
    *) printf '%s\n' "$2" ;;
    esac
}

# Prints a setting as the unit's daemon gets it: from a drop-in, or else from the unit's file.
unit_setting() {
    has_systemd || { or_default "$1" ''; return; }
    or_default "$1" "$({
        unit_property Environment | tr ' ' '\n'
        printf '%s\n' "$file_settings"
    } | last_value "$1")"
}

refuse_misread_settings() {
    misread=$(sh "$here/settings.sh" check 2>&1) || fail "$misread"
}

# Prints a setting of the daemon whose state directory is $state.
daemon_setting() { or_default "$1" "$(last_value "$1" < "$state/options")"; }

# Prints an option of the command `install`; nothing if it has its default.
option() {
    value=$(absolute "$1" "$(echo "$options" | last_value "$1")" "$PWD")
    [ "$value" = "$(or_default "$1" '')" ] || printf '%s\n' "$value"
}

# Prints the process id of each daemon of any user, and of some other processes.
possible_daemons() {
    grep -lsa daemon /proc/[0-9]*/cmdline | while read -r file; do
        case $(tr '\0' ' ' < "$file") in
        *java\ *.jar\ *daemon*) file=${file#/proc/} && echo "${file%/*}" ;;
        esac
    done 2>/dev/null
}

# Whether the process $pid is a daemon of root outside a container. Sets `state` to the directory
# whose lock it keeps open.
is_roots_daemon() {
    # shellcheck disable=SC3013 # POSIX has -ef since 2024
    [ "$(stat -c %u "/proc/$pid")" = 0 ] && [ "/proc/$pid/root" -ef / ] || return
    state=$(readlink "/proc/$pid/fd"/* | sed -n 's|/lock$||p' | head -n 1)
    [ "$(cat "$state/lock")" = "$pid" ]
} 2>/dev/null

# Whether the daemon has the socket or the state directory of the unit, or of the options. The
# daemon of a lab has neither.
is_this_hosts_daemon() {
    for name in SWARM_HOST SWARM_DATA_DIR; do
        case $(daemon_setting $name) in
        "$(unit_setting $name)" | "$(or_default $name "$(option $name)")") return 0 ;;
        esac
    done
    return 1
}

# Sets `pid` to this host's daemon, or to nothing.
find_daemon() {
    for pid in $(possible_daemons); do
        is_roots_daemon || continue
        grep -qsx "PID=$pid" "$state/options" \
            || fail "the daemon with process id $pid has not saved its settings, because it is" \
                "still starting, older than 0.14.0, or on a full disk; stop it, and try again." \
                "Containers keep running"
        ! is_this_hosts_daemon || return 0
    done
    pid=
}

is_in_unit() { has_systemd && [ "$pid" = "$(unit_property MainPID)" ]; }

# Whether the daemon has each option of the command.
has_options() {
    for name in $settings; do
        case $(option "$name") in '' | "$(daemon_setting "$name")") ;; *) return 1 ;; esac
    done
}

# Whether the unit's daemon has the options, and runs from the jar and the bundled Java that are
# installed now. Java keeps its jar open.
is_current() {
    is_in_unit && has_options || return
    # shellcheck disable=SC3013
    ! is_bundled || [ "/proc/$pid/exe" -ef "$PREFIX/lib/swarm/java/bin/java" ] || return
    for file in "/proc/$pid/fd"/*; do
        # shellcheck disable=SC3013
        [ ! "$file" -ef "$PREFIX/lib/swarm/swarm.jar" ] || return 0
    done
    return 1
}

# Prints a line for each option, and each setting of a daemon outside the unit, that the unit lacks.
lost_settings() {
    for name in $settings; do
        wanted=$(option "$name")
        [ -n "$wanted" ] || [ -z "$pid" ] || is_in_unit || wanted=$(daemon_setting "$name")
        case $wanted in
        '' | "$(unit_setting "$name")") ;;
        *[!A-Za-z0-9_./:@=,+-]*) echo "$name='$wanted'" ;;
        *) echo "$name=$wanted" ;;
        esac
    done
}

refuse_lost_settings() {
    lost=$(lost_settings | sed 's/^/    /')
    [ -z "$lost" ] || fail "the unit would start the daemon with other settings; add these lines" \
        "to /etc/default/swarm, and try again:
$lost"
}

# Refuses a command whose options name another daemon than the unit's.
refuse_other_daemon() {
    for name in SWARM_HOST SWARM_DATA_DIR; do
        named=$(option $name) own=$(unit_setting $name)
        # shellcheck disable=SC3013 # POSIX has -ef since 2024
        [ "${named:-$own}" = "$own" ] || [ "${named#unix://}" -ef "${own#unix://}" ] \
            || fail "$named is not that of this host's daemon; to end that other daemon, use" \
                "\`daemon --stop\`, or else omit the option and $name"
    done
}

# Another unit would start its daemon again, beside that of swarm.service.
refuse_other_unit() {
    [ -n "$pid" ] || return 0
    other=$(sed -n 's|.*/\([^/]*\.service\)$|\1|p' "/proc/$pid/cgroup" | tail -n 1)
    [ "${other:-swarm.service}" = swarm.service ] || [ "$(unit_property MainPID "$other")" != "$pid" ] \
        || fail "the unit $other runs the daemon; run \`${sudo}systemctl disable --now $other\`, and try" \
            "again. Containers keep running"
}

# Whether the daemon is a manager without which the reachable ones are not a majority.
quorum_needs_daemon() {
    managers=$(run_java -jar "$JAR" --host "$(daemon_setting SWARM_HOST)" node ls \
        --filter role=manager --format '{{.ManagerStatus}}' 2>/dev/null) || return
    all=$(echo "$managers" | grep -c .)
    others=$(($(echo "$managers" | grep -cE 'Leader|Reachable') - 1))
    [ $((2 * others)) -le "$all" ]
}

warn_of_restart() {
    [ -n "$pid" ] || return 0
    warnings=$(
        [ ! -e "$(daemon_setting SWARM_DATA_DIR)/locked.keys" ] \
            || echo "Warning: this manager will be locked after its restart, until" \
                "\`$(program) unlock\` gets the unlock key."
        ! quorum_needs_daemon \
            || echo "Warning: the quorum needs this manager, so the swarm accepts no changes" \
                "until it is back."
    )
    [ -n "$warnings" ] || return 0
    warn_and_pause "$warnings"
}

warn_of_membership() {
    warn_and_pause "Warning: this host is still a node of its swarm, and its tasks will keep" \
        "running. To end them, run \`$(program) leave --force\` before the removal; if" \
        "it is one of several managers, demote it first."
}

warn_and_pause() {
    echo "$*" >&2
    [ -t 2 ] || return 0
    echo "Press Ctrl-C within $warning_s seconds to change nothing." >&2
    sleep $warning_s
}

# A node that another user runs is not taken over, and has the port that root's would need.
warn_of_users_daemons() {
    for other in $(possible_daemons); do
        user=$(stat -c %U "/proc/$other" 2>/dev/null) || continue
        # shellcheck disable=SC3013 # POSIX has -ef since 2024
        if [ "$user" != root ] && [ "/proc/$other/root" -ef / ] \
            && grep -qsa 'swarm.*\.jar' "/proc/$other/cmdline"; then
            echo "Warning: the daemon of user $user is another node, and will not start at boot." \
                "To replace it, run \`swarm leave\` as that user first." >&2
            return
        fi
    done
}

# Names the daemons that still run from the removed jar. A bundle's launcher has the second path.
name_remaining_daemons() {
    for pid in $(possible_daemons); do
        if grep -qsaF -e "$PREFIX/lib/swarm/swarm.jar" -e "$PREFIX/bin/../lib/swarm/swarm.jar" \
            "/proc/$pid/cmdline"; then
            echo "The daemon of user $(stat -c %U "/proc/$pid") keeps running; stop it with: ${sudo}kill $pid"
        fi
    done
}

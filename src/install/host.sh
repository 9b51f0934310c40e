# shellcheck shell=sh disable=SC2154 # `unit` and `unit_prefix` are set by install.sh
# What an installation has outside its PREFIX; to be sourced by install.sh.

early_units=/etc/systemd/system
needrestart=/etc/needrestart/conf.d
secrets=/var/lib/swarm-secrets

# Whether /usr/local is mounted only after systemd has read its units, as on openSUSE and Fedora
# CoreOS. It is if systemd mounts it, or it has a device of its own.
is_mounted_late() {
    mount=$(findmnt --noheadings --first-only --output TARGET --target /usr/local/) || return
    case $mount in / | /usr) return 1 ;; esac
    [ -n "$(unit_property FragmentPath "$mount")" ] \
        || [ "$(stat -c %d "$mount")" != "$(stat -c %d /)" ]
}

# Sets UNITDIR to the place of this installation's units. If both files exist, the one that systemd
# uses is the administrator's copy.
follow_unit() {
    [ "$unit_prefix" != "$PREFIX" ] || [ -e "$UNITDIR/swarm.service" ] || UNITDIR=${unit%/*}
}

# Changes UNITDIR if systemd cannot read it at boot, and moves the units that are there.
avoid_late_mount() {
    has_systemd && [ "$UNITDIR" = /usr/local/lib/systemd/system ] && is_mounted_late || return 0
    [ -w $early_units ] && [ ! -e $early_units/swarm.service ] || return 0
    for name in $units; do
        [ ! -e "$UNITDIR/$name" ] || cp "$UNITDIR/$name" $early_units
        for link in "$early_units"/*.wants/"$name"; do
            [ ! -L "$link" ] || ln -sf "$early_units/$name" "$link"
        done
        rm -f "$UNITDIR/$name"
    done
    UNITDIR=$early_units
}

# Ubuntu's needrestart restarts services after unattended upgrades, but exempts Docker. With autolock
# it would lock all managers on one morning.
exempt_from_needrestart() {
    [ -w /etc ] && [ ! -s $needrestart/swarm.conf ] || return 0
    mkdir -p $needrestart
    # shellcheck disable=SC2016 # this is Perl
    echo '$nrconf{override_rc}{qr(^swarm\.service$)} = 0;' > $needrestart/swarm.conf
}

# Removes what the stopped daemon has left, but no state and no secret of a task. $1 is its state
# directory; it may have had the default before. io/engine/PrivateTmpfs.java names the mount points.
remove_traces() {
    rm -f $needrestart/swarm.conf /var/lib/swarm-mount
    remove_if_empty $needrestart "${needrestart%/*}"
    # A daemon outside the unit still uses its mount point.
    find_daemon
    [ -z "$pid" ] || return 0
    for name in "$(realpath -ms "$1" | cut -c 2- | tr / -)" var-lib-swarm; do
        [ -n "$(ls -A "$secrets/$name")" ] || umount "$secrets/$name" || true
        remove_if_empty "$secrets/$name"
    done 2>/dev/null
    remove_if_empty $secrets /var/lib/swarm
}

#!/bin/sh
# Installs swarm over ssh, and forms a swarm. The hosts need Java 25 and a Docker
# engine. They must admit you as root, or as a user whose sudo asks for no password. Their firewalls
# must admit 2377/tcp on managers, and 4789/udp between all hosts.
#
#     ssh.sh 192.168.1.10 node1 node2 node3 admin@node4
#
# The first host has that address. It is a manager, and with three or more hosts so are the next two.
# A host that is in a swarm stays there, so run this again after a failure, with further hosts at the
# end, or with a newer jar, which upgrades one host after the other.
set -eu
[ $# -ge 2 ] || { echo "usage: $0 ADDRESS HOST..., with the first host's address" >&2; exit 2; }
address=$1 jar=$(dirname "$0")/../swarm.jar
shift
[ -e "$jar" ] || { echo "swarm.jar is missing; run make" >&2; exit 1; }

member='test -e /var/lib/swarm/node.json'
sudo="\$([ \$(id -u) = 0 ] || echo sudo -n)"

# A host without a user gets the one that ssh chooses, or root if that one cannot become root.
for host; do
    shift
    [ "${host#*@}" != "$host" ] \
        || ssh -n -o PasswordAuthentication=no "$host" "$sudo true" 2>/dev/null || host=root@$host
    set -- "$@" "$host"
done
first=$1

# on HOST COMMAND: runs the command there as root. Some systems' sudo lacks /usr/local/bin.
on() {
    # shellcheck disable=SC2029 # the command is to be expanded here
    ssh "$1" "$sudo sh -c 'PATH=\$PATH:/usr/local/bin; $2'"
}

# enter HOST ROLE: joins the host. One that has joined before may have to be promoted.
enter() {
    token=$(on "$first" "swarm join-token --quiet $2")
    echo "$token" | on "$1" "$member || swarm join --token-file - $address" || {
        echo "$1 has not joined. Firewalls must admit 2377/tcp on managers, and 4789/udp" \
            "between all hosts; see \`man swarm-net\`." >&2
        exit 1
    }
    [ "$2" = manager ] || return 0
    worker=$(on "$1" 'swarm status --format json' \
        | sed -n 's/^{"NodeID":"\([^"]*\)","Manager":false.*/\1/p')
    [ -z "$worker" ] || on "$first" "swarm node promote $worker"
}

for host; do
    echo "$host:"
    ssh "$host" 'cat > swarm.jar' < "$jar"
    # The full path of the user's Java, which sudo might not find.
    java=$(ssh "$host" 'command -v java') || { echo "$host has no java" >&2; exit 1; }
    on "$host" "$java -jar swarm.jar install"
    # Without systemd, nothing has started the daemon of a member after a reboot.
    on "$host" "if $member && ! swarm status >/dev/null 2>&1; then swarm init; fi"
done
on "$first" "$member || swarm init --advertise-addr $address >/dev/null"
shift
role=worker
[ $# -lt 2 ] || role=manager
for host; do
    enter "$host" $role
    [ "$host" = "$1" ] || role=worker
done
on "$first" 'swarm node ls'

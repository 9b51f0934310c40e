#!/bin/sh
# A swarm to look at and to break, on this machine, in a directory of its own.
#
#     lab.sh up                     start three managers and two workers, lose the leader (make lab)
#     lab.sh up --no-demo 5 1       start five managers and one worker, and nothing else
#     lab.sh up 0 3                 start three nodes in no swarm, for your own init and join
#     lab.sh on 3 node ls           run a command of swarm on node 3; join takes a name like node1
#     lab.sh on leader raft status  run one on the manager that leads
#     lab.sh on 3 docker ps         run Docker's client on node 3; ps lists that node's tasks
#     lab.sh address 3              show the address of node 3
#     lab.sh name demo              show a name for a stack or a volume that no other lab uses
#     lab.sh wait 30                wait up to 30 s (default 60) until all nodes and replicas run
#     lab.sh kill 2                 kill the daemon of node 2 with kill -9; its tasks run on
#     lab.sh back 2                 start it again
#     lab.sh cut 4                  start node 4 again, cut off from all other nodes
#     lab.sh heal                   end all cuts
#     lab.sh down                   stop all nodes and remove their files (make lab-down)
#     lab.sh help                   show this list; examples/lessons has lessons for the lab
#
# Each user has one lab for each clone, at a place named after both, or where SWARM_LAB says. Node N
# of the first lab on a machine has the address 127.0.0.N, that of the second 127.0.1.N, and so on.
# The managers listen on port 2377, or on SWARM_LAB_PORT. JAVA names a java 25 or newer.
#
# Tasks are containers when a Docker engine answers (DOCKER_HOST, else /var/run/docker.sock) and an
# image is there or can be made, otherwise plain processes. Labs on one engine share the names of
# its networks and volumes. So the second lab's `name demo` is demo-1, and it has its own subnets.
#
# A cut changes nothing outside the lab, and ends with the daemon: the daemon is killed, and started
# again in a network namespace that has only loopback. Its socket is a file and still answers.
set -eu

top=$(cd "$(dirname "$0")/.." && pwd)
base=${TMPDIR:-/tmp}
[ ${#base} -lt 60 ] || base=/tmp    # the path of a socket holds at most 107 bytes
dir=${SWARM_LAB:-$base/swarm-lab.$(id -u).$(printf %s "$top" | cksum | cut -d ' ' -f 1)}
claims=/tmp/swarm-lab.net           # not in TMPDIR: all users must see them
replicas=6
nodes_max=20
typed=
if [ -z "${JAVA:-}" ]; then
    # shellcheck source=src/install/jdk.sh
    . "$top/src/install/jdk.sh" || exit 1
    JAVA=$JDK/bin/java
fi

fail() {
    echo "$*" >&2
    exit 1
}

# Sets count, net and port: the number of nodes, their addresses' first part, the managers' port.
need_lab() {
    [ -O "$dir" ] || fail "no lab runs: start one with make lab"
    count=5 net=127.0.0 port=2377
    [ ! -e "$dir/shape" ] || read -r count net port < "$dir/shape"
}

# Runs a program with the settings of node $1.
as() {
    node=$1
    shift
    SWARM_HOST=unix://$dir/$node/swarm.sock SWARM_DATA_DIR=$dir/$node/state \
        SWARM_HOSTNAME=node$node SWARM_ENGINE=$(cat "$dir/engine") "$@"
}

# Runs a command of swarm on node $1. The commands that it suggests begin with `typed`, if set.
on() {
    node=$1
    shift
    as "$node" "$JAVA" "-Dswarm.program=${typed:-$0 on $node}" \
        "-Dswarm.program.other=$0 on NODE" -jar "$top/swarm.jar" "$@"
}

# Says a command as a user of node $1 types it, and runs it.
show() {
    printf '\nnode%s$' "$1"
    ( shift; printf ' %s' java -jar swarm.jar "$@"; echo )
    ( typed='java -jar swarm.jar'; on "$@" )
}

# Runs it, and shows its warnings only if it fails.
quietly() { warnings=$(on "$@" 2>&1 >/dev/null) || { echo "$warnings" >&2; return 1; }; }

# Whether the daemon of node $1 runs, whose process id in its state becomes pid.
runs() {
    pid=$(cat "$dir/$1/state/lock" 2>/dev/null) &&
        tr '\0' '\n' 2>/dev/null < "/proc/$pid/cmdline" | grep -qF "$dir/"
}

# Whether node $1 is in a swarm.
member() { [ -e "$dir/$1/state/node.json" ]; }

# Whether process $1 is a daemon that was cut off.
apart() { [ "$(readlink "/proc/$1/ns/net")" != "$(readlink /proc/self/ns/net)" ]; }

# Sets engine and image for the lab; says why when it is not Docker.
choose_engine() {
    engine=process image=busybox:lab
    if ! command -v docker >/dev/null || ! state=$(docker info \
            --format '{{.Swarm.LocalNodeState}}' 2>/dev/null); then
        echo "No Docker engine answers: tasks are plain processes of this machine, not containers."
    elif [ "$state" = active ]; then
        echo "The Docker engine is in a swarm of its own: tasks are plain processes instead."
    elif ! sh "$top/examples/image.sh"; then
        echo "The Docker engine runs no image of busybox: tasks are plain processes instead."
        echo "For containers, install the package busybox, and check that \`docker run\` works."
    else
        engine=docker
        echo "A Docker engine answers: tasks are containers of $image."
    fi
    echo "$engine" > "$dir/engine"
}

# Waits until "$@" holds. The pauses grow, to ten minutes in all: the machine may be crowded.
await() {
    tries=0
    until "$@"; do
        tries=$((tries + 1))
        [ $tries -lt 110 ] || { echo "this did not come true: $*" >&2; exit 1; }
        sleep $((tries / 10)).$((tries % 10))
    done
}

# Lets node $1 join with token $2. After some time a join goes on in the background.
enter() {
    $tell "$1" join --token "$2" --advertise-addr "$net.$1:$port" "$net.1:$port" ||
        { member "$1" && await ready "$1"; }
}
ready() { on 1 node ls --format '{{.Hostname}} {{.Status}}' | grep -q "node$1 Ready"; }

# As node 2 sees it.
another_leads() { on 2 raft status --format '{{.Leader}}' | grep -qvx 'node1\|'; }
returned() {
    on 2 node ls --format '{{.Hostname}} {{.Status}} {{.ManagerStatus}}' |
        grep -q 'node1 Ready Reachable'
}
all_run_elsewhere() {
    on 2 service ps web --filter desired-state=running --format '{{.Node}} {{.CurrentState}}' |
        awk -v n=$replicas '/ Running / && !/^node1 / {n--} END {exit n != 0}'
}

# Ends a lab that was not started to its end, with the status that ended it. Keeps its logs.
give_up() {
    status=$?
    trap - EXIT
    logs=$(mktemp -d "$dir.logs.XXXX")
    for node in $(seq "$count"); do
        cp "$dir/$node/state/swarm.log" "$logs/node$node.log" 2>/dev/null || true
    done
    echo "the lab could not be started; the logs of its nodes are kept in $logs" >&2
    echo "if port $port is in use, choose another one with SWARM_LAB_PORT" >&2
    down >&2
    exit $status
}

# Starts the page for a classroom's wall, which reads whichever manager answers.
wall() {
    hosts=$(for node in $(seq "$count"); do printf ,unix://%s "$dir/$node/swarm.sock"; done)
    # exec: a pipe with the output of the lab must reach its end. The property is for `down`.
    ( exec >"$dir/wall" 2>&1 </dev/null
        SWARM_HOST=${hosts#,} exec "$JAVA" -Dlab="$dir/" -Xmx64m \
            -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp "$top/swarm.jar" "$top/examples/Wall.java" ) &
    echo $! > "$dir/wall.pid"
}

# Sets net to addresses that no other lab has. A claim is a link to its lab, which only one of
# several users can make. Those of this user's labs that are gone are removed first.
claim_addresses() {
    for number in $(seq 0 255); do
        claim=$claims.$number
        if [ -h "$claim" ] && [ "$(stat -c %u "$claim")" -eq "$(id -u)" ] && [ ! -e "$claim" ]; then
            rm -f "$claim"
        fi
        net=127.0.$number
        ! ln -sT "$(realpath "$dir")/shape" "$claim" 2>/dev/null || return 0
    done
    fail "cannot start the lab: all addresses are claimed; end a lab, or remove one of $claims.*"
}

# Prints the option for `init` that gives the lab its own subnets. The first lab has the usual ones,
# which are taken from the other end of 10.0.0.0/8.
pool() { [ "${net##*.}" -eq 0 ] || echo "--default-addr-pool=10.$((256 - ${net##*.})).0.0/16"; }

# Whether $1 is a number from $2 to $3.
within() {
    case $1 in '' | *[!0-9]* | 0?* | ??????*) return 1 ;; esac
    [ "$1" -ge "$2" ] && [ "$1" -le "$3" ]
}

up() {
    [ "$(uname -s)" = Linux ] || fail "the lab needs 64-bit Linux. With Docker alone:" \
        "docker compose -f examples/containers/compose.yml up --wait"
    tell=show
    [ "${1:-}" != --no-demo ] || { tell=quietly; shift; }
    managers=${1:-3} workers=${2:-2} port=${SWARM_LAB_PORT:-2377}
    if [ $# -eq 1 ] || [ $# -gt 2 ] || ! within "$managers" 0 $nodes_max ||
            ! within "$workers" $((managers == 0)) $((nodes_max - managers)); then
        fail "usage: $0 up [--no-demo] [MANAGERS WORKERS], with 1 to $nodes_max nodes"
    fi
    within "$port" 1 65535 || fail "SWARM_LAB_PORT is \"$port\": a port is a number from 1 to 65535"
    [ -e "$top/swarm.jar" ] || fail "cannot start the lab: swarm.jar is missing; run make"
    [ ! -e "$dir" ] || fail "a lab is there already, in $dir: end it with make lab-down"
    count=$((managers + workers))
    mkdir -m 700 "$dir"
    trap give_up EXIT
    trap 'exit 130' INT TERM
    echo "$count none $port" > "$dir/shape"
    claim_addresses
    echo "$count $net $port" > "$dir/shape"
    choose_engine
    for one in $(seq $count); do mkdir "$dir/$one"; done
    wall
    if [ "$managers" -gt 0 ]; then
        form
        first='on 1 raft log' second="kill $count"
    else
        each start $(seq $count)
        await grep -q ^http: "$dir/wall"
        first='on 1 init' second='on 1 node ls'
    fi
    trap - EXIT
    cat <<END

Go on in this lab (its files are in $dir), for example:
    $0 $first
    $0 $second
    $0 help
The lessons in examples/lessons use it, and the page at $(cat "$dir/wall") shows it live.
Stop it and remove its files:
    make lab-down
END
}

form() {
    subnets=$(pool)
    $tell 1 init --dispatcher-heartbeat 1s --advertise-addr "$net.1:$port" ${subnets:+"$subnets"}
    token=$(on 1 join-token --quiet manager)
    for one in $(seq 2 "$count"); do
        [ "$one" -ne $((managers + 1)) ] || token=$(on 1 join-token --quiet worker)
        enter "$one" "$token"
    done
    await grep -q ^http: "$dir/wall"
    if [ "$tell" = show ]; then demonstrate; else await healthy; fi
}

# Starts the daemon of node $1, which is in no swarm. Docker's client cannot start one.
start() {
    state=$dir/$1/state
    ( umask 077; mkdir -p "$state"; : >> "$state/swarm.log" )
    # setsid: the daemon outlives the terminal, as one that `init` starts does.
    ( exec >>"$state/swarm.log" 2>&1 </dev/null
        as "$1" setsid "$JAVA" -jar "$top/swarm.jar" daemon --data-dir "$state" ) &
    await answers "$1" $!
}

# Whether node $1 answers. Fails if its process $2 has ended.
answers() {
    kill -0 "$2" 2>/dev/null || fail "node$1 has not started: see its log"
    ! on "$1" node ls 2>&1 | grep -q 'Cannot connect'
}

# Starts a service, and loses the leader if the other managers can do without it.
demonstrate() {
    printf '\nWatch what follows in a browser, at %s\n' "$(cat "$dir/wall")"
    show 1 node ls
    show "$managers" service create --name web --replicas $replicas "$image" sleep 1d
    show 1 service ps web
    [ "$managers" -ge 3 ] || return 0
    printf '\nnode1 leads, and is lost:\n'
    crash 1
    await another_leads
    echo "Another manager leads, and the lost node's tasks run elsewhere:"
    await all_run_elsewhere
    show 2 node ls
    show 2 service ps web --filter desired-state=running
    printf '\nThe lost node comes back:\n'
    back 1
    await returned
    show 2 node ls
}

# Ends node $1, and what a daemon that was killed has left.
end() {
    # A leave would wait for the grace period of each node's containers.
    id=$(node_id "$1")
    [ "$(cat "$dir/engine")" != docker ] || [ -z "$id" ] ||
        docker ps -aq --filter "label=com.docker.swarm.node.id=$id" |
        xargs -r docker rm -f >/dev/null 2>&1 || true
    if runs "$1"; then
        ! member "$1" || on "$1" leave --force >/dev/null ||
            echo "node$1 did not leave its swarm" >&2
        ! runs "$1" || kill "$pid"
        while kill -0 "$pid" 2>/dev/null; do sleep 0.1; done
    else
        cat "$dir/$1"/state/tasks/*/pid 2>/dev/null | while read -r pid _; do
            kill -9 "$pid" 2>/dev/null || true
        done
    fi
    # A killed daemon leaves the tmpfs with its tasks' secrets.
    secrets=/var/lib/swarm-secrets/$(realpath -ms "$dir/$1/state" | cut -c 2- | tr / -)
    ! mountpoint -q "$secrets" || umount -l "$secrets"
    [ ! -O "$secrets" ] || rm -r "$secrets"
}

down() {
    if [ ! -O "$dir" ]; then
        echo "no lab is there"
        return
    fi
    pid=$(cat "$dir/wall.pid" 2>/dev/null) || pid=
    ! grep -qsF "$dir/" "/proc/$pid/cmdline" || kill "$pid"
    need_lab
    for node in $(seq "$count" -1 1); do
        [ ! -e "$dir/$node" ] || end "$node"
    done
    claim=$claims.${net##*.}
    [ "$(readlink "$claim")" != "$(realpath "$dir")/shape" ] || rm "$claim"
    rm -rf "$dir"
    echo "the lab in $dir is gone"
}

need_node() {
    need_lab
    within "$1" 1 "$count" || fail "the lab has nodes 1 to $count, not \"$1\""
}

# Sets pid to that of the daemon.
need_running() {
    need_node "$1"
    runs "$1" || fail "node$1 does not run: start it with $0 back $1"
}

# Runs a user's command on node $1.
use() {
    if [ "${1:-}" = leader ]; then
        find_leader
        shift
        set -- "$one" "$@"
    fi
    need_node "${1:-}"
    case ${2:-} in init | join-token) typed="$0 on N" ;; esac    # they suggest a join of another
    case ${2:-} in
    init | join) member "$1" || { begin "$@"; return; } ;;
    esac
    need_running "$1"
    if [ "${2:-}" = docker ]; then use_docker "$@"; else on "$@"; fi
}

# Sets one to the number of the node that leads.
find_leader() {
    need_lab
    for one in $(seq "$count"); do
        [ "$(on "$one" raft status --format '{{.Role}}' 2>/dev/null)" != leader ] || return 0
    done
    fail "no manager leads"
}

# Runs init or join ($2) on node $1, which starts its daemon. A host has one address and the others
# have names; the lab stands in for both.
begin() {
    node=$1 verb=$2
    shift 2
    for word; do
        shift
        set -- "$@" "$(by_address "$word")"
    done
    [ "$verb" != init ] || [ -z "$(pool)" ] || set -- "$(pool)" "$@"
    on "$node" "$verb" --advertise-addr "$net.$node:$port" "$@"
}

# Prints word $1; for a name like node1 or node1:2377, that node's address.
by_address() {
    number=${1#node}
    case ${1%:*} in
    node[1-9] | node[1-9][0-9]) echo "$net.${number%:*}:$port" ;;
    *) printf '%s\n' "$1" ;;
    esac
}

# Prints the id of node $1 in its swarm; nothing if it is in none.
node_id() { sed -n 's/.*"Node":"\([0-9a-z]*\)".*/\1/p' "$dir/$1/state/node.json" 2>/dev/null || true; }

# All nodes have the same engine, so a list of containers is cut down to those of node $1. They
# have the same network too, so each gets its own address on loopback, as in `begin`.
use_docker() {
    socket=unix://$dir/$1/swarm.sock own=label=com.docker.swarm.node.id=$(node_id "$1")
    addr=$net.$1:$port
    shift 2
    case "${1:-} ${2:-}" in
    "swarm init" | "swarm join")
        verb=$2
        shift 2
        for word; do
            shift
            set -- "$@" "$(by_address "$word")"
        done
        [ "$verb" != init ] || [ -z "$(pool)" ] || set -- "$(pool)" "$@"
        set -- swarm "$verb" --advertise-addr "$addr" --listen-addr "$addr" "$@" ;;
    "ps "* | "container ls" | "container list" | "container ps") set -- "$@" --filter "$own" ;;
    esac
    docker -H "$socket" "$@"
}

address() {
    need_node "${1:-}"
    echo "$net.$1"
}

name() {
    need_lab
    [ $# -eq 1 ] || fail "usage: $0 name WORD"
    if [ "${net##*.}" -eq 0 ]; then echo "$1"; else echo "$1-${net##*.}"; fi
}

# Whether the swarm has a leader, all its nodes are ready, and each service has all its replicas
# or completions.
# Sets unwell to what is wrong. A daemon that has just ended is still listed as ready.
healthy() {
    asked=
    for one in $(seq "$count"); do
        member "$one" || continue
        unwell="node$one is killed or cut off"
        runs "$one" && ! apart "$pid" || return 1
        [ -n "$asked" ] || ! listed=$(on "$one" node ls \
            --format '{{.Hostname}} {{.Status}} {{.ManagerStatus}}' 2>/dev/null) || asked=$one
    done
    unwell="the swarm has no leader"
    [ -n "$asked" ] &&
        services=$(on "$asked" service ls --format '{{.Name}} {{.Replicas}}' 2>/dev/null) || return 1
    unwell=$(echo "$listed" | awk '$2 != "Ready" || $3 == "Unreachable" {print $1, "is not ready"}'
        echo "$services" | awk -F '[ /]' '/completed/ {sub(/ [^(]*\(/, " ")}    # a job: 0/1 (1/1 …
            $2 != $3 {print $1, "has", $2, "of", $3, "replicas"}')
    [ -z "$unwell" ]
}

wait_until_healthy() {
    need_lab
    within "${1:-60}" 0 99999 || fail "wait takes a number of seconds, not \"$1\""
    until_s=$(($(date +%s) + ${1:-60}))
    until healthy; do
        [ "$(date +%s)" -lt $until_s ] || fail "the swarm is not healthy: $unwell"
        sleep 0.5
    done
    echo "the swarm is healthy"
}

crash() {
    need_running "$1"
    kill -9 "$pid"
    while runs "$1"; do sleep 0.1; done
    echo "node$1 is killed: its daemon got kill -9"
}

back() {
    need_node "$1"
    ! runs "$1" || fail "node$1 runs already"
    said=
    # In a swarm, `init` only starts the daemon.
    if member "$1"; then said=$(on "$1" init); else start "$1"; fi
    echo "node$1 is back$(expr "$said" : '.*\(, but locked.*\)')"
}

cut_off() {
    need_running "$1"
    user=--map-root-user
    [ "$(id -u)" -ne 0 ] || user=--
    why=$(unshare --net $user ip link set lo up 2>&1) ||
        fail "cannot cut node$1 off: no network namespace can be made here ($why); use kill instead"
    ! apart "$pid" || fail "node$1 is cut off already"
    member "$1" || fail "node$1 is in no swarm"
    crash "$1" >/dev/null
    # shellcheck disable=SC2016 # expanded by the inner shell
    as "$1" unshare --net $user sh -c 'ip link set lo up && exec "$@"' sh \
        "$JAVA" -jar "$top/swarm.jar" init >/dev/null
    echo "node$1 is cut off: it reaches no other node, and none reaches it"
}

heal() {
    need_lab
    healed=
    for one in $(seq "$count"); do
        if runs "$one" && apart "$pid"; then
            crash "$one" >/dev/null
            back "$one" >/dev/null
            healed="$healed node$one"
        fi
    done
    echo "${healed:+no longer cut off:}${healed:-no node is cut off}"
}

# Does $1 to each of the nodes that follow.
each() {
    deed=$1
    shift
    [ $# -gt 0 ] || need_node ""
    for one; do "$deed" "$one"; done
}

help() { sed -n '4,18s/^# \{0,4\}//p' "$0"; }

verb=${1:-up}
[ $# -eq 0 ] || shift
case $verb in
up | address | name) $verb "$@" ;;
down | heal | help) $verb ;;
wait) wait_until_healthy "$@" ;;
on) use "$@" ;;
kill) each crash "$@" ;;
back) each back "$@" ;;
cut) each cut_off "$@" ;;
*) help >&2; exit 2 ;;
esac

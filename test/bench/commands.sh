# shellcheck shell=sh disable=SC2016,SC2154 # `await` expands its condition; the caller sets k
# The functions for the scripts of CommandRow.java. They run in a directory of their swarm's own.
# CommandSwarm.java sets CLIENT, the addresses of the hosts' engines and APIs, and the nodes' names.

client() { "$CLIENT" "$@"; }
at_third() { docker -H "$THIRD_API" "$@"; }
await() { until eval "$1"; do sleep 0.1; done; }
random() { head -c "$1" /dev/urandom >"$2"; }

# containers ENGINE SERVICE
containers() { docker -H "$1" ps -q -f "label=com.docker.swarm.service.name=$2"; }
few() { containers "$THIRD_ENGINE" few; }
first_web() { containers "$FIRST_ENGINE" web | head -1; }
all_web() { for engine in $ENGINES; do containers "$engine" web; done; }
running() { docker service ps --format '{{.CurrentState}}' "$1" | grep -c '^Running '; }

# join API ROLE LEADER
join() { docker -H "$1" swarm join --token "$(docker swarm join-token -q "$2")" "$3"; }
ready() { until [ "$(docker node ls | grep -c ' Ready ')" = "$1" ]; do sleep 0.05; done; }

# Without virtual addresses, for which Docker needs a kernel with IPVS.
create() {
    docker service create -dq --no-resolve-image --stop-grace-period 1s --endpoint-mode dnsrr "$@"
}

# printer NAME LINES
printer() {
    create --name "$1" --constraint "node.hostname==$THIRD_NODE" busybox:lab \
        sh -c "seq $2; exec sleep 1d"
}

furnish() {
    docker network create -d overlay shared
    printer few 100
    printer many 200000
    create --name web --network shared --init --restart-delay 0s busybox:lab sleep 1d
    echo services: >idle.yml
    for n in $(seq 40); do echo "  s$n: {image: 'busybox:lab', deploy: {replicas: 0}}"; done >>idle.yml
    await '[ "$(running few)$(running many)$(running web)" = 111 ]'
}

# What `swarm service run` does, in Docker's commands.
job() {
    create --name "job$k" --mode replicated-job --restart-condition none --network shared busybox:lab true
    await "docker service ps job$k | grep ' Complete .* Complete '"
    docker service logs "job$k"
    docker service rm "job$k"
}

deploy() { client stack deploy --resolve-image never -c idle.yml idle && : >deployed; }
deployed() { [ -e deployed ] || deploy; }

scale() {
    client service update -dq --no-resolve-image --replicas 12 web
    await '[ "$(running web)" = 12 ]'
    : >scaled
}
scaled() { [ -e scaled ] || scale; }

# Asks for the addresses of tasks.web in a task's network, one query after the other.
look_up() {
    nsenter -n -t "$(docker -H "$FIRST_ENGINE" inspect -f '{{.State.Pid}}' "$(first_web)")" \
        python3 -IS -c '
import socket, sys
resolver = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
resolver.settimeout(10)
resolver.connect(("127.0.0.11", 53))
for _ in range(int(sys.argv[1])):
    resolver.send(b"id\1\0\0\1\0\0\0\0\0\0\5tasks\3web\0\0\1\0\1")
    assert resolver.recv(512)[7] > 0, "no address"' "$1"
}

kill_one() {
    killed=$(first_web)
    docker -H "$FIRST_ENGINE" kill "$killed"
    await '[ "$(all_web | grep -vc $killed)" = 12 ]'
}

update() {
    client service update -dq --no-resolve-image --force --update-parallelism 3 --update-monitor 1s web
    sleep 1
    await 'docker service inspect -f "{{.UpdateStatus.State}}" web | grep completed'
}

drain() {
    client node update --availability drain "$FIRST_NODE"
    await '[ -z "$(first_web)" ] && [ "$(all_web | wc -l)" = 12 ]'
}

remove() {
    client service rm web
    await '[ -z "$(all_web)" ]'
}

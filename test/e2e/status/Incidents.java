package e2e.status;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TempDirectory;
import e2e.TestCluster;
import e2e.TestRegistry;
import e2e.cluster.ClockSoak;
import e2e.status.Incident.Step;
import e2e.status.Incident.Symptom;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The table of incidents. A repair runs the command that the screen offers, where there is one.
final class Incidents {
    private static final String ON_1 = "--constraint node.hostname==node1 ";
    private static final String ON_4 = "--constraint node.hostname==node4 ";
    /// A long delay keeps the screen still after the first failure.
    private static final String ONCE = ON_4 + "--restart-delay 1h ";
    private static final String SLEEP = " busybox:lab sleep 1d";
    private static final String VOLUME = "--mount src=rows,dst=/rows ";
    private static final String SILENT = "no answer from 10.77.0.%d:2377: the machine is off, or "
            + "a firewall drops the connection";
    private static final String PING = "ping -q -c 1 -W 2 tasks.app";
    private static final String LARGE_PING = PING + " -s 1400";
    private static final String IN_WEB = "docker exec $(docker ps -qf name=web) ";
    private static final String TO_NARROW =
            "service update -d --update-parallelism 0 --network-rm back --network-add narrow ";
    /// The launcher's search, with a JAVA_HOME, on a host whose only JDK is in /mnt.
    private static final String HIDDEN_JDK = "unshare -m sh -ec 'mount --bind "
            + System.getProperty("java.home") + " /mnt; for dir in /usr/lib/jvm /opt; do "
            + "mount -t tmpfs none $dir; done; "
            + "PATH=/bin HOME=/ JAVA_HOME=%s sh src/install/jdk.sh'";
    private static final Step NOTHING = _ -> { };

    /// These leave the hosts as they were, so that they can share a site.
    static final List<Incident> MOST_COMMON = List.of(
            new Incident("crash", create(ONCE + "busybox:lab false"),
                    status("tasks_fail", "exit (1); app.1 waits for its restart delay"),
                    offered("service logs").then(swarm("service update -d --args sleep~1d app"))),
            new Incident("constraint", create("--constraint node.role==manager "
                    + "--constraint node.lables.disk~==~ssd" + SLEEP),
                    status("tasks_fail", "the constraint node.lables.disk"),
                    offered("service update")),
            new Incident("worker", NOTHING, status(4, "", "", "no problems"), NOTHING));

    /// Further ones of that kind.
    static final List<Incident> OF_SERVICES = List.of(
            new Incident("exit-0", create(ON_4 + "--restart-delay 4m busybox:lab true"),
                    status("tasks_fail", "must stay in the foreground"), offered("service update")),
            new Incident("health-check", create(ONCE + "--health-cmd curl~-f~localhost "
                    + "--health-interval 1s --health-retries 1" + SLEEP),
                    status("tasks_fail", "curl: not found; app.1 waits for its restart delay"),
                    swarm("service update -d --health-cmd true app")),
            new Incident("memory", create("--reserve-memory 500T" + SLEEP),
                    status("tasks_fail", "GiB of memory"), offered("service update")),
            new Incident("seven-services", Incidents::createSeven,
                    status("tasks_fail ".repeat(7), "--reserve-cpu 0 app7"), IncidentSite::clear),
            new Incident("paused-update", create(ONCE + SLEEP).then(Incidents::awaitApp)
                    .then(swarm("service update -d --args false --update-monitor 1m app")),
                    status(1, "update_paused", "tasks_fail", "restart delay"),
                    offered("service rollback")));

    /// These share a site too, but take longer.
    static final List<Incident> OF_SETTINGS = List.of(
            new Incident("bind-source", create(ON_4 + "--restart-condition none "
                    + "--mount type=bind,src=/absent,dst=/data" + SLEEP),
                    status("tasks_fail", "/absent; app.1"),
                    offered("service ps").then(swarm("service update -d --mount-rm /data app"))),
            new Incident("missing-image",
                    create(ON_4 + "--restart-condition none 127.0.0.1:1/absent:1"),
                    status("tasks_fail", "No such image"),
                    swarm("service update -d --no-resolve-image --image busybox:lab "
                            + "--args sleep~1d app")),
            new Incident("private-image", Incidents::createPrivate,
                    status("tasks_fail", "no basic auth credentials"), site -> site.shell(1,
                            "DOCKER_CONFIG=" + site.registry().config() + " java -jar swarm.jar "
                            + "service update -d --force --with-registry-auth app")),
            new Incident("out-of-memory", create(ONCE + "--limit-memory 32M busybox:lab sh -ec "
                    + "dd~if=/dev/zero~of=/dev/null~bs=40M~count=1;exec~sleep~1d"),
                    status("tasks_fail", "lack of memory; app.1 waits for its restart delay"),
                    offered("service update")),
            new Incident("name-not-found", create(ON_1 + SLEEP).then(Incidents::awaitApp),
                    failsInWeb(PING), swarm("service update --network-add back app")
                            .then(worksInWeb(PING))),
            new Incident("no-jdk", NOTHING, site -> IncidentSite.prompt(4, "swarm daemon")
                    + site.attempt(4, HIDDEN_JDK.formatted("")).err(),
                    shell(4, HIDDEN_JDK.formatted("/mnt"))),
            new Incident("tunnel-port",
                    shell(3, "iptables -t raw -I PREROUTING -p udp --dport 4789 -j DROP"),
                    status("tunnel", "node1, node2, node4 cannot reach the containers on node3"),
                    shell(3, "iptables -t raw -D PREROUTING -p udp --dport 4789 -j DROP")),
            new Incident("firewall-rule",
                    shell(2, "iptables -I DOCKER-USER -i eth0 -p tcp ! --dport 8080 -j DROP"),
                    status("networks", "blocks"), site -> site.runOffered(2, "iptables")),
            new Incident("forwarding", shell(2, "sysctl net.ipv4.ip_forward=0"),
                    status("networks", "ip_forward"), site -> site.runOffered(2, "sysctl")),
            new Incident("second-daemon", NOTHING, error(4, "daemon", "in use by another daemon"),
                    NOTHING),
            new Incident("already-joined", NOTHING, error(4, "init", "already part of a swarm"),
                    NOTHING),
            new Incident("drained-home", database("pinned").then(drain()),
                    status(1, "data_awaited", "tasks_fail", "is drained"), offered("node update")));

    /// Each of these needs a site of its own.
    static final List<Incident> OF_HOSTS = List.of(
            new Incident("lost-quorum", off(2).then(off(3)), Incidents::stillWithoutLeader,
                    offered("--force-new-cluster")
                            .then(status(1, "node_down node_down", "unheard",
                                    "node2, node3 are down")::await)
                            .then(swarm("node rm --force node2 node3"))),
            new Incident("lost-manager", off(3),
                    status(1, "manager_unreachable", "", "node3 Down"),
                    offered("node demote").then(offered("node rm"))),
            new Incident("lost-home", database("pinned").then(off(4)),
                    status(1, "node_down data_awaited", "tasks_fail", "heartbeat failure Start"),
                    offered("node rm").then(swarm("service move --no-copy --from node4 node1"))),
            new Incident("data-left", database("local").then(swarm("node update --availability "
                    + "pause node2")).then(swarm("node update --availability pause node3"))
                    .then(drain()).then(Incidents::awaitMove),
                    status(1, "data_left", "tasks_fail", "old data"), offered("app.1 node1")),
            new Incident("isolated-worker",
                    shell(4, "iptables -t raw -I PREROUTING -i eth0 -j DROP"),
                    status(4, "no_manager", "", "node; " + Stream.of(1, 2, 3).map(SILENT::formatted)
                            .collect(Collectors.joining("; "))),
                    shell(4, "iptables -t raw -D PREROUTING -i eth0 -j DROP")),
            new Incident("left", site -> site.swarm(4, "leave").ok(),
                    status("node_left", "still listed"), offered("node rm")),
            new Incident("new-address", site -> {
                keepOneManager(site);
                site.lab(1).kill();
                site.cluster.net().renumber(0, "10.77.0.11");
                site.lab(1).start(site.cluster.net().on(0), "--hostname", "node1",
                        "--listen-addr", "0.0.0.0");
            }, status(1, "address_lost", "engine", "node4 Down"),
                    offered("--force-new-cluster").then(Incidents::joinAtNewAddress)),
            new Incident("foreign-address", Incidents::beginAtForeignAddress,
                    status(4, "address_foreign", "", "only if a NAT forwards it"),
                    Incidents::correctAddressAndReturn),
            new Incident("damaged-tasks", damage(4, "agent.json"),
                    error(4, "daemon", "saved tasks are damaged"),
                    shell(4, "rm $SWARM_DATA_DIR/agent.json").then(site -> site.cluster.start(3))),
            new Incident("damaged-log", damage(3, "raft/log-*"), error(3, "daemon", "is damaged"),
                    swarm("node demote node3").then(swarm("node rm --force node3"))),
            new Incident("stopped-engine",
                    site -> Lab.signal("KILL", site.cluster.engine(3).pid()),
                    status(1, "engine", "", "Cannot connect"),
                    site -> site.cluster.engine(3).restart()),
            new Incident("restored", Incidents::restore,
                    status(1, "only_manager", "unheard tasks_fail", "web 4/4"),
                    offered("node promote")),
            new Incident("locked", swarm("update --autolock").then(site -> {
                site.lab(2).stop();
                site.cluster.start(1);
            }), error(2, "status", "locked"), site -> site.shell(2, "echo "
                    + site.swarm(1, "unlock-key -q").ok().text()
                    + " | java -jar swarm.jar unlock")),
            new Incident("returned-manager", Incidents::returnAfterForcing,
                    status(2, "split", "no_leader", "no longer a manager"),
                    swarm("node rm --force node3").then(offered("node promote"))
                            .then(status(2, "even_managers", "split no_leader unheard",
                                    "")::await)),
            new Incident("wrong-clock", restartWithClock("+3m"),
                    status(1, "clock", "daemon_stopped", "180 seconds ahead"),
                    offered("date").then(restartWithClock("+0"))),
            new Incident("narrow-path", create(ON_1 + "--network back" + SLEEP)
                    .then(shell(4, "iptables -t raw -I PREROUTING -p udp -m length --length 1401: "
                            + "-j DROP")).then(worksInWeb(PING)), failsInWeb(LARGE_PING),
                    shell(1, "java -jar swarm.jar network create -d overlay "
                            + "--opt com.docker.network.driver.mtu=1400 narrow")
                            .then(swarm(TO_NARROW + "app")).then(swarm(TO_NARROW + "web"))
                            .then(worksInWeb(LARGE_PING))),
            new Incident("conntrack", create(ON_4 + "--network back" + SLEEP)
                    .then(Incidents::awaitApp).then(Incidents::denyConntrack)
                    .then(swarm("service scale -d app=0")),
                    status("conntrack", "nf_conntrack_netlink"),
                    shell(4, "kill $(cat $TMPDIR/strace.pid)")),
            new Incident("failed-joins", site -> site.swarm(4, "leave").ok(),
                    Incidents::joinWrongly,
                    site -> site.cluster.join(3, site.cluster.token("worker")).ok()));

    private Incidents() { }

    private static Step swarm(String command) {
        return site -> site.swarm(1, command).ok();
    }

    private static Step shell(int node, String script) {
        return site -> site.shell(node, script);
    }

    private static Step offered(String words) {
        return site -> site.runOffered(1, words);
    }

    private static Step create(String rest) {
        return swarm("service create -d --no-resolve-image --init --update-monitor 1s "
                + "--rollback-monitor 1s --name app " + rest);
    }

    private static void createSeven(IncidentSite site) throws IOException {
        for (int number = 1; number <= 7; number++) {
            create("--reserve-cpu 5000 --name app" + number + SLEEP).run(site);
        }
    }

    private static void createPrivate(IncidentSite site) throws IOException {
        TestRegistry registry = site.registry();
        String image = registry.address() + "/private:1";
        site.shell(4, ("export DOCKER_CONFIG=%s; docker login -u swarm -p secret %s; "
                + "docker tag busybox:lab %s; docker push %<s; docker rmi %<s")
                .formatted(registry.config(), registry.address(), image));
        create(ON_4 + "--restart-condition none " + image + " sleep 1d").run(site);
    }

    /// A command fails in the task of web on node4, for a reason that the status cannot show.
    private static Symptom failsInWeb(String command) {
        return site -> {
            CommandResult result = site.attempt(4, IN_WEB + command);
            assertNotEquals(0, result.status());
            return IncidentSite.prompt(4, IN_WEB + command) + result.err()
                    + result.out().replaceFirst("(?s).*---\n", "")
                    + status("", "no problems").await(site);
        };
    }

    private static Step worksInWeb(String command) {
        return site -> Lab.await(command, () -> site.attempt(4, IN_WEB + command).status() == 0);
    }

    /// Starts the daemon of node4 again, with this offset of its clock.
    private static Step restartWithClock(String offset) {
        return site -> {
            site.lab(4).stop();
            site.cluster.start(3, ClockSoak.withClock("FAKETIME=" + offset));
        };
    }

    /// Makes the kernel refuse sockets to the one thread of node4 that reads conntrack.
    private static void denyConntrack(IncidentSite site) throws IOException {
        site.shell(4, """
                thread=$(ps -L -o tid=,comm= -p %d | awk '$2 == "connections" {print $1}')
                strace -p $thread -e trace=socket -e inject=socket:error=EACCES \\
                    >$TMPDIR/strace.log 2>&1 &
                echo $! >$TMPDIR/strace.pid
                """.formatted(site.lab(4).pid()));
        Lab.await("strace has attached",
                () -> site.attempt(4, "grep attached $TMPDIR/strace.log").status() == 0);
    }

    private static void returnAfterForcing(IncidentSite site) throws IOException {
        site.lab(2).kill();
        site.lab(3).kill();
        Lab.await("node1 goes on alone",
                () -> site.swarm(1, "init --force-new-cluster").status() == 0);
        site.cluster.start(1);
    }

    /// Starts a task with this kind of data on node4.
    private static Step database(String kind) {
        return create(ON_4 + VOLUME + "--label swarm.data=" + kind + SLEEP)
                .then(Incidents::awaitApp)
                .then(swarm("service update --constraint-rm node.hostname==node4 app"));
    }

    private static void awaitApp(IncidentSite site) throws IOException {
        Lab.await("the task runs", () -> site.cluster.runningTasks(0).size() == 5);
    }

    private static void awaitMove(IncidentSite site) throws IOException {
        Lab.await("the task has moved", () -> site.swarm(1,
                "service ps --format {{.Node}}:{{.CurrentState}} app").out().contains("node1:Run"));
    }

    private static Step drain() {
        return swarm("node update --availability drain node4");
    }

    private static Step off(int node) {
        return site -> {
            site.cluster.net().unplug(node - 1);
            site.lab(node).kill();
        };
    }

    private static Symptom status(String kinds, String text) {
        return status(1, kinds, "", text);
    }

    private static Symptom status(int node, String kinds, String passing, String text) {
        return site -> site.awaitStatus(node, words(kinds), words(passing), text);
    }

    private static List<String> words(String text) {
        return text.isEmpty() ? List.of() : List.of(text.split(" "));
    }

    private static Symptom error(int node, String command, String text) {
        return site -> site.awaitError(node, command, text);
    }

    /// Waits for the worker to give up too. By then many probes of tunnels have failed.
    private static String stillWithoutLeader(IncidentSite site) throws IOException {
        status(4, "no_manager", "", "").await(site);
        return status("no_leader", "The tables are old").await(site);
    }

    private static void keepOneManager(IncidentSite site) throws IOException {
        site.swarm(1, "node demote node2 node3").ok();
        for (int node : List.of(2, 3)) {
            Lab.await("it knows", () -> !TestCluster.info(site.lab(node)).bool("ControlAvailable"));
        }
    }

    private static Step damage(int node, String files) {
        Step kill = site -> site.lab(node).kill();
        return kill.then(shell(node, "for file in $SWARM_DATA_DIR/" + files + "; do "
                + "echo damage | dd of=$file conv=notrunc; done"));
    }

    private static void joinAtNewAddress(IncidentSite site) throws IOException {
        String join = "join --token " + site.cluster.token("worker") + " 10.77.0.11";
        for (int node : List.of(2, 3, 4)) {
            status(node, "no_manager", "", "").await(site);
            site.swarm(node, join).ok();
        }
    }

    /// node4 begins a swarm of its own, with the address from Docker's tutorial.
    private static void beginAtForeignAddress(IncidentSite site) throws IOException {
        site.swarm(4, "leave").ok();
        site.swarm(1, "node rm --force node4").ok();
        site.swarm(4, "init --advertise-addr 192.168.99.100").ok();
    }

    private static void correctAddressAndReturn(IncidentSite site) throws IOException {
        site.runOffered(4, "--force-new-cluster");
        status(4, "", "", "no problems").await(site);
        site.swarm(4, "leave --force").ok();
        site.cluster.join(3, site.cluster.token("worker")).ok();
    }

    /// The only manager loses its state directory, and is restored on the same host.
    private static void restore(IncidentSite site) throws IOException {
        keepOneManager(site);
        site.shell(1, "echo passphrase | java -jar swarm.jar backup $TMPDIR/backup");
        site.lab(1).kill();
        TempDirectory.remove(site.lab(1).state());
        site.cluster.start(0);
        site.shell(1, "echo passphrase | java -jar swarm.jar restore --advertise-addr 10.77.0.1 "
                + "$TMPDIR/backup");
    }

    private static String joinWrongly(IncidentSite site) throws IOException {
        String join = "join --token " + site.cluster.token("worker");
        String screens = site.awaitError(4, join + " 10.77.0.1:2378", "nothing listens at")
                + site.awaitError(4, "join --token SWMTKN-1-cut 10.77.0.1", "invalid join token");
        site.shell(1, "iptables -t raw -I PREROUTING -s 10.77.0.4 -p tcp --dport 2377 -j DROP");
        screens += site.awaitError(4, join + " 10.77.0.1", "a firewall drops the connection");
        site.shell(1, "iptables -t raw -D PREROUTING -s 10.77.0.4 -p tcp --dport 2377 -j DROP");
        restartWithClock("+2h").run(site);
        screens += site.awaitError(4, join + " 10.77.0.1", "the clocks differ");
        restartWithClock("+0").run(site);
        site.swarm(1, "join-token --rotate worker").ok();
        return screens + site.awaitError(4, join + " 10.77.0.1", "valid join token is necessary");
    }

    /// Plays incidents on one site, and reports all that fail.
    static void play(List<Incident> incidents) throws IOException {
        try (IncidentSite site = new IncidentSite()) {
            assertAll(incidents.stream().map(incident -> () -> assertAll(incident.name(),
                    () -> site.play(incident), site::clear)));
        }
    }
}

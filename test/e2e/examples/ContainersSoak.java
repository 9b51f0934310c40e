package e2e.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.cli.RecordedSessions;
import e2e.cli.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import run.TestPaths;

/// Plays "Nodes in containers" of examples/README.md with the real Compose: with the classic
/// builder and this machine's control groups, and then with BuildKit and those of version 2.
class ContainersSoak {
    private static final Pattern SESSION = Pattern.compile("(?s)```console\n(.*?)```");
    private static final Pattern TOKEN = Pattern.compile("SWMTKN-1-\\w+-\\w+");
    private static final String UP = "docker compose -f examples/containers/compose.yml up --wait";
    private static final Pattern README_PORTS = Pattern.compile(" -p ((\\d+):80) nginx");
    /// In the engine's log, for each pull that fails. Without the internet all do.
    private static final String PULL = "/images/create";
    private static final String SERVER = "mkdir /www; echo mine >/www/index.html; httpd -f -h /www";
    private static final String OWN_STACK = """
            cat >mine.yml <<END
            services:
              web:
                image: busybox:lab
                command: sh -c '%s'
                init: true
                ports: ["80:80", "8080:80", "9000:80"]
            END
            """.formatted(SERVER);
    /// The service may have an ended task too, on the node that was killed.
    private static final String CLIENTS_LAST_LINE = "sh -c 'docker service logs --raw --tail 1 "
            + "$(docker service ps -q -f desired-state=running demo_client)'";
    private static final double IDLE_MIB_MAX = 1_536;
    private static final int NODES = 5;
    private static final int REPLICAS = 2;
    /// A task that needs longer to end than the ten seconds that Docker and Compose usually give.
    private static final String SLOW_TO_END = "docker service create -q --name slow "
            + "--constraint node.hostname==node3 --stop-grace-period 1m --secret word "
            + "--mount src=last,dst=/last busybox sh -c "
            + "'trap \"sleep 16; cp /run/secrets/word /last; exit\" TERM; sleep 1d & wait'";

    private Laptop laptop;
    private String page;

    @Timeout(value = 40, unit = TimeUnit.MINUTES)
    @Test void classPlaysThePageWithBothBuildersAndVersionsOfControlGroups() throws IOException {
        page = read("examples/README.md");
        assertTrue(read("README.md").contains(UP));
        try (Laptop opened = new Laptop()) {
            laptop = opened;
            checkDownload(build("DOCKER_BUILDKIT=0", "Successfully built"));
            checkHealthInterval();
            copyTheTutorialsAddress();
            startWithPortInUse();
            play();
            laptop.run("docker compose down --rmi all").ok();
            laptop.switchToVersion2();
            assertEquals("2", laptop.run("docker info -f {{.CgroupVersion}}").ok().text());
            build("DOCKER_BUILDKIT=1", "exporting to image");
            handOutImage();
            play();
        }
    }

    /// Runs the first start, and returns its output. Only the builder that `setting` chooses prints
    /// these words. Compose 5 takes the classic one by itself if buildx is missing.
    private String build(String setting, String words) throws IOException {
        String log = laptop.run("cd ../.. && " + setting + " " + UP + " 2>&1").ok().out();
        assertTrue(log.contains(words), log);
        return log;
    }

    /// Debian's packages change, so the page may be wrong by a tenth.
    private void checkDownload(String log) {
        double neededMb = sum("Need to get .*?([\\d.]+) MB of archives", log);
        assertEquals(neededMb, sum("downloads about (\\d+) MB", page), neededMb / 10);
    }

    private static double sum(String pattern, String text) {
        return Pattern.compile(pattern).matcher(text).results()
                .mapToDouble(number -> Double.parseDouble(number.group(1))).sum();
    }

    /// Podman has no interval for the start, and repeats a check only after the plain one.
    private void checkHealthInterval() throws IOException {
        assertEquals("5s", laptop.run("docker image inspect -f {{.Config.Healthcheck.Interval}} "
                + "swarm-class-node").ok().text());
    }

    /// The advice outlasts a join that fails. It ends when a node has joined, here through a NAT.
    private void copyTheTutorialsAddress() throws IOException {
        on(1, "docker swarm init --advertise-addr 192.168.99.100").ok();
        on(1, "swarm status --check").ok();
        assertTrue(on(1, "form-swarm").err().contains("run `swarm status` on node1"));
        assertTrue(on(1, "swarm status").ok().out().contains("addr 192.0.2.11`"));
        on(5, "iptables -t nat -A OUTPUT -d 192.168.99.100 -j DNAT --to 192.0.2.11").ok();
        String token = on(1, "docker swarm join-token -q worker").ok().text();
        on(5, "docker swarm join --token " + token + " 192.168.99.100").ok();
        assertFalse(on(1, "swarm status").ok().out().contains("does not have the address"));
        type("docker compose down -v");
    }

    /// Another project of the student has port 8000.
    private void startWithPortInUse() throws IOException {
        String other = laptop.run("docker run -d -p 127.0.0.1:8000:8000 --entrypoint sleep "
                + "swarm-class-node 1d").ok().text();
        CommandResult start = laptop.run("docker compose up --wait");
        assertTrue(start.status() != 0 && start.err().contains("127.0.0.1:8000"), start.err());
        on(1, "form-swarm").ok();
        laptop.run("docker rm -f " + other).ok();
        type("docker compose down -v");
    }

    /// Without its Dockerfile, the next start can only use the image that was loaded.
    private void handOutImage() throws IOException {
        type("docker save -o node.tar swarm-class-node");
        laptop.run("docker compose down -v --rmi all; rm Dockerfile").ok();
        type("docker load -i node.tar");
    }

    private void play() throws IOException {
        try {
            typeSessions();
            awaitWholeSwarm();
            checkThatNoNodePulls();
            checkNode();
            checkTools();
            shutDownNode();
            pullCable();
            endDaemons();
            type("docker compose down");
            type("docker compose up --wait");
            awaitWholeSwarm();
            type("docker compose exec node1 docker stack rm demo");
            checkIdleMemory();
            reachOwnServices();
            grade();
        } catch (AssertionError failed) {
            System.out.println(laptop.run("docker compose logs --tail 30").out()
                    + on(2, "swarm status").out());
            throw failed;
        }
        type("docker compose down -v");
        assertEquals("", laptop.run("docker ps -aq; docker volume ls -q; "
                + "docker network ls -q -f type=custom").ok().text());
    }

    /// Each command must succeed, and print what the page shows, if it shows anything. None is
    /// repeated or delayed: the page must have the waits that a student needs.
    private void typeSessions() throws IOException {
        StringBuilder sessions = new StringBuilder();
        SESSION.matcher(page).results().forEach(block -> sessions.append(block.group(1)));
        String token = "";
        for (Step step : Step.shown(sessions.toString().replace("SWMTKN-1-…", "TOKEN"))) {
            String command = step.command().replace("TOKEN", token);
            CommandResult result = laptop.run(command).ok();
            assertEquals("", step.printed().isEmpty() ? "" : difference(step, result));
            Matcher shown = TOKEN.matcher(result.out());
            token = shown.find() ? shown.group() : token;
        }
    }

    private static String difference(Step step, CommandResult result) throws IOException {
        return RecordedSessions.verdict(step, step, step.perform(() -> result));
    }

    /// Waits until all nodes have their roles, and each forwards to every replica.
    private void awaitWholeSwarm() throws IOException {
        List<String> whole = List.of("node1 Ready Reachable", "node2 Ready Reachable",
                "node3 Ready Reachable", "node4 Ready", "node5 Ready");
        Lab.await("all nodes are ready", () -> whole.equals(on(2,
                "docker node ls --format '{{.Hostname}} {{.Status}} {{.ManagerStatus}}'").lines()
                .stream().map(line -> line.strip().replace("Leader", "Reachable")).toList()));
        for (int node = 1; node <= NODES; node++) {
            String requests = "for _ in 1 2 3 4; do curl -fs -m 3 127.0.0.1:808" + node + "; done";
            Lab.await("node" + node + " forwards to every replica", () -> {
                CommandResult answers = laptop.run(requests);
                return answers.status() == 0 && new TreeSet<>(answers.lines()).size() == REPLICAS;
            });
            assertFalse(laptop.answersNeighbour(8080 + node));
        }
    }

    private void checkNode() throws IOException {
        String members = on(1, "docker node ls -q").ok().text();
        on(4, "form-swarm").ok();
        assertEquals(members, on(1, "docker node ls -q").ok().text());
        Lab.await("the client finds the server by its name",
                () -> on(1, CLIENTS_LAST_LINE).text().matches("[0-9a-f]{12}"));
        Lab.await("there is no problem", () -> on(1, "swarm status").out().contains("no problems"));
        assertTrue(on(1, "man swarm").ok().out().contains("SYNOPSIS"));
        on(1, "sh -c 'grep -q daemon.aot /proc/$(cat /var/lib/swarm/lock)/maps'").ok();
        assertEquals("here", on(1, "docker run --rm busybox echo here").ok().text());
        if (hasMemoryController()) {
            assertEquals(137, on(1, "docker run --rm -m 16m --memory-swap 16m busybox "
                    + "dd if=/dev/zero of=/dev/null bs=64M count=1").status());
        }
    }

    /// Online, a tag that a registry has would get that registry's digest, and so be pulled.
    private void checkThatNoNodePulls() throws IOException {
        String id = on(5, "docker image inspect -f {{.Id}} busybox:lab").ok().text();
        assertEquals(List.of("busybox:lab@" + id, "busybox:lab@" + id), on(1, "docker service "
                + "inspect -f {{.Spec.TaskTemplate.ContainerSpec.Image}} demo_web demo_client")
                .ok().lines());
        assertFalse(laptop.run("docker compose logs").ok().out().contains(PULL));
        on(5, "docker pull 127.0.0.1:1/absent");
        Lab.await("a pull is logged", () -> laptop.run("docker compose logs").out().contains(PULL));
    }

    private void checkTools() throws IOException {
        on(1, "ping -c 1 node2").ok();
        on(1, "wget -q -O - 127.0.0.1:8080").ok();
        assertTrue(on(1, "ifconfig eth0").ok().out().contains("192.0.2.11"));
        on(3, "vi -c 'wq /laptop/note' /etc/hostname").ok();
        laptop.run("grep -x node3 note; rm note").ok();
        String choice = onPage("export DOCKER_HOST=unix:///shared/node5.sock");
        assertEquals("node5", on(1, "sh -c '" + choice + "; docker info -f {{.Name}}'").text());
    }

    /// BusyBox stands in for the nginx of the README's first example.
    private void reachOwnServices() throws IOException {
        MatchResult ports = README_PORTS.matcher(read("README.md")).results().findFirst().get();
        on(1, "docker service create -q --name web --replicas 2 --init -p " + ports.group(1)
                + " busybox:lab sh -c '" + SERVER + "'").ok();
        laptop.run(OWN_STACK).ok();
        type("docker compose exec node1 docker stack deploy -c /laptop/mine.yml mine");
        for (int port : List.of(80, 8080, Integer.parseInt(ports.group(2)))) {
            awaitOwnService("curl -m 3 127.0.0.1:" + port);
            assertFalse(laptop.answersNeighbour(port));
        }
        awaitOwnService(onPage("docker compose exec node1 curl 127.0.0.1:9000"));
        awaitOwnService(onPage("curl 192.0.2.11:9000"));
    }

    private void awaitOwnService(String request) throws IOException {
        Lab.await(request, () -> laptop.run(request).text().equals("mine"));
    }

    private void grade() throws IOException {
        on(1, "swarm service create --quiet --name shop --replicas 4 --constraint "
                + "node.role==worker busybox:lab sleep 1d").ok();
        type("sh ../grade.sh containers");
    }

    private void shutDownNode() throws IOException {
        on(1, "sh -c 'echo farewell | docker secret create word -'").ok();
        on(1, SLOW_TO_END).ok();
        type("docker compose stop node3");
        awaitDown(3);
        on(1, "docker service rm slow").ok();
        type("docker compose up --wait node3");
        awaitWholeSwarm();
        assertEquals("farewell",
                on(3, "docker run --rm -v last:/last busybox cat /last/word").ok().text());
    }

    private void pullCable() throws IOException {
        type("docker network disconnect class class-node3-1");
        awaitDown(3);
        type("docker network connect --ip 192.0.2.13 class class-node3-1");
        awaitWholeSwarm();
    }

    /// The next start shows that these nodes return.
    private void endDaemons() throws IOException {
        on(4, "sh -c 'kill -9 $(cat /var/lib/swarm/lock)'");
        on(5, "sh -c 'kill -9 $(cat /run/docker.pid)'");
        Lab.await("both nodes end with their daemon", () -> List.of("node4", "node5")
                .equals(laptop.run("docker compose ps --status exited --services | sort").lines()));
        assertTrue(on(1, "form-swarm").err().contains("node4 is off"));
    }

    private void checkIdleMemory() throws IOException {
        if (hasMemoryController()) {
            Lab.await("the idle nodes need at most 1.5 GiB", () -> usedMib() <= IDLE_MIB_MAX);
        }
    }

    private double usedMib() throws IOException {
        List<String> rows =
                laptop.run("docker stats --no-stream --format {{.MemUsage}}").ok().lines();
        assertEquals(NODES + 1, rows.size(), "the nodes, and the container of the ports");
        return rows.stream().mapToDouble(row -> Double.parseDouble(row.split("[KMG]iB")[0])
                * Math.pow(1_024, "KMG".indexOf(row.charAt(row.indexOf("iB") - 1)) - 1)).sum();
    }

    /// Version 2 lacks that controller if the machine uses it in version 1.
    private boolean hasMemoryController() throws IOException {
        return laptop.run("docker info -f {{.MemoryLimit}}").ok().text().equals("true");
    }

    private void awaitDown(int node) throws IOException {
        Lab.await("node" + node + " is down", () -> on(2,
                "docker node inspect -f {{.Status.State}} node" + node).text().equals("down"));
    }

    /// Runs a command that the page has.
    private void type(String command) throws IOException {
        laptop.run(onPage(command)).ok();
    }

    private String onPage(String command) {
        assertTrue(page.contains("`" + command + "`"), command);
        return command;
    }

    private CommandResult on(int node, String command) throws IOException {
        return laptop.run("docker compose exec node" + node + " " + command);
    }

    private static String read(String file) throws IOException {
        return Files.readString(TestPaths.dir().resolveSibling(file));
    }
}

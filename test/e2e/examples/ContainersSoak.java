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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import run.TestPaths;

/// Plays "Nodes in containers" of examples/README.md with a real build and the real Compose: with
/// this machine's control groups, and then with those of version 2.
class ContainersSoak {
    private static final Pattern SESSION = Pattern.compile("(?s)```console\n(.*?)```");
    private static final Pattern TOKEN = Pattern.compile("SWMTKN-1-\\w+-\\w+");
    private static final String UP = "docker compose -f examples/containers/compose.yml up --wait";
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

    @Timeout(value = 25, unit = TimeUnit.MINUTES)
    @Test void classPlaysThePageOnBothVersionsOfControlGroups() throws IOException {
        page = read("examples/README.md");
        assertTrue(read("README.md").contains(UP));
        try (Laptop opened = new Laptop()) {
            laptop = opened;
            laptop.run("cd ../.. && " + UP).ok();
            play();
            laptop.switchToVersion2();
            assertEquals("2", laptop.run("docker info -f {{.CgroupVersion}}").ok().text());
            play();
        }
    }

    private void play() throws IOException {
        try {
            typeSessions();
            awaitWholeSwarm();
            checkNode();
            shutDownNode();
            pullCable();
            endDaemons();
            type("docker compose down");
            type("docker compose up --wait");
            awaitWholeSwarm();
            checkIdleMemory();
        } catch (AssertionError failed) {
            System.out.println(laptop.run("docker compose logs --tail 30").out()
                    + on(2, "swarm status").out());
            throw failed;
        }
        type("docker compose down -v");
        assertEquals("", laptop.run("docker ps -aq; docker volume ls -q; "
                + "docker network ls -q -f type=custom").ok().text());
    }

    /// Each command must succeed, and print what the page shows, if it shows anything.
    private void typeSessions() throws IOException {
        StringBuilder sessions = new StringBuilder();
        SESSION.matcher(page).results().forEach(block -> sessions.append(block.group(1)));
        String token = "";
        for (Step step : Step.shown(sessions.toString().replace("SWMTKN-1-…", "TOKEN"))) {
            String command = step.command().replace("TOKEN", token);
            if (command.contains(" node ls") || command.startsWith("curl ")) {
                Lab.await(step.toString(), () -> difference(step, laptop.run(command)).isEmpty());
                continue;
            }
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
        Lab.await("the client finds the server by its name", () -> on(1,
                "docker service logs --raw --tail 1 demo_client").text().matches("[0-9a-f]{12}"));
        Lab.await("there is no problem", () -> on(1, "swarm status").out().contains("no problems"));
        assertTrue(on(1, "man swarm").ok().out().contains("SYNOPSIS"));
        on(1, "sh -c 'grep -q daemon.aot /proc/$(cat /var/lib/swarm/lock)/maps'").ok();
        assertEquals("here", on(1, "docker run --rm busybox echo here").ok().text());
        if (hasMemoryController()) {
            assertEquals(137, on(1, "docker run --rm -m 16m --memory-swap 16m busybox "
                    + "dd if=/dev/zero of=/dev/null bs=64M count=1").status());
        }
    }

    private void shutDownNode() throws IOException {
        on(1, "sh -c 'echo farewell | docker secret create word -'").ok();
        on(1, SLOW_TO_END).ok();
        type("docker compose stop node3");
        awaitDown(3);
        on(1, "docker service rm slow").ok();
        type("docker compose start node3");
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
        on(1, "docker stack rm demo").ok();
        if (hasMemoryController()) {
            Lab.await("the idle nodes need at most 1.5 GiB", () -> usedMib() <= IDLE_MIB_MAX);
        }
    }

    private double usedMib() throws IOException {
        List<String> rows =
                laptop.run("docker stats --no-stream --format {{.MemUsage}}").ok().lines();
        assertEquals(NODES, rows.size());
        return rows.stream().mapToDouble(row -> Double.parseDouble(row.split("[MG]iB")[0])
                * (row.matches("[\\d.]+GiB.*") ? 1_024 : 1)).sum();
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
        assertTrue(page.contains("`" + command + "`"), command);
        laptop.run(command).ok();
    }

    private CommandResult on(int node, String command) throws IOException {
        return laptop.run("docker compose exec node" + node + " " + command);
    }

    private static String read(String file) throws IOException {
        return Files.readString(TestPaths.dir().resolveSibling(file));
    }
}

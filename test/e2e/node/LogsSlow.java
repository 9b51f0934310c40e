package e2e.node;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.ApiClient;
import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import swarm.http.ClientResponse;
import swarm.http.Endpoint;
import swarm.http.Headers;
import swarm.http.HttpClient;
import swarm.http.Request;
import swarm.http.Timeouts;
import swarm.json.Json;

/// The output of all tasks, on whatever node they run, read through any manager.
class LogsSlow {
    private static final long PATIENCE_MS = 1_000 * Lab.PATIENCE_S;
    static final String BOTH = "?stdout=1&stderr=1";
    /// Prints its node on both streams and keeps running.
    static final String SAY = "echo out-$NODE; echo err-$NODE >&2; exec sleep 1000002";

    /// With the short heartbeat a stall of a second causes an election, and a node that needs
    /// long to find the new leader is not available for logs.
    @Test
    void linesAreNamedTimedAndCountedForTasksOfOtherNodes() throws IOException {
        try (TestCluster cluster = TestCluster.withDefaults(2, 1)) {
            cluster.node(0).swarm("service", "create", "--detach", "--name", "far", "--constraint",
                    "node.hostname==node3", "x", "sh", "-c",
                    "echo first; echo second; exec sleep 1000002").ok();
            String task = task(cluster, "far");
            for (int asked = 0; asked < 2; asked++) {
                Lab lab = cluster.node(asked);
                String title = "far.1." + task.substring(0, 12) + "@node3    | ";
                Lab.await("both lines are written", () -> lab.swarm("service", "logs", "far")
                        .ok().out().equals(title + "first\n" + title + "second\n"));
                assertEquals(title + "second\n",
                        lab.swarm("service", "logs", "--tail", "1", "far").ok().out());
                for (String name : List.of(task, task.substring(0, 10), "far.1." + task)) {
                    assertEquals("first\nsecond\n",
                            lab.swarm("service", "logs", "--raw", name).ok().out(), name);
                    assertEquals(200, status(lab, "/tasks/" + name + "/logs" + BOTH));
                }
                assertEquals(404, status(lab, "/tasks/nope/logs" + BOTH));
                assertEquals(404, status(lab, "/services/nope/logs" + BOTH));
                assertEquals(500, status(lab, "/services/far/logs" + BOTH + "&since=yesterday"));
            }
        }
    }

    @Test
    void followerGetsAllOfALaterTaskAndEndsWithTheTaskThatItFollows() throws IOException {
        try (TestCluster cluster = TestCluster.of(1, 0)) {
            Lab lab = cluster.node(0);
            global(cluster, SAY);
            Lab.await("it has written",
                    () -> lab.swarm("service", "logs", "all").ok().out().contains("out-"));
            String query = "/logs" + BOTH + "&follow=1&tail=";
            try (Followed service = new Followed(lab, true, "/services/all" + query + "0");
                    Followed task =
                            new Followed(lab, true, "/tasks/" + task(cluster, "all") + query)) {
                kill(lab);
                assertAll(() -> Lab.await("the next task's line", () -> service.count("out-") == 1),
                        () -> Lab.await("the task's stream ends", () -> !task.reader.isAlive()),
                        () -> assertEquals(0, task.count("closed"), "it ends by itself"),
                        () -> assertEquals(1, task.count("out-")));
            }
        }
    }

    @Test
    void olderTasksComeFirst() throws IOException {
        try (TestCluster cluster = TestCluster.of(1, 1)) {
            Lab lab = cluster.node(0);
            lab.swarm("service", "create", "--detach", "--name", "far", "--restart-delay", "0s",
                    "--constraint", "node.role==worker", "x", "sh", "-c", "echo >> $0; "
                    + "n=$(wc -l < $0); echo begun; echo $n; [ $n -lt 5 ] || exec sleep 1000002",
                    lab.dir().resolve("count").toString()).ok();
            Lab.await("the fifth task runs", () -> running(cluster) == 1
                    && lab.swarm("service", "logs", "--raw", "far").ok().lines().contains("5"));
            assertEquals(List.of("1", "2", "3", "4", "5"),
                    lab.swarm("service", "logs", "--raw", "--tail", "1", "far").ok().lines());
            try (Followed followed = new Followed(lab, "far")) {
                Lab.await("all is read", () -> followed.count("begun") == 5
                        && followed.count("5") > 0);
                cluster.node(1).kill();
                Lab.await("the cut is named", () -> followed.count("is cut; run the") == 1);
            }
        }
    }

    /// Creates a task on every node and waits until all run.
    static void global(TestCluster cluster, String script) throws IOException {
        cluster.node(0).swarm("service", "create", "--detach", "--name", "all", "--mode", "global",
                "--restart-delay", "0s", "--env", "NODE={{.Node.ID}}", "x", "sh", "-c",
                script).ok();
        Lab.await("a task runs on every node", () -> running(cluster) == cluster.nodes().size());
    }

    private static long running(TestCluster cluster) throws IOException {
        return cluster.list(0, "/tasks").stream().map(Json::asObj)
                .filter(task -> task.obj("Status").str("State").equals("running")).count();
    }

    private static String task(TestCluster cluster, String service) throws IOException {
        return cluster.list(0, "/tasks").stream().map(Json::asObj)
                .filter(task -> task.str("DesiredState").equals("running"))
                .map(task -> task.str("ID")).findFirst().orElseThrow();
    }

    private static int status(Lab lab, String target) throws IOException {
        try (ApiClient api = new ApiClient(lab)) {
            return api.read(target).status();
        }
    }

    /// Kills the tasks of a node, which are then replaced.
    static void kill(Lab lab) throws IOException {
        for (Path directory : containerDirectories(lab)) {
            if (Files.exists(directory.resolve("pid"))) {
                long pid = Long.parseLong(Files.readString(directory.resolve("pid")).split(" ")[0]);
                ProcessHandle.of(pid).filter(task -> task.info().commandLine().orElse("")
                        .contains("1000002")).ifPresent(ProcessHandle::destroyForcibly);
            }
        }
    }

    static List<Path> containerDirectories(Lab lab) throws IOException {
        try (Stream<Path> found = Files.list(lab.state().resolve("tasks"))) {
            return found.toList();
        }
    }

    /// A client that follows a stream until it is closed. It may also not read.
    static final class Followed implements AutoCloseable {
        private final HttpClient http;
        private final ClientResponse call;
        private final Thread reader;
        private final StringBuffer read = new StringBuffer();

        Followed(Lab lab, String service) throws IOException {
            this(lab, service, true);
        }

        Followed(Lab lab, String service, boolean reads) throws IOException {
            this(lab, reads, "/services/" + service + "/logs" + BOTH + "&follow=1");
        }

        Followed(Lab lab, boolean reads, String target) throws IOException {
            http = new HttpClient(Endpoint.unix(lab.host().substring("unix://".length())),
                    new Timeouts(PATIENCE_MS, PATIENCE_MS, PATIENCE_MS), 0);
            call = http.send(new Request("GET", target, Headers.NONE), new byte[0]);
            assertEquals(200, call.status());
            reader = Thread.ofVirtual().unstarted(this::read);
            if (reads) {
                reader.start();
            }
        }

        private void read() {
            byte[] buffer = new byte[4_096];
            try {
                for (int n = call.body().read(buffer, 0, buffer.length); n > 0;
                        n = call.body().read(buffer, 0, buffer.length)) {
                    read.append(new String(buffer, 0, n, StandardCharsets.ISO_8859_1));
                }
            } catch (IOException closed) {
                read.append("closed");
            }
        }

        long count(String text) {
            return read.toString().lines().filter(line -> line.contains(text)).count();
        }

        @Override public void close() throws IOException {
            call.close();
            http.close();
        }
    }
}

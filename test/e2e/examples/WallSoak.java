package e2e.examples;

import static java.util.function.Predicate.not;
import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TempDirectory;
import e2e.TestCluster;
import e2e.TestEngine;
import e2e.http.HttpFixture;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import run.TestPaths;
import swarm.http.ClientResponse;
import swarm.http.Endpoint;
import swarm.http.Headers;
import swarm.http.HttpClient;
import swarm.http.Request;
import swarm.http.Timeouts;

/// `examples/Wall.java`, seen in a real browser while its swarm loses the node that it reads.
class WallSoak {
    private static final Path WALL = TestPaths.dir()
            .resolveSibling("examples").resolve("Wall.java");
    private static final List<String> MANAGERS = List.of("node1", "node2", "node3");
    private static final String NODE = "{'ID':'n%d','Description':{'Hostname':'node%d'},'Spec':"
            + "{'Availability':'active'},'Status':{'State':'ready'},'ManagerStatus':{%s}}";
    private static final String TASK = "{'ID':'t%d','ServiceID':'s','Slot':%d,'NodeID':'n%d',"
            + "'DesiredState':'running','Status':{'State':'running',"
            + "'Timestamp':'2026-01-01T00:00:00Z'}}";

    @Test
    void pageFollowsASwarmThatLosesItsLeader() throws IOException {
        TestEngine.need(CommandResult.run("sh", "-c", "command -v chromium").status() == 0,
                "needs chromium");
        Path dir = TempDirectory.make("sww");
        try (TestCluster cluster = TestCluster.of(MANAGERS.size(), 1)) {
            // On a busy machine the browser's start can keep the leader silent for a second.
            cluster.heartbeat("5s");
            cluster.createWeb(0);
            int leader = cluster.leader(0).orElseThrow();
            Lab follower = cluster.node((leader + 1) % MANAGERS.size());
            Process wall = start(cluster.node(leader).host() + "," + follower.host(),
                    dir.resolve("out"));
            try {
                look(cluster.node(leader), MANAGERS.get(leader), follower,
                        address(dir.resolve("out")));
            } finally {
                CommandResult.await(wall.destroyForcibly(), Lab.PATIENCE_S);
            }
        }
        TempDirectory.remove(dir);
    }

    /// The daemon is a stand-in, which shows states that are hard to hold in a real swarm.
    @Test
    void pageShowsWhatIsTrue() throws IOException {
        TestEngine.need(CommandResult.run("sh", "-c", "command -v chromium").status() == 0,
                "needs chromium");
        Map<String, String> answers = new ConcurrentHashMap<>(Map.of(
                "/info", "{'Swarm':{'Error':'port 80 is in use'}}",
                "/nodes", nodes("'Leader':true", "reachable"),
                "/services", "[{'ID':'s','Spec':{'Name':'website'}}]",
                "/tasks", IntStream.range(0, 100).mapToObj(at -> TASK.formatted(at, at + 1,
                        at % 5 + 1)).toList().toString()));
        try (HttpFixture http = new HttpFixture()) {
            http.serve("s", HttpFixture.PATIENT, exchange -> exchange.respond(200, Headers.NONE,
                    answers.getOrDefault(exchange.request().path().replace("/v1.41", ""), "")
                            .replace('\'', '"').getBytes(StandardCharsets.UTF_8)));
            Path out = http.directory.resolve("out");
            Process wall = start(http.at("s").text(), out);
            try (Browser browser = new Browser(address(out))) {
                Lab.await("all tasks are there", () -> count(browser, ".running") == 100);
                String problem = browser.run("document.querySelector('#problem').textContent");
                String hidden = browser.run("[...document.querySelectorAll('.task')].filter(task =>"
                        + " task.getBoundingClientRect().bottom > innerHeight).length");
                answers.put("/nodes", nodes("'Leader':false", "unreachable"));
                Lab.await("nobody leads", () -> count(browser, ".leader") == 0);
                assertEquals(List.of("port 80 is in use", "0", "node2"),
                        List.of(problem, hidden, names(browser, ".unreachable")));
            } finally {
                CommandResult.await(wall.destroyForcibly(), Lab.PATIENCE_S);
            }
        }
    }

    /// Returns five nodes, of which the first two are managers.
    private static String nodes(String first, String second) {
        return IntStream.rangeClosed(1, 5).mapToObj(at -> NODE.formatted(at, at, at == 1 ? first
                : at == 2 ? "'Reachability':'" + second + "'" : "")).toList().toString();
    }

    private static String address(Path out) throws IOException {
        Lab.await("the address is printed", () -> Files.readString(out).matches("http:.*\n"));
        return Files.readString(out).strip();
    }

    private static Process start(String hosts, Path out) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(Lab.java(), "-XX:TieredStopAtLevel=1", "-cp",
                TestPaths.jar(), WALL.toString()).redirectErrorStream(true)
                .redirectOutput(out.toFile());
        builder.environment().put("SWARM_HOST", hosts);
        return builder.start();
    }

    private static void look(Lab leader, String leaderName, Lab follower, String address)
            throws IOException {
        assertEquals(403, status(address, "example.org"));
        assertEquals(200, status(address, address.replaceAll("http://|/$", "")));
        try (Browser browser = new Browser(address)) {
            Lab.await("all tasks run, and the leader is shown", () ->
                    count(browser, ".running") == TestCluster.REPLICAS
                    && names(browser, ".leader").equals(leaderName));
            String term = text(browser, "#term");
            Lab.await("the count is shown", () -> text(browser, ".service").equals("web 6/6"));
            List<String> others = MANAGERS.stream().filter(not(leaderName::equals)).toList();
            leader.killWithTasks();
            Lab.await("the leader is down, another one leads, and all tasks run elsewhere", () ->
                    names(browser, ".down").equals(leaderName)
                    && others.contains(names(browser, ".leader"))
                    && count(browser, "section:not(.down) .running") == TestCluster.REPLICAS);
            assertEquals(0, count(browser, ".down .running"));
            Lab.await("the loss is told", () -> browser.run("document.querySelector('#news')"
                    + ".textContent").contains(leaderName + " is down"));
            Lab.await("the term is a later one", () -> text(browser, "#term").matches("term \\d+")
                    && !text(browser, "#term").equals(term));
            follower.swarm("service", "update", "--detach", "--update-delay", "1h",
                    "--env-add", "A=1", "web").ok();
            Lab.await("one task is new", () -> count(browser, ".running.new") == 1
                    && count(browser, ".running.old") == TestCluster.REPLICAS - 1
                    && text(browser, ".service").equals("web 6/6 (updating)"));
            follower.swarm("service", "update", "--detach", "--update-delay", "0s",
                    "--entrypoint", "nonsense", "web").ok();
            Lab.await("the pause is told", () -> text(browser, "#news")
                    .contains("the update of web has paused, because a task failed"));
            assertEquals("", browser.run("performance.getEntriesByType('resource')"
                    + ".map(one => one.name).filter(name => !name.startsWith(origin))"));
        }
    }

    /// Asks for the page under a name of the server.
    private static int status(String address, String host) throws IOException {
        try (HttpClient http = new HttpClient(Endpoint.parse(address.replace("http:", "tcp:")),
                Timeouts.NONE, 0);
                ClientResponse answer = http.send(new Request("GET", "/",
                        Headers.of("Host", host)), new byte[0])) {
            return answer.status();
        }
    }

    private static String text(Browser browser, String selector) throws IOException {
        return browser.run("document.querySelector('" + selector + "').textContent");
    }

    private static int count(Browser browser, String selector) throws IOException {
        return Integer.parseInt(browser.run("document.querySelectorAll('" + selector
                + "').length"));
    }

    private static String names(Browser browser, String selector) throws IOException {
        return browser.run("[...document.querySelectorAll('section" + selector
                + " h2')].map(name => name.textContent)");
    }
}

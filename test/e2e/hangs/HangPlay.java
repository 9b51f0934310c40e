package e2e.hangs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.ApiClient;
import e2e.CommandResult;
import e2e.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/// Plays a row of [Hangs] on a new site, and checks the promise. While the thing hangs:
///
/// - Each node keeps its role and its session, and `node ls` and `status` answer.
/// - Other services are created, updated and restarted.
/// - The status names the waiting service or the thing.
/// - In the long form: threads and memory do not grow, and a drain, a leave and a stop end.
///
/// Once it responds, each task runs, and only once.
final class HangPlay {
    private static final long ANSWER_MS = 5_000;
    private static final Duration NAMED = Duration.ofMinutes(2);
    /// Longer than any timeout of a call, so that each has been repeated.
    private static final Duration LONG = Duration.ofSeconds(200);
    /// By this time each waiting task has made its first call.
    private static final Duration SETTLED = Duration.ofSeconds(70);
    /// What comes and goes by itself: a round of retries, and the connections of a command.
    private static final int THREADS_SLACK = 25;
    private static final long HEAP_SLACK_BYTES = 3 << 20;

    private final HangSite site;
    private final Hang hang;
    /// When the thing began to hang.
    private Instant begun = Instant.now();

    private HangPlay(HangSite site, Hang hang) {
        this.site = site;
        this.hang = hang;
    }

    /// Returns a test for the long form of each row.
    static Stream<DynamicTest> forMinutes(List<Hang> rows) {
        return rows.stream().map(row -> DynamicTest.dynamicTest(row.name(), () -> play(row, true)));
    }

    static void play(Hang hang, boolean forMinutes) throws IOException {
        try (HangSite site = new HangSite()) {
            HangPlay play = new HangPlay(site, hang);
            try {
                play.run(forMinutes);
            } catch (AssertionError failed) {
                throw new AssertionError(failed.getMessage() + "\n" + play.report(), failed);
            }
        }
    }

    private void run(boolean forMinutes) throws IOException {
        if (!forMinutes) {
            // The gate shares the one processor with other tests.
            site.cluster.unhurried();
        }
        createOther("other");
        List<String> before = termsAndSessions();
        hang.begin().run(site);
        begun = Instant.now();
        checkOtherServices();
        checkAnswers();
        Pattern named = Pattern.compile(hang.named());
        Lab.await("the status says " + named, until(NAMED), () -> named.matcher(status()).find());
        if (forMinutes) {
            checkSubnetIsFreed();
            checkGrowth();
            checkAnswers();
        }
        assertEquals(before, termsAndSessions());
        if (forMinutes) {
            checkMaintenance();
        }
        hang.end().run(site);
        for (Map.Entry<String, Integer> service : site.services.entrySet()) {
            site.awaitContainers(service.getKey(), service.getValue());
        }
        Lab.await("the status names no hang", () ->
                !Pattern.compile(" hang|waiting for|not end|reader|disconnected").matcher(status())
                        .find());
    }

    private void createOther(String name) throws IOException {
        createOther(name, hang.flags());
    }

    private void createOther(String name, String flags) throws IOException {
        site.create(name, "--constraint node.hostname==node" + (hang.host() + 1) + " " + flags
                + " busybox:lab sleep 1d");
        awaitNewContainer(name, hang.host(), List.of());
    }

    private List<String> awaitNewContainer(String service, int host, List<String> old)
            throws IOException {
        Lab.await("a new task of " + service + " runs", () -> {
            List<String> now = site.containers(host, service);
            return now.size() == 1 && !now.equals(old)
                    && site.swarm("service wait --timeout 1s " + service).status() == 0;
        });
        return site.containers(host, service);
    }

    private void checkOtherServices() throws IOException {
        createOther("new");
        checkDeployment();
        List<String> first = site.containers(hang.host(), "other");
        site.swarm("service update -d --force --update-monitor 1s other").ok();
        List<String> updated = awaitNewContainer("other", hang.host(), first);
        site.cluster.engine(hang.host()).docker("kill", updated.getFirst()).ok();
        awaitNewContainer("other", hang.host(), updated);
    }

    /// A deployment also lists and creates networks, and asks for the digests of its images.
    private void checkDeployment() throws IOException {
        if (hang.flags().isEmpty()) {
            return;
        }
        Files.writeString(site.dir.resolve("stack.yml"), """
                version: "3.8"
                services:
                  web:
                    image: localhost:1/absent
                    deploy: {replicas: 0}
                """);
        site.cluster.node(0).docker("stack", "deploy", "-c", site.dir + "/stack.yml", "app").ok();
    }

    /// An engine refuses a subnet until its copy of the removed network is gone.
    private void checkSubnetIsFreed() throws IOException {
        if (hang.flags().isEmpty()) {
            return;
        }
        for (String name : List.of("blue", "green")) {
            site.swarm("network create -d overlay --subnet 10.9.0.0/24 " + name).ok();
            createOther(name, "--network " + name);
            site.swarm("service rm " + name).ok();
            site.services.remove(name);
            Lab.await(name + " is removed", () -> site.swarm("network rm " + name).status() == 0);
        }
    }

    /// A busy machine can delay any single command.
    private void checkAnswers() throws IOException {
        for (Lab node : site.cluster.nodes()) {
            Lab.await("node ls and status answer within five seconds",
                    () -> node.swarm("node", "ls").ok().ms() < ANSWER_MS
                            && node.swarm("status").ok().ms() < ANSWER_MS);
        }
    }

    private String status() throws IOException {
        return site.swarm("status").ok().out().replaceAll("\n  +", " ");
    }

    private List<String> termsAndSessions() throws IOException {
        List<String> seen = new ArrayList<>();
        for (int host = 0; host < HangSite.HOSTS; host++) {
            try (ApiClient api = new ApiClient(site.cluster.node(host))) {
                long term = api.read("/swarm/raft").ok().json().asObj().num("Term");
                List<String> sessions = Files.readAllLines(site.log(host)).stream()
                        .filter(line -> line.contains("SessionGranted")).toList();
                assertTrue(term > 0);
                assertFalse(sessions.isEmpty());
                seen.add("term " + term + ", " + sessions);
            }
        }
        return seen;
    }

    private void checkGrowth() throws IOException {
        Lab.pause(until(SETTLED));
        long threads = threads();
        long heap = heapBytes();
        Lab.pause(until(LONG));
        long moreThreads = threads() - threads;
        long moreHeap = heapBytes() - heap;
        assertTrue(moreThreads <= THREADS_SLACK, moreThreads + " more threads than " + threads);
        assertTrue(moreHeap <= HEAP_SLACK_BYTES, moreHeap + " more bytes than " + heap);
    }

    private Duration until(Duration sinceBeginning) {
        Duration left = Duration.between(Instant.now(), begun.plus(sinceBeginning));
        return left.isNegative() ? Duration.ZERO : left;
    }

    private long threads() throws IOException {
        return site.cluster.node(0).threads().filter(line -> line.startsWith("#")).count();
    }

    private long heapBytes() throws IOException {
        String total = CommandResult.run(Path.of(Lab.java()).resolveSibling("jcmd").toString(),
                "" + site.cluster.node(0).pid(), "GC.class_histogram").ok().lines().getLast();
        return Long.parseLong(total.split(" +")[2]);
    }

    /// Drains node3 and lets it leave, and then restarts the daemon of node1.
    private void checkMaintenance() throws IOException {
        site.swarm("node update --availability drain node3").ok();
        Lab.await("no task is wanted on node3", () ->
                site.swarm("node ps -q -f desired-state=running node3").ok().text().isEmpty());
        site.swarm("node demote node3").ok();
        long leaveMs = site.cluster.node(2).swarm("leave").ok().ms();
        assertTrue(leaveMs < NAMED.toMillis(), "the leave took " + leaveMs + " ms");
        for (int host : List.of(2, 0)) {
            assertEquals(0, site.cluster.node(host).stop());
            site.cluster.start(host);
        }
        Lab.await("the swarm has a leader", () -> site.cluster.leader(0).isPresent());
        createOther("later");
    }

    private String report() throws IOException {
        return site.sh("timeout 20 docker -H " + site.cluster.node(0).host() + " service ps "
                + "--no-trunc " + String.join(" ", site.services.keySet()) + " | tr -s ' ' "
                + "| cut -c 26-300; tail -n 40 log0 log2").out();
    }
}

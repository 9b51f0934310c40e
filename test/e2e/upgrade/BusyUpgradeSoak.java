package e2e.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A swarm of the last release is upgraded in the middle of three operations: an update of `web`,
/// a start-first drain of `api`, and the wait of `db` for the lost worker that has its data.
///
/// A new task of `web` or `api` becomes healthy only when the test allows it. So the operations
/// stay open while the leadership passes to this version, back, and to this version again.
class BusyUpgradeSoak extends StackHosts {
    private static final int WORKER = HOSTS;
    private static final int REPLICAS = 5;
    private static final Duration DELAY = Duration.ofSeconds(10);
    /// How long one leader lets a task on a drained node wait for its successor.
    private static final Duration DRAIN_LIMIT = Duration.ofMinutes(1);
    private static final String HELD = "--health-cmd /tmp/true --health-interval 1s "
            + "--health-start-period 1h";

    private record Container(int host, String id) { }

    /// The new containers of `web` that were allowed to become healthy.
    private final List<Container> updated = new ArrayList<>();
    /// The old containers of `web`.
    private final List<Container> outdated = new ArrayList<>();
    /// The new container of `api`, then the one on the drained node.
    private final List<Container> draining = new ArrayList<>();
    /// The containers that no operation concerns.
    private final List<Container> others = new ArrayList<>();
    /// A `nanoTime` from before the leader began to count the drain's limit.
    private long drainCounted;

    @Test
    void updateDrainAndWaitForDataEndAndNoOtherContainerIsReplaced() throws IOException {
        String released = ReleasedJar.of(ReleasedJar.LAST);
        form(released, 1);
        createServices();
        beginOperations();
        int last = leader();
        int first = (last + 1) % HOSTS;
        int second = (last + 2) % HOSTS;
        install(first, THIS);
        install(second, THIS);

        long delayBegun = updateOneReplica();
        install(last, released);
        int upgraded = leader();
        assertNotEquals(last, upgraded, "this version leads beside the last release");
        assertNextReplicaWaits(delayBegun);
        assertNextReplicaWaits(updateOneReplica());

        install(upgraded == first ? second : first, released);
        install(upgraded, THIS);
        last = leader();
        assertNotEquals(upgraded, last, "the last release leads again");
        updateOneReplica();
        awaitStarting("web");

        int next = (last + 1) % HOSTS;
        install(next == upgraded ? (last + 2) % HOSTS : next, THIS);
        install(last, THIS);
        assertNextReplicaWaits(updateOneReplica());
        assertOperationsAreOpen();
        endOperations();
        assertEquals(others, running("other"));
    }

    private void createServices() throws IOException {
        docker("network create -d overlay inner");
        docker("node update --label-add api=yes node3");
        docker("node update --label-add db=yes node4");
        String staying = "--constraint node.role==manager --constraint node.hostname!=node3";
        create("web", staying + " --replicas " + REPLICAS);
        create("api", "--constraint node.labels.api==yes --update-order start-first " + HELD);
        create("db", "--constraint node.labels.db==yes --label swarm.data=pinned "
                + "--mount src=rows,dst=/data");
        create("other-global", staying + " --mode global");
        create("other-once", staying + " --restart-condition none");
        create("other-data", staying + " --mount src=files,dst=/data");
        makeHealthy(awaitStarting("api"));
        Lab.await("all tasks run", () -> docker("service ls --format {{.Replicas}}").lines()
                .allMatch(replicas -> replicas.matches("([1-9])/\\1")));
        onEngine(running("db").getFirst(), "exec %s touch /data/row");
        docker("node update --label-add api=yes --label-add db=yes node1");
        outdated.addAll(running("web"));
        others.addAll(running("other"));
    }

    private void beginOperations() throws IOException {
        nodes.get(WORKER).kill();
        onEngine(running("db").getFirst(), "kill %s");
        Lab.await("db waits", () -> docker("service ps db").contains("Pending"));
        docker("service update -d --update-delay " + DELAY.toSeconds() + "s " + HELD + " web");
        awaitStarting("web");
        drainCounted = System.nanoTime();
        docker("node update --availability drain node3");
        awaitStarting("api");
        draining.addAll(running("api"));
        assertEquals(2, draining.size());
    }

    private void assertOperationsAreOpen() throws IOException {
        assertEquals("updating", updateState());
        List<Container> web = running("web");
        assertTrue(web.containsAll(updated), "no replica is updated twice");
        long untouched = web.stream().filter(outdated::contains).count();
        assertTrue(untouched + updated.size() >= REPLICAS - 1, "one replica at a time:\n"
                + docker("service ps --no-trunc web"));
        List<Container> api = running("api");
        if (!api.equals(draining)) {
            assertEquals(List.of(draining.getFirst()), api, docker("service ps --no-trunc api"));
            Duration waited = Duration.ofNanos(System.nanoTime() - drainCounted);
            assertTrue(waited.compareTo(DRAIN_LIMIT) >= 0, "the drain ended after " + waited);
        }
        assertEquals(List.of(), running("db"));
        assertEquals(others, running("other"));
    }

    private void endOperations() throws IOException {
        Container successor = awaitStarting("api");
        makeHealthy(successor);
        Lab.await("the drain ends", () -> running("api").equals(List.of(successor)));

        updateOneReplica();
        Lab.await("the update completes", () -> updateState().equals("completed"));
        assertEquals(REPLICAS, running("web").size());
        assertTrue(running("web").containsAll(updated));

        nodes.get(WORKER).install(THIS);
        start(WORKER);
        Lab.await("db runs", () -> running("db").size() == 1);
        assertEquals("row", onEngine(running("db").getFirst(), "exec %s ls /data"));
    }

    /// Lets the next new task of `web` run. Returns a `nanoTime` from before its delay.
    private long updateOneReplica() throws IOException {
        Container next = awaitStarting("web");
        long before = System.nanoTime();
        makeHealthy(next);
        updated.add(next);
        return before;
    }

    private void assertNextReplicaWaits(long delayBegun) throws IOException {
        awaitStarting("web");
        Duration waited = Duration.ofNanos(System.nanoTime() - delayBegun);
        assertTrue(waited.compareTo(DELAY) >= 0, "the next replica began after " + waited);
    }

    private void install(int host, String jar) throws IOException {
        boolean led = host == leader();
        long before = System.nanoTime();
        nodes.get(host).stop();
        nodes.get(host).install(jar);
        start(host);
        awaitReady();
        assertOperationsAreOpen();
        if (led && running("api").equals(draining)) {
            drainCounted = before;
        }
    }

    private void create(String name, String flags) throws IOException {
        docker("service create -d --no-resolve-image --stop-grace-period 0s --network inner --name "
                + name + " " + flags + " busybox:lab sleep 100000");
    }

    private String updateState() throws IOException {
        return docker("service inspect -f {{.UpdateStatus.State}} web");
    }

    private void makeHealthy(Container container) throws IOException {
        onEngine(container, "exec %s ln -s /bin/busybox /tmp/true");
        Lab.await("the container is healthy", () ->
                onEngine(container, "inspect -f {{.State.Health.Status}} %s").equals("healthy"));
    }

    private Container awaitStarting(String service) throws IOException {
        String filters = "-f health=starting -f name=^" + service;
        try {
            Lab.await("one task of " + service + " starts", () -> matching(filters).size() == 1);
        } catch (AssertionError late) {
            throw new AssertionError(matching(filters) + " are starting:\n"
                    + docker("service ps --no-trunc " + service) + "\n" + docker("node ls"), late);
        }
        return matching(filters).getFirst();
    }

    private List<Container> running(String name) throws IOException {
        return matching("-f name=^" + name);
    }

    private List<Container> matching(String filters) throws IOException {
        List<Container> found = new ArrayList<>();
        for (int host = 0; host < engines.size(); host++) {
            String[] command = ("ps -q " + filters).split(" ");
            for (String id : engines.get(host).docker(command).ok().lines()) {
                found.add(new Container(host, id));
            }
        }
        return found;
    }

    /// Runs a command in which `%s` stands for the container.
    private String onEngine(Container container, String command) throws IOException {
        String[] words = command.formatted(container.id()).split(" ");
        return engines.get(container.host()).docker(words).ok().text();
    }

    private String docker(String command) throws IOException {
        return nodes.getFirst().docker(command.split(" ")).ok().text();
    }
}

package bench;

import e2e.ApiClient;
import e2e.Lab;
import e2e.campaign.SimulatedAgents;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import jdk.management.VirtualThreadSchedulerMXBean;
import run.ProcessorTime;
import swarm.json.Json;

/// Three real managers, and simulated nodes on which the tasks of a [Site] run, go through the
/// events of a site's life. An event lasts until all tasks are where they should be. Users send
/// their requests to a follower.
final class SiteEvents {
    private static final int SERVICES_PER_NODE = 10;
    private static final int NODES_MIN = 10;
    private static final int NODES_MAX = 200;
    private static final int TABLES_EVERY = 20;
    /// More than the nodes with tables can keep busy, so that one is free for each heartbeat.
    private static final int CARRIERS = NODES_MAX / TABLES_EVERY + 4;
    /// One in this many nodes is lost, and one in this many services is updated.
    private static final int LOST_PART = 10;
    private static final int UPDATED_PART = 20;
    private static final Duration PATIENCE = Duration.ofMinutes(30);
    private static final Duration POLL = Duration.ofMillis(500);
    private static final String ROW =
            "  %-34s %7.1f %8.1f %9d %7d %7.0f %7.0f %7.0f %6d %5d";

    private final SiteManagers managers;
    private final SimulatedAgents nodes;
    private final int stacks;

    /// An event, until its end.
    private interface Event {
        void happen(Site site) throws IOException;
    }

    private SiteEvents(SiteManagers managers, SimulatedAgents nodes, int stacks) {
        this.managers = managers;
        this.nodes = nodes;
        this.stacks = stacks;
    }

    static void run(Installation installed, int stacks) throws IOException {
        int count = Math.clamp(stacks * Site.STACK / SERVICES_PER_NODE, NODES_MIN, NODES_MAX);
        ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class)
                .setParallelism(CARRIERS);
        try (SiteManagers managers = new SiteManagers(installed)) {
            managers.form();
            try (SimulatedAgents nodes = SimulatedAgents.join(count, TABLES_EVERY,
                    managers.address(0), managers.token("Worker"))) {
                new SiteEvents(managers, nodes, stacks).run();
            } catch (InterruptedException | ExecutionException failed) {
                throw new IOException(failed);
            }
        }
    }

    private void run() throws IOException {
        List<String> ids = nodes.ids();
        int lost = ids.size() / LOST_PART;
        print(String.format(Locale.ROOT, "%d services, %d tasks, %d simulated nodes, 3 managers%n"
                + "  %34s %7s %8s %9s %7s %23s %6s %5s%n"
                + "  %34s %7s %8s %17s %7s %7s %7s %6s %5s",
                services(), tasks(), ids.size(), "", "took", "leader", "elections", "refused",
                "longest, in ms", "leader", "nodes", "", "s", "cpu s", "", "request", "list",
                "gc", "MiB", "down"));
        managers.report();
        event("the site is deployed", site -> {
            site.createSharedNetwork();
            deploy(site, stacks);
        });
        event("a label changes", site -> {
            site.setLabel(ids.getLast(), "r1");
            site.write("after-label");
        });
        event(lost + " nodes are lost", site -> lose(site, lost));
        event("they return", site -> {
            nodes.heal();
            awaitNodes(site, "ready", ids.size() + 3);
            awaitRunning(site, tasks());
        });
        event(services() / UPDATED_PART + " services are updated", this::update);
        event("all nodes are drained", site -> setAll(site, "drain", 0));
        event("they are made active", site -> setAll(site, "active", tasks()));
        int leader = managers.leader();
        event("the leader is killed", site -> kill(site, leader));
        event("it is started again", site -> restart(leader));
        event("swarm status", _ -> managers.status());
        event("all tasks are listed", _ -> listTasks());
        event("all stacks are removed", this::removeAll);
    }

    private int services() {
        return stacks * Site.STACK;
    }

    private int tasks() {
        return services() * Site.REPLICAS;
    }

    /// Lets an event happen, and prints its row. The columns of the leader are those of a follower
    /// if the leader does not survive.
    private void event(String name, Event event) throws IOException {
        int leader = managers.leader();
        Lab follower = managers.follower(leader);
        long pid = (name.contains("killed") ? follower : managers.lab(leader)).pid();
        try (SiteUser user = new SiteUser(follower, pid)) {
            ProcessorTime processor = new ProcessorTime(pid);
            long begun = System.nanoTime();
            event.happen(new Site(user));
            SiteUser.Report requests = user.report();
            SiteManagers.Report log = managers.report();
            print(String.format(Locale.ROOT, ROW, name, (System.nanoTime() - begun) / 1e9,
                    processor.allMs() / 1_000, log.elections(), requests.refusals().size(),
                    requests.longestMs(), requests.listMs(),
                    log.pauseMs(), requests.peakMiB(), requests.down()));
            requests.refusals().stream().limit(1).forEach(first -> print("    " + first));
        }
    }

    /// Prints each line at once, because a run takes long.
    private void print(String line) {
        System.out.println(line);
    }

    private void deploy(Site site, int count) throws IOException {
        for (int stack = 0; stack < count; stack++) {
            site.deploy(stack);
        }
        awaitRunning(site, count * Site.STACK * Site.REPLICAS);
    }

    /// The tasks with a volume wait for their nodes; all others are replaced.
    private void lose(Site site, int count) throws IOException {
        nodes.cut(count);
        awaitNodes(site, "down", count);
        List<String> free = IntStream.range(0, services()).filter(i -> !Site.hasVolume(i))
                .mapToObj(Site::name).toList();
        Set<String> names = new HashSet<>(free);
        await("the tasks run elsewhere", () -> nodes.running().stream().filter(container ->
                names.contains(service(container))).count() == (long) free.size() * Site.REPLICAS);
    }

    private static String service(String container) {
        return container.substring(0, container.indexOf('.'));
    }

    private void update(Site site) throws IOException {
        Set<String> old = nodes.running();
        int count = services() / UPDATED_PART;
        for (int i = 0; i < count; i++) {
            site.update(Site.name(i * UPDATED_PART + i % UPDATED_PART));
        }
        await("the new tasks run", () -> nodes.running().stream()
                .filter(container -> !old.contains(container)).count() >= count * Site.REPLICAS);
        awaitRunning(site, tasks());
    }

    private void setAll(Site site, String availability, int running) throws IOException {
        for (String node : nodes.ids()) {
            site.setAvailability(node, availability);
        }
        awaitRunning(site, running);
    }

    private void listTasks() throws IOException {
        try (ApiClient follower = new ApiClient(managers.follower(managers.leader()))) {
            follower.skip("/tasks");
        }
    }

    private void kill(Site site, int leader) throws IOException {
        long killed = System.nanoTime();
        managers.lab(leader).kill();
        await("all nodes have a session", () -> nodes.inSessionSince(killed) == nodes.ids().size());
        update(site, Site.name(1));
    }

    /// Updates one service, which shows that the leader's loops work.
    private void update(Site site, String service) throws IOException {
        Set<String> old = nodes.running();
        site.update(service);
        await("the service is updated", () -> nodes.running().stream().filter(container ->
                service(container).equals(service) && !old.contains(container))
                .count() == Site.REPLICAS);
    }

    private void restart(int manager) throws IOException {
        managers.start(manager);
        try (ApiClient api = new ApiClient(managers.lab(manager))) {
            Site.at(api).write("after-restart");
            await("its own copy has the write", () -> api.read("/configs/after-restart?stale=true")
                    .status() == 200);
        }
    }

    private void removeAll(Site site) throws IOException {
        for (int stack = 0; stack < stacks; stack++) {
            site.remove(stack);
        }
        awaitRunning(site, 0);
        await("no task is left", () -> site.list("/tasks").isEmpty());
    }

    private void awaitNodes(Site site, String state, int count) throws IOException {
        await(count + " nodes are " + state, () -> site.list("/nodes").stream().filter(node ->
                node.asObj().obj("Status").str("State").equals(state)).count() == count);
    }

    /// Waits until this many tasks run, first according to the engines and then to the managers.
    private void awaitRunning(Site site, int count) throws IOException {
        await(count + " containers run", () -> nodes.running().size() == count);
        await(count + " tasks run", () -> site.list("/services?status=true").stream()
                .map(Json::asObj).mapToLong(service ->
                        service.obj("ServiceStatus").num("RunningTasks")).sum() == count);
    }

    private void await(String what, Lab.Condition condition) throws IOException {
        Lab.await(what, PATIENCE, () -> {
            boolean holds = condition.holds();
            Lab.pause(holds ? Duration.ZERO : POLL);
            return holds;
        });
    }
}

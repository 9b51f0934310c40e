package swarm.core.manager;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import run.Recording;
import swarm.core.api.MemoryApi;
import swarm.core.model.Node;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.core.store.Change;
import swarm.runtime.LogLimiter;

/// The leader's lines in the daemon's log, from a real manager with all its loops.
final class LeaderLogTest {
    private static final String SECRET = "hunter2";
    private static final String ROLLS_BACK =
            ",'UpdateConfig':{'Parallelism':1,'FailureAction':'rollback'}";
    private static final String VOLUME = ",'Mounts':[{'Type':'volume','Source':'rows',"
            + "'Target':'/rows'%s}]";

    private final LargeSite site = new LargeSite(0);
    private final LogLimiter limiter = new LogLimiter();
    private final List<String> lines = new ArrayList<>();

    LeaderLogTest() {
        site.attach(site.view().nodes().getFirst());
        site.outcome = LeaderLogTest::outcome;
        site.log = line -> {
            if (limiter.admit(line, site.wallClock().toEpochMilli(), site.wallClock())) {
                print(line.warning(), line.text());
            }
        };
    }

    /// An image with the tag `bad` exits with 3, and one with `done` exits with 0. Each error
    /// quotes the environment.
    private static TaskStatus outcome(Task task, TaskStatus plain) {
        if (plain.state() == TaskState.RUNNING
                && task.spec().container().image().contains(":done")) {
            return plain.ended(plain.timestamp(), TaskState.COMPLETE, "");
        }
        boolean crashes = plain.state() == TaskState.RUNNING
                && task.spec().container().image().endsWith(":bad");
        if (!crashes && plain.state() != TaskState.FAILED) {
            return plain;
        }
        return plain.ended(plain.timestamp(), TaskState.FAILED, "WORD=" + SECRET)
                .withContainer(new TaskStatus.ContainerStatus("c", 0, crashes ? 3 : 137));
    }

    /// Ids are masked, because any change of the leader's random draws gives others.
    private void print(boolean warning, String text) {
        lines.add((warning ? "<4>" : "<6>") + site.wallClock().truncatedTo(ChronoUnit.SECONDS)
                + " " + text.replaceAll("\\b[a-z0-9]{25}\\b", "ID").replaceAll(" Index=\\d+", ""));
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            Instant next = site.wallClock().truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
            site.until(() -> !site.wallClock().isBefore(next));
            limiter.takeCounts(next.toEpochMilli())
                    .forEach(count -> print(count.warning(), count.text()));
        }
    }

    /// Returns the spec of the service that has the image's name.
    private static String spec(String image, int replicas, String container, String more) {
        return ("{'Name':'%s','Mode':{'Replicated':{'Replicas':%d}},'TaskTemplate':{"
                + "'ContainerSpec':{'Image':'%s','Env':['WORD=%s']%s}}%s}")
                .formatted(image.split(":")[0], replicas, image, SECRET, container, more);
    }

    private void deploy(String image, int replicas, String container, String more) {
        String name = image.split(":")[0];
        if (site.view().serviceNamed(name).isPresent()) {
            site.update(name, spec(image, replicas, container, more));
        } else {
            site.create(spec(image, replicas, container, more));
        }
        pass(60);
    }

    private Node node(String name) {
        return site.view().nodeTable().named(name).getFirst();
    }

    private void set(String node, Node.Availability availability) {
        site.change(new Change.Update(node(node).withAvailability(availability)));
    }

    /// Joins node2, and places the services of a deployment there.
    private void onNewWorker(Runnable deployment) {
        site.join("node2");
        set("node1", Node.Availability.PAUSE);
        deployment.run();
        pass(10);
        set("node1", Node.Availability.ACTIVE);
    }

    private List<String> grep(String word) {
        return lines.stream().filter(line -> line.contains(word)).toList();
    }

    /// Returns the number of events that some lines stand for.
    private static int events(List<String> some) {
        return some.stream().mapToInt(line -> !line.contains(" Count=") ? 1
                : Integer.parseInt(line.replaceAll(".* Count=(\\d+).*", "$1"))).sum();
    }

    @Test void nightMatchesItsRecording() throws IOException {
        onNewWorker(() -> {
            deploy("db:1", 1, VOLUME.formatted(""), ",'Labels':{'swarm.data':'local'}");
            deploy("shop:1", 1, "", ROLLS_BACK);
            site.fail("shop");
            pass(200);
        });
        deploy("shop:1", 2, "", ROLLS_BACK);
        deploy("shop:bad", 2, "", ROLLS_BACK);
        site.lose(1);
        pass(200);
        site.bringBack();
        pass(60);
        site.elect();
        pass(60);
        set("node2", Node.Availability.DRAIN);
        deploy("shop:2", 2, "", ROLLS_BACK);
        deploy("mail:1", 1, "", "");
        deploy("mail:bad", 1, "", "");
        pass(300);
        site.change(Change.Delete.of(site.service("mail")));
        pass(200);
        site.create(spec("backup:bad", 1, "},'RestartPolicy':{'MaxAttempts':1", ""));
        pass(60);
        site.change(Change.Delete.of(node("node2")));
        assertEquals(List.of(), grep(SECRET));
        Recording.assertSame("log/night.txt", String.join("\n", lines) + "\n");
    }

    @Test void maintenanceHasNoWarning() {
        String port = ",'EndpointSpec':{'Ports':[{'TargetPort':80,'PublishedPort':80,"
                + "'PublishMode':'host'}]}";
        String unlabeled = "},'Placement':{'Constraints':['node.labels.label!=old']";
        deploy("db:1", 1, VOLUME.formatted(""), port);
        onNewWorker(() -> {
            deploy("shop:1", 1, "", "");
            deploy("mail:1", 1, unlabeled, "");
        });
        deploy("db:2", 1, VOLUME.formatted(""), port);
        site.setNodes(1, Node.Availability.ACTIVE, "old");
        pass(20);
        set("node2", Node.Availability.DRAIN);
        pass(20);
        site.change(new Change.Update(node("node2").withRole(Node.Role.MANAGER)));
        assertEquals(List.of(), grep("<4>"));
        for (String expected : List.of("no longer meets", "is drained", "To=\"manager\"")) {
            assertEquals(1, grep(expected).size(), expected + lines);
        }
    }

    @Test void pauseAfterAnExitWith0IsAWarningOnlyForAServer() {
        String onFailure = "},'RestartPolicy':{'Condition':'on-failure'";
        for (String tag : List.of(":done1", ":done2")) {
            deploy("migration" + tag, 1, onFailure, "");
            deploy("chore" + tag, 1, "},'RestartPolicy':{'Delay':86400000000000", "");
        }
        assertEquals(2, grep("UpdatePaused").size(), lines::toString);
        assertEquals(List.of(), grep("<4>"));
        deploy("shop:1", 1, onFailure, "");
        deploy("shop:done", 1, onFailure, "");
        assertEquals(1, grep("<4>").size(), lines::toString);
    }

    @Test void thousandTasksOfALostHostAreCounted() {
        onNewWorker(() -> {
            for (int i = 0; i < 40; i++) {
                site.create(spec("web" + i + ":1", 25, "", ""));
            }
        });
        lines.clear();
        site.lose(1);
        pass(200);
        assertTrue(lines.getFirst().contains(" Tasks=1000 "), lines.getFirst());
        assertEquals(1_000, events(grep("TaskReplaced")));
        assertTrue(lines.size() < 15, lines::toString);
        assertTrue(grep("Count=").getFirst().contains("\"web39\""), lines::toString);
    }

    @Test void tasksOfARemovedNodeAreLoggedAsReplaced() {
        onNewWorker(() -> deploy("shop:1", 2, "", ""));
        site.change(Change.Delete.of(node("node2")));
        pass(60);
        assertEquals(2, grep("its node has left the swarm").size(), lines::toString);
    }

    @Test void waitForALostWriterIsLogged() {
        onNewWorker(() -> deploy("db:1", 1, VOLUME.formatted(",'VolumeOptions':{'DriverConfig':"
                + "{'Name':'local','Options':{'type':'nfs','o':'addr=nas,password=" + SECRET
                + "','device':':/rows'}}}"), ""));
        site.lose(1);
        pass(60);
        assertEquals(1, grep("may still write").size(), lines::toString);
        assertEquals(List.of(), grep(SECRET));
    }

    @Test void nameWithALineBreakStaysOneLine() {
        site.join("two\n<4>lines");
        assertEquals(1, grep("NodeJoined").getFirst().lines().count());
    }

    @Test void neitherAFollowerNorANewLeaderRepeatsALine() {
        TestManagers group = new TestManagers(5, 1_000);
        TestManager first = group.leader();
        TestManager lost = group.follower();
        String name = " Node=\"" + lost.node + "\"";
        group.write(first, "create", MemoryApi.operation("POST", "/services/create",
                spec("shop:1", 1, "", "").replace('\'', '"')));
        group.disconnected.add(lost);
        group.until(() -> count(group, "NodeDown" + name) > 0, "the node is down");
        group.transferLeadership(first);
        group.run(10_000);
        assertFalse(TestManagers.isLeader(first));
        group.disconnected.clear();
        group.restart(lost);
        group.run(5_000);
        for (String event : List.of("ServiceCreated", "NodeDown" + name,
                "ManagerUnreachable" + name, "ManagerReachable" + name)) {
            assertEquals(1, count(group, event), event);
        }
    }

    private static long count(TestManagers group, String beginning) {
        return group.managers.stream().flatMap(manager -> manager.outputs.stream())
                .filter(output -> output instanceof ManagerOutput.Event(ManagerEvent event)
                        && event.line().text().startsWith(beginning)).count();
    }
}

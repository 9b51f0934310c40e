package e2e.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TempDirectory;
import e2e.TestEngine;
import e2e.cli.RecordedSessions;
import e2e.cli.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import run.TestPaths;

/// Runs the lessons of `examples/lessons` in the lab that `make lab` starts, one after the other,
/// and compares the output of each command with the lesson. Then the same for the other commands of
/// the lab, which ends while a node is cut off.
class LessonsSoak {
    private static final Path ROOT = TestPaths.dir().getParent();
    /// Runs a program where no network namespace can be made.
    private static final String BOUNDED = "unshare --map-root-user sh -c"
            + " 'echo 0 > /proc/sys/user/max_net_namespaces; ";
    private static final String COMMANDS = """
            $ examples/lab.sh kill 9
            the lab has nodes 1 to 5, not "9"
            $ examples/lab.sh wait
            the swarm is healthy
            $ examples/lab.sh on 1 service create -q --name one --constraint node.hostname==node4 \
            busybox:lab sleep 1d
            07koakfopgo7jzhjvjk4g2cp6
            $ examples/lab.sh on 4 docker ps --filter name=one --format '{{.Image}}'
            busybox:lab
            $ examples/lab.sh on 5 docker container ls --filter name=one --format '{{.Image}}'
            $ examples/lab.sh on 1 service rm one
            one
            $ examples/lab.sh on 4 raft status
            Error response from daemon: This node is not a swarm manager. Worker nodes can't be \
            used to view or modify cluster state. Please run this command on a manager node or \
            promote the current node to a manager.
            $ examples/lab.sh back 4
            node4 runs already
            $ examples/lab.sh kill 4
            node4 is killed: its daemon got kill -9
            $ examples/lab.sh wait 0
            the swarm is not healthy: node4 is killed or cut off
            $ examples/lab.sh on 4 node ls
            node4 does not run: start it with examples/lab.sh back 4
            $ examples/lab.sh back 4
            node4 is back
            $ %sexamples/lab.sh cut 4'
            cannot cut node4 off: no network namespace can be made here (unshare: unshare failed: \
            No space left on device); use kill instead
            $ examples/lab.sh on 1 node inspect --format '{{.Status.State}}' node4
            ready
            $ examples/lab.sh cut 1 4
            node1 is cut off: it reaches no other node, and none reaches it
            node4 is cut off: it reaches no other node, and none reaches it
            $ examples/lab.sh on 2 node ls --format '{{.Hostname}} {{.Status}}'
            node1 Down
            node2 Ready
            node3 Ready
            node4 Down
            node5 Ready
            $ examples/lab.sh on 1 status
            ...
            ! The swarm does not have a leader. It's possible that too few managers are
            ...
            $ examples/lab.sh heal
            no longer cut off: node1 node4
            $ examples/lab.sh on 1 node ls --format '{{.Hostname}} {{.Status}}'
            node1 Ready
            node2 Ready
            node3 Ready
            node4 Ready
            node5 Ready
            $ examples/lab.sh heal
            no node is cut off
            $ examples/lab.sh cut 5
            node5 is cut off: it reaches no other node, and none reaches it
            """.formatted(BOUNDED);

    private static TestEngine engine;
    private static Path scratch;
    private static Map<String, String> environment;

    /// The engine has no images and reaches no registry, so there is only what the lab makes.
    @BeforeAll static void startLab() throws IOException {
        engine = TestEngine.start();
        engine.docker("rmi", "busybox", "busybox:lab").ok();
        scratch = TempDirectory.make("swm");
        environment = Map.of("DOCKER_HOST", engine.host(), "SWARM_LAB", scratch + "/lab", "JAVA",
                Lab.java(), "JAVA_TOOL_OPTIONS", ReadmeSlow.JVM_FLAGS);
        assertEquals("no lab runs: start one with make lab\n", run("examples/lab.sh kill 1").out());
        String told = CommandResult.run(environment,
                List.of("make", "-C", ROOT.toString(), "lab")).ok().out();
        assertTrue(told.contains("tasks are containers"), told);
    }

    @AfterAll static void endLab() throws IOException {
        if (scratch != null) {
            CommandResult.run(environment, List.of("make", "-C", ROOT.toString(), "lab-down")).ok();
            Lab.await("nothing of the lab runs", () -> ProcessHandle.allProcesses().noneMatch(p ->
                    p.info().commandLine().orElse("").contains(scratch + "/lab/")));
            assertFalse(Files.exists(scratch.resolve("lab")));
            TempDirectory.remove(scratch);
            engine.close();
        }
    }

    @TestFactory
    Stream<DynamicTest> commandsPrintWhatTheLessonShows() throws IOException {
        List<DynamicTest> lessons = new ArrayList<>();
        try (Stream<Path> files = Files.list(ROOT.resolve("examples/lessons"))) {
            for (Path file : files.filter(any -> !any.endsWith(PlannerLessonSlow.FILE)
                    && !any.endsWith(MinimalSlow.FILE)).sorted().toList()) {
                lessons.add(lesson(file.getFileName().toString(),
                        String.join("", Document.lesson(file))));
            }
        }
        assertFalse(lessons.isEmpty());
        lessons.add(lesson("the other commands of the lab", COMMANDS));
        return lessons.stream();
    }

    private static DynamicTest lesson(String name, String shown) {
        return DynamicTest.dynamicTest(name, () -> {
            List<Step> steps = Step.shown(anyLeader(shown));
            assertFalse(steps.isEmpty());
            for (Step step : steps) {
                String printed = step.perform(() -> run(step.command()));
                assertEquals("", RecordedSessions.verdict(step, step, printed));
            }
        });
    }

    /// Runs a command as a terminal shows it: with one output, and without its exit status.
    private static CommandResult run(String command) throws IOException {
        CommandResult result = CommandResult.run(environment,
                List.of("sh", "-c", "exec 2>&1\ncd '" + ROOT + "'\n" + command));
        String out = anyLeader(result.out())
                .replace("Picked up JAVA_TOOL_OPTIONS: " + ReadmeSlow.JVM_FLAGS + "\n", "");
        return new CommandResult(result.command(), 0, out, "", result.ms());
    }

    /// Any manager may win an election, in any term and after any number of entries. A list of
    /// nodes is printed only while there is a leader. An entry may have further changes.
    private static String anyLeader(String text) {
        return text.replace("Leader ", "Reachable ")
                .replaceAll("(?m)^(Node:|Leader:) +node\\d", "$1 NODE")
                .replaceAll("(?m)^(Voted for:|Term:|\\w+ index:|Committed:) +\\w+", "$1 ANY")
                .replaceAll("(?m)^node\\d +\\d+ +\\d+ +(\\w+) +\\d+ ms", "NODE N N $1 N ms")
                .replaceAll("(?m)^\\d+ +\\d+ +", "INDEX TERM ")
                .replaceAll("Z  .*(update node node1 \\(manager, down, active\\)).*", "Z  $1");
    }
}

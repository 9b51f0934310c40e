package e2e.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TempDirectory;
import e2e.TestEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import run.TestPaths;

/// Runs the commands that README.md tells its readers to type.
class ReadmeSlow {
    private static final Path ROOT = TestPaths.dir().getParent();
    /// The flags of the lab's JVMs. Without them, its daemons spend half their time compiling.
    static final String JVM_FLAGS =
            String.join(" ", Lab.jvmFlags(ROOT + "/swarm.jar", "daemon.aot"));

    /// The hosts share this machine and have no installation, and a killed daemon stands for the
    /// reboot. `FirstRunSoak` has real ones.
    @Test
    void readerFormsThreeHostsRestartsOneAndRetiresAnother() throws IOException {
        String engine = TestEngine.address();
        try (Lab first = Lab.ofContainers(engine); Lab second = Lab.ofContainers(engine);
                Lab third = Lab.ofContainers(engine)) {
            List<Lab> labs = List.of(first, second, third);
            for (int host = 0; host < labs.size(); host++) {
                labs.get(host).start("--hostname", "node" + (host + 1));
            }
            ReadmeReader reader = new ReadmeReader("127.0.0.1",
                    (host, command) -> onLoopback(labs.get(host), host + 1, command));
            tryFirstExample(reader);
            second.swarm("leave", "--force").ok();
            first.swarm("leave", "--force").ok();
            reader.type(ReadmeReader.session("Three hosts"));
            Lab.await("the stack answers on the third host", () -> CommandResult.run("busybox",
                    "wget", "-qO-", "http://127.0.0.3:8080").text().matches("[0-9a-f]{12}"));
            second.kill();
            reader.type(ReadmeReader.recipe(ReadmeReader.REBOOT));
            reader.type(ReadmeReader.recipe(ReadmeReader.RETIRE)
                    .replace("uninstall", "daemon --stop"));
            assertEquals(List.of("node1", "node2"),
                    first.swarm("node", "ls", "--format", "{{.Hostname}}").ok().lines());
            second.swarm("leave", "--force").ok();
        }
    }

    /// The engine has no registry, so the web server of busybox stands for nginx.
    private static void tryFirstExample(ReadmeReader reader) throws IOException {
        reader.type(ReadmeReader.session("swarm")
                .replace("nginx", "--stop-signal KILL busybox httpd -f -h /etc"));
        Lab.await("the service answers on the second host", () -> CommandResult.run("busybox",
                "wget", "-qO-", "http://127.0.0.2:8000/hostname").text().matches("[0-9a-f]{12}"));
    }

    private static CommandResult onLoopback(Lab lab, int number, String command)
            throws IOException {
        return lab.shell("cd '" + ROOT + "/examples'; export SWARM_HOSTNAME=node" + number + "\n"
                + command.replace("java -jar swarm.jar", "swarm")
                .replace("unix:///run/swarm.sock", lab.host())
                .replace(" join ", " join --advertise-addr 127.0.0." + number + " "));
    }

    /// Starts the lab as README.md describes and stops it. Nothing of it may be left, and a pipe
    /// that reads its output must reach the end. `LessonsSoak` does the same with containers.
    @Test
    void labSurvivesTheLossOfItsLeader() throws IOException {
        Path scratch = TempDirectory.make("swm");
        Path place = scratch.resolve("lab");
        Map<String, String> environment = Map.of("DOCKER_HOST",
                "unix:///nonexistent/docker.sock", "SWARM_LAB", place.toString(),
                "JAVA_TOOL_OPTIONS", JVM_FLAGS);
        CommandResult up =
                CommandResult.run(environment,
                List.of("sh", "-c", "make -C '" + ROOT + "' lab | cat"));
        try {
            assertEquals(0, up.status(), up.out() + up.err());
            assertTrue(up.out().contains("tasks are plain processes"), up.out());
            assertTrue(up.out().contains("Another manager leads"), up.out());
            assertTrue(up.out().lines().anyMatch(line ->
                    line.matches("\\S+ +node1 +Ready +Active +Reachable .*")), up.out());
            followRemedy(environment);
        } finally {
            CommandResult.run(environment, List.of("make", "-C", ROOT.toString(), "lab-down")).ok();
        }
        Lab.await("nothing of the lab runs", () -> ProcessHandle.allProcesses().noneMatch(
                p -> p.info().commandLine().orElse("").contains(place + "/")));
        assertFalse(Files.exists(place));
        TempDirectory.remove(scratch);
    }

    /// Lets a node of the lab leave, and runs the command that `status` then suggests.
    private static void followRemedy(Map<String, String> environment) throws IOException {
        String lab = ROOT + "/examples/lab.sh";
        CommandResult.run(environment, List.of(lab, "on", "5", "leave")).ok();
        String remedy = lab + " on 2 node rm node5";
        Lab.await("the status has " + remedy, () -> CommandResult.run(environment,
                List.of(lab, "on", "2", "status")).out().contains("`" + remedy + "`"));
        CommandResult.run(environment, List.of("sh", "-c", remedy)).ok();
    }
}

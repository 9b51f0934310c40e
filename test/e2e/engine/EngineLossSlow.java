package e2e.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A worker's engine is stopped or killed, with and without its containers.
class EngineLossSlow {
    private static final String SCRIPT = "trap exit TERM; sleep 1d & wait";

    /// The containers exit with 0 when the engine stops them, and the engine's old connections
    /// still answer meanwhile. Neither that nor the restart delay may keep a task from moving.
    @Test void tasksOfAStoppedEngineAreReplacedElsewhere() throws IOException {
        try (TestEngine engine = TestEngine.startForSwarm();
                Lab manager = Lab.ofProcesses(); Lab worker = Lab.ofContainers(engine.host())) {
            manager.start().init();
            String address = "127.0.0.2:" + Lab.freePort();
            worker.start().swarm("join", "--advertise-addr", address, "--listen-addr", address,
                    "--token", manager.swarm("join-token", "-q", "worker").ok().text(),
                    manager.docker("node", "inspect", "self", "-f", "{{.ManagerStatus.Addr}}").ok()
                            .text()).ok();
            manager.docker("service", "create", "-d", "--name", "web", "--replicas", "2",
                    "--no-resolve-image", "--restart-delay", "1h", "--restart-condition",
                    "on-failure", "busybox:lab", "sh", "-c", SCRIPT).ok();
            Lab.await("both run", () -> states(manager).equals(List.of("Running", "Running")));
            assertEquals(1, manager.taskPids().size());
            try {
                Lab.signal("TERM", pid(engine));
                Lab.await("both run on the manager", () -> manager.taskPids().size() == 2);
                Lab.await("the status names the engine", () ->
                        manager.swarm("status").out().contains("`docker info`"));
            } finally {
                engine.restart();
            }
        }
    }

    @Test void containerThatOutlivesItsEngineIsLeftAloneUntilItEnds() throws IOException {
        try (TestEngine engine = TestEngine.start(); Lab lab = Lab.ofContainers(engine.host())) {
            lab.start().init();
            lab.docker("service", "create", "-d", "--name", "web", "--replicas", "2",
                    "--no-resolve-image", "busybox:lab", "sh", "-c", SCRIPT).ok();
            Lab.await("both run", () -> states(lab).equals(List.of("Running", "Running")));
            long ends = Long.parseLong(engine.docker("inspect", "-f", "{{.State.Pid}}",
                    engine.container("web.2")).ok().text());
            try {
                Lab.signal("KILL", pid(engine));
                Lab.signal("KILL", ends);
                Lab.await("only the second is replaced",
                        () -> states(lab).equals(List.of("Running", "Pending")));
            } finally {
                engine.restart();
            }
            Lab.await("both run", () -> states(lab).equals(List.of("Running", "Running")));
            assertEquals(3, lab.docker("service", "ps", "-q", "web").ok().lines().size());
        }
    }

    @Test void leaveWithoutTheEngineIsCompletedWhenItReturns() throws IOException {
        try (TestEngine engine = TestEngine.start();
                EngineProxy proxy = new EngineProxy(engine.host());
                Lab lab = Lab.ofContainers(proxy.host())) {
            lab.start().init();
            List<String> before = chains();
            lab.docker("network", "create", "-d", "overlay", "--attachable", "inner").ok();
            lab.docker("service", "create", "-d", "--name", "web", "--network", "inner",
                    "--no-resolve-image", "busybox:lab", "sh", "-c", SCRIPT).ok();
            lab.docker("run", "-d", "--name", "mine", "--network", "inner", "busybox:lab", "sh",
                    "-c", SCRIPT).ok();
            Lab.await("it runs", () -> states(lab).equals(List.of("Running")));
            assertFalse(before.containsAll(chains()), "the network has no rules");
            proxy.set(EngineProxy.Condition.GONE);
            lab.swarm("leave", "--force").ok();
            lab.kill();
            lab.start();
            proxy.set(EngineProxy.Condition.WELL);
            Lab.await("only the user's container is left, and no bridge", () ->
                    engine.docker("ps", "-a", "--format", "{{.Names}} {{.State}}").ok().text()
                            .equals("mine running")
                    && engine.docker("network", "ls", "-q", "-f", "name=inner").text().isEmpty());
            Lab.await("nothing is recorded",
                    () -> !Files.exists(lab.state().resolve("leftovers.json")));
            assertEquals(List.of(), chains().stream().filter(it -> !before.contains(it)).toList());
        }
    }

    /// The swarm's chains in the firewall.
    private static List<String> chains() throws IOException {
        return CommandResult.run("iptables-save").ok().lines().stream()
                .filter(line -> line.startsWith(":SWARM")).map(line -> line.split(" ")[0]).toList();
    }

    private static long pid(TestEngine engine) throws IOException {
        Path socket = Path.of(engine.host().substring("unix://".length()));
        return Long.parseLong(Files.readString(socket.resolveSibling("pid")).strip());
    }

    /// Returns the states of the tasks that should run, by slot.
    private static List<String> states(Lab manager) throws IOException {
        return manager.docker("service", "ps", "-f", "desired-state=running", "--format",
                "{{.CurrentState}}", "web").ok().lines().stream().map(line -> line.split(" ")[0])
                .toList();
    }
}

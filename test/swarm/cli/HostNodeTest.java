package swarm.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import swarm.cli.command.GlobalFlags;
import swarm.cli.command.HostNode;

/// Which daemon a user's command reaches on a host where root runs a node.
class HostNodeTest {
    private static final String PRIVATE = "unix:///run/user/7/swarm.sock";

    private final ScriptedEnvironment world = new ScriptedEnvironment("world.json");

    @BeforeEach void logInAsAMemberOfDocker() {
        world.isRoot = false;
        world.isInSocketsGroup = true;
        world.variables.put("HOME", "/home/ann");
        world.variables.put("XDG_RUNTIME_DIR", "/run/user/7");
        world.saved.put("/run/swarm.sock", new byte[0]);
    }

    @Test void userWithoutADaemonGetsTheHostsNodeIfThereIsOne() {
        assertEquals(HostNode.ADDRESS, daemonOf("node ls"));
        assertEquals(HostNode.ADDRESS, daemonOf("stack ls"));
        world.saved.clear();
        assertEquals(PRIVATE, daemonOf("init"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/home/ann/.local/state/swarm", "/run/user/7/swarm.sock"})
    void userWithADaemonKeepsIt(String file) {
        world.saved.put(file, new byte[0]);
        assertEquals(PRIVATE, daemonOf("node ls"));
        assertEquals("", world.err.toString());
        assertEquals(PRIVATE, daemonOf("init"));
        assertTrue(world.err.toString().startsWith("Warning: this host has a node of its own"));
    }

    @Test void optionOrVariableChoosesAPrivateDaemon() {
        assertEquals(PRIVATE, daemonOf("--data-dir /lab init"));
        assertEquals("", world.err.toString());
        assertEquals(PRIVATE, daemonOf("init --engine process"));
        world.variables.put("SWARM_ENGINE", "process");
        assertEquals(PRIVATE, daemonOf("node ls"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"init --autolock", "swarm init", "join --token t a", "restore f",
            "leave --force", "daemon", "daemon --stop"})
    void commandThatStartsOrEndsANodeIsRefused(String line) {
        assertRefused(line, "this host has a node of its own");
    }

    @Test void stoppedUnitIsStillTheHostsNode() {
        world.saved.clear();
        world.saved.put(HostNode.ENABLED_UNIT, new byte[0]);
        assertRefused("init", "this host has a node of its own");
    }

    @ParameterizedTest
    @ValueSource(strings = {"service ls", "stack ls"})
    void userOutsideTheGroupGetsTheRemedy(String line) {
        world.isInSocketsGroup = false;
        assertRefused(line, "permission denied");
        assertEquals(0, world.run("completion", "bash"));
    }

    private void assertRefused(String line, String cause) {
        assertEquals(1, world.run(line.split(" ")));
        String error = world.err.toString();
        assertTrue(error.contains(cause) && error.contains("`sudo swarm " + line + "`"), error);
        assertEquals(List.of(), world.events);
    }

    private String daemonOf(String line) {
        GlobalFlags global = new GlobalFlags();
        assertEquals(0, Cli.run(List.of(line.split(" ")), global, world), world.err::toString);
        return global.text("host");
    }
}

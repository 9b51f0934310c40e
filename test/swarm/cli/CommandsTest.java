package swarm.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import swarm.cli.command.Command;
import swarm.cli.command.Environment;
import swarm.cli.command.SpecPatch;
import swarm.json.Json;

/// One command does the whole job: networks of services, the commands that are left to Docker's
/// client, and what it says to a user who is lost.
class CommandsTest {
    private final ScriptedEnvironment world = new ScriptedEnvironment("world.json");

    private int run(String line) {
        return world.run(line.split(" "));
    }

    private String sent(String path) {
        return SpecPatch.at(world.bodies.getLast().asObj(), "TaskTemplate." + path).text()
                .replace('"', '\'');
    }

    private void haveNetworks() {
        for (String name : List.of("a", "b")) {
            world.respondWith("GET /networks/" + name + "?scope=swarm", 200,
                    Json.obj().with("Id", "id-" + name));
        }
    }

    @Test
    void serviceIsCreatedOnNetworks() {
        haveNetworks();
        assertEquals(0, run("service create -d --network a --network name=b,alias=x,alias=y app"));
        assertEquals("[{'Target':'id-a'},{'Target':'id-b','Aliases':['x','y']}]", sent("Networks"));
        assertEquals(1, run("service create -d --network nope app"));
    }

    @Test
    void updateAddsAndRemovesNetworks() {
        haveNetworks();
        world.respondWith("GET /services/s", 200, SpecPatch.put(Json.obj().with("ID", "s"),
                "Spec.TaskTemplate.Networks",
                new Json.Arr(List.of(Json.obj().with("Target", "id-a")))));
        world.respondWith("POST /services/s/update?version=0", 200, Json.obj());
        assertEquals(0, run("service update -d --network-rm a --network-add b s"));
        assertEquals("[{'Target':'id-b'}]", sent("Networks"));
        assertEquals(1, run("service update -d --network-add a s"));
        assertEquals("service is already attached to network a\n", world.err.toString());
    }

    @Test
    void startIntervalAndOomScoreAreSent() {
        assertEquals(0, run("service create -d --health-start-interval 2s --oom-score-adj -5 app"));
        assertEquals("2000000000", sent("ContainerSpec.Healthcheck.StartInterval"));
        assertEquals("-5", sent("ContainerSpec.OomScoreAdj"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"stack deploy -c f --help", "network ls", "exec -it web.1 sh -H",
            "info", "events"})
    void dockerGetsItsCommandsAndGivesTheStatus(String line) {
        world.output = new Environment.Output(7, "");
        assertEquals(7, run("-H unix:///s " + line));
        assertEquals(List.of("docker " + line), world.events);
        assertEquals("", world.err.toString());
    }

    @ParameterizedTest
    @CsvSource({"serivce ls, swarm service", "stak, swarm stack", "services, swarm service",
            "node sl, swarm node ls", "scale web=2, swarm service scale", "INIT, swarm init",
            "service create --replica 2 x, --replicas", "service update --env A=1 x, --env-rm"})
    void typoGetsASuggestion(String line, String meant) {
        assertTrue(run(line) > 0);
        assertTrue(world.err.toString().contains("Did you mean '" + meant + "'"),
                world.err::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"service create -v data:/data x", "service run -v data:/data x",
            "service create --volume=data:/data x", "service update -v data:/data x"})
    void volumeFlagOfDockerRunNamesTheMount(String line) {
        assertTrue(run(line) > 0);
        assertTrue(world.err.toString().contains("'--mount src=NAME,dst=PATH'"),
                world.err::toString);
    }

    @Test
    void wordThatResemblesNothingGetsNoSuggestion() {
        assertEquals(1, run("kubernetes"));
        assertFalse(world.err.toString().contains("Did you mean"), world.err::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"node update --label-add a=1 self", "node demote self", "node rm self"})
    void selfIsThisNodeInEveryCommand(String line) {
        run(line);
        assertFalse(world.events.toString().contains("self"), world.events::toString);
    }

    @Test
    void initWithoutDockerNamesTheProcessEngine() {
        world.respondWith("GET /info", 200, Json.obj().with("Swarm",
                Json.obj().with("Error", "Cannot connect to the Docker daemon at unix:///d.")));
        assertEquals(0, run("init"));
        assertTrue(world.err.toString().contains("--engine process"), world.err::toString);
    }

    @Test
    void helpBeginsWithTheCommonCommandsAndHasEachCommandOnce() {
        assertEquals(0, run("--help"));
        List<String> listed = world.out.toString().lines().filter(line -> line.matches("  [a-z].*"))
                .map(line -> line.strip().split(" ")[0]).toList();
        assertEquals(List.of("init", "join", "join-token", "node", "service", "stack", "status"),
                listed.subList(0, 7));
        assertEquals(Cli.topLevel().stream().map(Command::name).sorted().toList(),
                listed.stream().sorted().toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"--help", "service --help", "service move --help", "update --help"})
    void helpNamesTheManualAndExplainsASlotWhereItHasThatWord(String line) {
        assertEquals(0, run(line));
        String help = world.out.toString();
        assertTrue(help.endsWith("The manual begins at `man swarm`.\n"), help);
        assertEquals(!line.equals("--help"), help.contains("A slot is one replica"), help);
    }

    @Test
    void helpNamesTheValuesOfFlagsAsDockerDoes() {
        assertEquals(0, run("service create --help"));
        assertEquals(0, run("service run --help"));
        for (String shown : List.of("--env list", "--env-file list", "--host list",
                "--image string")) {
            assertTrue(world.out.toString().contains(shown + " "), shown);
        }
    }
}

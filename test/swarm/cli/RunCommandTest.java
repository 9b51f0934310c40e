package swarm.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import swarm.cli.command.CommandException;
import swarm.cli.command.Environment;
import swarm.core.api.ApiResponse;
import swarm.core.model.MountTable;
import swarm.core.model.Node;
import swarm.core.model.SlotRecord;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.core.store.Change;
import swarm.http.Headers;
import swarm.io.engine.LogFrame;
import swarm.json.Json;

/// `service run` against a swarm in memory, whose job does what the test says.
class RunCommandTest {
    private static final String ROWS = "--mount src=rows,dst=/rows";

    private final VolumeSite site = new VolumeSite();
    private final ScriptedEnvironment world = new ScriptedEnvironment("world.json");
    /// The answers to the requests for the log, in their order. The last one is repeated.
    private final List<byte[]> logs = new ArrayList<>(List.of(log()));
    /// What happens to the job's running task at each look.
    private Consumer<Task> program = task -> exit(task, 0);
    private Json.Obj job = Json.obj();
    private String host = "";

    RunCommandTest() {
        world.daemon = Optional.of(this::answer);
        site.swarm.before = _ -> { };
    }

    private Environment.Answer answer(String method, String target, Json body, Headers headers)
            throws CommandException {
        if (target.contains("/logs?")) {
            return new Environment.Answer(200, new ByteArrayInputStream(
                    logs.size() > 1 ? logs.removeFirst() : logs.getFirst()), "");
        }
        job = target.endsWith("/create") ? body.asObj() : job;
        if (target.contains("/tasks")) {
            site.pass(1);
            site.leader.view.tasks().stream().filter(task -> task.jobIteration().isPresent())
                    .filter(task -> task.state() == TaskState.RUNNING).toList().forEach(task -> {
                        host = site.leader.view.nodeOf(task).orElseThrow().description().hostname();
                        program.accept(task);
                    });
        }
        return site.swarm.ask(method, target, body, headers);
    }

    private void exit(Task task, int code) {
        TaskStatus end = task.status().ended(site.leader.wallClock(),
                code == 0 ? TaskState.COMPLETE : TaskState.FAILED, code == 0 ? "" : "exit");
        site.leader.write(new Change.TaskUpdate(
                task.withStatus(end.withContainer(new TaskStatus.ContainerStatus("c", 0, code)))));
    }

    /// A line that begins with `!` is on standard error.
    private static byte[] log(String... lines) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (String line : lines) {
            int stream = line.startsWith("!") ? LogFrame.STDERR : LogFrame.STDOUT;
            bytes.writeBytes(LogFrame.of(stream, line + "\n").bytes());
        }
        return bytes.toByteArray();
    }

    /// Runs the command, which must leave no service and no home behind.
    private void run(int status, String words) {
        world.pausesMax = 2_000;
        assertEquals(status, world.run(("service run " + words).split(" ")), world.err::toString);
        site.pass(5);
        assertFalse(site.type("service ls").contains("-run-"));
        assertEquals(List.of(), site.leader.view.slotRecordTable().after("").stream()
                .map(SlotRecord::key).filter(key -> key.contains("-run-")).toList());
    }

    @Test void inputIsRefusedAndStaysUnread() throws IOException {
        site.create("db", ROWS);
        world.pipe = Optional.of(new ByteArrayInputStream(new byte[] {'x'}));
        run(125, "db load");
        assertTrue(world.err.toString().contains("not get standard input"), world.err::toString);
        assertEquals('x', world.pipe.get().read());
        assertEquals(Json.obj(), job);
    }

    @Test void pipeThatIsStillOpenIsRefused() throws IOException {
        site.create("db", ROWS);
        try (PipedOutputStream slowProgram = new PipedOutputStream()) {
            world.pipe = Optional.of(new PipedInputStream(slowProgram));
            run(125, "db load");
        }
        assertEquals(Json.obj(), job);
    }

    @Test void emptyFileOrTerminalIsNoInput() {
        site.create("db", ROWS);
        world.saved.put(Environment.STANDARD, new byte[0]);
        run(0, "db dump");
        world.saved.put(Environment.STANDARD, new byte[] {'x'});
        world.isInteractive = true;
        run(0, "db dump");
    }

    @Test void commandRunsAtTheHomeAlsoWithoutATask() {
        site.createOn("b", "db", ROWS);
        site.createVolume("a", "rows", Map.of());
        run(0, "db dump");
        assertEquals("b", host);
        site.type("service scale -d db=0");
        host = "";
        run(0, "db repair");
        assertEquals("b", host);
        site.type("service scale -d db=1");
        assertEquals("b", site.hosts("db"));
        assertEquals(List.of(), site.problems().stream().filter(text -> text.contains("db"))
                .toList());
    }

    @Test void commandDoesNotRunElsewhereWhileTheHomeIsAway() {
        site.createOn("b", "db", "--mount type=bind,src=/srv,dst=/rows");
        site.leader.setStatus(site.swarm.id("b"), Node.Availability.DRAIN);
        site.pass(5);
        run(125, "db dump");
        assertEquals("", host);
        assertTrue(world.err.toString().contains("is on b"), world.err::toString);
    }

    @Test void commandDoesNotRunOnTheEmptyDirectoryOfAFailedMount() {
        site.mount("b", Map.of("/srv", new MountTable.Entry(MountTable.State.MOUNTED)));
        site.create("db", "--mount type=bind,src=/srv,dst=/rows");
        run(0, "db dump");
        site.mount("b", Map.of());
        run(125, "db dump");
        site.type("service scale -d db=0");
        run(125, "db dump");
        assertTrue(world.err.toString().contains("/srv is not mounted on b"), world.err::toString);
        site.type("service update -d --label-add swarm.data=pinned db");
        run(0, "db dump");
    }

    @Test void commandRunsBesideAManagerThatCannotTellMissingShares() {
        site.create("db", "--mount type=bind,src=/srv,dst=/rows");
        String service = site.leader.view.serviceNamed("db").orElseThrow().key();
        site.swarm.fixed.put("GET /v1.41/services/" + service + "/missing-shares",
                ApiResponse.error(404, "page not found"));
        run(0, "db dump");
    }

    @Test void slotGivesItsNodeAndItsNumberToTheTemplates() {
        site.create("db", "--replicas 3 --mount src=rows{{.Task.Slot}},dst=/rows "
                + "-e WHO={{.Service.Name}}@{{.Node.Hostname}}");
        run(0, "db.2 dump");
        assertEquals(site.hosts("db").substring(1, 2), host);
        assertTrue(job.text().contains("\"rows2\"")
                && job.text().contains("WHO=db@{{.Node.Hostname}}"), job::text);
        run(0, "db dump");
        assertTrue(world.err.toString().startsWith("Using the data of db.1 on "));
        run(125, "db.4 dump");
    }

    @Test void jobHasNothingByWhichItIsTakenForTheService() {
        site.swarm.call("POST /services/create", """
                {'Name':'shop_web','Mode':{'Global':{}},'Labels':{'traefik.enable':'true',
                'com.docker.stack.namespace':'shop','swarm.shm-size':'1g'},'UpdateConfig':{},
                'EndpointSpec':{'Ports':[{'TargetPort':80}]},'TaskTemplate':{
                'Resources':{'Limits':{'Pids':9},'Reservations':{'NanoCPUs':1000000}},
                'ContainerSpec':{'Image':'v1','Hostname':'www','TTY':true,'Command':['entry'],
                'Args':['serve'],'Env':['A=1','B=1'],'Healthcheck':{'Test':['CMD','up']}}}}""");
        run(0, "--image v2 --no-resolve-image -e B=2 shop_web migrate -e");
        assertEquals("{'swarm.shm-size':'1g','swarm.data':'none'}", quoted(job.obj("Labels")));
        assertEquals("{'Image':'v2:latest','Command':['entry'],'Args':['migrate','-e'],"
                + "'Env':['A=1','B=2'],'Isolation':'default'}",
                quoted(job.obj("TaskTemplate").obj("ContainerSpec")));
        assertEquals("{'Limits':{'Pids':9},'Reservations':{}}",
                quoted(job.obj("TaskTemplate").obj("Resources")));
        assertTrue(job.find("EndpointSpec").isEmpty());
    }

    @Test void jobIsInTheNamesOfItsStackWithoutTheServicesAliases() throws CommandException {
        Json.Obj service = Json.parseOrNull("""
                {"Spec":{"Name":"shop_web","TaskTemplate":{"Networks":[
                {"Target":"n","Aliases":["www","web"]}]}}}""".getBytes(UTF_8)).asObj();
        Json.Obj made = new RunSpec(service, new RunPlace(Optional.empty(), 1), world.now()).job();
        assertEquals(List.of(made.str("Name").substring("shop_".length())),
                made.obj("TaskTemplate").arr("Networks").getFirst().asObj().texts("Aliases"));
    }

    private static String quoted(Json json) {
        return json.text().replace('"', '\'');
    }

    @Test void eachByteIsPrintedOnceAlthoughStreamsBreak() {
        site.create("web", "--init");
        logs.clear();
        byte[] second = log("a", "!b", "c");
        logs.addAll(List.of(Arrays.copyOf(second, second.length - 1),
                log("!b", "a", "c", "!d")));
        program = task -> {
            if (logs.size() == 1 && !world.err.isEmpty()) {
                exit(task, 7);
            }
        };
        run(7, "web talk");
        assertEquals("a\nc\n !b\n!d\n", world.out + " " + world.err);
    }

    @Test void interruptRemovesTheJob() {
        site.create("web", "--init");
        program = _ -> world.isInterrupted = true;
        run(130, "web sleep");
    }

    @Test void commandOnALostNodeIsNotRepeated() {
        site.create("web", "--init");
        program = task -> site.leader.setStatus(task.nodeId().orElseThrow(), Node.State.DOWN);
        run(125, "web sleep");
        assertTrue(world.err.toString().contains("is not repeated"), world.err::toString);
        assertEquals(1, site.leader.view.nodes().stream().filter(Node::down).count());
    }

    @Test void twoRunsOfTheSameMomentEachGetTheirOwnJob() {
        site.create("web", "--init");
        ScriptedEnvironment twin = new ScriptedEnvironment("world.json");
        twin.daemon = world.daemon;
        program = task -> {
            program = other -> {
                if (!other.id().equals(task.id())) {
                    exit(other, 2);
                }
            };
            assertEquals(2, twin.run("service", "run", "web"), twin.err::toString);
            exit(site.leader.current(task), 1);
        };
        run(1, "web");
    }
}

package swarm.core.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sim.TestObjects;
import swarm.core.engine.Container;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.model.Node;
import swarm.core.model.Placement;
import swarm.core.model.Problem;
import swarm.core.model.Resources;
import swarm.core.model.RestartPolicy;
import swarm.core.model.ServiceId;
import swarm.core.model.Task;
import swarm.core.model.TaskState;

/// An engine that works, but whose calls for the containers of some services run into their
/// timeouts. The names of these services begin with `hung`.
class HungTasksTest extends SteppedAgent {
    private static final long TICK_MS = 250;
    private static final EngineAnswer TIMEOUT =
            new EngineAnswer.Failed(EngineAnswer.Cause.UNAVAILABLE, "no answer");

    private record Hanging(AgentOutput.Call call, long timeoutAt) { }

    private final List<Task> tasks = new ArrayList<>();
    /// The engine's containers. Their names are their ids too.
    private final TreeMap<String, Container> containers = new TreeMap<>();
    private final List<Hanging> hanging = new ArrayList<>();
    /// The calls that hang, if they concern such a service.
    private Predicate<EngineCall> hangs = _ -> false;
    private boolean describesSlowly;
    private long assignments;
    private int starts;

    @BeforeEach
    void hasSession() {
        grant("s");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Create", "Start", "Inspect"})
    void otherServiceStartsHoweverManyTasksHang(String call) {
        hangs = made -> made.getClass().getSimpleName().equals(call);
        assign("hung", 300);
        assign("web", 1);
        pass(PendingCalls.OVERDUE_MS + 1_000);
        assertEquals(1, running("web"));
        for (int round = 0; round < 5; round++) {
            pass(61_000);
            assign("web" + round, 1);
            assertEquals(1, running("web" + round), "the retries delay nothing");
        }
    }

    @Test
    void otherServiceStartsBesideManyServicesThatHang() {
        hangs = EngineCall.Start.class::isInstance;
        for (int service = 0; service < 20; service++) {
            assign("hung" + service, 1);
        }
        assign("web", 1);
        pass(3 * PendingCalls.OVERDUE_MS);
        assertEquals(1, running("web"));
    }

    @Test
    void otherServiceStartsBesideManyPullsThatHang() {
        hangs = EngineCall.EnsureImage.class::isInstance;
        assign("hung", 200);
        assign("web", 1);
        pass(PendingCalls.OVERDUE_MS + 1_000);
        assertEquals(1, running("web"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"Create", "Start", "Inspect"})
    void serviceIsReportedUntilItsTasksRunOnce(String call) {
        hangs = made -> made.getClass().getSimpleName().equals(call);
        assign("hung", 20);
        pass(30_000);
        assertEquals("", reported());
        pass(40_000);
        for (int second = 0; second < 300; second++) {
            assertEquals("containers of hung hang there.", reported());
            pass(1_000);
        }
        respond();
        assertEquals("", reported());
        assertEquals(20, running("hung"));
        assertEquals(20, starts);
    }

    @Test
    void serviceWhoseCauseIsOverRunsWhileAnotherStillHangs() {
        hangs = EngineCall.Start.class::isInstance;
        assign("hunga", 200);
        assign("hungz", 6);
        pass(60_000);
        hangs = call -> call instanceof EngineCall.Start && subject(call).startsWith("hunga");
        pass(600_000);
        assertEquals(6, running("hungz"));
    }

    /// The engine starts one container after another, each in four seconds.
    @Test
    void slowEngineGetsEightCallsAtATimeAndIsNotReported() {
        hangs = EngineCall.Start.class::isInstance;
        assign("hung", 48);
        while (!hanging.isEmpty()) {
            pass(4_000);
            assertTrue(hanging.size() <= 8, hanging.size() + " calls");
            assertEquals("", reported());
            finish(hanging.getFirst());
        }
        assertEquals(48, running("hung"));
    }

    /// The engine starts one container after another. The last ones wait for several minutes.
    @ParameterizedTest
    @ValueSource(ints = {10_000, 40_000})
    void engineThatNeedsMinutesForSomeStartsIsNotReportedWhileOthersSucceed(int eachMs) {
        hangs = EngineCall.Start.class::isInstance;
        assign("hung", 16);
        while (!hanging.isEmpty()) {
            pass(eachMs);
            assertEquals("", reported());
            finish(hanging.getFirst());
        }
        assertEquals(16, running("hung"));
    }

    /// Each create takes 15 s, and each start 50 s. More starts at once would take longer still.
    @Test
    void engineWhoseCreatesWereSlowGetsNoMoreThanEightStartsAtATime() {
        hangs = call -> call instanceof EngineCall.Create || call instanceof EngineCall.Start;
        assign("hung", 30);
        pass(15_000);
        hangs = EngineCall.Start.class::isInstance;
        List.copyOf(hanging).forEach(this::finish);
        pass(50_000);
        assertEquals(8, hanging.size());
    }

    /// The engine lacks processor time: its creates are quick, but no start ends in 100 s.
    @Test
    void engineThatDescribesItselfSlowlyGetsNoMoreThanEightStartsAtATime() {
        hangs = EngineCall.Start.class::isInstance;
        describesSlowly = true;
        for (int service = 0; service < 10; service++) {
            assign("hung" + service, 3);
        }
        passWithSlowDescriptions(100);
        assertEquals(8, hanging.stream().filter(its -> hangs.test(its.call().call())).count());
        assertEquals("", reported());
    }

    /// The name server is on the host of the share.
    @Test
    void descriptionThatWaitsForAPullDoesNotHideTasksThatHang() {
        hangs = call -> call instanceof EngineCall.Start || subject(call).startsWith("hungpull");
        describesSlowly = true;
        assign("hungpull", 1);
        assign("hung", 12);
        assign("web", 1);
        passWithSlowDescriptions(12);
        assertEquals(1, running("web"));
        passWithSlowDescriptions(60);
        assertEquals("containers of hung hang there.", reported());
    }

    /// Answers each request for the description after two seconds.
    private void passWithSlowDescriptions(int seconds) {
        for (int second = 0; second < seconds; second++) {
            pass(1_000);
            hanging.stream().filter(its -> its.call().call() instanceof EngineCall.Describe)
                    .filter(its -> its.timeoutAt() - timeoutMs(its.call().call()) <= now - 2_000)
                    .findFirst().ifPresent(this::finish);
        }
    }

    /// The engine stops one container after another, and their calls time out meanwhile.
    @Test
    void engineThatStopsSlowlyIsNotReported() {
        assign("hung", 16);
        hangs = call -> call instanceof EngineCall.Stop || call instanceof EngineCall.Inspect;
        shutDownAll();
        pass(10_000);
        for (String name : List.copyOf(containers.keySet())) {
            put(name, new TreeMap<>(containers.get(name).labels()), Container.State.EXITED);
            hangs = hangs.and(call -> !subject(call).equals(name));
            pass(20_000);
            assertEquals("", reported());
        }
    }

    @Test
    void serviceThatOftenStartsSlowlyDoesNotHideAHungOneForEver() {
        hangs = EngineCall.Start.class::isInstance;
        assign("hung", 1);
        for (int run = 0; run < 35; run++) {
            assign("hungjob" + run, 1);
            pass(3_000);
            Hanging start = hanging.stream()
                    .filter(its -> subject(its.call().call()).startsWith("hungjob")).findFirst()
                    .orElseThrow();
            finish(start);
            pass(27_000);
        }
        assertEquals("containers of hung hang there.", reported());
    }

    @Test
    void containerThatCanNeitherBeStoppedNorInspectedIsReported() {
        assign("hung", 1);
        hangs = _ -> true;
        shutDownAll();
        pass(90_000);
        assertEquals("containers of hung hang there.", reported());
        respond();
        assertEquals("", reported());
        assertEquals(0, running("hung"));
    }

    @Test
    void taskThatEndsWithoutItsContainerIsNoLongerReported() {
        hangs = EngineCall.Create.class::isInstance;
        assign("hung", 1);
        pass(90_000);
        shutDownAll();
        pass(60_000);
        assertTrue(hanging.isEmpty());
        assertEquals("", reported());
    }

    /// Assigns the tasks of a new service.
    private void assign(String service, int replicas) {
        for (int slot = 1; slot <= replicas; slot++) {
            Task like = TestObjects.task(service + "-" + slot, "n1",
                    TestObjects.container(service, "run"), RestartPolicy.DEFAULTS);
            tasks.add(new Task(like.id(), like.version(), like.createdAt(), like.updatedAt(),
                    like.labels(), like.spec(), new ServiceId(service), slot, like.nodeId(),
                    like.status(), like.desiredState(), Optional.empty(), service,
                    like.serviceLabels(), Optional.empty(), like.specVersion(), like.version()));
        }
        serve(step(assignAll("s", ++assignments, tasks.toArray(Task[]::new))));
    }

    private void shutDownAll() {
        serve(step(assignAll("s", ++assignments, tasks.stream()
                .map(task -> task.withDesired(TaskState.SHUTDOWN)).toArray(Task[]::new))));
    }

    private long running(String service) {
        return containers.values().stream()
                .filter(its -> its.alive() && its.name().startsWith(service + ".")).count();
    }

    private String reported() {
        return Problem.causes(agent.problems(now).stream()
                .filter(problem -> problem.is(Problem.Kind.TASKS_FAIL)).toList());
    }

    private void finish(Hanging slow) {
        hanging.remove(slow);
        AgentOutput.Call done = slow.call();
        serve(step(new AgentInput.CallFinished(done.callId(), perform(done.call()))));
    }

    private void respond() {
        hangs = _ -> false;
        List<AgentOutput> calls = hanging.stream().<AgentOutput>map(Hanging::call).toList();
        hanging.clear();
        serve(calls);
        pass(10_000);
    }

    private void pass(long ms) {
        for (long end = now + ms; now < end; now += TICK_MS) {
            List<Hanging> due = hanging.stream().filter(its -> its.timeoutAt() <= now).toList();
            hanging.removeAll(due);
            due.forEach(its ->
                    serve(step(new AgentInput.CallFinished(its.call().callId(), TIMEOUT))));
            if (agent.deadline() <= now) {
                serve(step(new AgentInput.Tick()));
            }
        }
    }

    private void serve(List<AgentOutput> outputs) {
        List<AgentOutput> open = new ArrayList<>(outputs);
        while (!open.isEmpty()) {
            if (!(open.removeFirst() instanceof AgentOutput.Call made)) {
                continue;
            }
            boolean isSlow = describesSlowly && made.call() instanceof EngineCall.Describe;
            if (isSlow || subject(made.call()).startsWith("hung") && hangs.test(made.call())) {
                hanging.add(new Hanging(made, now + timeoutMs(made.call())));
            } else {
                open.addAll(step(new AgentInput.CallFinished(made.callId(), perform(made.call()))));
            }
        }
    }

    private static long timeoutMs(EngineCall call) {
        return switch (call) {
            case EngineCall.Inspect _ -> 10_000;
            case EngineCall.Stop _ -> 40_000;
            case EngineCall _ -> 120_000;
        };
    }

    private static String subject(EngineCall call) {
        return switch (call) {
            case EngineCall.EnsureImage image -> image.image();
            case EngineCall.Create create -> create.request().name();
            case EngineCall.Inspect inspect -> inspect.container();
            case EngineCall.Start start -> start.container();
            case EngineCall.Stop stop -> stop.container();
            case EngineCall _ -> "";
        };
    }

    private EngineAnswer perform(EngineCall call) {
        String name = subject(call);
        switch (call) {
            case EngineCall.Describe _ -> {
                return new EngineAnswer.Described(new Placement.Platform("x86_64", "linux"),
                        Resources.NONE, new Node.Engine("1", new TreeMap<>(), List.of()), "boot");
            }
            case EngineCall.ListContainers _ -> {
                return new EngineAnswer.Listed(List.copyOf(containers.values()));
            }
            case EngineCall.Inspect _ -> {
                return containers.containsKey(name)
                        ? new EngineAnswer.Inspected(containers.get(name))
                        : new EngineAnswer.Failed(EngineAnswer.Cause.NOT_FOUND, "no such");
            }
            case EngineCall.Create create -> {
                put(name, new TreeMap<>(create.request().labels()), Container.State.CREATED);
                return new EngineAnswer.Created(name);
            }
            case EngineCall.Start _ -> {
                starts++;
                put(name, new TreeMap<>(containers.get(name).labels()), Container.State.RUNNING);
            }
            case EngineCall.Stop _ ->
                put(name, new TreeMap<>(containers.get(name).labels()), Container.State.EXITED);
            case EngineCall _ -> { }
        }
        return new EngineAnswer.Done();
    }

    private void put(String name, TreeMap<String, String> labels, Container.State state) {
        containers.put(name, new Container(name, name, labels, state, 1, 0, false, "",
                Optional.empty(), List.of()));
    }
}

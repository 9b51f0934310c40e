package swarm.core.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import sim.TestObjects;
import swarm.core.engine.Container;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.engine.EngineEvent;
import swarm.core.model.Dependency;
import swarm.core.model.Network;
import swarm.core.model.NetworkEndpoint;
import swarm.core.model.NodeId;
import swarm.core.model.PortConfig;
import swarm.core.model.Problem;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.core.protocol.AgentMessage;
import swarm.core.routes.SavedRoutes;
import swarm.json.JsonException;

/// The agent's outputs, one input at a time, for sequences that the simulated world does not
/// produce.
class AgentStepTest extends SteppedAgent {
    @Test
    void assignmentsAreSavedBeforeTheyAreAcknowledgedOrActedOn() throws JsonException {
        grant("s");
        List<AgentOutput> out = step(assignAll("s", 1, TestObjects.task("t1", "n1", "run")));
        List<String> kinds = out.stream().filter(output -> !(output instanceof AgentOutput.Event))
                .map(output -> output.getClass().getSimpleName()).toList();
        assertEquals("Save", kinds.get(0));
        assertEquals("ToManager", kinds.get(1));
        assertTrue(kinds.lastIndexOf("Save") < kinds.indexOf("Call"), kinds.toString());
        SavedTasks saved = SavedTasks.fromBytes(((AgentOutput.Save) out.stream()
                .filter(AgentOutput.Save.class::isInstance).findFirst().orElseThrow()).state());
        assertEquals(List.of(new TaskId("t1")),
                saved.tasks().stream().map(task -> task.task().id()).toList());
    }

    @Test
    void endedTasksDoNotDelayTheInspectionOfRunningOnes() {
        grant("s");
        Task[] tasks = new Task[20];
        for (int i = 0; i < tasks.length; i++) {
            Task task = TestObjects.task((i < 10 ? "ended" : "running") + i, "n1", "run");
            tasks[i] = task.withStatus(TaskStatus.of(Instant.EPOCH,
                    i < 10 ? TaskState.FAILED : TaskState.RUNNING, "started"));
        }
        List<AgentOutput> out = new ArrayList<>(step(assignAll("s", 1, tasks)));
        out.addAll(answer(out, EngineCall.Inspect.class,
                new EngineAnswer.Failed(EngineAnswer.Cause.NOT_FOUND, "no such container")));
        assertEquals(9, calls(out, EngineCall.Inspect.class).stream()
                .filter(call -> call.toString().contains("running")).count());
    }

    @Test
    void unavailablePortsAreReported() {
        grant("s");
        List<String> reported = sent(step(
                new AgentInput.ProblemChanged(Problem.Kind.PORTS.of("no port 80")))).stream()
                .map(sent ->
                        sent instanceof AgentMessage.UpdateDescription now
                        ? Problem.causes(now.description().problems()) : "")
                        .toList();
        assertEquals(List.of("no port 80"), reported);
    }

    @Test
    void noProblemHidesAnother() {
        step(new AgentInput.ProblemChanged(Problem.Kind.RELAY.of("no relay")));
        step(new AgentInput.ProblemChanged(Problem.Kind.PORTS.of("no port 80")));
        now += 20_000;
        answer(step(new AgentInput.Tick()), EngineCall.Describe.class,
                new EngineAnswer.Failed(EngineAnswer.Cause.UNAVAILABLE, "no engine"));
        assertEquals(List.of(Problem.Kind.ENGINE.of("no engine"),
                Problem.Kind.PORTS.of("no port 80"), Problem.Kind.RELAY.of("no relay")),
                agent.problems(now));
        step(new AgentInput.ProblemChanged(Problem.Kind.PORTS.of("")));
        assertEquals("no engine; no relay", Problem.causes(agent.problems(now)));
    }

    @Test
    void endOfASessionIsNoRefusalEvenAfterTheManagersWereLost() {
        grant("s");
        while (now < 5_000) {
            now += 100;
            step(new AgentInput.Tick());
        }
        step(new AgentInput.FromManager(new AgentMessage.SessionRefused("s", "invalid", true)));
        assertEquals(Optional.empty(), agent.refusal());
        step(new AgentInput.FromManager(new AgentMessage.SessionRefused("", "in use", true)));
        assertEquals(Optional.of("in use"), agent.refusal().map(Problem::cause));
        grant("t");
        assertEquals(Optional.empty(), agent.refusal());
    }

    @Test
    void statusesAreSavedWithinASecond() throws JsonException {
        grant("s");
        List<AgentOutput> out = step(assignAll("s", 1, TestObjects.task("t1", "n1", "run")));
        List<AgentOutput> saves = new ArrayList<>(out);
        now += 1_000;
        saves.addAll(step(new AgentInput.Tick()));
        AgentOutput.Save last = (AgentOutput.Save) saves.stream()
                .filter(AgentOutput.Save.class::isInstance).toList().getLast();
        assertEquals(TaskState.PREPARING,
                SavedTasks.fromBytes(last.state()).tasks().getFirst().status().state());
    }

    @Test
    void nothingIsRemovedBeforeTheFullSetOfThisSession() {
        grant("s1");
        List<AgentOutput> settled = step(assignAll("s1", 1));
        answer(settled, EngineCall.ListContainers.class, new EngineAnswer.Listed(List.of()));
        grant("s2");
        now += 10_000;
        List<AgentOutput> tick = step(new AgentInput.Tick());
        List<AgentOutput> listed = answer(tick, EngineCall.ListContainers.class,
                new EngineAnswer.Listed(List.of(container("t9"))));
        assertEquals(List.of(), calls(listed, EngineCall.Stop.class));
        List<AgentOutput> full = step(assignAll("s2", 1));
        List<AgentOutput> again = answer(full, EngineCall.ListContainers.class,
                new EngineAnswer.Listed(List.of(container("t9"))));
        assertEquals(List.of(new EngineCall.Stop(container("t9").id(), Optional.empty())),
                calls(again, EngineCall.Stop.class));
    }

    @Test
    void gapInTheNumbersAsksForAllAndChangesNothing() {
        grant("s");
        step(assignAll("s", 5));
        List<AgentOutput> out = step(new AgentInput.FromManager(new AgentMessage.AssignChanges("s",
                7, List.of(TestObjects.task("t1", "n1", "run")), List.of())));
        assertEquals(List.of(new AgentMessage.AssignmentsAck("s", 0)), sent(out));
        assertEquals(List.of(), calls(out, EngineCall.EnsureImage.class));
        List<AgentOutput> next = step(new AgentInput.FromManager(new AgentMessage.AssignChanges("s",
                6, List.of(TestObjects.task("t1", "n1", "run")), List.of())));
        assertEquals(List.of(), sent(next), "it waits for the full set");
        assertEquals(List.of(), calls(next, EngineCall.EnsureImage.class));
    }

    @Test
    void messagesOfAnotherSessionAreIgnored() {
        grant("s");
        List<AgentOutput> out = step(assignAll("old", 1, TestObjects.task("t1", "n1", "run")));
        assertEquals(List.of(), sent(out));
    }

    @Test
    void reportsAreSentAgainUntilTheyAreStoredAndOnANewLinkAtOnce() {
        grant("s");
        List<AgentOutput> out = step(assignAll("s", 1, TestObjects.task("t1", "n1", "run")));
        AgentMessage.UpdateTaskStatus first = statuses(out);
        assertEquals(TaskState.PREPARING, first.reports().getFirst().status().state());
        AgentMessage.UpdateTaskStatus again = statuses(step(new AgentInput.LinkUp()));
        assertEquals(first.reports(), again.reports());
        now += 2_000;
        AgentMessage.UpdateTaskStatus late = statuses(step(new AgentInput.Tick()));
        assertEquals(first.reports(), late.reports());
        List<AgentOutput> stored = step(new AgentInput.FromManager(
                new AgentMessage.TaskStatusAck("s", first.number())));
        assertEquals(List.of(), sent(stored), "an older batch's acknowledgement says nothing");
        step(new AgentInput.FromManager(new AgentMessage.TaskStatusAck("s", late.number())));
        now += 3_000;
        assertTrue(sent(step(new AgentInput.Tick())).stream()
                .noneMatch(AgentMessage.UpdateTaskStatus.class::isInstance));
    }

    @Test
    void pullIsCancelledWhenTheTaskIsShutDown() {
        grant("s");
        Task task = TestObjects.task("t1", "n1", "run");
        List<AgentOutput> out = step(assignAll("s", 1, task));
        assertEquals(1, calls(out, EngineCall.EnsureImage.class).size());
        List<AgentOutput> stopped = step(new AgentInput.FromManager(new AgentMessage.AssignChanges(
                "s", 2, List.of(task.withDesired(TaskState.SHUTDOWN)), List.of())));
        assertTrue(stopped.stream().anyMatch(output -> output instanceof AgentOutput.Event event
                && event.event() instanceof AgentEvent.TaskMoved moved
                && moved.status().state() == TaskState.SHUTDOWN));
        List<AgentOutput> pulled = answer(out, EngineCall.EnsureImage.class,
                new EngineAnswer.Done());
        assertEquals(List.of(), calls(pulled, EngineCall.Create.class));
    }

    @Test
    void cancelledPullFreesItsSlot() {
        grant("s");
        List<Task> waiting = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            waiting.add(TestObjects.task("a" + i, "n1", "run"));
        }
        List<AgentOutput> full = step(assignAll("s", 1, waiting.toArray(new Task[0])));
        int places = calls(full, EngineCall.EnsureImage.class).size();
        assertTrue(places < waiting.size());
        List<AgentOutput> next = step(assignAll("s", 2, TestObjects.task("z", "n1", "run")));
        assertEquals(1, calls(next, EngineCall.EnsureImage.class).size());
    }

    @Test
    void taskReportsThatItsImageIsBeingPulled() {
        grant("s");
        List<AgentOutput> out = step(assignAll("s", 1, TestObjects.task("t1", "n1", "run")));
        step(new AgentInput.FromManager(
                new AgentMessage.TaskStatusAck("s", statuses(out).number())));
        List<AgentOutput> reported = answer(out, EngineCall.EnsureImage.class,
                new EngineAnswer.InProgress("still pulling, silent for 90 s"));
        TaskStatus status = statuses(reported).reports().getFirst().status();
        assertEquals("PREPARING still pulling, silent for 90 s",
                status.state() + " " + status.err());
        assertEquals(1, calls(reported, EngineCall.EnsureImage.class).size(), "it waits on");
        step(new AgentInput.FromManager(
                new AgentMessage.TaskStatusAck("s", statuses(reported).number())));
        List<AgentOutput> same = answer(reported, EngineCall.EnsureImage.class,
                new EngineAnswer.InProgress("still pulling, silent for 90 s"));
        assertEquals(List.of(), sent(same), "the same again is no news");
    }

    /// The events' stream was broken when its engine told of it.
    @Test
    void unhealthyContainerIsFoundInTheListing() {
        grant("s");
        Task plain = TestObjects.task("t1", "n1", "run");
        List<AgentOutput> begun = step(assignAll("s", 1, plain.withStatus(
                plain.status().withState(WALL, TaskState.RUNNING, "started"))));
        answer(begun, EngineCall.Inspect.class, new EngineAnswer.Inspected(container("t1")));
        answer(begun, EngineCall.ListContainers.class,
                new EngineAnswer.Listed(List.of(container("t1"))));
        now += 10_000;
        Container known = container("t1");
        Container unhealthy = new Container(known.id(), known.name(), known.labels(),
                known.state(), 1, 0, false, "",
                Optional.of(Container.Health.UNHEALTHY), List.of());
        List<AgentOutput> seen = answer(step(new AgentInput.Tick()),
                EngineCall.ListContainers.class, new EngineAnswer.Listed(List.of(unhealthy)));
        List<AgentOutput> ends = answer(seen, EngineCall.Inspect.class,
                new EngineAnswer.Inspected(unhealthy));
        assertEquals(1, calls(ends, EngineCall.Stop.class).size());
    }

    @Test
    void templateReadsTheExpandedEnvironment() {
        grant("s");
        Dependency key = TestObjects.secret("key", "{{env \"B\"}}", "golang");
        Task task = TestObjects.task("t1", "n1", List.of(key));
        List<AgentOutput> assigned = step(assignAll("s", 1, task.withSpec(task.spec()
                .withContainer(task.spec().container().withEnv(List.of("B={{.Task.ID}}"))))));
        step(new AgentInput.FromManager(new AgentMessage.AssignDependency("s", 2, key)));
        var create = (EngineCall.Create) calls(answer(assigned, EngineCall.EnsureImage.class,
                new EngineAnswer.Done()), EngineCall.Create.class).getFirst();
        assertEquals("t1",
                new String(create.request().files().getFirst().data(), StandardCharsets.UTF_8));
    }

    @Test
    void errorOfATemplateIsNotLogged() {
        grant("s");
        Dependency key = TestObjects.secret("key", "{{range \"hunter2\"}}{{end}}", "golang");
        List<AgentOutput> assigned =
                step(assignAll("s", 1, TestObjects.task("t1", "n1", List.of(key))));
        step(new AgentInput.FromManager(new AgentMessage.AssignDependency("s", 2, key)));
        AgentEvent rejected = answer(assigned, EngineCall.EnsureImage.class,
                new EngineAnswer.Done()).stream().filter(AgentOutput.Event.class::isInstance)
                .map(output -> ((AgentOutput.Event) output).event()).toList().getLast();
        assertTrue(rejected.toString().contains("hunter2"), rejected.toString());
        assertFalse(new AgentLog(false).of(rejected).orElseThrow().text().contains("hunter2"));
    }

    /// (swarmkit agent/secrets tests)
    @Test
    void containerWaitsForItsSecretWhichIsNeverSaved() {
        grant("s");
        Dependency key = TestObjects.secret("key", "{{env \"A\"}} on {{.Node.Hostname}}: "
                + "{{secret \"other\"}}", "golang");
        Dependency other = TestObjects.secret("other", "top secret");
        List<AgentOutput> all = new ArrayList<>(
                step(assignAll("s", 1, TestObjects.task("t1", "n1", List.of(key, other)))));
        all.addAll(answer(all, EngineCall.EnsureImage.class, new EngineAnswer.Done()));
        all.addAll(
                step(new AgentInput.FromManager(new AgentMessage.AssignDependency("s", 2, key))));
        assertEquals(List.of(), calls(all, EngineCall.Create.class));
        all.addAll(
                step(new AgentInput.FromManager(new AgentMessage.AssignDependency("s", 3, other))));
        EngineCall.Create create = (EngineCall.Create) calls(all, EngineCall.Create.class)
                .getFirst();
        EngineCall.ContainerFile file = create.request().files().getFirst();
        assertEquals("/run/secrets/key", file.path());
        assertEquals("1 on host: top secret", new String(file.data(), StandardCharsets.UTF_8));
        now += 1_000;
        all.addAll(step(new AgentInput.Tick()));
        String secret = Base64.getEncoder().encodeToString(other.spec().data());
        for (AgentOutput output : all) {
            String saved = output instanceof AgentOutput.Save(byte[] state)
                    ? new String(state, StandardCharsets.UTF_8) : output.toString();
            assertFalse(saved.contains("top secret") || saved.contains(secret), saved);
        }
    }

    @Test
    void secretIsDroppedWhenItsLastTaskIsToStop() {
        grant("s");
        Dependency key = TestObjects.secret("key", "x");
        Task first = TestObjects.task("t1", "n1", List.of(key));
        step(assignAll("s", 1, first));
        step(new AgentInput.FromManager(new AgentMessage.AssignDependency("s", 2, key)));
        step(assignAll("s", 3, first.withDesired(TaskState.SHUTDOWN)));
        List<AgentOutput> out = step(new AgentInput.FromManager(new AgentMessage.AssignChanges(
                "s", 4, List.of(TestObjects.task("t2", "n1", List.of(key))), List.of())));
        assertEquals(List.of(), calls(answer(out, EngineCall.EnsureImage.class,
                new EngineAnswer.Done()), EngineCall.Create.class));
    }

    @Test
    void taskReportsAMissingSecret() {
        grant("s");
        Dependency key = TestObjects.secret("key", "x");
        List<AgentOutput> out = step(assignAll("s", 1, TestObjects.task("t1", "n1", List.of(key))));
        answer(out, EngineCall.EnsureImage.class, new EngineAnswer.Done());
        List<AgentOutput> reported = step(new AgentInput.FromManager(
                new AgentMessage.AssignDependency("s", 2, Dependency.removed("key"))));
        assertTrue(reported.toString().contains("key was removed from the swarm"),
                reported.toString());
    }

    @Test
    void taskWithAPublishedPortIsStoppedASecondLater() {
        grant("s");
        Task plain = TestObjects.task("t1", "n1", "run");
        Task task = plain.withStatus(plain.status().withState(WALL, TaskState.RUNNING, "started")
                .withPorts(TaskStatus.PortStatus.of(List.of(new PortConfig("", "tcp", 80, 40_001,
                        Optional.of(PortConfig.PublishMode.INGRESS))), "10.0.0.7")));
        answer(step(assignAll("s", 1, task)), EngineCall.Inspect.class,
                new EngineAnswer.Inspected(container("t1")));
        List<AgentOutput> reported = step(new AgentInput.FromManager(new AgentMessage.AssignChanges(
                "s", 2, List.of(task.withDesired(TaskState.SHUTDOWN)), List.of())));
        assertEquals(List.of(), calls(reported, EngineCall.Stop.class));
        assertTrue(agent.deadline() <= now + 1_000);
        now += 1_000;
        assertEquals(1, calls(step(new AgentInput.Tick()), EngineCall.Stop.class).size());
    }

    @Test
    void suspensionOfThisProcessDoesNotCountAsSilenceOfManagers() {
        grant("s");
        step(assignAll("s", 1));
        now += 60_000;
        List<AgentOutput> out = step(new AgentInput.Tick());
        assertTrue(out.stream().noneMatch(output -> output instanceof AgentOutput.Event event
                && event.event() instanceof AgentEvent.ManagersLost));
    }

    @Test
    void renamedContainerIsInspectedAfterItsEvent() {
        grant("s");
        run(3);
        assertEquals(List.of(new EngineCall.Inspect("id-t1", true)), calls(step(
                new AgentInput.FromEngine(new EngineEvent.ContainerChanged("id-t1", "mine"))),
                EngineCall.Inspect.class));
    }

    /// The list gives them their name server again.
    @Test
    void usersContainersAreListedAfterARestartWithoutManagers() {
        Network network = TestObjects.network("front", 0, false);
        NetworkEndpoint plain = new NetworkEndpoint(new TaskId("plain"), "10.0.0.5",
                new NodeId("n1"), "10.77.0.1", List.of("plain"), List.of(), "", List.of(), true,
                true, true);
        List<AgentOutput> out = step(new AgentInput.RoutesRestored(new SavedRoutes(
                new AgentMessage.Peers(true, List.of(), List.of(), true),
                new AgentMessage.PortBackends(true, List.of(), List.of()),
                new AgentMessage.Networks(true, 4789, List.of(new AgentMessage.NetworkUpdate(
                        network.id(), Optional.of(network), List.of(plain), List.of()))),
                List.of(), List.of())));
        EngineCall list = new EngineCall.ListContainers(Container.ATTACHMENT, "", List.of("plain"));
        assertTrue(out.stream().anyMatch(output ->
                output instanceof AgentOutput.Call call && call.call().equals(list)), "" + out);
    }
}

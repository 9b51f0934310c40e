package swarm.node.exec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import swarm.core.model.ServiceId;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.core.orchestrator.ReplicatedLoop;
import swarm.core.orchestrator.RestartRate;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.scheduler.Scheduler;
import swarm.core.store.Change;
import swarm.http.Headers;
import swarm.http.Request;

/// Which task a client means by a container's name.
final class ContainerCallTest {
    private final LeaderFixture leader = new LeaderFixture(() ->
            List.of(new ReplicatedLoop(new RestartRate()), new Scheduler()));
    private final ServiceId web;

    ContainerCallTest() {
        leader.node("n1");
        web = leader.service("web", 10, "'ContainerSpec':{'Image':'i'}");
    }

    /// Runs the slot's newest task in a container whose id consists of one digit.
    private Task run(long slot, String digit) {
        Task task = leader.desired(web).stream().filter(its -> its.slot() == slot).toList()
                .getLast();
        leader.write(new Change.Update(task.withStatus(task.status()
                .withState(leader.wallClock(), TaskState.RUNNING, "")
                .withContainer(new TaskStatus.ContainerStatus(digit.repeat(64), 1, 0)))));
        return leader.current(task);
    }

    /// Returns the digit of the container that a name means; "" if it means none.
    private String found(String name) {
        return call("/v1.41/containers/" + name + "/json").orElseThrow().task(leader.view)
                .map(task -> task.containerId().substring(0, 1)).orElse("");
    }

    private static Optional<ContainerCall> call(String target) {
        return ContainerCall.of(new Request("GET", target, Headers.NONE));
    }

    @Test void taskIsNamedAsItIsShownOrByItsContainer() {
        run(10, "a");
        assertEquals("", found("web.1"), "slot 1 has no container yet");
        Task first = run(1, "b");
        for (String name : List.of("web.1", first.containerName(), "b".repeat(12),
                first.containerName().substring(0, 18))) {
            assertEquals("b", found(name), name);
        }
        for (String name : List.of("web", "web.", "web.11", "db.1", "bb", first.id().text())) {
            assertEquals("", found(name), name);
        }
    }

    @Test void slotMeansItsRunningTaskOrElseItsLastContainer() {
        Task old = run(1, "a");
        leader.report(old, TaskState.FAILED);
        assertEquals("a", found("web.1"));
        leader.pass(10_000);
        run(1, "b");
        assertEquals("b", found("web.1"));
        assertEquals("a", found(old.containerName()));
    }

    @Test void onlyTheListedOperationsAreCalls() {
        for (String target : List.of("/containers/web.1", "/containers/web.1/kill",
                "/containers/../json/x", "/exec/" + "a".repeat(64) + "/start")) {
            assertEquals(Optional.empty(), call(target), target);
        }
    }
}

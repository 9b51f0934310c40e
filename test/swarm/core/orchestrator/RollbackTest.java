package swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.ServiceSpec;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.UpdateStatus;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.Change;
import swarm.core.store.StoreEvent;

/// Rolling a service back after an update that failed.
final class RollbackTest {
    /// The second failure of four rolls the update back. Each slot then takes 10 seconds, longer
    /// than the restart delay.
    private static final String CONFIG = "'UpdateConfig':{'Parallelism':1,'Monitor':500000000,"
            + "'MaxFailureRatio':0.4,'FailureAction':'rollback'},'RollbackConfig':{'Parallelism':1,"
            + "'Delay':10000000000,'Monitor':500000000,'Order':'ORDER'}";

    private final LeaderFixture lab = LeaderFixtures.all();

    private static ServiceSpec spec(String mode, String image, String restart, String order) {
        return LeaderFixture.spec("web", "'Mode':{" + mode + "},'TaskTemplate':{"
                + LeaderFixtures.template(image, restart) + "}," + CONFIG.replace("ORDER", order));
    }

    @Test void failedTasksAreNotRestartedInTheVersionThatIsRolledBack() {
        List.of("n1", "n2", "n3", "n4").forEach(lab::node);
        for (String mode : List.of("'Replicated':{'Replicas':4}", "'Global':{}")) {
            for (String restart : List.of("", "'Delay':0")) {
                for (String order : List.of("stop-first", "start-first")) {
                    checkRollback(mode, restart, order);
                }
            }
        }
    }

    @Test void restartIsHeldForTheMonitoringTimeIfTheUpdateMayRollBack() {
        ServiceId web = updatedToBad(4);
        Task restart = lab.desired(web).stream().filter(task -> task.slot() == 1).findAny()
                .orElseThrow();
        lab.pass(400);
        assertEquals(TaskState.READY, lab.current(restart).desiredState());
        for (int i = 0; i < 30; i++) {
            lab.runAgents();
            lab.pass(100);
        }
        assertEquals(TaskState.RUNNING, lab.current(restart).state(), "no other task has failed");
    }

    @Test void restartThatItsNodeHasNotBegunIsRolledBackAtOnce() {
        ServiceId web = updatedToBad(5);
        lab.pass(500);
        List<Task> bad = lab.desired(web).stream()
                .filter(task -> task.spec().container().image().equals("bad")).toList();
        Task restart = bad.stream().filter(task -> task.slot() == 1).findAny().orElseThrow();
        assertEquals(TaskState.RUNNING, restart.desiredState());
        Service service = lab.view.service(web).orElseThrow();
        lab.write(new Change.Update(service.rolledBack(
                spec("'Replicated':{'Replicas':5}", "i", "'Delay':0", "stop-first"),
                new UpdateStatus(UpdateStatus.State.ROLLBACK_STARTED, Optional.empty(),
                        Optional.empty(), ""))));
        lab.desired(web).stream().filter(task -> task.desiredState() == TaskState.READY)
                .forEach(task -> lab.report(task, TaskState.READY));
        assertEquals(TaskState.SHUTDOWN, lab.current(restart).desiredState());
    }

    @Test void updatePausesIfThePreviousSpecNeedsWhatWasRemoved() {
        lab.node("n1");
        String network = "0".repeat(25);
        List<List<String>> cases = List.of(
                List.of("'Secrets':[{'SecretID':'s','SecretName':'key'}]}", "secret key"),
                List.of("'Configs':[{'ConfigID':'c','ConfigName':'conf'}]}", "config conf"),
                List.of("'TTY':true},'Networks':[{'Target':'" + network + "'}]",
                        "network " + network));
        for (List<String> needs : cases) {
            ServiceId web = lab.service("web", 2, "'ContainerSpec':{'Image':'i'," + needs.get(0));
            lab.runAgents();
            lab.update(web, LeaderFixture.replicated("web", 2, "'ContainerSpec':{'Image':'bad'}",
                    "'UpdateConfig':{'Parallelism':1,'FailureAction':'rollback'}"));
            for (int i = 0; i < 10; i++) {
                lab.runAgents("bad");
                lab.pass(100);
            }
            UpdateStatus status = lab.view.service(web).orElseThrow().updateStatus().orElseThrow();
            assertEquals(UpdateStatus.State.PAUSED, status.state());
            assertTrue(status.message().contains("needs " + needs.get(1) + ", which was removed"),
                    status.message());
            lab.remove(web);
        }
    }

    /// Returns a service without a restart delay whose update has just failed in slot 1.
    private ServiceId updatedToBad(int replicas) {
        lab.node("n1");
        String mode = "'Replicated':{'Replicas':" + replicas + "}";
        ServiceId web = lab.service("web", spec(mode, "i", "'Delay':0", "stop-first"));
        lab.runAgents();
        lab.update(web, spec(mode, "bad", "'Delay':0", "stop-first"));
        List<Task> slot = lab.tasks(web).stream().filter(task -> task.slot() == 1).toList();
        lab.report(slot.getLast(), TaskState.READY);
        lab.report(slot.getFirst(), TaskState.SHUTDOWN);
        lab.report(slot.getLast(), TaskState.FAILED);
        return web;
    }

    private void checkRollback(String mode, String restart, String order) {
        ServiceId web = lab.service("web", spec(mode, "i", restart, order));
        lab.runAgents();
        lab.events.clear();
        lab.update(web, spec(mode, "bad", restart, order));
        for (int i = 0; i < 600; i++) {
            lab.runAgents("bad");
            lab.pass(100);
        }
        assertEquals(Optional.of(UpdateStatus.State.ROLLBACK_COMPLETED), lab.view.service(web)
                .flatMap(Service::updateStatus).map(UpdateStatus::state));
        assertEquals(Set.of("i"), startedAfterFailure(), mode + restart + order);
        assertEquals(4, lab.desired(web).stream().filter(task ->
                task.spec().container().image().equals("i")).count());
        lab.remove(web);
        lab.runAgents();
        lab.pass(1_000);
    }

    /// Returns the images of all tasks started after the failure that led to the rollback.
    private Set<String> startedAfterFailure() {
        Set<String> started = new TreeSet<>();
        boolean rollingBack = false;
        for (StoreEvent event : lab.events) {
            if (event instanceof StoreEvent.Updated(Task before, Task task)) {
                if (task.state() == TaskState.FAILED && !rollingBack) {
                    started.clear();
                }
                if (before.desiredState() == TaskState.READY
                        && task.desiredState() == TaskState.RUNNING) {
                    started.add(task.spec().container().image());
                }
            }
            rollingBack |= event.object() instanceof Service service && service.updateStatus()
                    .filter(status -> status.state() == UpdateStatus.State.ROLLBACK_STARTED)
                    .isPresent();
        }
        return started;
    }
}

package swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Comparator;
import java.util.List;
import swarm.core.api.ApiResponse;
import swarm.core.model.NodeId;
import swarm.core.model.ServiceId;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.scheduler.LeaderFixture;
import swarm.json.Json;

/// Base of stories that observe only what a client can. The service `app` begins on `n1`.
abstract class AppStories {
    final LeaderFixture leader = LeaderFixtures.all();
    final NodeId n1 = leader.node("n1");
    ServiceId app;
    /// The image that no node can pull.
    String missingImage = "missing";

    void start(int replicas, String restart, String update) {
        create(replicas, "", restart, update);
        run(1);
        assertEquals(replicas, running().size());
    }

    void create(int replicas, String mount, String restart, String update) {
        app = new ServiceId(ask("POST", "/services/create", """
                {'Name':'app','Mode':{'Replicated':{'Replicas':%d}},'TaskTemplate':{
                'ContainerSpec':{'Image':'old','Mounts':[%s]},'RestartPolicy':{%s}},
                'UpdateConfig':{'Parallelism':1,%s}}""".formatted(replicas, mount, restart, update))
                .str("ID"));
    }

    void deploy(String image) {
        change("\"Image\":\"[^\"]*\"", "\"Image\":\"" + image + "\"");
    }

    void rollBack() {
        Json.Obj service = ask("GET", "/services/app", "");
        ask("POST", "/services/app/update?rollback=previous&version="
                + service.obj("Version").num("Index"), service.obj("Spec").text());
    }

    /// Updates the service, with a pattern replaced in the JSON of its spec.
    void change(String pattern, String replacement) {
        Json.Obj service = ask("GET", "/services/app", "");
        ask("POST", "/services/app/update?version=" + service.obj("Version").num("Index"),
                service.obj("Spec").text().replaceFirst(pattern, replacement));
    }

    Json.Obj ask(String method, String target, String body) {
        ApiResponse answer = LeaderFixtures.ask(leader, method, target, body);
        assertTrue(answer.status() < 300, answer::message);
        return Json.parseOrNull(answer.body()).asObj();
    }

    void crashAll() {
        running().forEach(task -> leader.report(task, TaskState.FAILED));
    }

    void run(int seconds) {
        for (int i = 0; i < seconds; i++) {
            while (!unpullable().isEmpty()) {
                leader.report(unpullable().getFirst(), TaskState.REJECTED);
            }
            leader.runAgents(missingImage);
            leader.pass(1_000);
        }
    }

    private List<Task> unpullable() {
        return leader.desired(app).stream().filter(task -> task.state() == TaskState.ASSIGNED
                && task.spec().container().image().equals(missingImage)).toList();
    }

    /// Returns the tasks that run on nodes that are up, by slot.
    List<Task> running() {
        return leader.tasks(app).stream().filter(task -> task.state() == TaskState.RUNNING
                        && !leader.view.nodeOf(task).orElseThrow().down())
                .sorted(Comparator.comparing(Task::slot)).toList();
    }

    List<String> images() {
        return running().stream().map(task -> task.spec().container().image()).toList();
    }

    Task newest() {
        return leader.tasks(app).stream().max(Task.BY_AGE).orElseThrow();
    }

    String updateState() {
        return ask("GET", "/services/app", "").obj("UpdateStatus").str("State");
    }
}

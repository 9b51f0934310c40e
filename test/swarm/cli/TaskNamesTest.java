package swarm.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import swarm.cli.command.Environment;
import swarm.cli.command.Hints;
import swarm.core.model.Node;
import swarm.core.model.Problem;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.core.store.Change;
import swarm.io.engine.LogFrame;

/// The names by which commands reach tasks, and by which hints offer them. The container of a task
/// is named after its slot. Each log has one line, with the service or the task that was asked for.
class TaskNamesTest {
    private final DeploymentSite site = new DeploymentSite();

    TaskNamesTest() {
        var swarm = site.world.daemon.orElseThrow();
        site.beforeRequest = () -> site.leader.view.tasks().stream()
                .filter(task -> task.state().after(TaskState.STARTING))
                .filter(task -> task.containerId().isEmpty()).toList()
                .forEach(task -> change(task, task.status().withContainer(
                        new TaskStatus.ContainerStatus(task.serviceName() + task.slot(), 0, 0))));
        site.world.daemon = Optional.of((method, target, body, headers) ->
                !target.contains("/logs?") ? swarm.ask(method, target, body, headers)
                : new Environment.Answer(200, new ByteArrayInputStream(
                        LogFrame.of(LogFrame.STDOUT, target.split("/")[3] + "\n").bytes()), ""));
    }

    private void change(Task task, TaskStatus status) {
        site.leader.write(new Change.TaskUpdate(task.withStatus(status)));
    }

    private void start(String name, String words) {
        site.expect(0, "service create -d --no-resolve-image --name " + name + " " + words);
        site.pass(10_000);
    }

    private String docker(String line) {
        site.expect(0, line);
        return site.world.events.getLast().replaceFirst("--format=table \\S+ ", "");
    }

    private Task last(TaskState state) {
        return site.leader.view.tasks().stream().filter(task -> task.state() == state)
                .max(Task.BY_AGE).orElseThrow();
    }

    /// Types the first command for logs in a text.
    private String offeredLog(String text) {
        return site.expect(0, "service logs --raw " + Pattern.compile("logs\\s[^`]*?(web\\S*\\w)")
                .matcher(text).results().findFirst().orElseThrow(() -> new AssertionError(text))
                .group(1));
    }

    @Test void serviceWithOneTaskStandsForIt() {
        start("db", "v1");
        start("web", "--replicas 2 v1");
        assertEquals("docker exec -itu web -e db db1 ls db",
                docker("exec -itu web -e db db ls db"));
        assertEquals("docker top db1 aux", docker("top db aux"));
        assertEquals("docker cp db db1:/db", docker("cp db db:/db"));
        assertEquals("docker cp ./db:x web.1:/", docker("cp ./db:x web.1:/"));
        assertEquals("docker top other", docker("top other"));
        String idPrefix = last(TaskState.RUNNING).serviceId().text().substring(0, 4);
        assertEquals("docker top " + idPrefix, docker("top " + idPrefix));
        assertTrue(site.expect(1, "top web").contains("web.1, web.2"));
        site.swarm.fix("GET /containers/db/json", "{'Name':'/db'}");
        assertEquals("docker top db", docker("top db"));
    }

    @Test void statsShowsTheTasksOfAllNodesThatAreUp() {
        start("web", "--replicas 2 v1");
        assertEquals("docker stats --no-stream web1 web2", docker("stats --no-stream"));
        assertEquals("docker stats --format web web1 web2", docker("stats --format web web"));
        site.leader.setStatus(last(TaskState.RUNNING).nodeId().orElseThrow(), Node.State.DOWN);
        assertEquals(3, docker("stats").split(" ").length);
    }

    @Test void logsTakeSeveralServicesAStackAndASlot() {
        start("web", "-l com.docker.stack.namespace=shop v1");
        assertEquals(last(TaskState.RUNNING).key() + "\n",
                site.expect(0, "service logs --raw web.1"));
        start("db", "-l com.docker.stack.namespace=shop v1");
        start("other", "v1");
        assertEquals("web\ndb\n", site.expect(0, "service logs --raw web db web"));
        assertEquals("db\nweb\n", site.expect(0, "service logs --raw --stack shop"));
        assertEquals(List.of("db", "web"),
                site.expect(0, "service logs --raw -f --stack shop").lines().sorted().toList());
        assertTrue(site.expect(1, "service logs --raw web.2 db").startsWith("db\ncannot show"));
        site.expect(1, "service logs --stack none");
    }

    @Test void waitAndStatusOfferTheLogOfTheFailedTaskAlsoAfterTheRollback() {
        start("web", "--replicas 2 --update-failure-action rollback v1");
        site.update("--image crash");
        String waited = site.expect(1, "service wait web");
        String failed = last(TaskState.FAILED).key() + "\n";
        site.pass(40_000);
        assertEquals(failed, offeredLog(waited));
        assertEquals(failed, offeredLog(site.expect(0, "status")));
    }

    @Test void offeredLogOutlastsTheHistoryOfASlotThatKeepsFailing() {
        start("web", "v1");
        site.update("--image crash");
        String waited = site.expect(1, "service wait web");
        site.pass(120_000);
        assertTrue(offeredLog(waited).contains("the slot's latest task that has failed"));
        assertFalse(offeredLog(site.expect(0, "status")).contains("history"));
    }

    @Test void failedHealthCheckIsAdviceOnceAllTasksAreHealthy() {
        start("web", "v1");
        Task task = last(TaskState.RUNNING);
        change(task, task.status().withState(site.leader.wallClock(), TaskState.FAILED, "")
                .withProblem(Problem.Kind.UNHEALTHY.of("unhealthy container")));
        site.expect(1, "status --check");
        site.pass(10_000);
        assertTrue(site.expect(0, "status --check").contains("web is healthy again"));
    }

    @Test void outputOfAHealthCheckIsNotRespelled() {
        start("web", "v1");
        Task task = last(TaskState.RUNNING);
        change(task, task.status().withState(site.leader.wallClock(), TaskState.FAILED, "")
                .withProblem(Problem.Kind.UNHEALTHY.of("`swarm leave`")));
        site.world.hints = new Hints("mine", "sudo mine", false);
        String shown = site.expect(0, "status").replaceAll("\\s+", " ");
        assertTrue(shown.contains("`swarm leave`") && shown.contains("mine service "), shown);
    }

    @Test void noRemedyRunsAJobAgain() {
        site.swarm.call("POST /secrets/create", "{'Name':'pw','Data':'MQ=='}");
        start("job", "--secret pw --mode replicated-job once");
        start("step", "--secret pw --restart-condition none once");
        start("web", "--mode replicated-job --restart-condition none crash");
        start("app", "--secret pw v1");
        long version = site.swarm.call("GET /secrets/pw", "").asObj().obj("Version").num("Index");
        site.swarm.call("POST /secrets/pw/update?version=" + version,
                "{'Name':'pw','Data':'Mg==','Labels':{'swarm.rotate':'true'}}");
        Task failed = last(TaskState.FAILED);
        change(failed, failed.status().explainedBy(Problem.Kind.OUT_OF_MEMORY.of("killed")
                .withRemedy("Run `swarm service update --limit-memory 9M web`.")));
        String shown = site.expect(1, "status --check");
        assertEquals(2, shown.split("service\\s+update").length, shown);
        assertTrue(shown.contains("app has the old content"), shown);
    }

    @Test void adviceKeepsTheTypedDaemonUnlessItIsForAnotherHost() {
        Hints hints = new Hints("swarm", "sudo swarm", false).withDaemon(" -H tcp://m");
        assertEquals("Run `swarm -H tcp://m leave` on this node, or `swarm -H unix:///s leave`.",
                hints.spell("Run `swarm leave` on this node, or `swarm -H unix:///s leave`."));
        assertEquals("On b, run `swarm leave`.", hints.spell("On b, run ``swarm leave``."));
    }

    @Test void adviceForAManagerNamesNoOtherNodeOfALab() {
        assertEquals("Run `lab on NODE node ls` on a manager, or `lab on 2 leave` here.",
                new Hints("lab on 2", "", false).withElsewhere("lab on NODE")
                        .spell("Run ``swarm node ls`` on a manager, or `swarm leave` here."));
    }
}

package swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import swarm.core.api.ApiResponse;
import swarm.core.model.PortConfig;
import swarm.core.model.Service;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.scheduler.LeaderFixture;
import swarm.json.Json;
import swarm.json.JsonException;

/// An update of a service's ports replaces its tasks only if the ports differ.
final class PortUpdateTest {
    private static final String FIXED = "{'TargetPort':80,'PublishedPort':8080}";
    private static final String ASSIGNED = "{'TargetPort':81}";
    private static final String ON_HOST =
            "{'TargetPort':82,'PublishedPort':8082,'PublishMode':'host'}";
    private static final String PORTS = FIXED + "," + ASSIGNED + "," + ON_HOST;

    private final LeaderFixture leader = LeaderFixtures.all();
    private List<TaskId> first;

    @BeforeEach void serviceRuns() {
        leader.node("n1");
        leader.node("n2");
        post("/services/create", PORTS);
        first = tasks();
        assertEquals(2, first.size());
    }

    private Service service() {
        return leader.view.serviceNamed("web").orElseThrow();
    }

    private List<TaskId> tasks() {
        return leader.desired(service().id()).stream().map(Task::id).toList();
    }

    private List<Long> numbers() {
        return service().endpoint().ports().stream().map(PortConfig::publishedPort).toList();
    }

    private void update(String ports) {
        post("/services/web/update?version=" + service().version().index(), ports);
    }

    private void post(String target, String ports) {
        ApiResponse answer = LeaderFixtures.ask(leader, "POST", target, "{'Name':'web',"
                + "'TaskTemplate':{'ContainerSpec':{'Image':'i'}},"
                + "'Mode':{'Replicated':{'Replicas':2}},'EndpointSpec':{'Ports':[" + ports + "]}}");
        assertTrue(answer.status() < 300, answer::message);
        for (int second = 0; second < 15; second++) {
            leader.runAgents();
            leader.pass(1_000);
        }
    }

    /// Portainer's form sends the ports of the endpoint, and the next deployment those of the file.
    @Test void assignedNumberInTheSpecReplacesNoTask() {
        List<Long> numbers = numbers();
        update(FIXED + ",{'Protocol':'tcp','TargetPort':81,'PublishedPort':" + numbers.get(1)
                + ",'PublishMode':'ingress'}," + ON_HOST);
        assertEquals(first, tasks());
        update(PORTS);
        assertEquals(first, tasks());
        assertEquals(numbers, numbers());
    }

    /// Docker's client waits until the tasks are listed as up to date.
    @Test void assignedNumberReplacesNoTaskUnderANewLeaderEither() throws JsonException {
        update(PORTS.replace("81}", "81,'PublishedPort':" + numbers().get(1) + "}"));
        leader.elect();
        assertEquals(first, tasks());
        assertEquals(2, Json.parse(LeaderFixtures.ask(leader, "GET",
                "/tasks?filters=%7B%22_up-to-date%22:%5B%22true%22%5D%7D", "").body())
                .asArr().size());
    }

    @ParameterizedTest
    @ValueSource(strings = {FIXED + "," + ON_HOST, PORTS + ",{'TargetPort':83}",
            "{'TargetPort':80,'PublishedPort':9090}," + ASSIGNED + "," + ON_HOST,
            FIXED + ",{'TargetPort':81,'Protocol':'udp'}," + ON_HOST,
            FIXED + ",{'TargetPort':81,'PublishMode':'host'}," + ON_HOST,
            FIXED + "," + ASSIGNED + ",{'TargetPort':82,'PublishedPort':92,'PublishMode':'host'}"})
    void otherPortsReplaceAllTasks(String ports) {
        update(ports);
        assertEquals(2, tasks().stream().filter(task -> !first.contains(task)).count());
    }
}

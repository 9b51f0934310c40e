package swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import swarm.core.model.PortConfig;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.Version;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.Change;

/// The numbers that published ports get. (swarmkit manager/allocator: TestAllocate,
/// TestReconcilePortConfigs; manager/controlapi: TestCreateService, TestUpdateService)
final class PortAllocatorTest {
    private final LeaderFixture leader = new LeaderFixture(List::of);

    private Service service(String name, String ports) {
        return new Service(new ServiceId(name), Version.NONE, Instant.EPOCH, Instant.EPOCH,
                LeaderFixture.spec(name, "'EndpointSpec':{'Ports':[" + ports + "]}"),
                Optional.empty(),
                Service.Endpoint.NONE, Optional.empty(), Optional.empty(), Version.NONE);
    }

    private List<Long> add(String name, String ports) {
        Service asked = service(name, ports);
        assertEquals(Optional.empty(), PortAllocator.conflict(asked, leader.view));
        leader.write(new Change.Create(PortAllocator.allocate(asked, leader.view)));
        return numbers(leader.view.service(asked.id()).orElseThrow());
    }

    private static List<Long> numbers(Service service) {
        return service.endpoint().ports().stream().map(PortConfig::publishedPort).toList();
    }

    private String conflict(String ports) {
        return PortAllocator.conflict(service("late", ports), leader.view).orElse("");
    }

    @Test void portsWithoutANumberGetTheLowestThatIsFree() {
        assertEquals(List.of(30_000L, 30_002L),
                add("a", "{'TargetPort':80},{'TargetPort':81,'PublishedPort':30002}"));
        assertEquals(List.of(30_001L, 30_003L, 30_000L), add("b",
                "{'TargetPort':80},{'TargetPort':81},{'TargetPort':81,'Protocol':'udp'}"));
        leader.remove(new ServiceId("a"));
        assertEquals(List.of(30_000L), add("c", "{'TargetPort':80}"));
    }

    @Test void allocatedPortIsKeptWhileItIsPublished() {
        add("a", "{'TargetPort':80}");
        add("b", "{'TargetPort':80}");
        leader.remove(new ServiceId("a"));
        Service before = leader.view.service(new ServiceId("b")).orElseThrow();
        Service after = before.withSpec(
                service("b", "{'TargetPort':81},{'TargetPort':80}").spec(), Optional.empty());
        assertEquals(List.of(30_000L, 30_001L),
                numbers(PortAllocator.allocate(after, leader.view)));
    }

    @Test void newPortDoesNotTakeTheNumberOfALaterOne() {
        add("a", "{'TargetPort':80}");
        assertEquals(List.of(30_001L, 30_000L), numbers(PortAllocator.allocate(
                service("a", "{'TargetPort':81},{'TargetPort':80}"), leader.view)));
    }

    /// Returns `count` ports with the numbers from `first` on, or without numbers if that is 0.
    @Test void numberThatAServiceGivesUpIsFreeForItsOtherPorts() {
        add("a", "{'TargetPort':80}");
        add("b", "{'TargetPort':80}");
        add("c", "{'TargetPort':80}");
        assertEquals(List.of(30_001L, 30_003L), numbers(PortAllocator.allocate(
                service("b", "{'TargetPort':81},{'TargetPort':82}"), leader.view)));
    }

    private static String range(int first, int count) {
        return IntStream.range(0, count).mapToObj(i -> "{'TargetPort':" + (1 + i)
                + ",'PublishedPort':" + (first == 0 ? 0 : first + i) + "}")
                .collect(Collectors.joining(","));
    }

    @Test void allFreeNumbersCanBeAllocatedAndNoMore() {
        assertEquals(32_767L, add("a", range(0, 2_768)).getLast());
        assertEquals("no port from 30000 to 32767 is free to be published", conflict(range(0, 1)));
    }

    @Test void portsAboveTheLimitsAreRefused() {
        assertEquals("cannot publish 5001 ports: a service publishes at most 5000; publish fewer, "
                + "or run the service with --network host", conflict(range(1, 5_001)));
        add("a", range(1, 5_000));
        add("b", range(5_001, 4_999));
        assertEquals("", conflict(range(20_000, 1)));
        assertEquals("cannot publish 2 ports: a swarm publishes at most 10000, and its other "
                + "services have 9999; publish fewer, or run the service with --network host",
                conflict(range(20_000, 2)));
    }

    @Test void storedServiceAboveTheLimitCanStillBeUpdated() {
        leader.write(new Change.Create(
                PortAllocator.allocate(service("late", range(1, 5_001)), leader.view)));
        assertEquals("", conflict(range(2, 5_001)));
    }

    @Test void usedPortIsRefusedWithTheNameOfItsService() {
        add("a", "{'TargetPort':80,'PublishedPort':8080}");
        add("h", "{'TargetPort':80,'PublishedPort':8081,'PublishMode':'host'}");
        assertEquals("port '8080' is already in use by service 'a' (a) as an ingress port",
                conflict("{'TargetPort':1,'PublishedPort':8080}"));
        assertEquals("port '8080' is already in use by service 'a' (a) as an ingress port",
                conflict("{'TargetPort':1,'PublishedPort':8080,'PublishMode':'host'}"));
        assertEquals("port '8081' is already in use by service 'h' (h) as a host-published port",
                conflict("{'TargetPort':1,'PublishedPort':8081}"));
        assertEquals("", conflict("{'TargetPort':1,'PublishedPort':8081,'PublishMode':'host'}"));
        assertEquals("", conflict("{'TargetPort':1,'PublishedPort':8080,'Protocol':'udp'}"));
    }

    @Test void rollbackAllocatesAnotherPortIfTheOldIsTaken() {
        add("a", "{'TargetPort':80,'PublishedPort':8080}");
        assertEquals(List.of(0L, 8_081L), numbers(PortAllocator.allocate(service("b",
                "{'TargetPort':80,'PublishedPort':8080},{'TargetPort':81,'PublishedPort':8081}"),
                leader.view)));
    }
}

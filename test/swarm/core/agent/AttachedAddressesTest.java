package swarm.core.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import swarm.core.engine.Container;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.model.Network;
import swarm.core.model.NetworkEndpoint;
import swarm.core.model.NodeId;
import swarm.core.model.TaskId;

/// When users' containers lose their addresses.
final class AttachedAddressesTest {
    private static final long MINUTE_MS = 60_000;

    private final AttachedAddresses addresses = new AttachedAddresses();

    @Test void containerKeepsItsAddressWhileTheEngineCreatesIt() {
        addresses.onAddressed(endpoints("slow", "never"), 0);
        assertEquals(List.of(), released(2 * MINUTE_MS));
        assertEquals(List.of("never"), released(4 * MINUTE_MS, "slow"));
    }

    @Test void containerThatWasListedNeedsNoEvent() {
        addresses.onAddressed(endpoints("one"), 0);
        assertEquals(List.of(), released(0, "one"));
        assertEquals(List.of("one"), released(MINUTE_MS));
    }

    @Test void containerThatAnEarlierDaemonHasListedNeedsNoEvent() {
        addresses.onAddressed(List.of(endpoint("one", true, true)), 0);
        assertEquals(List.of("one"), released(0));
    }

    @Test void containerWithoutTheLabelIsListedByItsId() {
        addresses.onAddressed(List.of(endpoint("one", true, true)), 0);
        assertEquals(Optional.of(
                new EngineCall.ListContainers(Container.ATTACHMENT, "", List.of("one"))),
                addresses.startCall(0));
        Container connected = container("one", Container.State.RUNNING);
        connected.labels().clear();
        List<AgentOutput> out = new ArrayList<>();
        addresses.onAnswer(new EngineAnswer.Listed(List.of(connected)), 0, out);
        assertEquals(List.of(), out);
        assertEquals(List.of("one"), released(MINUTE_MS));
    }

    @Test void eventOfACopyReleasesNothing() {
        addresses.onAddressed(endpoints("one"), 0);
        addresses.onRemoved("one", 1);
        assertEquals(List.of(), released(1, "one"));
    }

    @Test void eventMayComeBeforeTheAddress() {
        addresses.onRemoved("one", 0);
        addresses.onAddressed(endpoints("one"), 1);
        assertEquals(List.of("one"), released(1));
    }

    @Test void newContainerCountsAsStoppedWhileAnotherRunsAtItsAddress() {
        addresses.onAddressed(endpoints("old", "new"), 0);
        assertEquals(List.of(new AgentOutput.ReportAttached(
                List.of(new Network.AttachmentStatus("new", "new", "new", true)))),
                outputs(0, container("old", Container.State.RUNNING),
                        container("new", Container.State.CREATED)));
    }

    @Test void stoppedContainerIsReportedUntilTheManagersHaveThat() {
        Container stopped = container("one", Container.State.EXITED);
        addresses.onAddressed(endpoints("one"), 0);
        assertEquals(List.of(), outputs(0, container("one", Container.State.CREATED)));
        addresses.onChanged(1);
        List<AgentOutput> report = List.of(new AgentOutput.ReportAttached(
                List.of(new Network.AttachmentStatus("one", "one", "one", true))));
        assertEquals(List.of(), outputs(1, container("one", Container.State.RUNNING)),
                "the list is behind the event");
        assertEquals(report, outputs(1_000, stopped));
        assertEquals(report, outputs(MINUTE_MS, stopped));
        addresses.onAddressed(List.of(endpoint("one", false)), MINUTE_MS);
        assertEquals(List.of(), outputs(MINUTE_MS, stopped));
    }

    @Test void reportThatARestartHasOvertakenIsCorrectedAtOnce() {
        Container running = container("one", Container.State.RUNNING);
        addresses.onAddressed(endpoints("one"), 0);
        assertEquals(List.of(), outputs(0, running));
        addresses.onAddressed(List.of(endpoint("one", false)), 1);
        assertEquals(1, outputs(1, running).size());
    }

    private static List<NetworkEndpoint> endpoints(String... ids) {
        return Stream.of(ids).map(id -> endpoint(id, true)).toList();
    }

    private static NetworkEndpoint endpoint(String id, boolean running) {
        return endpoint(id, running, false);
    }

    private static NetworkEndpoint endpoint(String id, boolean running, boolean created) {
        return new NetworkEndpoint(new TaskId(id), "10.0.1.5", new NodeId("n1"), "10.77.0.1",
                List.of(id), List.of(), "", List.of(), running, true, created);
    }

    private List<AgentOutput> outputs(long now, Container... listed) {
        List<AgentOutput> out = new ArrayList<>();
        addresses.startCall(now).orElseThrow();
        addresses.onAnswer(new EngineAnswer.Listed(List.of(listed)), now, out);
        return out;
    }

    private List<String> released(long now, String... present) {
        List<AgentOutput> out = outputs(now, Stream.of(present)
                .map(id -> container(id, Container.State.RUNNING)).toArray(Container[]::new));
        return out.isEmpty() ? List.of()
                : ((AgentOutput.ReleaseAddresses) out.getFirst()).containers();
    }

    private static Container container(String id, Container.State state) {
        TreeMap<String, String> labels = new TreeMap<>();
        labels.put(Container.ATTACHMENT, id);
        return new Container(id, id, labels, state, 1, 0, false, "",
                Optional.empty(), List.of());
    }
}

package swarm.core.volumes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.ServiceId;
import swarm.core.model.SlotRecord;
import swarm.core.model.Volume;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.Change;
import swarm.core.store.Snapshot;
import swarm.json.JsonException;

/// The store has the volumes that the nodes report, and only differences are written.
final class VolumeLoopTest {
    private static final Volume.Driver LOCAL = Volume.Driver.of("", new TreeMap<>());

    /// The loop of the present leader.
    private VolumeLoop loop;
    private final LeaderFixture leader = new LeaderFixture(() -> List.of(loop = new VolumeLoop()));
    private final NodeId node = leader.node("n1");
    private final TreeMap<String, Volume.Driver> volumes = new TreeMap<>();

    VolumeLoopTest() {
        IntStream.range(0, 5_000).forEach(i -> volumes.put("v" + i, LOCAL));
    }

    /// Returns the number of changes that a report causes.
    private int report(NodeId from) {
        leader.events.clear();
        loop.onReport(from, volumes);
        leader.settle();
        return leader.events.size();
    }

    private List<String> stored() {
        return leader.view.volumeTable().all().stream().map(Volume::name).toList();
    }

    @Test void onlyDifferencesAreWritten() throws JsonException {
        report(node);
        leader.view = Snapshot.read(Snapshot.write(leader.view));
        leader.elect();
        assertEquals(0, report(node));
        volumes.remove("v777");
        volumes.put("w", LOCAL);
        volumes.put("v1", Volume.Driver.of("plugin", new TreeMap<>()));
        assertEquals(3, report(node));
        assertEquals(List.copyOf(volumes.keySet()), stored());
    }

    @Test void silentNodeKeepsItsVolumesAndARemovedOneLosesThem() {
        report(node);
        report(leader.node("n0"));
        leader.setStatus(node, Node.State.DOWN);
        assertEquals(10_000, stored().size());
        leader.apply(Change.Delete.of(leader.view.node(node).orElseThrow()));
        leader.elect();
        assertEquals(5_000, stored().size());
        leader.write(Change.Delete.of(leader.view.nodes().getFirst()));
        assertEquals(List.of(), stored());
    }

    @Test void restoredHostGetsOnlyTheHomesWhoseVolumesItHas() {
        leader.label(node, "disk", "ssd");
        Node former = leader.view.node(node).orElseThrow();
        ServiceId db = new ServiceId("db");
        for (String source : List.of("v1", "v99999")) {
            leader.apply(new Change.Create(SlotRecord.empty("db/" + source.substring(1), db)
                    .withHome(db, former, List.of(source))));
        }
        NodeId self = leader.node("n2");
        Node fresh = leader.view.node(self).orElseThrow();
        leader.apply(Change.Delete.of(fresh));
        RestoredHost host = new RestoredHost("n1", volumes);
        assertEquals(Optional.of(former), host.formerNode(leader.view));
        leader.apply(host.succeed(former, fresh, leader.view).toArray(Change[]::new));
        assertEquals(List.of(self, node),
                leader.view.slotRecords().stream().map(SlotRecord::node).toList());
        assertEquals(former.spec().labels(), leader.view.node(self).orElseThrow().spec().labels());
    }
}

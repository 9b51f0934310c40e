package swarm.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import swarm.core.model.FetchOrder;
import swarm.core.model.ImageVolume;
import swarm.core.model.Lineage;
import swarm.core.model.Slot;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.model.Volume;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.slots.MoveGroup;
import swarm.core.slots.SlotState;
import swarm.core.store.Change;
import swarm.json.JsonView;
import swarm.json.RecordCodec;

/// What the leader makes of the VOLUME instructions that the nodes report for the tasks of `db`.
class ImageVolumeTest {
    private static final String ROWS = "--mount src=rows,dst=/data";

    private final VolumeSite site = new VolumeSite();
    private final LeaderFixture leader = site.leader;

    private void begin(ImageVolume kind, String flags) {
        leader.imageVolumes = List.of(kind);
        site.createOn("c", "db", flags);
    }

    private Task task() {
        return leader.view.tasks().stream().filter(task -> task.serviceName().equals("db"))
                .filter(Task::serves).findFirst().orElseThrow();
    }

    /// Returns what decides which files the task finds.
    private String files() {
        return site.hosts("db") + Lineage.numberOf(task()).orElseThrow();
    }

    @Test void filesPassToTheNextTaskAlthoughOtherNodesAreEmptier() {
        begin(ImageVolume.KEPT, "--restart-delay 1ms");
        String first = files();
        leader.imageVolumes = List.of();
        site.createOn("c", "ballast", "--replicas 3");
        leader.imageVolumes = List.of(ImageVolume.KEPT);
        for (int crash = 0; crash < 8; crash++) {
            leader.report(task(), TaskState.FAILED);
            site.pass(10);
        }
        assertEquals(first, files());
        for (String change : List.of("update --force db", "scale db=0", "scale db=1")) {
            site.type("service " + change);
        }
        assertEquals(first, files());
    }

    @Test void slotDoesNotWaitForItsNodeAndNeverReturnsToOldFiles() {
        begin(ImageVolume.KEPT, "--init");
        String first = files();
        site.type("node update --availability drain c");
        assertNotEquals("c", site.hosts("db"));
        site.type("service scale db=0");
        site.type("node update --availability active c");
        site.type("service update -d --constraint-add node.hostname==c --replicas 1 db");
        assertEquals("c", site.hosts("db"));
        assertNotEquals(first, files());
    }

    @Test void slotLeavesANodeThatCannotStartIt() {
        begin(ImageVolume.KEPT, "--restart-delay 1ms");
        leader.rejecting.add(site.swarm.id("c"));
        leader.report(task(), TaskState.FAILED);
        site.pass(30);
        assertTrue(site.hosts("db").matches("[ab]"), site.hosts("db"));
    }

    @ParameterizedTest @CsvSource({"--update-order start-first,--update-order stop-first",
            "--label-add swarm.data=none,--label-rm swarm.data"})
    void taskThatKeepsNothingEndsTheLineage(String flags, String undo) {
        begin(ImageVolume.KEPT, "--constraint node.hostname==c");
        String first = files();
        site.type("service update --force " + flags + " db");
        assertEquals(Optional.empty(), Lineage.numberOf(task()));
        site.type("service update --force " + undo + " db");
        assertNotEquals(first, files());
    }

    @Test void volumesAreDeletedWithTheirServiceAndOnlyThen() {
        begin(ImageVolume.KEPT, "--init");
        String cluster = leader.view.cluster().orElseThrow().id();
        Lineage.Names parts = Lineage.Names.of(task(), cluster).orElseThrow();
        String own = parts.before() + "sum" + parts.after();
        String foreign = parts.before() + "sum.other";
        List.of(own, foreign).forEach(name -> site.createVolume("c", name, Map.of()));
        site.type("service scale db=0");
        assertTrue(leader.view.volume(site.swarm.id("c"), own).isPresent());
        site.type("service rm db");
        assertEquals(List.of(foreign),
                leader.view.volumeTable().all().stream().map(Volume::name).toList());
    }

    @ParameterizedTest @CsvSource({"KEPT, true", "KEPT_BELOW_MOUNT, true", "MOUNTED, false"})
    void moveAsksWhetherAVolumeThatTheMountsMissHasFiles(ImageVolume kind, boolean asks) {
        begin(kind, ROWS);
        String kept = Lineage.prefix(task().serviceId()) + "db.1.sum.cluster";
        site.createVolume("c", kept, Map.of());
        site.type("service ps db");
        FetchOrder order = MoveGroup.of(SlotState.of(leader.view.service(task().serviceId())
                .orElseThrow(), Slot.of(task()), leader.view),
                leader.view.node(site.swarm.id("a")).orElseThrow()).order();
        assertEquals(asks ? List.of(kept) : List.of(), order.leftBehind());
    }

    /// Updates `db`. Returns the output, and `overlap` if a task was to start beside the old one.
    private String updateStartingFirst() {
        Task old = task();
        site.swarm.agents = () -> { };
        site.swarm.before = _ -> { };
        String answer = site.swarm.call("POST /services/db/update?version="
                + leader.view.service(old.serviceId()).orElseThrow().version().index(),
                RecordCodec.toJson(leader.view.service(old.serviceId()).orElseThrow().spec(),
                        JsonView.API).text().replace("\"Image\":\"db", "\"Image\":\"next")).text();
        leader.pass(1_000);
        leader.view.tasks().stream().filter(task -> task.desiredState() == TaskState.READY)
                .forEach(task -> leader.write(new Change.Update(task.withStatus(task.status()
                        .reached(leader.wallClock(), TaskState.READY)
                        .withImageVolumes(leader.imageVolumes)))));
        leader.pass(1_000);
        return answer + (leader.current(old).wanted() ? "overlap" : "");
    }

    @ParameterizedTest @ValueSource(strings = {"", " --label swarm.data=shared"})
    void databaseStopsFirstAndTheUpdateSaysSo(String label) {
        begin(ImageVolume.MOUNTED, "--update-order start-first " + ROWS + label);
        String result = updateStartingFirst();
        assertTrue(result.contains("stops first") && !result.contains("overlap"), result);
    }

    @Test void newTaskTellsItForATaskOfAnEarlierRelease() {
        begin(ImageVolume.KEPT, "--update-order start-first " + ROWS);
        leader.imageVolumes = List.of(ImageVolume.MOUNTED);
        assertFalse(updateStartingFirst().contains("overlap"));
    }

    @ParameterizedTest @CsvSource({"KEPT,--replicas 1",
            "MOUNTED,--replicas 2 --constraint node.hostname==c",
            "MOUNTED,--replicas 2 --label swarm.data=shared"})
    void othersStillOverlap(ImageVolume kind, String flags) {
        begin(kind, "--update-order start-first --update-parallelism 0 " + ROWS + " " + flags);
        String result = updateStartingFirst();
        assertTrue(!result.contains("stops first") && result.contains("overlap"), result);
    }
}

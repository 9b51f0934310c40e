package swarm.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static swarm.cli.VolumePlacementTest.WRITE;
import static swarm.cli.VolumePlacementTest.withDatabase;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import swarm.core.model.MoveNote;
import swarm.core.model.Task;
import swarm.core.model.Volume;
import swarm.core.slots.DataHomes;
import swarm.core.store.Change;
import swarm.core.store.View;

/// The log is set back to a time at which `db1` was on host c. The engines keep their notes.
final class ForgottenMovesTest {
    private static final String PATH = "--mount type=bind,src=/srv,dst=/d";

    private static void assertWaits(VolumeSite site, String newer) {
        site.pass(300);
        assertEquals("", site.hosts("db1"));
        String problems = site.problems().toString();
        assertTrue(problems.contains("is old, and the newer data is on " + newer), problems);
    }

    /// Returns a site whose store has forgotten a move to b.
    private static VolumeSite afterMove(String mount, boolean isRestore, String... silent) {
        VolumeSite site = withDatabase(mount);
        View backup = site.leader.view;
        site.type("service move db1.1 b");
        site.setBack(backup, isRestore);
        List.of(silent).forEach(host -> site.silent.add(site.swarm.id(host)));
        return site;
    }

    @ParameterizedTest @ValueSource(strings = {WRITE, PATH})
    void slotThatHasMovedWaitsAndFollowsItsData(String mount) {
        VolumeSite site = afterMove(mount, true);
        assertWaits(site, "b");
        site.follow("To use the data on b");
        assertEquals("b", site.hosts("db1"));
    }

    @Test void slotThatHasNotMovedRunsWhileAnotherHostHasItsVolumeAndOneIsSilent() {
        VolumeSite site = withDatabase();
        site.createVolume("b", "rows", Map.of());
        site.silent.add(site.swarm.id("a"));
        site.setBack(site.leader.view, true);
        site.type("service update --force db1");
        assertEquals("c", site.hosts("db1"));
    }

    @Test void noteOfTheOldHomeIsEnoughAndTheOperatorMayChooseItsFiles() {
        VolumeSite site = afterMove(WRITE, true, "b");
        assertWaits(site, "b");
        site.follow("To use the files on c");
        site.silent.clear();
        site.type("service update --force db1");
        assertEquals("c", site.hosts("db1"));
    }

    @Test void readerWaitsWithTheSlotWhileOnlyTheOldCopyIsKnown() {
        VolumeSite site = afterMove(WRITE, true, "b");
        site.pass(5);
        site.create("web", WRITE + ",ro");
        assertEquals("", site.hosts("web"));
        assertTrue(site.problems().toString().contains("It follows when db1.1 has a new home"));
    }

    @Test void commandDoesNotRunOnTheOldCopy() {
        VolumeSite site = afterMove(WRITE, true);
        site.pass(5);
        String refusal = site.attempt("service run db1 dump");
        assertTrue(refusal.startsWith("125 ") && refusal.contains("its data is old"), refusal);
    }

    @Test void noteOfTheNewHomeIsEnoughAfterARestore() {
        assertWaits(afterMove(WRITE, true, "c"), "b");
    }

    @Test void withoutARestoreANodeHoldsOnlyItsOwnTasks() {
        VolumeSite site = afterMove(WRITE, false, "c");
        site.pass(300);
        assertEquals("c", site.hosts("db1"));
        site.silent.clear();
        assertWaits(site, "b");
    }

    @Test void hostThatJoinsAsANewNodeBringsItsNotesWhileItsFormerNodeSeemsReady() {
        VolumeSite site = withDatabase();
        site.type("service move db1.1 b");
        site.silent.add(site.swarm.id("c"));
        site.join("again", "c");
        site.giveEngine("c", "again");
        site.pass(5);
        assertTrue(new DataHomes(site.leader.view).isOld(site.swarm.id("again"), "rows"));
    }

    @Test void nodesOnOneEngineDoNotDeleteEachOthersNotes() {
        VolumeSite site = withDatabase();
        List.of("a", "b").forEach(host -> site.giveEngine("c", host));
        site.type("service move --no-copy db1.1 b");
        long index = site.leader.view.index();
        site.pass(10);
        assertEquals(index, site.leader.view.index());
        assertEquals(4, site.notes("c").size());
        assertEquals("b", site.hosts("db1"));
    }

    @Test void slotThatHasComeBackRuns() {
        VolumeSite site = withDatabase();
        View backup = site.leader.view;
        site.type("service move db1.1 b");
        site.removeVolume("c", "rows");
        site.type("service move db1.1 c");
        site.setBack(backup, true);
        site.pass(60);
        assertEquals("c", site.hosts("db1"));
    }

    @Test void replicaThatHasStayedRuns() {
        VolumeSite site = withDatabase();
        site.type("service scale db1=2");
        View backup = site.leader.view;
        site.type("service move db1.1 b");
        site.setBack(backup, true);
        site.pass(60);
        assertEquals("a", site.hosts("db1"));
    }

    @Test void moveIsNoticedAfterTheServiceGotAnotherName() {
        VolumeSite site = withDatabase();
        View backup = site.leader.view;
        site.type("service move db1.1 b");
        site.type("service rm db1");
        site.create("pg", WRITE);
        site.setBack(backup, true);
        assertWaits(site, "b");
    }

    @Test void notesOutliveAPruneAndEndWithTheirRecords() {
        VolumeSite site = withDatabase();
        site.type("service move db1.1 b");
        List<String> notes = site.notes("c");
        assertTrue(notes.getFirst().startsWith("swarm.left.db1.1.b."), notes.toString());
        notes.forEach(note -> site.removeVolume("c", note));
        site.removeVolume("c", "rows");
        site.type("service rm db1");
        assertEquals(notes, site.notes("c"));
        site.removeVolume("b", "rows");
        site.pass(5);
        assertEquals("[][]", site.notes("b").toString() + site.notes("c"));
        assertEquals(List.of(), site.leader.view.volumeTable().all());
    }

    /// A slot that has returned while a manager ran 0.14.0 may still find that note at its home.
    @Test void noteOfAnEarlierReleaseHoldsATaskOnlyAfterARestore() {
        VolumeSite site = withDatabase();
        assertEquals(List.of(false), outdatedByEarlierNote(site));
        site.setBack(site.leader.view, true);
        site.type("service update --force db1");
        assertEquals(List.of(true), outdatedByEarlierNote(site));
    }

    private static List<Boolean> outdatedByEarlierNote(VolumeSite site) {
        return site.leader.view.tasks().stream().filter(Task::serves)
                .map(MoveNote.EARLIER::outdates).toList();
    }

    @ParameterizedTest @ValueSource(booleans = {true, false})
    void copyThatAnEarlierReleaseHasMarkedGetsANoteAndStopsNoTask(boolean homeIsMarkedToo) {
        VolumeSite site = withDatabase();
        site.createVolume("b", "rows", Map.of());
        site.pass(2);
        Task running = site.leader.view.tasks().getFirst();
        for (Volume old : site.leader.view.volumeTable().all()) {
            site.leader.write(new Change.Update(new Volume(old.node(), old.name(), old.version(),
                    old.createdAt(), old.driver(),
                    homeIsMarkedToo || old.node().equals(site.swarm.id("b")), false, 0,
                    Optional.empty())));
        }
        site.leader.elect();
        site.pass(60);
        assertEquals(1, site.notes("b").size());
        assertTrue(site.leader.current(running).serves());
        site.type("service rm db1");
        site.create("pg", WRITE);
        assertEquals("c", site.hosts("pg"));
    }
}

package swarm.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import swarm.core.model.MountTable.Entry;
import swarm.core.model.MountTable.State;
import swarm.core.model.Node;
import swarm.core.model.Task;
import swarm.core.model.TaskState;

/// A task that writes to a network file system moves, but only to a host that has mounted it. Host
/// a wins every tie.
final class SharesTest {
    private static final String PATH = "--mount type=bind,src=/mnt/nas/app,dst=/d";
    private static final String VOLUME = "--mount src=rows,dst=/d,volume-opt=type=none,"
            + "volume-opt=o=bind,volume-opt=device=/mnt/nas/app";
    private static final String NFS = "src=rows,dst=/d,volume-opt=type=nfs,volume-opt=device=:/x";
    private static final Map<String, Entry> NAS = nas(State.MOUNTED, "/files");
    private static final Map<String, Entry> IDLE = nas(State.AUTOMOUNT, "");

    private final VolumeSite site = new VolumeSite();

    private static Map<String, Entry> nas(State state, String export) {
        return Map.of("/mnt/nas", new Entry(state, export, ""));
    }

    private static Map<String, Entry> server(String address) {
        return Map.of("/mnt/nas", new Entry(State.MOUNTED, "/files", address));
    }

    private void assertAfterDrainOf(String host, String expected) {
        site.type("node update --availability drain " + host);
        assertEquals(expected, site.hosts("app"));
    }

    private void crash() {
        site.leader.view.tasks().stream().filter(Task::serves)
                .forEach(task -> site.leader.report(task, TaskState.FAILED));
        site.pass(20);
    }

    @ParameterizedTest @ValueSource(strings = {PATH, VOLUME})
    void taskMovesAmongTheHostsWithItsShare(String mount) {
        List.of("b", "c").forEach(host -> site.mount(host, NAS));
        site.create("app", mount);
        assertEquals("b", site.hosts("app"));
        assertFalse(site.type("status").contains("tied"));
        assertAfterDrainOf("b", "c");
        assertEquals(List.of(), site.problems());
        site.type("node update --availability active b");
        site.leader.openTunnels();
        site.leader.setStatus(site.swarm.id("c"), Node.State.DOWN);
        site.pass(35);
        assertTrue(site.hosts("app").contains("b"));
    }

    @Test void mountThatHasFailedOnEveryHostIsAwaited() {
        site.mount("a", NAS);
        site.create("app", PATH);
        site.mount("a", Map.of());
        crash();
        assertEquals("", site.hosts("app"));
        assertTrue(site.type("service ps --no-trunc app").contains("not mounted on 3 nodes"));
        site.mount("c", NAS);
        site.pass(5);
        assertEquals("c", site.hosts("app"));
    }

    @Test void waitForAShareThatIsGoneForGoodNamesTheWayOut() {
        site.mount("a", NAS);
        site.create("app", PATH);
        site.mount("a", Map.of());
        crash();
        assertTrue(site.problems().getFirst().contains("file system of /mnt/nas/app"));
        site.follow("If the files are local");
        assertEquals("a", site.hosts("app"));
    }

    @Test void shareThatNoSlotUsesIsForgotten() {
        site.mount("a", NAS);
        site.create("old", PATH);
        site.type("service rm old");
        site.mount("a", Map.of());
        site.create("app", PATH);
        assertEquals("a", site.hosts("app"));
    }

    @Test void shareIsForgottenIfTheSamePathIsLocalAtAnotherHome() {
        site.createOn("b", "app", PATH);
        site.mount("a", NAS);
        site.mount("a", Map.of());
        site.create("other", "--constraint node.hostname==a " + PATH.replace("app", "other"));
        assertEquals("a", site.hosts("other"));
    }

    @Test void serviceWithoutTasksKeepsItsShareThroughFurtherReports() {
        site.mount("a", NAS);
        site.create("app", PATH);
        site.type("service scale -d app=0");
        site.mount("a", Map.of());
        site.mount("a", Map.of());
        site.type("service scale -d app=1");
        assertEquals("", site.hosts("app"));
    }

    @Test void diskBelowAMissingShareStaysLocal() {
        site.mount("a", Map.of("/mnt", new Entry(State.MOUNTED), "/mnt/disk",
                new Entry(State.LOCAL)));
        site.create("app", PATH);
        site.createOn("a", "db", "--mount type=bind,src=/mnt/disk,dst=/d");
        site.mount("a", Map.of());
        site.mount("a", Map.of());
        crash();
        assertEquals("", site.hosts("app"));
        assertEquals("a", site.hosts("db"));
    }

    @Test void sameExportOfAnotherServerIsNotTheShare() {
        site.mount("a", server("10.0.0.8"));
        site.mount("b", server("10.0.0.9"));
        site.mount("c", server("10.0.0.8"));
        site.create("app", PATH);
        assertAfterDrainOf("a", "c");
        assertAfterDrainOf("c", "");
        site.follow("If the nodes reach");
        assertEquals("b", site.hosts("app"));
    }

    /// Version 0.14 reports no server.
    @Test void unknownServerMayBeAny() {
        site.mount("a", server("10.0.0.8"));
        site.mount("b", NAS);
        site.mount("c", server("10.0.0.8"));
        site.create("app", PATH);
        assertAfterDrainOf("a", "b");
        assertAfterDrainOf("b", "c");
    }

    @Test void onlyHostWithTheShareIsNamedBeforeItIsDrained() {
        site.mount("b", NAS);
        site.create("app", PATH);
        assertTrue(site.type("status").contains("tied to b"));
        assertTrue(site.type("node update --availability drain b").contains("app.1 stops until"));
        assertEquals("", site.hosts("app"));
    }

    @Test void otherExportAtTheSamePathIsNotTheShare() {
        site.mount("a", nas(State.MOUNTED, "/hosts/a"));
        site.mount("b", nas(State.MOUNTED, "/hosts/b"));
        site.mount("c", Map.of("/mnt", new Entry(State.MOUNTED, "/hosts", ""),
                "/mnt/nas/app", new Entry(State.MOUNTED, "hosts/a/app/", "")));
        site.create("app", PATH);
        assertAfterDrainOf("a", "c");
    }

    @Test void idleAutomountIsAShare() {
        List.of("b", "c").forEach(host -> site.mount(host, IDLE));
        site.create("app", PATH);
        assertAfterDrainOf("b", "c");
    }

    @Test void automountOfALocalDiskStaysLocalWhileItIsIdle() {
        List.of("a", "b").forEach(host -> site.mount(host, IDLE));
        site.create("app", PATH);
        site.mount("a", nas(State.LOCAL, ""));
        site.mount("a", IDLE);
        assertAfterDrainOf("a", "");
    }

    @Test void pathThatIsLocalAtItsHomeStaysThere() {
        site.create("app", PATH);
        List.of("b", "c").forEach(host -> site.mount(host, NAS));
        assertAfterDrainOf("a", "");
        site.type("service move app.1 c");
        assertEquals("c", site.hosts("app"));
    }

    @Test void localVolumeBesideAShareKeepsTheTask() {
        List.of("a", "b").forEach(host -> site.mount(host, NAS));
        site.create("app", PATH + " --mount src=own,dst=/o");
        assertAfterDrainOf("a", "");
    }

    @Test void labelOverrulesTheReports() {
        site.mount("c", NAS);
        site.create("app", "-l swarm.data=shared " + PATH);
        assertEquals("a", site.hosts("app"));
    }

    @Test void versionThatAsksForAShareIsRejectedWhereItsVolumeIsLocal() {
        site.createOn("c", "app", "--mount src=rows,dst=/d");
        Task first = site.leader.view.tasks().getFirst();
        site.type("service update -d --mount-add " + NFS + " app");
        assertTrue(site.leader.current(first).serves());
        assertTrue(site.type("service ps --no-trunc app").contains("volume rows on c is local"));

        site.type("service rm app");
        site.removeVolume("c", "rows");
        site.pass(2);
        site.create("app", "--constraint node.hostname==c --mount " + NFS);
        assertEquals("c", site.hosts("app"));
    }

    /// Version 0.13 has started such tasks, and their data is in the local volume.
    @Test void volumeThatTheUserHasRemovedIsMadeAgain() {
        site.createOn("c", "app", "--mount src=rows,dst=/d");
        site.type("service scale -d app=0");
        site.removeVolume("c", "rows");
        site.type("service scale -d app=1");
        assertEquals("c", site.hosts("app"));
    }
}

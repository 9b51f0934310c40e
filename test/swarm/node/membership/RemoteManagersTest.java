package swarm.node.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import sim.SimDisk;
import swarm.core.protocol.ManagerAddress;
import swarm.io.disk.StateFiles;
import swarm.runtime.EventLog;

/// A manager gets the list from its store and from its session, in different orders. A save would
/// stop its raft for two syncs after each election.
class RemoteManagersTest {
    @Test void onlyOtherManagersAreSavedAndNotAnotherOrder() throws IOException {
        SimDisk disk = new SimDisk(1);
        List<ManagerAddress> both = List.of(new ManagerAddress(2, "b"), new ManagerAddress(1, "a"));
        try (EventLog log = new EventLog(System.err, false, _ -> { })) {
            RemoteManagers managers = RemoteManagers.open(new StateFiles(disk), log);
            managers.replace(both);
            disk.slowSync(1);
            managers.replaceAddresses(List.of("a", "b"));
            managers.replace(both);
            assertEquals(0, disk.tookMs());
            managers.replaceAddresses(List.of("a"));
            assertEquals(List.of("a"), RemoteManagers.open(new StateFiles(disk), log).addresses());
        }
    }

    @Test void addressOfAJoinStaysUntilTheRecordedOnesChange() throws IOException {
        StateFiles files = new StateFiles(new SimDisk(1));
        try (EventLog log = new EventLog(System.err, false, _ -> { })) {
            RemoteManagers managers = RemoteManagers.open(files, log);
            managers.replace(List.of(new ManagerAddress(1, "dead")));
            managers.addReached("typed");
            managers.replaceAddresses(List.of("dead"));
            assertEquals(List.of("dead", "typed"), RemoteManagers.open(files, log).addresses());
            assertEquals(List.of("dead"), managers.recorded());
            managers.replaceAddresses(List.of("new"));
            assertEquals(List.of("new"), managers.addresses());
        }
    }
}

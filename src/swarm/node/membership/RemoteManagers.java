package swarm.node.membership;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import swarm.core.protocol.ManagerAddress;
import swarm.core.raft.MemberId;
import swarm.io.disk.StateDir;
import swarm.io.disk.StateFiles;
import swarm.json.JsonView;
import swarm.json.RecordCodec;
import swarm.runtime.EventLog;
import swarm.runtime.RetriedWrite;

/// The managers' addresses that this node last received. They are kept across restarts, so that a
/// worker can reconnect, and managers that all restart find each other before one of them leads.
public final class RemoteManagers {
    private final StateFiles files;
    private final RetriedWrite file;
    /// The content of the file; replaced as a whole.
    private volatile List<ManagerAddress> managers;

    private record FileContent(List<ManagerAddress> managers) { }

    private RemoteManagers(StateFiles files, EventLog log, List<ManagerAddress> managers) {
        this.files = files;
        this.file = new RetriedWrite("the managers' addresses cannot be saved", log);
        this.managers = managers;
    }

    /// Reads the list from the state directory; it is empty if there is no file.
    public static RemoteManagers open(StateFiles files, EventLog log) throws IOException {
        return new RemoteManagers(files, log, NodeState.read(files, StateDir.MANAGERS,
                bytes -> RecordCodec.fromBytes(FileContent.class, bytes))
                .map(FileContent::managers).orElse(List.of()));
    }

    /// Returns the address of a member of raft.
    public Optional<String> of(MemberId member) {
        return managers.stream().filter(manager -> manager.raftId() == member.number())
                .map(ManagerAddress::addr).findFirst();
    }

    public List<ManagerAddress> managers() {
        return managers;
    }

    public List<String> addresses() {
        return managers.stream().map(ManagerAddress::addr).toList();
    }

    /// Replaces the list. Raft ids are kept for known addresses, and are 0 for new ones.
    public void replaceAddresses(List<String> addrs) {
        replace(addrs.stream().map(addr -> managers.stream()
                .filter(managerAddress -> managerAddress.addr().equals(addr)).findFirst()
                .orElse(new ManagerAddress(0, addr))).toList());
    }

    /// Replaces the list. An empty list is ignored, because no manager would be left to ask. A mere
    /// change of order is not saved: the store and the session differ in that.
    public synchronized void replace(List<ManagerAddress> now) {
        if (now.isEmpty()) {
            return;
        }
        boolean same = now.containsAll(managers) && managers.containsAll(now);
        managers = List.copyOf(now);
        if (!same) {
            file.run(() -> files.replace(StateDir.MANAGERS, bytes(managers)));
        }
    }

    /// Returns the content of the file for these managers.
    public static byte[] bytes(List<ManagerAddress> managers) {
        return RecordCodec.toBytes(new FileContent(managers), JsonView.LOG);
    }

    /// Saves the list if that was not possible before.
    public void save() {
        file.retry();
    }
}

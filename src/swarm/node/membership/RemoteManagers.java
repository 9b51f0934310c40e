package swarm.node.membership;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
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
///
/// The list may end with the address at which a `join` has reached the leader, whose recorded
/// address may be dead. That one stays until the recorded addresses change.
public final class RemoteManagers {
    /// The raft id of the address of a `join`.
    private static final long REACHED = -1;

    private final StateFiles files;
    private final RetriedWrite file;
    /// The content of the file; replaced as a whole.
    private volatile List<ManagerAddress> managers;

    private record FileContent(List<ManagerAddress> managers) {
        boolean isComplete() {
            return !managers.isEmpty() && managers.stream().noneMatch(its -> its.addr().isEmpty());
        }
    }

    private RemoteManagers(StateFiles files, EventLog log, List<ManagerAddress> managers) {
        this.files = files;
        this.file = new RetriedWrite("the managers' addresses cannot be saved", log);
        this.managers = managers;
    }

    /// Reads the list from the state directory; it is empty if there is no file.
    public static RemoteManagers open(StateFiles files, EventLog log) throws IOException {
        return new RemoteManagers(files, log, NodeFiles.readRecord(files, StateDir.MANAGERS,
                FileContent.class, FileContent::isComplete, log::info)
                .map(FileContent::managers).orElse(List.of()));
    }

    /// Returns the address of a member of raft.
    public Optional<String> of(MemberId member) {
        return managers.stream().filter(manager -> manager.raftId() == member.number())
                .map(ManagerAddress::addr).findFirst();
    }

    /// Returns the managers as the swarm has recorded them.
    public List<ManagerAddress> managers() {
        return managers.stream().filter(manager -> manager.raftId() != REACHED).toList();
    }

    public List<String> recorded() {
        return managers().stream().map(ManagerAddress::addr).toList();
    }

    /// Returns all addresses at which a manager may answer.
    public List<String> addresses() {
        return managers.stream().map(ManagerAddress::addr).toList();
    }

    /// Keeps the address at which a `join` has reached the leader.
    public synchronized void addReached(String addr) {
        if (!addresses().contains(addr)) {
            set(Stream.concat(managers().stream(), Stream.of(new ManagerAddress(REACHED, addr)))
                    .toList());
        }
    }

    /// Replaces the list. Raft ids are kept for known addresses, and are 0 for new ones. An address
    /// occurs twice while two managers exchange theirs.
    public synchronized void replaceAddresses(List<String> addrs) {
        List<ManagerAddress> now = new ArrayList<>();
        for (String addr : addrs) {
            now.add(managers().stream()
                    .filter(known -> known.addr().equals(addr) && !now.contains(known)).findFirst()
                    .orElse(new ManagerAddress(0, addr)));
        }
        replace(now);
    }

    /// Replaces the list. An empty list is ignored, because no manager would be left to ask. So is
    /// a mere change of order: the store and the session differ in that.
    public synchronized void replace(List<ManagerAddress> now) {
        List<ManagerAddress> before = managers();
        if (!now.isEmpty() && !(now.containsAll(before) && before.containsAll(now))) {
            set(now);
        }
    }

    private void set(List<ManagerAddress> now) {
        managers = List.copyOf(now);
        file.run(() -> files.replace(StateDir.MANAGERS, bytes(managers)));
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

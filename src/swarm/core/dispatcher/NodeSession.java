package swarm.core.dispatcher;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import swarm.core.model.Cluster;
import swarm.core.model.Dependency;
import swarm.core.model.Fence;
import swarm.core.model.FileReference;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.NodeProblems;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskState;
import swarm.core.protocol.AgentMessage;
import swarm.core.protocol.DependencyUse;
import swarm.core.routes.RoutePublisher;
import swarm.core.routes.SessionRoutes;
import swarm.core.slots.Fences;
import swarm.core.slots.Shares;
import swarm.core.store.View;
import swarm.core.volumes.NodeNotes;
import swarm.runtime.Invariant;

/// The session of one agent: the node's description, the assignments sent, and the statuses that
/// wait to be committed. The first assignments are complete, later ones are numbered differences.
/// If the agent misses one, it requests all of them again.
final class NodeSession {
    /// Maximum number of unacknowledged assignment messages. Further changes wait and
    /// are sent as one message.
    private static final int WINDOW = 16;

    /// If assignments are unacknowledged for this long, or for this many heartbeat periods if that
    /// is longer, they are considered lost, and all are sent again.
    private static final long LOST_MS = 5_000;
    private static final int LOST_PERIODS = 5;

    private final String id;
    private final AgentId agent;
    private final NodeId node;

    /// The address of the agent's last message, and whether that link is still open.
    private String addr;
    private boolean linked = true;

    /// The last description of the machine, and whether it has to be written to the store.
    private Node.Description description;
    private boolean untold = true;

    /// The notes that were last sent, and whether they may have changed since.
    private AgentMessage.KeepNotes notes = AgentMessage.KeepNotes.NONE;
    private boolean notesDue = true;
    /// The same for the fences. Empty if it is unknown which the agent has.
    private Optional<List<Fence>> fences = Optional.empty();
    private boolean fencesDue = true;

    /// Whether the node was lost repeatedly and must stay connected for longer. Until then it keeps
    /// its tasks but gets no new ones.
    private boolean suppressed;

    /// Whether the session was granted. It is, once the committed node record matches it.
    private boolean granted;

    /// Whether the agent has to be sent its node's role and the managers' addresses.
    private boolean membershipDue = true;

    /// The root certificate and signer last sent to the agent.
    private Optional<AgentMessage.RootCertificate> trust = Optional.empty();

    /// Statuses received but not yet turned into changes. Only the newest batch counts.
    private Optional<AgentMessage.UpdateTaskStatus> received = Optional.empty();

    /// Statuses turned into changes but not yet committed.
    private Optional<AgentMessage.UpdateTaskStatus> proposed = Optional.empty();

    /// The number of the last assignments sent, the number last acknowledged, and when the agent
    /// last made progress, in monotonic ms.
    private long sent;
    private long acknowledged;
    private long movedAt;

    /// Whether all assignments have to be sent. Otherwise, the tasks that
    /// changed since the last message.
    private boolean fullDue = true;
    private final SortedSet<TaskId> changed = new TreeSet<>();

    final SessionRoutes routes;

    /// The ids of secrets and configs that the agent has, and of those that it still needs.
    private final SortedSet<String> given = new TreeSet<>();
    private final SortedSet<String> needed = new TreeSet<>();

    /// The files of the tasks that were sent. Replaced with each full set.
    private DependencyUse use = new DependencyUse();

    NodeSession(String id, AgentId agent, String addr, AgentMessage.Register register,
            RoutePublisher publisher) {
        this.id = id;
        this.agent = agent;
        this.node = agent.node();
        this.addr = addr;
        this.description = register.description();
        this.routes = new SessionRoutes(publisher, id, node);
    }

    String id() {
        return id;
    }

    AgentId agent() {
        return agent;
    }

    String addr() {
        return addr;
    }

    Node.Description description() {
        return description;
    }

    /// Returns whether an agent other than `other` is connected as this node. If so, `other` is
    /// refused.
    boolean isUsedByOtherThan(AgentId other) {
        return linked && !agent.equals(other);
    }

    void linkClosed() {
        linked = false;
    }

    void spokeFrom(String from) {
        linked = true;
        untold |= !addr.equals(from);
        addr = from;
    }

    /// Stores a new description. If the node reports another root certificate than the one last
    /// sent, it is sent again: the node may have read an outdated root from its own store.
    void describes(Node.Description now) {
        description = now;
        untold = true;
        trust = trust.filter(told -> told.root().equals(now.tlsInfo().trustRoot()));
    }

    void suppress(boolean now) {
        untold |= suppressed != now;
        suppressed = now;
    }

    void reports(AgentMessage.UpdateTaskStatus updateTaskStatus) {
        received = Optional.of(updateTaskStatus);
    }

    void acknowledges(long number, long now) {
        if (number == 0) {
            fullDue = true;
            membershipDue = true;
            notes = AgentMessage.KeepNotes.NONE;
            notesDue = true;
            fences = Optional.empty();
            fencesDue = true;
            trust = Optional.empty();
        } else if (number > acknowledged) {
            acknowledged = number;
            movedAt = now;
        }
    }

    /// Returns the last round of withdrawn routes that does not wait for this node.
    long settledRound() {
        return granted && !fullDue ? routes.settledRound() : 0;
    }

    void changed(TaskId task) {
        changed.add(task);
    }

    /// The node's role or the managers' addresses have changed.
    void membershipChanged() {
        membershipDue = true;
    }

    boolean pending() {
        return untold || received.isPresent();
    }

    /// Returns whether there is nothing to send or to wait for until the next event.
    boolean idle() {
        return granted && !pending() && proposed.isEmpty() && sent == acknowledged && !fullDue
                && !membershipDue && changed.isEmpty() && needed.isEmpty();
    }

    /// Returns the node record with this session's data, if that changes it. Called once per
    /// change.
    Optional<Node> takeNode(Node stored, View view) {
        untold = false;
        Node.Description next = descriptionFor(stored, Shares.neededOn(stored, view));
        Node wanted = stored.withDescription(next)
                .withStatus(new Node.Status(state(),
                        NodeProblems.message(description, suppressed), addr));
        return wanted.equals(stored) ? Optional.empty() : Optional.of(wanted);
    }

    void notesChanged() {
        notesDue = true;
    }

    private Optional<AgentMessage.KeepNotes> takeNotes(View committed) {
        AgentMessage.KeepNotes before = notes;
        if (notesDue) {
            NodeNotes stored = new NodeNotes(node, committed);
            notes = new AgentMessage.KeepNotes(stored.wanted(), stored.obsolete());
            notesDue = false;
        }
        return Optional.of(notes).filter(_ -> !notes.equals(before));
    }

    void fencesChanged() {
        fencesDue = true;
    }

    private Optional<AgentMessage.SetFences> takeFences(View committed) {
        Optional<List<Fence>> before = fences;
        if (fencesDue) {
            fences = Optional.of(new Fences(committed).on(node));
            fencesDue = false;
        }
        return fences.filter(_ -> !fences.equals(before)).map(AgentMessage.SetFences::new);
    }

    /// Every session begins by catching up. That is not stored for a node that has stayed up, so a
    /// new leader or a restart of the daemon withdraws no task.
    private Node.Description descriptionFor(Node stored, Predicate<String> neededShares) {
        return description.orLastKnown(stored.description(), neededShares)
                .withCatchingUp(description.catchingUp() && !stored.hasReportedTasks());
    }

    private Node.State state() {
        return suppressed || description.stopping() ? Node.State.UNKNOWN : Node.State.READY;
    }

    /// Returns the statuses that have to be turned into changes now.
    Optional<AgentMessage.UpdateTaskStatus> takeStatuses() {
        Optional<AgentMessage.UpdateTaskStatus> taken = received;
        received = Optional.empty();
        proposed = taken.or(() -> proposed);
        return taken;
    }

    /// Returns the messages about the session that this committed view allows.
    List<AgentMessage.ToAgent> tell(View committed, SharedState shared) {
        List<AgentMessage.ToAgent> told = new ArrayList<>();
        if (!granted) {
            granted = committed.node(node).filter(this::matches).isPresent();
            if (!granted) {
                return told;
            }
            told.add(new AgentMessage.Session(id, node, shared.heartbeatMs()));
        }
        membership(committed, shared.managers()).ifPresent(told::add);
        Optional<AgentMessage.RootCertificate> due = shared.trust(node);
        if (!trust.equals(due)) {
            due.ifPresent(told::add);
        }
        trust = due;
        takeNotes(committed).ifPresent(told::add);
        takeFences(committed).ifPresent(told::add);
        if (proposed.isPresent() && stored(proposed.get(), committed)) {
            told.add(new AgentMessage.TaskStatusAck(id, proposed.get().number()));
            proposed = Optional.empty();
        }
        return told;
    }

    /// Returns the messages with routes, tasks and files, in this order. The routes must be those
    /// of the committed view. An agent that waits for a full set is sent nothing before it.
    List<AgentMessage.ToAgent> assign(View committed, FullSets fullSets, long periodMs, long now) {
        fullDue |= sent > acknowledged
                && now - movedAt >= Math.max(LOST_MS, LOST_PERIODS * periodMs);
        if (!granted || fullDue && !fullSets.admit()) {
            return List.of();
        }
        List<AgentMessage.ToAgent> told =
                new ArrayList<>(routes.messages(committed, description, fullDue));
        if (fullDue) {
            List<Task> tasks = committed.tasksOn(node);
            fullSets.onSent(node, tasks.size(),
                    told.stream().mapToInt(SessionRoutes::size).sum(), now);
            told.add(fullSet(tasks.stream().filter(NodeSession::assigned).toList(), now));
        } else if (!changed.isEmpty() && sent - acknowledged < WINDOW) {
            told.add(changes(committed, now));
        }
        files(committed, now, told);
        checkWindow();
        return told;
    }

    /// `acknowledged` is the agent's number, so it is not certain to be at most `sent`.
    private void checkWindow() {
        long open = sent - acknowledged;
        Invariant.check(open <= WINDOW,
                "assignments stay within the window: node {}, sent {}, acknowledged {}",
                node, sent, acknowledged);
        Invariant.check(open == WINDOW || changed.isEmpty() && needed.isEmpty(),
                "only a full window delays assignments: node {}, {} tasks, {} files",
                node, changed.size(), needed.size());
    }

    /// The data that is the same for all agents: the managers' addresses, the heartbeat period, the
    /// root certificate, the nodes that should renew their certificates, and the key that signs.
    record SharedState(List<String> managers, long heartbeatMs, Optional<Cluster> cluster,
            List<NodeId> renewing) {
        Optional<AgentMessage.RootCertificate> trust(NodeId node) {
            return cluster.map(found -> new AgentMessage.RootCertificate(
                    found.tlsInfo().trustRoot(), renewing.contains(node) ? nextKey(found) : ""));
        }

        private static String nextKey(Cluster cluster) {
            return cluster.signer().next().map(next -> next.tlsInfo().certIssuerPublicKey())
                    .orElse("");
        }
    }

    /// Returns whether the scheduler has assigned the task to a node.
    static boolean assigned(Task task) {
        return task.nodeId().isPresent() && !task.state().before(TaskState.ASSIGNED);
    }

    /// Any stored share matches, because services may have changed since the record was written.
    private boolean matches(Node stored) {
        return stored.status().state() == state() && stored.status().addr().equals(addr)
                && stored.description().equals(descriptionFor(stored, _ -> true));
    }

    private boolean stored(AgentMessage.UpdateTaskStatus updateTaskStatus, View committed) {
        return updateTaskStatus.reports().stream().noneMatch(report -> committed.task(report.task())
                .filter(task -> StatusUpdates.isNewer(node, task, report)).isPresent());
    }

    private Optional<AgentMessage.ToAgent> membership(View committed, List<String> managers) {
        if (!membershipDue) {
            return Optional.empty();
        }
        membershipDue = false;
        return committed.node(node).map(stored ->
                new AgentMessage.RoleAndManagers(id, stored.spec().role(), managers));
    }

    /// Finds the secrets and configs that the node's tasks need and the agent lacks, after it has
    /// received these tasks and dropped what no task needs.
    private void need(List<Task> tasks, List<TaskId> gone) {
        tasks.forEach(use::put);
        gone.forEach(use::remove);
        for (String file : use.takeUnused()) {
            given.remove(file);
            needed.remove(file);
        }
        tasks.stream().flatMap(task -> task.files().stream()).map(FileReference::id)
                .filter(file -> !given.contains(file)).forEach(needed::add);
    }

    /// Sends each file in its own message, because it may be large.
    private void files(View committed, long now, List<AgentMessage.ToAgent> told) {
        while (!needed.isEmpty() && sent - acknowledged < WINDOW) {
            String file = needed.removeFirst();
            given.add(file);
            told.add(new AgentMessage.AssignDependency(id, next(now), committed.dependency(file)
                    .orElseGet(() -> Dependency.removed(file))));
        }
    }

    /// Returns the number of the next message.
    private long next(long now) {
        movedAt = sent == acknowledged ? now : movedAt;
        return ++sent;
    }

    private AgentMessage.AssignAll fullSet(List<Task> tasks, long now) {
        fullDue = false;
        changed.clear();
        given.clear();
        needed.clear();
        use = new DependencyUse();
        need(tasks, List.of());
        acknowledged = sent++;
        movedAt = now;
        return new AgentMessage.AssignAll(id, sent, tasks);
    }

    private AgentMessage.AssignChanges changes(View committed, long now) {
        List<Task> tasks = new ArrayList<>();
        List<TaskId> gone = new ArrayList<>();
        for (TaskId task : changed) {
            committed.task(task).filter(NodeSession::assigned)
                    .ifPresentOrElse(tasks::add, () -> gone.add(task));
        }
        changed.clear();
        need(tasks, gone);
        return new AgentMessage.AssignChanges(id, next(now), tasks, gone);
    }
}

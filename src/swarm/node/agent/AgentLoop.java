package swarm.node.agent;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import swarm.core.agent.Agent;
import swarm.core.agent.AgentEvent;
import swarm.core.agent.AgentInput;
import swarm.core.agent.AgentLog;
import swarm.core.agent.AgentOutput;
import swarm.core.agent.SaveQueue;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.model.NodeProblems;
import swarm.core.model.Problem;
import swarm.core.protocol.RpcRequest;
import swarm.core.routes.RouteOutput;
import swarm.io.disk.StateDir;
import swarm.io.disk.SyncTimes;
import swarm.io.engine.Engine;
import swarm.io.transport.ManagerLink;
import swarm.net.kernel.Prober;
import swarm.node.membership.LocalNode;
import swarm.node.membership.NodeContext;
import swarm.runtime.Deadline;
import swarm.runtime.Mailbox;
import swarm.runtime.RetriedWrite;
import swarm.runtime.Time;

/// The thread that owns an agent. Calls to the engine run on virtual threads, as many at once as
/// the agent requests, and their results return as inputs. A call that waits for the engine holds
/// no thread of the system, and one that reads a user's path has `BlockingCalls` do that.
///
/// Another thread writes the saves of a [SaveQueue]. If the disk is full the agent continues
/// without saving, because the managers have the tasks too. It saves them once there is room.
public final class AgentLoop implements AutoCloseable {
    /// How long a stop waits for the managers. It must not delay the shutdown of a host.
    private static final long ANNOUNCE_MS = 3_000;
    /// The time for a first session: a cold JVM, and the election after a start of all managers.
    private static final long FIRST_SESSION_MS = 20_000;

    private final Mailbox<AgentInput> mailbox;
    private final Agent agent;
    private final NodeContext host;
    private final Context node;
    private final Thread thread;
    /// The stream of engine events; open from `start` to `close`.
    private Optional<Engine.Watch> watch = Optional.empty();
    private final RetriedWrite file;
    private final LocalNode self;
    private final SaveQueue outputs = new SaveQueue(this::write, this::perform);
    private final ExecutorService disk =
            Executors.newSingleThreadExecutor(Thread.ofPlatform().name("agent-disk").factory());
    /// The last retry of the saves that have failed. Used by the agent's thread, like `slowDisk`.
    private Future<?> retry = CompletableFuture.completedFuture("");
    /// The problem of the disk that the agent was given last; empty for none.
    private Problem slowDisk = Problem.Kind.SLOW_DISK.of("");
    /// Whether the agent was last given the problem of a blocked log.
    private boolean logBlocked;
    private final CountDownLatch readyToStop = new CountDownLatch(1);
    private final AgentLog lines;

    /// Whether the agent has a session with a manager, as of its last event.
    private volatile boolean inSession;
    /// Why the managers refuse this node, as of the agent's last step; empty if they do not.
    private volatile Optional<Problem> refusal = Optional.empty();
    /// The node's problems, and whether the engine has yet to answer, as of the agent's last step.
    private volatile List<Problem> current = List.of();
    private volatile boolean awaitsEngine = true;
    /// When the first session is overdue, in monotonic ms; MIN_VALUE once it is granted.
    private volatile long firstSessionAt = Deadline.NEVER;

    /// The parts of the node that perform the agent's outputs. `toLeader` sends a request and
    /// waits. `onRefused` is called when the managers refuse the node for good.
    public record Context(ManagerLink link, NodeTraffic traffic, Consumer<RpcRequest> toLeader,
            Consumer<AgentOutput.RoleAndManagers> onRoleAndManagers, Runnable onRefused) { }

    public AgentLoop(Agent agent, Mailbox<AgentInput> mailbox, LocalNode self, Context node,
            AgentLog lines) {
        this.agent = agent;
        this.mailbox = mailbox;
        this.host = self.host;
        this.self = self;
        this.node = node;
        this.file = new RetriedWrite("this node's tasks cannot be saved", host.log());
        this.lines = lines;
        this.thread = Thread.ofPlatform().name("agent").unstarted(this::run);
    }

    public void start() {
        firstSessionAt = Time.now() + FIRST_SESSION_MS;
        self.savedTimeouts.ifPresent(saved -> mailbox.put(new AgentInput.TimeoutsRestored(saved)));
        reportDataPath();
        node.traffic().restore().ifPresent(
                routes -> mailbox.put(new AgentInput.RoutesRestored(routes)));
        mailbox.put(new AgentInput.Tick());
        watch = Optional.of(host.engine().watch(event -> {
            node.traffic().overlay.onEngineChange();
            mailbox.put(new AgentInput.FromEngine(event));
        }));
        thread.start();
    }

    /// Tells the agent the host's addresses and MTU.
    public void reportDataPath() {
        node.traffic().dataPath().ifPresent(
                path -> mailbox.put(new AgentInput.DataPathRead(path)));
    }

    public boolean inSession() {
        return inSession;
    }

    public Optional<Problem> refusal() {
        return refusal;
    }

    public List<Problem> current() {
        return current;
    }

    public boolean awaitsEngine() {
        return awaitsEngine;
    }

    /// Whether the agent has had no session yet, and that is still normal.
    public boolean awaitsFirstSession() {
        return Time.now() < firstSessionAt;
    }

    /// Asks the managers to leave this node its tasks while the daemon restarts, and waits until
    /// they have stored that.
    public void announceStop() {
        mailbox.put(new AgentInput.AnnounceStop());
        try {
            if (!readyToStop.await(ANNOUNCE_MS, TimeUnit.MILLISECONDS)) {
                host.log().warn("no manager has confirmed the stop; the tasks may be replaced");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Stops the thread. Containers keep running. The engine stays open for the next membership.
    @Override public void close() {
        mailbox.close();
        watch.ifPresent(Engine.Watch::close);
        Time.awaitEnd(thread);
        disk.close();
    }

    private void run() {
        try {
            while (mailbox.open()) {
                mailbox.take(agent.deadline()).forEach(this::step);
                if (agent.deadline() <= Time.now()) {
                    step(new AgentInput.Tick());
                }
                checkDisk();
                checkLog();
                current = agent.problems(Time.now());
                refusal = agent.refusal();
                awaitsEngine = agent.awaitsEngine();
                if (inSession) {
                    firstSessionAt = Long.MIN_VALUE;
                    self.setAgentTimeouts(agent.timeouts());
                }
            }
        } catch (Error | RuntimeException e) {
            fail(e);
        }
    }

    private void fail(Throwable bug) {
        mailbox.close();
        host.fail().accept(bug);
    }

    private void step(AgentInput input) {
        if (input instanceof AgentInput.Saved) {
            outputs.onSaved();
        }
        outputs.addAll(agent.step(Time.now(), Time.wall(), input));
    }

    private void write(List<AgentOutput> saves) {
        disk.execute(() -> {
            try {
                saves.forEach(this::perform);
                mailbox.put(new AgentInput.Saved());
            } catch (Error | RuntimeException e) {
                fail(e);
            }
        });
    }

    /// Repeats the saves that have failed, and reports a slow disk.
    private void checkDisk() {
        List<RetriedWrite> files = List.of(file, self.timeoutsFile, node.traffic().numbers);
        if (retry.isDone() && files.stream().anyMatch(RetriedWrite::pending)) {
            retry = disk.submit(() -> files.forEach(RetriedWrite::retry));
        }
        SyncTimes syncs = host.dir().syncTimes();
        Problem found = NodeProblems.slowDisk(syncs.medianMs(Time.now()),
                syncs.waitingMs(Time.now()), self.timeouts());
        if (!found.equals(slowDisk)) {
            slowDisk = found;
            step(new AgentInput.ProblemChanged(found));
        }
    }

    private void checkLog() {
        if (host.log().isBlocked() != logBlocked) {
            logBlocked = !logBlocked;
            step(new AgentInput.ProblemChanged(Problem.Kind.OTHER
                    .of(logBlocked ? "the reader of its daemon's log takes no lines." : "")
                    .withRemedy("Check the journal, or whatever reads the daemon's standard error; "
                            + "lines are lost once the queue is full.")));
        }
    }

    private void perform(AgentOutput output) {
        switch (output) {
            case AgentOutput.ToManager said -> node.link().send(said.message());
            case AgentOutput.Call call -> Thread.ofVirtual().name("engine-" + call.callId())
                    .start(() -> perform(call));
            case AgentOutput.Save save ->
                file.run(() -> host.files().replace(StateDir.AGENT, save.state()));
            case AgentOutput.SaveTimeouts save -> self.save(save.timeouts());
            case AgentOutput.Redial redial -> node.link().redial(redial.to());
            case AgentOutput.OpenStandbyLinks _ -> node.link().openStandbyLinks();
            case AgentOutput.RoleAndManagers roleAndManagers ->
                node.onRoleAndManagers().accept(roleAndManagers);
            case AgentOutput.Traffic(RouteOutput traffic) -> perform(traffic);
            case AgentOutput.ReleaseAddresses(List<String> ids) -> Thread.ofVirtual()
                    .name("release-addresses")
                    .start(() -> node.toLeader().accept(new RpcRequest.DetachContainers(ids, "")));
            case AgentOutput.ReportAttached(var statuses) -> Thread.ofVirtual()
                    .name("report-attached")
                    .start(() -> node.toLeader().accept(new RpcRequest.UpdateContainers(statuses)));
            case AgentOutput.Event event -> {
                onEvent(event.event());
                lines.of(event.event()).ifPresent(host.log()::event);
            }
        }
    }

    private void onEvent(AgentEvent event) {
        switch (event) {
            case AgentEvent.SessionGranted _, AgentEvent.ManagersBack _ -> inSession = true;
            case AgentEvent.ManagersLost _ -> inSession = false;
            case AgentEvent.SessionRefused refused -> {
                inSession = false;
                if (!refused.again()) {
                    node.onRefused().run();
                }
            }
            case AgentEvent.ReadyToStop _ -> readyToStop.countDown();
            case AgentEvent.EngineLost _, AgentEvent.EngineFound _, AgentEvent.TaskMoved _,
                    AgentEvent.UnassignedContainerFound _,
                    AgentEvent.AssignmentsMissed _ -> { }
        }
    }

    private void perform(AgentOutput.Call call) {
        try {
            EngineAnswer answer = host.engine().perform(call.call());
            if (call.call() instanceof EngineCall.Create create
                    && !create.request().files().isEmpty()) {
                onFiles(answer);
            }
            if (call.call() instanceof EngineCall.Describe) {
                reportDataPath();
            }
            if (call.call() instanceof EngineCall.Create
                    || call.call() instanceof EngineCall.Start
                    || answer instanceof EngineAnswer.Inspected) {
                node.traffic().overlay.onEngineChange();
            }
            mailbox.put(new AgentInput.CallFinished(call.callId(), answer));
        } catch (RuntimeException | Error e) {
            host.log().warn("an engine's call failed in a way it should not", e);
            mailbox.put(new AgentInput.CallFinished(call.callId(), new EngineAnswer.Failed(
                    EngineAnswer.Cause.UNAVAILABLE, String.valueOf(e.getMessage()))));
        }
    }

    private void perform(RouteOutput output) {
        switch (output) {
            case RouteOutput.SetPorts set -> {
                node.traffic().mesh.setEntrances(set.entrances());
                node.traffic().mesh.set(set.byTask(), set.kernelOnly());
            }
            case RouteOutput.SetRoutes set -> node.traffic().set(set);
            case RouteOutput.SaveNumbers save -> node.traffic().save(save.saved());
            case RouteOutput.Probe probe ->
                Thread.ofVirtual().name("probe").start(() -> perform(probe));
            case RouteOutput.ProbeHosts probe ->
                Thread.ofVirtual().name("probe-hosts").start(() -> perform(probe));
            case RouteOutput.CountHosts count ->
                Thread.ofVirtual().name("count-hosts").start(() -> perform(count));
            case RouteOutput.AwaitNetworks await ->
                Thread.ofVirtual().name("await-networks").start(() -> perform(await));
        }
    }

    private void perform(RouteOutput.Probe probe) {
        Prober.Result result = node.traffic().overlay.probe(probe.self(), probe.peers());
        mailbox.put(new AgentInput.Probed(result.answered(), result.filtered()));
    }

    private void perform(RouteOutput.ProbeHosts probe) {
        mailbox.put(new AgentInput.HostsProbed(
                node.traffic().overlay.hostsUp(probe.self(), probe.peers())));
    }

    private void perform(RouteOutput.CountHosts count) {
        mailbox.put(new AgentInput.HostsCounted(
                node.traffic().overlay.countHosts(count.self(), count.peers())));
    }

    private void perform(RouteOutput.AwaitNetworks await) {
        if (node.traffic().overlay.awaitTables()) {
            mailbox.put(new AgentInput.NetworksApplied(await.number()));
        }
    }

    /// Keeps what the creation of a container with secrets or configs says about all of them.
    private void onFiles(EngineAnswer answer) {
        switch (answer) {
            case EngineAnswer.Created _ -> self.problems.accept(Problem.Kind.FILES.of(""));
            case EngineAnswer.Failed(EngineAnswer.Cause cause, String message)
                    when cause == EngineAnswer.Cause.FILES_UNSEEN ->
                self.problems.accept(Problem.Kind.FILES.of(message));
            case EngineAnswer _ -> { }
        }
    }
}

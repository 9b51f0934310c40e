package swarm.node.logs;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import swarm.core.api.ApiException;
import swarm.core.api.ApiResponse;
import swarm.core.api.Lookup;
import swarm.core.api.Route;
import swarm.core.manager.ManagerOutput;
import swarm.core.model.LogOptions;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Task;
import swarm.core.protocol.AgentMessage;
import swarm.core.store.View;
import swarm.io.engine.LogFrame;
import swarm.io.transport.OneWayStream;
import swarm.io.transport.StreamBroker;
import swarm.io.wire.Link;
import swarm.runtime.IoConsumer;
import swarm.runtime.Time;

/// A client's stream of the output of all tasks of a service, on any node. It runs on the leader,
/// which knows the tasks and has links to all nodes. Missing output is reported in one frame at the
/// end, because a client stops at that frame and should get everything else before it.
///
/// Threads: the client's own thread looks for new tasks, one thread for each node copies output,
/// and the thread that notices the client's disconnect stops both. A frame is written as a
/// whole. While a slow client blocks one thread in a write, the others wait for `turn`. A
/// disconnect does not need `turn`.
public final class ServiceLogs implements AutoCloseable {
    /// How often a followed service is checked for new tasks.
    private static final long FOLLOW_MS = 500;
    /// How long a node with an agent's link may take to connect with its output.
    private static final long CONNECT_MS = 10_000;

    /// Docker's message. Every client of Docker ends with an error that contains it.
    private static final String INCOMPLETE = "Error grabbing logs: warning: incomplete log stream. "
            + "some logs could not be retrieved for the following reasons: ";

    private final Supplier<ManagerOutput.Reply> read;
    private final StreamBroker streams;
    private final TaskLogs own;
    private final Route.LogTarget target;
    private final LogSubscriber client;
    private final ExecutorService copiers = Time.threads("logs-node-");
    /// The containers whose output was requested; each is requested once. A task has another
    /// container after its node has restarted it without a manager.
    private final Set<AgentMessage.LogSource> asked = new HashSet<>();
    /// The reasons for missing output.
    private final Set<String> missing = new ConcurrentSkipListSet<>();
    /// Locked while a frame is written.
    private final Object turn = new Object();
    /// Set when the client has disconnected or everything is written; guarded by this.
    private boolean over;

    public ServiceLogs(Supplier<ManagerOutput.Reply> read, StreamBroker streams, TaskLogs own,
            Route.LogTarget target, LogSubscriber client) {
        this.read = read;
        this.streams = streams;
        this.own = own;
        this.target = target;
        this.client = client;
    }

    /// Serves the client until everything is written or the client disconnects, and returns status
    /// 200. Otherwise returns the error or the manager to ask.
    ///
    /// @throws IOException if the stream is cut short
    public ManagerOutput.Reply serve() throws IOException {
        ManagerOutput.Reply reply = read.get();
        if (!(reply instanceof ManagerOutput.ReadView now)) {
            return reply;
        }
        try {
            stream(now.view(), Lookup.logged(now.view(), target));
            return new ManagerOutput.Answer(now.token(), ApiResponse.empty(200));
        } catch (ApiException missed) {
            return new ManagerOutput.Answer(now.token(), missed.answer());
        }
    }

    private void stream(View view, List<Task> tasks) throws IOException {
        boolean framed = !Lookup.hasTerminal(view, target);
        OutputStream out = client.begin(this::leave);
        IoConsumer<List<LogFrame>> sink = lines -> {
            byte[] bytes = LogBatch.joined(lines, framed ? LogFrame::bytes : LogFrame::line);
            synchronized (turn) {
                out.write(bytes);
                out.flush();
            }
        };
        for (List<Task> group : LogOrder.ended(tasks)) {
            await(add(view, group, target.options().withoutFollow(), sink));
        }
        List<Future<?>> current = add(view, tasks, target.options(), sink);
        if (target.options().follow()) {
            follow(sink);
        }
        await(current);
        copiers.close();
        if (overWithin(0)) {
            return;
        }
        if (!missing.isEmpty()) {
            sink.accept(List.of(LogFrame.error(INCOMPLETE + String.join(", ", missing) + "\n")));
        }
        out.close();
    }

    /// Looks for new containers until the client disconnects, the followed task has ended, or the
    /// followed object is deleted. Departs: Docker applies `tail` to new containers too, and
    /// follows a task after its end.
    private void follow(IoConsumer<List<LogFrame>> sink) throws IOException {
        LogOptions whole = target.options().withoutTail();
        while (!overWithin(FOLLOW_MS)) {
            if (!(read.get() instanceof ManagerOutput.ReadView now)) {
                throw new IOException("this manager does not lead any more");
            }
            List<Task> tasks;
            try {
                tasks = Lookup.logged(now.view(), target);
            } catch (ApiException deleted) {
                return;
            }
            List<Task> ended = tasks.stream().filter(task -> task.state().terminal()).toList();
            add(now.view(), ended, whole.withoutFollow(), sink);
            add(now.view(), tasks, whole, sink);
            if (target.task() && !ended.isEmpty()) {
                return;
            }
        }
    }

    /// Starts to copy the output of tasks that have a container and are not copied yet. Returns
    /// the copying of each node. A node that has failed is asked again only to follow its tasks.
    private synchronized List<Future<?>> add(View view, List<Task> tasks, LogOptions options,
            IoConsumer<List<LogFrame>> sink) {
        List<Future<?>> copies = new ArrayList<>();
        if (over) {
            return copies;
        }
        Map<NodeId, List<AgentMessage.LogSource>> wanted = new TreeMap<>();
        for (Task task : tasks) {
            AgentMessage.LogSource source =
                    new AgentMessage.LogSource(task.id(), task.serviceId(), task.containerId());
            if (task.nodeId().isPresent() && !task.containerId().isEmpty() && asked.add(source)) {
                wanted.computeIfAbsent(task.nodeId().get(), _ -> new ArrayList<>()).add(source);
            }
        }
        wanted.forEach((node, theirs) -> {
            if (down(view, node) || !options.follow() && missing.contains(unavailable(node))) {
                missing.add(unavailable(node));
            } else {
                copies.add(copiers.submit(() -> copy(node, theirs, options, sink)));
            }
        });
        return copies;
    }

    private static void await(List<Future<?>> copies) throws IOException {
        try {
            for (Future<?> copy : copies) {
                copy.get();
            }
        } catch (InterruptedException | ExecutionException e) {
            throw new IOException("copying the output has ended early", e);
        }
    }

    private static boolean down(View view, NodeId node) {
        return view.node(node).filter(its -> its.status().state() != Node.State.DOWN).isEmpty();
    }

    /// Copies the output of tasks of one node to the end, or until this thread is interrupted.
    private void copy(NodeId node, List<AgentMessage.LogSource> tasks, LogOptions options,
            IoConsumer<List<LogFrame>> out) {
        IoConsumer<List<LogFrame>> sink = lines -> {
            List<LogFrame> output = withoutErrors(lines);
            if (!output.isEmpty()) {
                out.accept(output);
            }
        };
        try {
            if (node.equals(own.node())) {
                own.copy(tasks, options, sink);
            } else if (!streams.receive(List.of(node), (stream, addr) ->
                    new AgentMessage.SubscribeLogs(stream, addr, tasks, options),
                    CONNECT_MS, link -> receive(link, sink))) {
                missing.add(unavailable(node));
            }
        } catch (IOException e) {
            missing.add(unavailable(node));
            if (options.follow()) {
                TaskLogs.explain(node, tasks.getLast(), options,
                        "the output of node " + node + " is cut; run the command again", sink);
            }
        }
    }

    /// Returns the lines of output, and notes the errors among the frames as missing output.
    private List<LogFrame> withoutErrors(List<LogFrame> frames) {
        List<LogFrame> output = new ArrayList<>();
        for (LogFrame frame : frames) {
            if (frame.stream() == LogFrame.SYSTEM_ERROR) {
                missing.add(new String(frame.line(), StandardCharsets.UTF_8));
            } else {
                output.add(frame);
            }
        }
        return output;
    }

    private static void receive(Link link, IoConsumer<List<LogFrame>> sink) throws IOException {
        OneWayStream.receive(link, frame -> sink.accept(LogBatch.parse(frame)));
        OneWayStream.confirm(link);
    }

    /// Returns swarmkit's message (manager/logbroker).
    private static String unavailable(NodeId node) {
        return "node " + node + " is not available";
    }

    /// Stops copying. The interrupted threads close their connections.
    private synchronized void leave() {
        over = true;
        notifyAll();
        copiers.shutdownNow();
    }

    private synchronized boolean overWithin(long ms) {
        return Time.await(this, Time.now() + ms, () -> over);
    }

    @Override public void close() {
        leave();
        copiers.close();
    }
}

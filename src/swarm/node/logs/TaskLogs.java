package swarm.node.logs;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import swarm.core.model.LogOptions;
import swarm.core.model.NodeId;
import swarm.core.protocol.AgentMessage;
import swarm.io.engine.Engine;
import swarm.io.engine.LogFrame;
import swarm.io.transport.StreamSender;
import swarm.runtime.IoConsumer;
import swarm.runtime.Time;

/// The output of this node's own tasks, for its own manager and for other managers that request it.
///
/// Threads: one for each task of a stream. The stream's thread waits for them. An interrupt is
/// passed on to them and closes the connections that they wait for.
public final class TaskLogs {
    /// The maximum of tasks copied at once, each over an engine connection. Others wait up
    /// to `TURN_MS`, then fail.
    private static final int TASKS_MAX = 1_000;
    private static final long TURN_MS = 10_000;

    private final NodeId node;
    private final Engine engine;
    private final StreamSender streams;
    private final Semaphore tasks = new Semaphore(TASKS_MAX);

    public TaskLogs(NodeId node, Engine engine, StreamSender streams) {
        this.node = node;
        this.engine = engine;
        this.streams = streams;
    }

    NodeId node() {
        return node;
    }

    /// Delivers the requested output, on separate threads.
    public void publish(AgentMessage.SubscribeLogs request) {
        streams.execute(() -> streams.deliverAndKeep(request.addr(), request.stream(), link ->
                copy(request.tasks(), request.options(), lines -> LogBatch.send(link, lines))));
    }

    /// Copies until the output of all tasks has ended, or this thread is interrupted. Many threads
    /// pass lines to the sink. Output that cannot be read is reported in a frame of its own.
    void copy(List<AgentMessage.LogSource> wanted, LogOptions options,
            IoConsumer<List<LogFrame>> sink) {
        try (ExecutorService copiers = Time.threads("logs-task-")) {
            for (AgentMessage.LogSource task : wanted) {
                copiers.execute(() -> copy(task, options, sink));
            }
        }
    }

    private void copy(AgentMessage.LogSource task, LogOptions options,
            IoConsumer<List<LogFrame>> sink) {
        try {
            if (!tasks.tryAcquire(TURN_MS, TimeUnit.MILLISECONDS)) {
                throw new IOException("cannot read its output: node " + node + " already copies "
                        + "that of " + TASKS_MAX + " tasks; ask for one task");
            }
            try (LogBatch batch = new LogBatch(options.follow(), sink)) {
                String details = details(node, task, options);
                engine.logs(task.containerId(), options,
                        frame -> batch.put(frame.with(details, options.timestamps())));
            } finally {
                tasks.release();
            }
        } catch (IOException e) {
            explain(node, task, options, "task " + task.task() + ": " + e.getMessage(), sink);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Reports missing output. An error frame ends the client's stream, so a client that follows
    /// tasks gets the error as a line of output instead.
    static void explain(NodeId node, AgentMessage.LogSource task, LogOptions options, String text,
            IoConsumer<List<LogFrame>> sink) {
        String time = options.timestamps() ? Time.wall() + " " : "";
        try {
            sink.accept(List.of(!options.follow() ? LogFrame.error(text)
                    : LogFrame.of(LogFrame.STDERR,
                            time + details(node, task, options) + text + "\n")));
        } catch (IOException gone) {
            // The client has disconnected, which is also why copying failed.
            Thread.currentThread().interrupt();
        }
    }

    private static String details(NodeId node, AgentMessage.LogSource task, LogOptions options) {
        return !options.details() ? "" : "com.docker.swarm.node.id=" + node
                + ",com.docker.swarm.service.id=" + task.service()
                + ",com.docker.swarm.task.id=" + task.task() + " ";
    }
}

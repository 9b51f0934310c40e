package swarm.node.logs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.engine.EngineEvent;
import swarm.core.model.LogOptions;
import swarm.core.model.NodeId;
import swarm.core.model.ServiceId;
import swarm.core.model.TaskId;
import swarm.core.protocol.AgentMessage;
import swarm.io.engine.Engine;
import swarm.io.engine.LogFrame;
import swarm.io.transport.StreamSender;
import swarm.runtime.EventLog;

/// The output of a node's tasks, for clients that follow it.
final class TaskLogsSlow {
    private static final int LIMIT = 1_000;

    /// An engine whose output does not end until all is released.
    private record Following(CountDownLatch released) implements Engine {
        @Override public EngineAnswer perform(EngineCall call) {
            throw new UnsupportedOperationException();
        }

        @Override public Watch watch(Consumer<EngineEvent> listener) {
            throw new UnsupportedOperationException();
        }

        @Override public void logs(String container, LogOptions request, LogFrame.Sink sink) {
            try {
                released.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        @Override public void close() { }
    }

    @Test
    void tasksBeyondTheLimitAreNamed() {
        CountDownLatch released = new CountDownLatch(1);
        Queue<String> lines = new ConcurrentLinkedQueue<>();
        EventLog log =
                new EventLog(new PrintStream(OutputStream.nullOutputStream()), false, _ -> { });
        try (log; StreamSender streams = new StreamSender(() -> null, log)) {
            TaskLogs logs = new TaskLogs(new NodeId("n1"), new Following(released), streams);
            logs.copy(IntStream.range(0, LIMIT + 2).mapToObj(i -> new AgentMessage.LogSource(
                    new TaskId("t" + i), new ServiceId("s"), "c" + i)).toList(),
                    new LogOptions(true, true, true, false, "", "", "all", false), some -> {
                        lines.add(new String(some.getFirst().bytes(), StandardCharsets.UTF_8));
                        if (lines.size() == 2) {
                            released.countDown();
                        }
                    });
        }
        assertEquals(2, lines.size(), lines.toString());
        assertTrue(List.copyOf(lines).getFirst().contains("node n1 already copies that of " + LIMIT
                + " tasks; ask for one task"), lines.toString());
    }
}

package swarm.node.logs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import swarm.io.engine.LogFrame;
import swarm.io.wire.FrameChannel;

/// How many frames a task's output needs on a link, and that it leaves time for other threads.
class LogBatchTest {
    private record Recording(List<byte[]> frames) implements FrameChannel {
        @Override public void send(byte[] frame) {
            frames.add(frame);
        }

        @Override public byte[] receive() {
            throw new UnsupportedOperationException();
        }

        @Override public void goodbye() { }

        @Override public String remoteAddress() {
            return "";
        }

        @Override public void close() { }
    }

    @Test
    void aShortOutputIsOneFrame() throws IOException {
        assertEquals(1, frames(100, false));
    }

    @Test
    void aLongOutputIsNotCollectedAsAWhole() throws IOException {
        int frames = frames(10_000, false);
        assertTrue(frames > 10 && frames < 100, frames + " frames");
    }

    @Test
    void followedLinesAreSentAtOnce() throws IOException {
        assertEquals(100, frames(100, true));
    }

    /// There are more tasks than carriers, and the client is never slow.
    @Test
    void tasksWithEndlessOutputTakeTurns() throws InterruptedException {
        int tasks = 2 * Runtime.getRuntime().availableProcessors();
        CountDownLatch begun = new CountDownLatch(tasks);
        AtomicBoolean over = new AtomicBoolean();
        try (ExecutorService copiers = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int task = 0; task < tasks; task++) {
                copiers.submit(() -> {
                    begun.countDown();
                    LogBatch batch = new LogBatch(true, _ -> { });
                    while (!over.get()) {
                        batch.put(LogFrame.of(LogFrame.STDOUT, "line\n"));
                    }
                    return batch;
                });
            }
            boolean allHaveRun = begun.await(1, TimeUnit.MINUTES);
            over.set(true);
            assertTrue(allHaveRun, begun.getCount() + " threads have had no turn");
        }
    }

    /// Returns the number of frames for this many lines, which must all arrive in their order.
    private static int frames(int count, boolean followed) throws IOException {
        Recording link = new Recording(new ArrayList<>());
        List<String> lines = IntStream.range(0, count).mapToObj(number -> number + "\n").toList();
        try (LogBatch batch = new LogBatch(followed, some -> LogBatch.send(link, some))) {
            for (String line : lines) {
                batch.put(LogFrame.of(LogFrame.STDOUT, line));
            }
        }
        List<String> received = new ArrayList<>();
        for (byte[] frame : link.frames) {
            LogBatch.parse(frame).forEach(
                    line -> received.add(new String(line.line(), StandardCharsets.UTF_8)));
        }
        assertEquals(lines, received);
        return link.frames.size();
    }
}

package swarm.cli.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/// A long wait is reported once, with its purpose.
final class WaitNoticeTest {
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final WaitNotice notice = new WaitNotice(1, lines::add);

    private void assertOnlyNotice(String expected) throws InterruptedException {
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread.getName().equals("notice")) {
                thread.join(60_000);
            }
        }
        assertEquals(List.of(expected), lines);
    }

    @Test void requestsOfAWaitAreNotReportedAndDoNotEndIt() throws InterruptedException {
        try (var _ = notice.begin("a vote")) {
            notice.begin("one answer").close();
            try (var _ = notice.begin("another answer")) {
                assertOnlyNotice("Waiting for a vote...\n");
            }
        }
    }

    /// The lock keeps the first wait short on a busy machine too.
    @Test void waitThatHasEndedIsNotReportedDuringTheNext() throws InterruptedException {
        synchronized (notice) {
            notice.begin("the daemon").close();
        }
        try (var _ = notice.begin("a leader")) {
            assertOnlyNotice("Waiting for a leader...\n");
        }
    }
}

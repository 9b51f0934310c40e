package swarm.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/// The queue between a node's threads and the thread that owns a state machine.
class MailboxTest {
    /// More than the capacity of a mailbox.
    private static final int MANY = 10_000;

    private final Mailbox<Integer> mailbox = new Mailbox<>();

    /// The owner would wait for itself once the mailbox is full, so it may never add an input.
    @Test
    void ownerCannotSendToItself() {
        assertTrue(mailbox.put(1));
        assertEquals(List.of(1), mailbox.take(0));
        assertThrows(Invariant.Violation.class, () -> mailbox.put(2));
    }

    @Test
    void sendersBlockUntilThereIsRoom() throws InterruptedException {
        Thread sender = Thread.ofPlatform().start(() -> {
            for (int i = 0; i < MANY; i++) {
                mailbox.put(i);
            }
        });
        int next = 0;
        while (next < MANY) {
            for (int item : mailbox.take(Long.MAX_VALUE)) {
                assertEquals(next++, item);
            }
        }
        sender.join();
    }

    @Test
    void closedMailboxAcceptsNothing() {
        assertTrue(mailbox.put(1));
        mailbox.close();
        assertFalse(mailbox.put(2));
        assertFalse(mailbox.open());
        assertEquals(List.of(1), mailbox.take(Long.MAX_VALUE));
    }
}

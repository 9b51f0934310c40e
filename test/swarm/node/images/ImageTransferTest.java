package swarm.node.images;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/// An image that several nodes get at the same time.
class ImageTransferTest {
    /// Nobody is too slow in these tests, unless they say so.
    private static final long PATIENT_MS = 60_000;
    private static final byte[] HEAD = {0};
    private static final byte[] PART = {1};

    @Test
    void nodesThatJoinBeforeTheFirstPartGetTheWholeImage() throws IOException {
        ImageTransfer transfer = new ImageTransfer(PATIENT_MS);
        ImageTransfer.Receiver early = transfer.join();
        transfer.begin(HEAD);
        ImageTransfer.Receiver late = transfer.join();
        transfer.give(PART);
        transfer.give(ImageTransfer.END);
        for (ImageTransfer.Receiver each : new ImageTransfer.Receiver[] {early, late}) {
            assertArrayEquals(HEAD, each.next());
            assertArrayEquals(PART, each.next());
            assertSame(ImageTransfer.END, each.next());
        }
    }

    @Test
    void nodeThatDelaysTheOthersIsDropped() throws IOException {
        ImageTransfer transfer = new ImageTransfer(0);
        ImageTransfer.Receiver slow = transfer.join();
        ImageTransfer.Receiver quick = transfer.join();
        for (int part = 0; part < 100; part++) {
            transfer.give(PART);
            assertArrayEquals(PART, quick.next());
        }
        assertThrows(IOException.class, slow::next);
    }

    @Test
    void imageThatBreaksOffIsNotTakenForWhole() throws IOException {
        ImageTransfer transfer = new ImageTransfer(PATIENT_MS);
        ImageTransfer.Receiver receiver = transfer.join();
        transfer.begin(HEAD);
        transfer.give(PART);
        transfer.cut();
        assertThrows(IOException.class, receiver::next);
    }

    @Test
    void transferEndsWhenAllNodesHaveLeft() {
        ImageTransfer transfer = new ImageTransfer(PATIENT_MS);
        transfer.join().leave();
        assertTrue(transfer.abandoned());
        assertThrows(IOException.class, () -> transfer.give(PART));
    }
}

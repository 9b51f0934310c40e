package swarm.io.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import swarm.io.wire.Dialer;
import swarm.io.wire.Protocol;
import swarm.io.wire.TestLinks;

/// The links that a pool opens in advance.
class LinkPoolTest {
    /// Not an address, so each dial fails before it needs a certificate.
    private static final String NOWHERE = "";

    private final AtomicInteger dials = new AtomicInteger();
    private final LinkPool pool = new LinkPool(this::dialer, Protocol.ASK);

    @Test
    void opensOneLinkToAnAddressAtATime() {
        pool.preconnect(NOWHERE);
        assertEquals(1, dials.get());
        pool.preconnect(NOWHERE);
        assertEquals(2, dials.get());
    }

    /// Asks for another link during the first dial.
    private Dialer dialer() {
        if (dials.incrementAndGet() == 1) {
            pool.preconnect(NOWHERE);
        }
        return TestLinks.PATIENT.dialer(null);
    }
}

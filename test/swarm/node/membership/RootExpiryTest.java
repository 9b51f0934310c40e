package swarm.node.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import swarm.ca.Identity;
import swarm.ca.RootCa;
import swarm.ca.SeededRandom;

/// The warning before the root certificate expires.
final class RootExpiryTest {
    @Test void nodeWarnsInTheLastMonthOfItsRoot() {
        SeededRandom random = new SeededRandom(1);
        RootCa root = RootCa.generate(Instant.EPOCH, random);
        Credentials node = new Credentials(new Identity(root.key(), List.of(root.certificate())),
                root.certificate(), null, null, random);
        Instant end = root.certificate().notAfter();
        assertEquals(Optional.empty(), node.rootExpiry(end.minus(Duration.ofDays(31))));
        assertTrue(node.rootExpiry(end.minus(Duration.ofDays(29))).orElseThrow()
                .contains(end.toString()));
    }
}

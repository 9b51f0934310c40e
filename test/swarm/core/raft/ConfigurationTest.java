package swarm.core.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import swarm.runtime.Invariant;

/// Which membership changes are valid, and the configurations that they produce.
public final class ConfigurationTest {
    private final Configuration five =
            new Configuration(TestServer.ids(1, 2, 3), TestServer.ids(4, 5));

    @Test void eachChangeMovesOneMember() {
        assertEquals(
                Optional.of(new Configuration(TestServer.ids(1, 2, 3), TestServer.ids(4, 5, 6))),
                five.apply(new Configuration.AddLearner(TestServer.id(6))));
        assertEquals(Optional.of(new Configuration(TestServer.ids(1, 2, 3, 4), TestServer.ids(5))),
                five.apply(new Configuration.Promote(TestServer.id(4))));
        assertEquals(Optional.of(new Configuration(TestServer.ids(1, 3), TestServer.ids(4, 5))),
                five.apply(new Configuration.Remove(TestServer.id(2))));
        assertEquals(Optional.of(new Configuration(TestServer.ids(1, 2, 3), TestServer.ids(4))),
                five.apply(new Configuration.Remove(TestServer.id(5))));
    }

    @Test void invalidChangesAreRefused() {
        assertTrue(five.apply(new Configuration.AddLearner(TestServer.id(1))).isEmpty());
        assertTrue(five.apply(new Configuration.AddLearner(TestServer.id(4))).isEmpty());
        assertTrue(five.apply(new Configuration.Promote(TestServer.id(1))).isEmpty());
        assertTrue(five.apply(new Configuration.Promote(TestServer.id(9))).isEmpty());
        assertTrue(five.apply(new Configuration.Remove(TestServer.id(9))).isEmpty());
    }

    /// A cluster without voters could never commit again.
    @Test void lastVoterCannotBeRemoved() {
        Configuration one = new Configuration(TestServer.ids(1), TestServer.ids(2));
        assertTrue(one.apply(new Configuration.Remove(TestServer.id(1))).isEmpty());
    }

    @Test void configurationIsReadBack() {
        assertEquals(five, Configuration.decode(five.encode()));
        assertEquals(Configuration.NONE, Configuration.decode(Configuration.NONE.encode()));
        assertEquals(Configuration.NONE, Configuration.decode(new byte[0]));
    }

    @Test void damagedBytesAreRefused() {
        byte[] bytes = five.encode();
        for (int length = 1; length < bytes.length; length++) {
            byte[] some = Arrays.copyOf(bytes, length);
            assertThrows(Invariant.Violation.class, () -> Configuration.decode(some));
        }
        byte[] more = Arrays.copyOf(bytes, bytes.length + 1);
        assertThrows(Invariant.Violation.class, () -> Configuration.decode(more));
    }

    @Test void membersAreUnique() {
        assertThrows(Invariant.Violation.class,
                () -> new Configuration(TestServer.ids(1, 1), List.of()));
        assertThrows(Invariant.Violation.class,
                () -> new Configuration(TestServer.ids(1), TestServer.ids(1)));
    }

    /// The order in which members are given does not matter.
    @Test void listsAreSorted() {
        assertEquals(new Configuration(TestServer.ids(1, 2, 3), TestServer.ids(4, 5)),
                new Configuration(TestServer.ids(3, 1, 2), TestServer.ids(5, 4)));
    }
}

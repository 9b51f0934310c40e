package explore;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

/// The gate's share of `make explore`.
class ExploreSlow {
    @Test
    void promisesHoldAfterAnyTwoTroubles() {
        assertEquals("", Explore.firstStory(List.of("any-2"), "", _ -> { }));
    }

    @Test
    void releasesKeepTheirPromises() {
        assertEquals("", Explore.firstStory(List.of("releases-0"), "global", _ -> { }));
        assertEquals("",
                Explore.firstStory(List.of("releases-1"), "one-per-node rollback", _ -> { }));
    }

    @Test
    void pinnedSlotKeepsItsPromisesUnderAnyMaintenance() {
        assertEquals("", Explore.firstStory(List.of("hosts"), "pinned any", _ -> { }));
    }
}

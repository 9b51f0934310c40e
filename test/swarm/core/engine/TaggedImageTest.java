package swarm.core.engine;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/// Which image replaces a node's copy.
final class TaggedImageTest {
    @Test void onlyTheManagerOfACopyCanGoBack() {
        TaggedImage copy = new TaggedImage("a", "n3", 20);
        assertTrue(new TaggedImage("b", "n1", 30).replaces(copy));
        assertFalse(new TaggedImage("b", "n1", 10).replaces(copy));
        assertTrue(new TaggedImage("b", "n3", 10).replaces(copy));
    }
}

package swarm.core.dispatcher;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import swarm.core.model.Node;
import swarm.core.model.Version;

/// The versions of a node from which a client may update it.
class NodeVersionTest extends DispatcherFixture {
    @Test
    void onlyAChangeOfItsSpecMakesAnUpdateOfANodeOutOfSequence() {
        Version read = node(latestView).version();
        register();
        Node ready = node(committed);
        assertTrue(ready.version().index() > read.index() && ready.hadSpecAt(read));
        Node changed = ready.withSpec(ready.spec()).withMeta(
                new Version(ready.version().index() + 1), ready.createdAt(), ready.updatedAt());
        assertTrue(!changed.hadSpecAt(ready.version()) && !changed.asReport().hadSpecAt(read));
    }
}

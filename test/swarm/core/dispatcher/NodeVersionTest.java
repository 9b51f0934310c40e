package swarm.core.dispatcher;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import swarm.core.model.Node;
import swarm.core.model.Version;
import swarm.core.store.Command;
import swarm.core.store.Store;
import swarm.core.store.Transaction;
import swarm.core.store.View;

/// The versions of a node from which a client may update it.
class NodeVersionTest extends DispatcherFixture {
    @Test
    void onlyAChangeOfItsSpecMakesAnUpdateOfANodeOutOfSequence() {
        Version read = node(latestView).version();
        register();
        Node ready = node(committed);
        assertTrue(ready.version().index() > read.index() && committed.hadSpecAt(ready, read));

        Node.Spec spec = ready.spec();
        Transaction drain = Transaction.update(ready.withSpec(
                new Node.Spec(spec.name(), spec.labels(), spec.role(), Node.Availability.DRAIN)));
        View drained = Store.apply(committed, committed.index() + 1,
                new Command(ready.updatedAt(), List.of(drain))).view();
        assertFalse(drained.hadSpecAt(node(drained), ready.version()));
    }
}

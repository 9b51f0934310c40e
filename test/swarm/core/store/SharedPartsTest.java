package swarm.core.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import sim.TestObjects;
import swarm.core.model.Network;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.ServiceSpec;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskNetwork;
import swarm.core.model.Version;
import swarm.json.JsonException;
import swarm.json.JsonView;
import swarm.json.RecordCodec;

/// A follower, and a manager after its restart, has each spec and each network in memory once.
class SharedPartsTest {
    private static final ServiceId SERVICE = new ServiceId("service");

    private View view = View.empty();

    @BeforeEach
    void createService() {
        replay(new Change.Create(TestObjects.network("back", 1, false)));
        replay(new Change.Create(new Service(SERVICE, Version.NONE, Instant.EPOCH, Instant.EPOCH,
                spec("old"), Optional.empty(), Service.Endpoint.NONE, Optional.empty(),
                Optional.empty(), Version.NONE)));
    }

    /// Checks that the shortened changes have the same effect. Returns the tasks that were brief.
    private List<String> shorten(Change... changes) throws JsonException {
        List<Transaction> whole = Stream.of(changes).map(Transaction::of).toList();
        Command brief = new Command(Instant.EPOCH, Transaction.shortened(whole, view));
        List<Task> tasks = Store.apply(view, 3, new Command(Instant.EPOCH, whole)).view().tasks();
        View replayed = Store.replay(view, 3, brief.toBytes()).view();
        assertEquals(tasks, replayed.tasks());
        assertEquals(tasks, Snapshot.read(Snapshot.write(replayed)).tasks());
        return brief.changes().stream().filter(Change.CreateTask.class::isInstance)
                .map(change -> ((Change.CreateTask) change).brief().key()).toList();
    }

    @Test
    void taskIsLoggedWithoutItsSpecOnlyIfEveryManagerFindsThatInTheService() throws JsonException {
        Change create = new Change.Create(task("old"));
        Service service = view.service(SERVICE).orElseThrow();
        assertEquals(List.of("old"), shorten(create, new Change.Create(task("other"))));
        assertEquals(List.of(), shorten(Change.Delete.of(service), create));
        assertEquals(List.of(), shorten(
                new Change.Update(service.withSpec(spec("new"), Optional.empty())), create));
    }

    @Test
    void snapshotDoesNotRepeatTheSpecOfAService() {
        replay(new Change.Create(task("old")));
        List<byte[]> lines = Snapshot.write(view);
        assertFalse(new String(lines.getLast(), UTF_8).contains("Image"));
        assertThrows(JsonException.class, () -> Snapshot.read(List.of(lines.getLast())));
    }

    @Test
    void snapshotThatIsCutOffIsRefused() throws JsonException {
        replay(new Change.Create(task("old")));
        List<byte[]> lines = Snapshot.write(view);
        assertEquals(view.tasks().size(), Snapshot.read(lines).tasks().size());
        for (int kept = 2; kept < lines.size(); kept++) {
            List<byte[]> firstLines = lines.subList(0, kept);
            assertThrows(JsonException.class, () -> Snapshot.read(firstLines));
        }
        List<byte[]> withoutSize = new ArrayList<>(lines);
        withoutSize.remove(1);
        withoutSize.add(Arrays.copyOf(withoutSize.removeLast(), 10));
        assertThrows(JsonException.class, () -> Snapshot.read(withoutSize));
    }

    @Test
    void tasksShareTheSpecsAndNetworksThatTheStoreHas() throws JsonException {
        replay(new Change.Create(task("old")));
        Service service = view.service(SERVICE).orElseThrow();
        replay(new Change.Update(service.withSpec(spec("new"), Optional.empty())));
        replay(new Change.Create(task("new")));
        replay(new Change.Create(task("other")));
        replay(new Change.Update(view.service(SERVICE).orElseThrow()));
        assertShared(view);
        assertShared(Snapshot.read(Snapshot.write(view)));
    }

    private static void assertShared(View view) {
        Service service = view.service(SERVICE).orElseThrow();
        Task old = view.task(new TaskId("old")).orElseThrow();
        Task current = view.task(new TaskId("new")).orElseThrow();
        assertSame(service.previousSpec().orElseThrow().taskTemplate(), old.spec());
        assertSame(service.spec().taskTemplate(), current.spec());
        assertSame(view.networks().getFirst(), current.networks().getFirst().network());
        assertEquals(spec("other").taskTemplate(),
                view.task(new TaskId("other")).orElseThrow().spec());
    }

    private void replay(Change change) {
        view = Store.replay(view, view.index() + 1, RecordCodec.toBytes(new Command(Instant.EPOCH,
                List.of(Transaction.of(change))), JsonView.LOG)).view();
    }

    private Task task(String name) {
        Network network = view.networks().getFirst();
        return TestObjects.task(name, "n1", name)
                .withNetworks(List.of(new TaskNetwork(network, List.of("10.0.1.2/24"))));
    }

    private static ServiceSpec spec(String argument) {
        return new ServiceSpec("web", new TreeMap<>(), TestObjects.task("t", "n1", argument).spec(),
                Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), List.of());
    }
}

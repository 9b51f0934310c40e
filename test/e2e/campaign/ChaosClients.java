package e2e.campaign;

import e2e.ApiClient;
import e2e.ClientThreads;
import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import sim.oracles.Linearizable;
import sim.oracles.Operation;
import swarm.core.api.Messages;
import swarm.json.Json;

/// Clients of several managers that read and write registers during the faults, and the
/// history of their operations.
///
/// The idea: a register is a service, and its value is a label; 0 means that there is no service. A
/// write creates the service if there was none, and otherwise updates the version that was read. So
/// a successful write replaced exactly the value that was read, and a write that is executed twice
/// is refused the second time.
///
/// Invariants: the history of each register is linearizable, where a write with unknown outcome
/// takes effect late or never. No read returns a value whose write was refused.
final class ChaosClients {
    private static final int CLIENTS = 5;
    /// The number of registers in use: the ones that were begun last.
    private static final int RECENT = 4;
    /// The number of writes that are begun for each register.
    private static final int WRITES = 5;
    private static final int PAUSE_MS_MAX = 80;

    private final TestCluster cluster;
    /// The prefix of the registers' names.
    private final String prefix;
    private final Random random;
    private final AtomicInteger keys = new AtomicInteger(1);
    private final AtomicInteger values = new AtomicInteger();
    private final List<Operation> history = new CopyOnWriteArrayList<>();
    private final Set<Long> refused = new ConcurrentSkipListSet<>();
    private final ClientThreads threads = new ClientThreads();

    ChaosClients(TestCluster cluster, String prefix, Random random) {
        this.cluster = cluster;
        this.prefix = prefix;
        this.random = random;
    }

    /// A register as it was read.
    private record Found(long value, String id, long version) { }

    /// Starts the clients.
    void begin() {
        for (int i = 0; i < CLIENTS; i++) {
            int client = i;
            Random own = new Random(random.nextLong());
            threads.start(cluster.node(client % cluster.managers()), api -> once(api, client, own));
        }
    }

    /// Waits for the clients' last responses and checks all registers.
    void end() throws IOException {
        threads.end();
        readAll();
        for (int key = 1; key <= keys.get(); key++) {
            checkHistory(key);
        }
    }

    private void once(ApiClient api, int client, Random own) throws IOException {
        Lab.pause(Duration.ofMillis(own.nextInt(PAUSE_MS_MAX)));
        int key = Math.max(1, keys.get() - own.nextInt(RECENT));
        try {
            Optional<Found> found = read(api, client, key);
            if (found.isPresent() && own.nextInt(3) > 0) {
                write(api, client, key, found.get());
            }
        } catch (IOException lost) {
            // The operation stays in the history, with an unknown outcome.
        }
    }

    private Operation begun(int client, int key, long value) {
        Operation operation = new Operation(client, key, value, System.nanoTime() / 1_000);
        history.add(operation);
        return operation;
    }

    private static void done(Operation operation, long found) {
        operation.found = found;
        operation.returnedUs = System.nanoTime() / 1_000;
    }

    /// Empty if the swarm cannot answer.
    private Optional<Found> read(ApiClient api, int client, int key) throws IOException {
        Operation read = begun(client, key, 0);
        ApiClient.Response response = api.read("/services/" + prefix + key);
        Found found = new Found(0, "", 0);
        if (response.status() == 503) {
            return Optional.empty();
        }
        if (response.status() != 404) {
            Json.Obj service = response.ok().json().asObj();
            found = new Found(Long.parseLong(service.obj("Spec").obj("Labels").str("value")),
                    service.str("ID"), service.obj("Version").num("Index"));
        }
        done(read, found.value());
        return Optional.of(found);
    }

    private void write(ApiClient api, int client, int key, Found found) throws IOException {
        long value = values.incrementAndGet();
        String target = found.value() == 0 ? "/services/create"
                : "/services/" + found.id() + "/update?version=" + found.version();
        Operation write = begun(client, key, value);
        ApiClient.Response response = api.ask("POST", target, "{\"Name\":\"" + prefix + key
                + "\",\"Labels\":{\"value\":\"" + value + "\"},\"TaskTemplate\":{"
                + "\"ContainerSpec\":{\"Image\":\"x\"}},\"Mode\":{\"Replicated\":"
                + "{\"Replicas\":0}}}");
        if (response.status() < 300) {
            done(write, found.value());
            keys.addAndGet(value % WRITES == 0 ? 1 : 0);
        } else if (response.status() == 409 || response.text().contains("out of sequence")
                || response.text().startsWith("{\"message\":\"" + Messages.NO_LEADER)) {
            refused.add(value);
        } else if (response.status() != 503) {
            response.ok();
        }
    }

    /// Adds a final read from every manager to the history.
    private void readAll() throws IOException {
        for (int manager = 0; manager < cluster.managers(); manager++) {
            try (ApiClient api = new ApiClient(cluster.node(manager))) {
                for (int i = 1; i <= keys.get(); i++) {
                    int client = CLIENTS + manager;
                    int key = i;
                    Lab.await("a register is read",
                            () -> read(api, client, key).isPresent());
                }
            }
        }
    }

    private void checkHistory(int key) {
        List<Operation> some = history.stream().filter(o -> o.key == key).toList();
        String log = some.stream().map(Operation::toString).collect(Collectors.joining("\n"));
        for (Operation operation : some) {
            if (operation.isKnown() && refused.contains(operation.found)) {
                throw new AssertionError("the write of " + operation.found
                        + " was refused, and is found\n" + log);
            }
        }
        if (!Linearizable.check(some)) {
            throw new AssertionError("the history of a register is not linearizable\n" + log);
        }
    }

    /// Removes the registers.
    void clear() throws IOException {
        try (ApiClient api = new ApiClient(cluster.node(0))) {
            for (int key = 1; key <= keys.get(); key++) {
                String target = "/services/" + prefix + key;
                Lab.await("a register is gone", () -> {
                    int status = api.ask("DELETE", target, "").status();
                    return status == 200 || status == 404;
                });
            }
        }
    }

    @Override public String toString() {
        long unknown = history.stream().filter(o -> !o.isKnown()).count() - refused.size();
        return history.size() + " requests, " + history.stream().filter(o -> o.isWrite()
                && o.isKnown()).count() + " writes done, " + refused.size() + " refused, " + unknown
                + " without an answer";
    }
}

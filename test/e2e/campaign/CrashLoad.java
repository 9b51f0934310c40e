package e2e.campaign;

import e2e.ApiClient;
import e2e.ClientThreads;
import e2e.Lab;
import e2e.TaskProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import swarm.json.Json;

/// Clients that create, scale, update and remove services as fast as the daemon responds, and
/// record the acknowledged writes.
///
/// The idea: a service has one client, which has one request in progress at a time. So after a
/// crash each service is in the state of the last acknowledged write or of the write in progress,
/// never between the two. Every write puts a revision into the task's label, environment and
/// argument, so that a partial write is detected.
public final class CrashLoad implements AutoCloseable {
    private static final int SERVICES_PER_CLIENT = 2;
    private static final int REPLICAS_MAX = 3;
    private static final int PAUSE_MS_MAX = 60;

    /// The requested state of a service.
    public record DesiredState(long revision, long replicas) { }

    /// The state of a service as its only client knows it; changed by that
    /// client while the load runs.
    private static final class ServiceState {
        /// The last acknowledged state; empty if there is no service.
        private Optional<DesiredState> acknowledged = Optional.empty();
        /// The requested state of the write in progress; empty if there is none.
        private Optional<Optional<DesiredState>> pending = Optional.empty();
        /// True if tasks were asked to stop since all of them last converged.
        private boolean shrunk;
    }

    private final Lab lab;
    private final Random random;
    private final List<TreeMap<String, ServiceState>> clients = new ArrayList<>();
    private final ClientThreads threads = new ClientThreads();
    private final AtomicLong revisions = new AtomicLong();
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicLong refused = new AtomicLong();
    /// The numbers of writes in progress at a crash that had taken effect and that had not.
    private long foundDone;
    private long foundUndone;

    public CrashLoad(Lab lab, int clientCount, Random random) {
        this.lab = lab;
        this.random = random;
        for (int i = 0; i < clientCount; i++) {
            clients.add(new TreeMap<>());
        }
    }

    /// Starts the clients.
    void begin() {
        for (TreeMap<String, ServiceState> services : clients) {
            Random own = new Random(random.nextLong());
            threads.start(lab, api -> once(api, services, own));
        }
    }

    /// Waits for the clients to end. Each ends by itself when its daemon is killed.
    void end() throws IOException {
        threads.end();
    }

    /// Compares the existing services with the acknowledged ones, and records the
    /// existing ones as acknowledged.
    void recordState(Map<String, DesiredState> there) {
        TreeMap<String, DesiredState> rest = new TreeMap<>(there);
        for (TreeMap<String, ServiceState> services : clients) {
            services.forEach((name, serviceState) ->
                    recordState(name, serviceState, Optional.ofNullable(rest.remove(name))));
            services.values().removeIf(serviceState -> serviceState.acknowledged.isEmpty());
        }
        if (!rest.isEmpty()) {
            throw new AssertionError("nobody asked for " + rest);
        }
    }

    private void recordState(String name, ServiceState serviceState, Optional<DesiredState> there) {
        boolean undone = there.equals(serviceState.acknowledged);
        if (!undone && !Optional.of(there).equals(serviceState.pending)) {
            throw new AssertionError("service " + name + " is " + there + ", acknowledged was "
                    + serviceState.acknowledged + ", under way was " + serviceState.pending);
        }
        if (serviceState.pending.isPresent()) {
            foundUndone += undone ? 1 : 0;
            foundDone += undone ? 0 : 1;
        }
        serviceState.acknowledged = there;
        serviceState.pending = Optional.empty();
    }

    /// Whether a task of this service and revision may have been asked to stop.
    boolean mayHaveEnded(String name, long revision) {
        return clients.stream().map(services -> services.get(name))
                .filter(serviceState -> serviceState != null).findFirst()
                .map(serviceState -> serviceState.shrunk || serviceState.acknowledged.isEmpty()
                        || serviceState.acknowledged.get().revision() != revision)
                .orElse(true);
    }

    /// Records that all tasks that were asked to stop have ended.
    void converged() {
        clients.forEach(services -> services.values()
                .forEach(serviceState -> serviceState.shrunk = false));
    }

    @Override public String toString() {
        return acknowledged + " writes acknowledged, " + (foundDone + foundUndone)
                + " under way at a kill (" + foundDone + " of them found done), " + refused
                + " out of sequence";
    }

    @Override public void close() throws IOException {
        threads.stop();
    }

    private void once(ApiClient api, TreeMap<String, ServiceState> services, Random own) {
        try {
            write(api, services, own);
            Lab.pause(Duration.ofMillis(own.nextInt(PAUSE_MS_MAX)));
        } catch (IOException killed) {
            threads.stop();
        }
    }

    private void write(ApiClient api, TreeMap<String, ServiceState> services, Random own)
            throws IOException {
        List<String> names = services.entrySet().stream()
                .filter(entry -> entry.getValue().acknowledged.isPresent()).map(Map.Entry::getKey)
                .collect(Collectors.toList());
        boolean create = names.isEmpty()
                || names.size() < SERVICES_PER_CLIENT && own.nextInt(3) == 0;
        if (create) {
            DesiredState desired =
                    new DesiredState(revisions.incrementAndGet(), 1 + own.nextInt(REPLICAS_MAX));
            String name = "s" + desired.revision();
            ServiceState serviceState = new ServiceState();
            services.put(name, serviceState);
            ask(api, serviceState, Optional.of(desired),
                    new Request("POST", "/services/create", spec(name, desired)));
            return;
        }
        String name = names.get(own.nextInt(names.size()));
        ServiceState serviceState = services.get(name);
        DesiredState before = serviceState.acknowledged.orElseThrow();
        if (own.nextInt(6) == 0) {
            ask(api, serviceState, Optional.empty(),
                    new Request("DELETE", "/services/" + name, ""));
            return;
        }
        DesiredState desired = own.nextBoolean()
                ? new DesiredState(revisions.incrementAndGet(), before.replicas())
                        : new DesiredState(before.revision(), own.nextInt(REPLICAS_MAX + 1));
        serviceState.shrunk |= desired.replicas() < before.replicas();
        Json.Obj service = api.read("/services/" + name).ok().json().asObj();
        String target = "/services/" + service.str("ID") + "/update?version="
                + service.obj("Version").num("Index");
        ask(api, serviceState, Optional.of(desired),
                new Request("POST", target, spec(name, desired)));
    }

    private record Request(String method, String target, String body) { }

    private void ask(ApiClient api, ServiceState serviceState, Optional<DesiredState> wish,
            Request request)
            throws IOException {
        serviceState.pending = Optional.of(wish);
        ApiClient.Response response = api.ask(request.method(), request.target(), request.body());
        if (response.status() >= 300 && response.text().contains("out of sequence")) {
            refused.incrementAndGet();
        } else {
            response.ok();
            acknowledged.incrementAndGet();
            serviceState.acknowledged = wish;
        }
        serviceState.pending = Optional.empty();
    }

    /// The API's request body for a service whose tasks sleep.
    public String spec(String name, DesiredState desired) {
        String marks = TaskProcess.marks(lab, desired.revision()).stream()
                .map(mark -> "\"" + mark + "\"").collect(Collectors.joining(","));
        return "{\"Name\":\"" + name + "\",\"Labels\":{\"revision\":\"" + desired.revision()
                + "\"},\"TaskTemplate\":{\"ContainerSpec\":{\"Image\":\"busybox:lab\","
                + "\"Command\":[\"sleep\",\"" + (TaskProcess.SECONDS + desired.revision())
                + "\"],\"Env\":[" + marks + "],\"StopGracePeriod\":100000000},"
                + "\"RestartPolicy\":{\"Condition\":\"any\",\"Delay\":0}},"
                + "\"Mode\":{\"Replicated\":{\"Replicas\":" + desired.replicas()
                + "}},\"UpdateConfig\":{\"Parallelism\":0}}";
    }

    /// Reads the state of a service from its spec, and fails if the spec is a partial write.
    static DesiredState found(Json.Obj spec) {
        Json.Obj container = spec.obj("TaskTemplate").obj("ContainerSpec");
        Json.Str seconds = (Json.Str) container.arr("Command").getLast();
        long revision = Long.parseLong(seconds.value()) - TaskProcess.SECONDS;
        boolean whole = spec.obj("Labels").str("revision").equals("" + revision)
                && container.arr("Env").contains(new Json.Str("SWL_REVISION=" + revision));
        if (!whole) {
            throw new AssertionError("half a write: " + spec.text());
        }
        return new DesiredState(revision, spec.obj("Mode").obj("Replicated").num("Replicas"));
    }
}

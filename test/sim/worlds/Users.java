package sim.worlds;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import sim.SimHost;
import sim.SimRpc;
import sim.oracles.Linearizable;
import sim.oracles.Operation;
import sim.oracles.Violation;
import swarm.core.api.ApiRequest;
import swarm.core.api.ApiResponse;
import swarm.core.model.Node;
import swarm.core.model.Service;
import swarm.core.store.View;
import swarm.json.Json;
import swarm.json.JsonException;

/// Users of the swarm, who call Docker's API, each one request after the other. Some share a few
/// services and use the label `value` of each as a register: an update is decided on the version
/// that was read, so it finds the value that was there. Each user also has a service of their own
/// and creates, changes and removes it. One user is the operator of the nodes.
public final class Users {
    private static final long GIVE_UP_US = 16_000_000;
    private static final long THINK_US = 2_000_000;
    private static final int SHARED = 2;
    /// With fewer managers, none may lose its disk.
    private static final int MANAGERS_MIN = 3;
    private static final int MANAGERS_MAX = 5;
    /// A service that no user changes, so that no update repairs what the
    /// control loops have missed.
    private static final String QUIET = "quiet";
    private static final long QUIET_REPLICAS = 5;
    /// The network of the shared services and of the users' own.
    private static final String NETWORK = "net";
    /// The secret of the services that are created after it.
    private static final String SECRET = "key";
    private static final ApiResponse NO_ANSWER = ApiResponse.error(503, "not heard");

    public final AttachingUser attaching;
    private final ClusterWorld world;
    private final RandomGenerator random;
    private final int count;
    private final List<Operation> history = new ArrayList<>();
    /// Empty until the secret is known to exist.
    private String secretId = "";
    private long lastValue;
    private long lastRequest;
    private int pending;
    private int asked;
    /// The possible values of the label of each user's own service; 0 if
    /// the service does not exist.
    private final TreeMap<Integer, TreeSet<Long>> own = new TreeMap<>();

    Users(ClusterWorld world, RandomGenerator random) {
        this.world = world;
        this.random = random;
        this.attaching = new AttachingUser(world, random, NETWORK);
        this.count = 2 + random.nextInt(4);
    }

    public int pending() {
        return pending;
    }

    int operations() {
        return asked;
    }

    void start() {
        askUntilKnown("POST", "/v1.41/networks/create", Json.obj().with("Name", NETWORK)
                .with("Driver", "overlay").with("Attachable", true).text(), _ -> {
                    attaching.act();
                    new DataUser(world, this, random).begin();
                    for (int i = 0; i < SHARED; i++) {
                        create("shared" + i, 0, "run", _ -> { });
                    }
                });
        askUntilKnown("POST", "/v1.41/secrets/create", Json.obj().with("Name", SECRET)
                .with("Data", "a2V5").text(), made -> secretId = json(made).str("ID"));
        create("crash", 0, "exit 1 3000", _ -> { });
        create(QUIET, 0, "run", _ -> { });
        askUntilKnown("POST", "/v1.41/services/create",
                spec("polite", replicas(3), "run polite", "on-failure").text(), _ -> { });
        for (int user = 0; user < count; user++) {
            own.put(user, new TreeSet<>(List.of(0L)));
            idle(user);
        }
        new Releases(world, this, random).begin();
        operateNodes();
    }

    private void idle(int user) {
        world.time.schedule(random.nextLong(THINK_US), () -> {
            if (world.calm) {
                idle(user);
            } else if (random.nextInt(5) < 2) {
                changeOwn(user);
            } else {
                useShared(user);
            }
        });
    }

    // Requests.

    /// Sends a request to any running manager. Status 503 means that the outcome is unknown.
    void ask(String method, String target, String body, Consumer<ApiResponse> done) {
        ask(world.hosts(), method, target, body, done);
    }

    /// Sends a request to one of these hosts.
    void ask(List<SimHost> hosts, String method, String target, String body,
            Consumer<ApiResponse> done) {
        asked++;
        pending++;
        boolean[] finished = {false};
        Consumer<ApiResponse> onAnswer = answer -> {
            if (!finished[0]) {
                finished[0] = true;
                pending--;
                done.accept(answer);
            }
        };
        List<SimHost> running = hosts.stream()
                .filter(m -> m.running() && m.manager().isPresent()).toList();
        world.time.schedule(GIVE_UP_US, () -> onAnswer.accept(NO_ANSWER));
        if (running.isEmpty()) {
            world.time.schedule(100_000, () -> onAnswer.accept(NO_ANSWER));
            return;
        }
        SimHost host = running.get(random.nextInt(running.size()));
        TreeMap<String, String> headers = new TreeMap<>();
        headers.put("content-type", "application/json");
        ApiRequest request = ApiRequest.of(method, target, headers)
                .with(body.getBytes(StandardCharsets.UTF_8));
        lastRequest++;
        String id = "request" + lastRequest;
        host.later(50, () -> SimRpc.serve(host, id, request, answer -> {
            host.note(method + " " + target + " " + id + ": " + answer.status());
            onAnswer.accept(answer);
        }));
    }

    /// Repeats a request until its outcome is known.
    void askUntilKnown(String method, String target, String body, Consumer<ApiResponse> done) {
        ask(method, target, body, answer -> {
            if (answer.status() == 503) {
                world.time.schedule(300_000, () -> askUntilKnown(method, target, body, done));
            } else {
                done.accept(answer);
            }
        });
    }

    static Json.Obj json(ApiResponse answer) {
        return parse(answer).asObj();
    }

    static Json parse(ApiResponse answer) {
        try {
            return Json.parse(answer.body());
        } catch (JsonException e) {
            throw new Violation("an answer is no JSON: " + e.getMessage());
        }
    }

    private static long value(Json.Obj spec) {
        String text = spec.obj("Labels").str("value");
        return text.isEmpty() ? 0 : Long.parseLong(text);
    }

    private static Json.Obj withValue(Json.Obj spec, long value) {
        return spec.with("Labels", spec.obj("Labels").with("value", Long.toString(value)));
    }

    private void create(String name, long value, String args, Consumer<ApiResponse> done) {
        boolean quiet = name.equals(QUIET);
        boolean global = args.equals("run") && !quiet && random.nextInt(4) == 0;
        Json.Obj mode = global ? Json.obj().with("Global", Json.obj())
                : replicas(quiet ? QUIET_REPLICAS
                        : args.startsWith("exit") ? 1 : random.nextInt(5));
        Json.Obj spec = withSecret(onNetwork(spec(name, mode, args, "any"), !quiet))
                .with("EndpointSpec", Json.obj().with("Ports", new Json.Arr(args.startsWith("exit")
                        ? List.of() : List.of(Json.obj().with("TargetPort", 80L)))))
                .with("UpdateConfig",
                        updateConfig(random.nextInt(3), "continue", !random.nextBoolean()));
        if (value == 0) {
            askUntilKnown("POST", "/v1.41/services/create", spec.text(), done);
        } else {
            ask("POST", "/v1.41/services/create", withValue(spec, value).text(), done);
        }
    }

    /// Creates a job whose tasks complete after a while.
    private void createJob(String name, long value, Consumer<ApiResponse> done) {
        Json.Obj mode = random.nextInt(3) == 0 ? Json.obj().with("GlobalJob", Json.obj())
                : Json.obj().with("ReplicatedJob", Json.obj()
                        .with("MaxConcurrent", 1L + random.nextInt(3))
                        .with("TotalCompletions", 1L + random.nextInt(5)));
        ask("POST", "/v1.41/services/create", withValue(spec(name, mode,
                "exit 0 " + random.nextInt(8_000) + " polite", "on-failure"), value).text(), done);
    }

    private Json.Obj withSecret(Json.Obj spec) {
        Json.Obj secret = Json.obj().with("SecretID", secretId).with("SecretName", SECRET)
                .with("File", Json.obj().with("Name", SECRET).with("UID", "0").with("GID", "0"));
        return secretId.isEmpty() ? spec
                : withContainer(spec, "Secrets", new Json.Arr(List.of(secret)));
    }

    static Json.Obj onNetwork(Json.Obj spec, boolean attached) {
        return !attached ? spec : spec.with("TaskTemplate", spec.obj("TaskTemplate")
                .with("Networks", new Json.Arr(List.of(Json.obj().with("Target", NETWORK)))));
    }

    static Json.Arr words(String args) {
        return Json.arr(List.of(args.split(" ")));
    }

    public static Json.Obj replicas(long count) {
        return Json.obj().with("Replicated", Json.obj().with("Replicas", count));
    }

    static Json.Obj updateConfig(long parallelism, String failureAction, boolean startFirst) {
        return Json.obj().with("Parallelism", parallelism).with("FailureAction", failureAction)
                .with("Order", startFirst ? "start-first" : "stop-first");
    }

    /// Returns a service's spec with another value in one field of its container.
    public static Json.Obj withContainer(Json.Obj spec, String field, Json value) {
        Json.Obj template = spec.obj("TaskTemplate");
        return spec.with("TaskTemplate",
                template.with("ContainerSpec", template.obj("ContainerSpec").with(field, value)));
    }

    static Json.Obj spec(String name, Json.Obj mode, String args, String restart) {
        return Json.obj().with("Name", name).with("Labels", Json.obj())
                .with("TaskTemplate", Json.obj()
                        .with("ContainerSpec", Json.obj().with("Image", "busybox")
                                .with("Args", words(args))
                                .with("StopGracePeriod", 2_000_000_000L))
                        .with("RestartPolicy", Json.obj().with("Condition", restart)
                                .with("Delay", 500_000_000L)))
                .with("Mode", mode);
    }

    // The shared services.

    private void useShared(int user) {
        int key = random.nextInt(SHARED);
        String path = "/v1.41/services/shared" + key;
        Operation read = new Operation(user, key, 0, world.time.nowUs());
        ask("GET", path, "", answer -> {
            if (answer.status() != 200) {
                idle(user);
                return;
            }
            Json.Obj service = json(answer);
            long found = value(service.obj("Spec"));
            if (random.nextInt(3) == 0) {
                complete(read, found);
                history.add(read);
                idle(user);
            } else {
                update(user, key, service, found);
            }
        });
    }

    private void update(int user, int key, Json.Obj service, long found) {
        long value = ++lastValue;
        Operation write = new Operation(user, key, value, world.time.nowUs());
        history.add(write);
        ask("POST", target(service), body(service, value), answer -> {
            if (answer.status() == 200) {
                complete(write, found);
            } else if (answer.status() != 503) {
                history.remove(write);
            }
            idle(user);
        });
    }

    static String target(Json.Obj service) {
        return "/v1.41/services/" + service.str("ID") + "/update?version="
                + service.obj("Version").num("Index");
    }

    private String body(Json.Obj service, long value) {
        Json.Obj spec = withValue(service.obj("Spec"), value);
        boolean replicated = spec.obj("Mode").find("Replicated").isPresent();
        Json.Obj other = switch (random.nextInt(3)) {
            case 0 -> replicated ? spec.with("Mode", replicas(random.nextInt(5))) : spec;
            // A new environment replaces all tasks.
            case 1 -> withContainer(spec, "Env", Json.arr(List.of("V=" + value)));
            default -> spec;
        };
        return other.text();
    }

    private void complete(Operation operation, long found) {
        operation.found = found;
        operation.returnedUs = world.time.nowUs();
        world.timeline.mix(found);
    }

    // The users' own services.

    private void changeOwn(int user) {
        String name = "own" + user;
        ask("GET", "/v1.41/services/" + name, "", answer -> {
            if (answer.status() == 404) {
                long value = ++lastValue;
                Consumer<ApiResponse> done = made -> recordOutcome(user, value, made.status());
                if (random.nextBoolean()) {
                    createJob(name, value, done);
                } else {
                    create(name, value, random.nextInt(4) == 0 ? "stubborn" : "run", done);
                }
            } else if (answer.status() == 200 && random.nextInt(3) == 0) {
                ask("DELETE", "/v1.41/services/" + name, "",
                        gone -> recordOutcome(user, 0, gone.status()));
            } else if (answer.status() == 200) {
                long value = ++lastValue;
                ask("POST", target(json(answer)), body(json(answer), value),
                        made -> recordOutcome(user, value, made.status()));
            } else {
                idle(user);
            }
        });
    }

    /// Records whether a write to a user's own service was done, was
    /// refused, or may have been done.
    private void recordOutcome(int user, long value, int status) {
        if (status < 300) {
            own.put(user, new TreeSet<>(List.of(value)));
        } else if (status == 503) {
            own.get(user).add(value);
        }
        idle(user);
    }

    // The operator.

    private void operateNodes() {
        world.time.schedule(1_000_000 + random.nextLong(THINK_US), () ->
                ask("GET", "/v1.41/nodes", "", answer -> {
                    if (answer.status() == 200) {
                        operateNodes(parse(answer).asArr());
                    }
                    operateNodes();
                }));
        if (!world.calm && random.nextInt(8) == 0) {
            rotate();
        }
    }

    /// Rotates a join token or the root certificate.
    private void rotate() {
        ask("GET", "/v1.41/swarm", "", answer -> {
            Json.Obj swarm = json(answer);
            Json.Obj spec = swarm.obj("Spec");
            Json.Obj ca = spec.obj("CAConfig");
            String flag = List.of("", "&rotateWorkerToken=true", "&rotateManagerToken=true")
                    .get(random.nextInt(3));
            if (answer.status() == 200) {
                ask("POST", "/v1.41/swarm/update?version=" + swarm.obj("Version").num("Index")
                        + flag, (flag.isEmpty() ? spec.with("CAConfig", ca.with("ForceRotate",
                                ca.num("ForceRotate") + 1)) : spec).text(), _ -> { });
            }
        });
    }

    private void operateNodes(List<Json> nodes) {
        long managers = nodes.stream().filter(Users::isManager).count();
        for (Json each : nodes) {
            Json.Obj node = each.asObj();
            boolean ours = world.hosts().stream()
                    .anyMatch(m -> m.node.text().equals(node.str("ID")));
            boolean active = node.obj("Spec").str("Availability").equals("active");
            if (!ours && node.obj("Status").str("State").equals("down")) {
                if (isManager(node)) {
                    updateNode(node, "Role", "worker");
                } else {
                    ask("DELETE", "/v1.41/nodes/" + node.str("ID"), "", _ -> { });
                }
            } else if (ours && world.calm && !active) {
                updateNode(node, "Availability", "active");
            } else if (ours && !world.calm && random.nextInt(12) == 0) {
                updateNode(node, "Availability",
                        List.of("drain", "pause", "active").get(random.nextInt(3)));
            } else if (ours && !world.calm && random.nextInt(8) == 0
                    && (isManager(node) ? managers > MANAGERS_MIN : managers < MANAGERS_MAX)) {
                managers += isManager(node) ? -1 : 1;
                updateNode(node, "Role", isManager(node) ? "worker" : "manager");
            }
        }
    }

    private static boolean isManager(Json node) {
        return node.asObj().obj("Spec").str("Role").equals("manager");
    }

    private void updateNode(Json.Obj node, String field, String value) {
        ask("POST", "/v1.41/nodes/" + node.str("ID") + "/update?version="
                + node.obj("Version").num("Index"),
                node.obj("Spec").with(field, value).text(), _ -> { });
    }

    // Checks.

    /// Checks that all acknowledged writes are present. Called while no request is in progress.
    void checkOwnServices() {
        View view = world.leader().orElseThrow().view();
        own.forEach((user, values) -> {
            Optional<Service> service = view.serviceNamed("own" + user);
            long value = service.map(s -> s.spec().labels().getOrDefault("value", "0"))
                    .map(Long::parseLong).orElse(0L);
            Violation.unless(values.contains(value), "the service of user " + user
                    + " is as of write " + value + ", and should be one of " + values);
            own.put(user, new TreeSet<>(List.of(value)));
        });
    }

    void checkHistories() {
        Linearizable.checkRegisters(history, SHARED, "service shared");
    }

    /// Whether all nodes are active, as the operator wants them in a calm.
    public static boolean allActive(View view) {
        return view.nodes().stream()
                .allMatch(node -> node.spec().availability() == Node.Availability.ACTIVE);
    }
}

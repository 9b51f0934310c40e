package sim.worlds;

import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import sim.SimHost;
import sim.SiteStack;
import sim.oracles.CostOracle;
import sim.oracles.Violation;
import swarm.core.api.ApiResponse;
import swarm.json.Json;

/// A large site of small services, and its user. A stack has ten services, a network and a secret.
/// Some services are also on a network that all stacks share, have a volume, or publish a port.
/// The first stacks run. The tasks of the others wait for a label that no node has, so they cost
/// the simulator no containers.
///
/// During faults the user inspects and updates services, deploys stacks again, and changes labels
/// of nodes, after which all waiting tasks are tried again.
public final class Site {
    /// Prefix of the services whose tasks fit on no node.
    public static final String WAITING_PREFIX = "waiting";

    private static final int STACK_SERVICES = SiteStack.SERVICES;
    /// The waiting services without data alone are more than a step may read.
    private static final int STACKS = CostOracle.STEP_READS_MAX / (STACK_SERVICES - 1) + 12;
    private static final int RUNNING_STACKS = 2;
    private static final int DEPLOYED_AT_ONCE = 10;
    private static final long THINK_US = 2_000_000;
    private static final String API = "/v1.41/";

    private final ClusterWorld world;
    private final RandomGenerator random;
    private int nextStack;
    /// The number of stacks that are being deployed or removed.
    private int busy;

    Site(ClusterWorld world, RandomGenerator random) {
        this.world = world;
        this.random = random;
    }

    public boolean isBusy() {
        return busy > 0;
    }

    /// Begins to deploy all stacks.
    void start() {
        create("networks", SiteStack.sharedNetwork(), _ -> {
            for (int i = 0; i < DEPLOYED_AT_ONCE; i++) {
                deployNext();
            }
        });
        actLater();
    }

    private void deployNext() {
        if (nextStack < STACKS) {
            deploy(nextStack++, this::deployNext);
        }
    }

    private void deploy(int stack, Runnable done) {
        busy++;
        SiteStack specs = new SiteStack(name(stack));
        create("networks", specs.network(), _ -> create("secrets", specs.secret(),
                _ -> askAManager("GET", API + "secrets/" + name(stack), "",
                        found -> deploy(stack, 0, Users.json(found).str("ID"), done))));
    }

    private void deploy(int stack, int service, String secretId, Runnable done) {
        if (service == STACK_SERVICES) {
            busy--;
            done.run();
        } else {
            create("services", service(stack, service, secretId),
                    _ -> deploy(stack, service + 1, secretId, done));
        }
    }

    /// Creates an object. It may exist already, also by an attempt that got no answer.
    private void create(String kind, Json.Obj spec, Consumer<ApiResponse> done) {
        askAManager("POST", API + kind + "/create", spec.text(), answer -> {
            Violation.unless(answer.status() == 201 || answer.status() == 409,
                    () -> "cannot create " + spec.text() + ": " + Users.json(answer).text());
            done.accept(answer);
        });
    }

    /// Repeats a request that has reached a demoted node, whose manager has not stopped yet.
    private void askAManager(String method, String target, String body,
            Consumer<ApiResponse> done) {
        world.users.askUntilKnown(method, target, body, answer -> {
            if (answer.status() == 403) {
                world.time.schedule(THINK_US, () -> askAManager(method, target, body, done));
            } else {
                done.accept(answer);
            }
        });
    }

    private static String name(int stack) {
        return (stack < RUNNING_STACKS ? "running" : WAITING_PREFIX) + stack;
    }

    private static Json.Obj service(int stack, int service, String secretId) {
        String name = name(stack) + "_" + service;
        Json.Obj spec = Users.spec(name, Users.replicas(service == 0 ? 3 : 1), "run", "any")
                .with("UpdateConfig", Users.updateConfig(1, "continue", false));
        SiteStack specs = new SiteStack(name(stack));
        spec = specs.withSecret(specs.member(spec, service, List.of()), secretId);
        if (service == 1) {
            spec = SiteStack.withVolume(spec);
        } else if (service == 2) {
            spec = SiteStack.withPort(spec, 0);
        }
        return spec.with("TaskTemplate", spec.obj("TaskTemplate")
                .with("Placement", Json.obj().with("Constraints", Json.arr(
                        stack < RUNNING_STACKS ? List.of() : List.of("node.labels.rack==none")))));
    }

    // The user.

    private void actLater() {
        world.time.schedule(random.nextLong(THINK_US), () -> {
            if (!world.calm) {
                act(random.nextInt(random.nextBoolean() ? RUNNING_STACKS : STACKS));
            }
            actLater();
        });
    }

    private void act(int stack) {
        String service = name(stack) + "_" + random.nextInt(STACK_SERVICES);
        switch (random.nextInt(5)) {
            case 0 -> label(world.hosts().get(random.nextInt(world.hosts().size())));
            case 1 -> read("services/" + service, found -> read("tasks?filters="
                    + "%7B%22service%22:%5B%22" + found.str("ID") + "%22%5D%7D", _ -> { }));
            case 2 -> read("networks/" + name(stack),
                    found -> read("networks/" + found.str("Id").substring(0, 12), _ -> { }));
            case 3 -> read("services/" + service, found -> world.users.ask("POST",
                    Users.target(found), Users.withContainer(found.obj("Spec"), "Env",
                            Json.arr(List.of("V=" + world.ms()))).text(), _ -> { }));
            default -> {
                if (!isBusy()) {
                    busy++;
                    deployAgain(stack, 0);
                }
            }
        }
    }

    private void label(SimHost host) {
        String path = "nodes/" + host.node.text();
        read(path, node -> world.users.ask("POST", API + path + "/update?version="
                + node.obj("Version").num("Index"), node.obj("Spec").with("Labels",
                        Json.obj().with("rack", "r" + world.ms())).text(), _ -> { }));
    }

    /// Removes a stack from one of its objects on, and deploys it again.
    private void deployAgain(int stack, int object) {
        if (object == STACK_SERVICES + 2) {
            deploy(stack, () -> busy--);
            return;
        }
        String path = object < STACK_SERVICES ? "services/" + name(stack) + "_" + object
                : (object == STACK_SERVICES ? "secrets/" : "networks/") + name(stack);
        askAManager("DELETE", API + path, "", _ -> deployAgain(stack, object + 1));
    }

    private void read(String path, Consumer<Json.Obj> found) {
        world.users.ask("GET", API + path, "", answer -> {
            if (answer.status() == 200) {
                found.accept(Users.json(answer));
            }
        });
    }
}

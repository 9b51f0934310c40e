package sim;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import sim.worlds.Users;
import swarm.json.Json;

/// The requests for one stack of a large site, for the simulator, the tests and the benchmarks.
/// A stack has ten services, and a network and a secret with its own name. Every fifth service is
/// also on a network that all stacks share.
public record SiteStack(String name) {
    public static final int SERVICES = 10;
    public static final int REPLICAS = 3;
    private static final String SHARED = "backbone";
    private static final String NAMESPACE = "com.docker.stack.namespace";

    public static Json.Obj sharedNetwork() {
        return network(SHARED).with("IPAM",
                Json.obj().with("Config", list(Json.obj().with("Subnet", "10.200.0.0/16"))));
    }

    private static Json.Obj network(String name) {
        return Json.obj().with("Name", name).with("Driver", "overlay").with("CheckDuplicate", true);
    }

    public Json.Obj network() {
        return labelled(network(name));
    }

    public Json.Obj secret() {
        return labelled(Json.obj().with("Name", name).with("Data", "a2V5"));
    }

    /// Returns a service of a usual size: 3 replicas, 15 variables, 6 labels and an alias.
    public Json.Obj service(String service, int number, String image) {
        Json.Obj labels = Json.obj();
        for (int i = 0; i < 5; i++) {
            labels = labels.with("com.example.label" + i, service);
        }
        Json.Obj container = Json.obj().with("Image", image).with("Args", Json.arr(List.of("run")))
                .with("Env", Json.arr(IntStream.range(0, 15)
                        .mapToObj(i -> "SETTING_" + i + "=value-" + i + "-of-" + service)
                        .toList()));
        Json.Obj task = Json.obj().with("ContainerSpec", labelled(container))
                .with("RestartPolicy",
                        Json.obj().with("Condition", "any").with("Delay", 1_000_000));
        return member(Json.obj().with("Name", service).with("Labels", labels)
                .with("TaskTemplate", task).with("Mode", Users.replicas(REPLICAS)),
                number, List.of("app" + number % SERVICES));
    }

    /// Gives a service the stack's label and its networks.
    public Json.Obj member(Json.Obj spec, int number, List<String> aliases) {
        List<Json> networks = new ArrayList<>();
        networks.add(Json.obj().with("Target", name).with("Aliases", Json.arr(aliases)));
        if (number % 5 == 0) {
            networks.add(Json.obj().with("Target", SHARED));
        }
        return labelled(spec).with("TaskTemplate",
                spec.obj("TaskTemplate").with("Networks", new Json.Arr(networks)));
    }

    public Json.Obj withSecret(Json.Obj spec, String id) {
        return Users.withContainer(spec, "Secrets", list(Json.obj().with("SecretID", id)
                .with("SecretName", name).with("File", Json.obj().with("Name", "key")
                        .with("UID", "0").with("GID", "0").with("Mode", 0444))));
    }

    public static Json.Obj withVolume(Json.Obj spec) {
        return Users.withContainer(spec, "Mounts", list(Json.obj().with("Type", "volume")
                .with("Source", spec.str("Name")).with("Target", "/data")));
    }

    /// Publishes a port. For 0 the swarm chooses it.
    public static Json.Obj withPort(Json.Obj spec, int port) {
        return spec.with("EndpointSpec", Json.obj().with("Ports",
                list(Json.obj().with("TargetPort", 80).with("PublishedPort", port))));
    }

    private Json.Obj labelled(Json.Obj spec) {
        return spec.with("Labels", spec.obj("Labels").with(NAMESPACE, name));
    }

    private static Json list(Json only) {
        return new Json.Arr(List.of(only));
    }
}

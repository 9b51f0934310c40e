package bench;

import e2e.ApiClient;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import swarm.json.Json;

/// A site of many small services, as a client of Docker's API deploys it.
///
/// A stack has ten services, a network and a secret. A service has 3 replicas, 15 variables and 6
/// labels. Every fifth service is also on a network that all stacks share, every twentieth has a
/// volume, and every fiftieth publishes a port.
record Site(Client client) {
    static final int STACK = 10;
    static final int REPLICAS = 3;
    private static final int SHARED_EVERY = 5;
    private static final int VOLUME_EVERY = 20;
    private static final int PORT_EVERY = 50;
    private static final int FIRST_PORT = 10_000;
    private static final String SHARED = "shared";

    /// Sends a request, and returns the response if it is no error.
    interface Client {
        ApiClient.Response ask(String method, String target, String body) throws IOException;
    }

    static Site at(ApiClient api) {
        return new Site((method, target, body) -> api.ask(method, target, body).ok());
    }

    /// Returns the name of the service with a number from 0 on.
    static String name(int service) {
        return stack(service / STACK) + "_app" + service % STACK;
    }

    private static String stack(int stack) {
        return "stack" + stack;
    }

    static boolean hasVolume(int service) {
        return service % VOLUME_EVERY == 3;
    }

    void createSharedNetwork() throws IOException {
        client.ask("POST", "/networks/create", """
                {"Name":"%s","Driver":"overlay","IPAM":{"Config":[{"Subnet":"10.200.0.0/16"}]}}"""
                .formatted(SHARED));
    }

    /// Creates a stack, and returns the duration of its last service's creation in ms.
    double deploy(int stack) throws IOException {
        String labels = "{\"com.docker.stack.namespace\":\"" + stack(stack) + "\"}";
        client.ask("POST", "/networks/create", """
                {"Name":"%s_default","Driver":"overlay","Labels":%s}"""
                .formatted(stack(stack), labels));
        String secret = client.ask("POST", "/secrets/create", """
                {"Name":"%s_key","Data":"c2VjcmV0","Labels":%s}""".formatted(stack(stack), labels))
                .json().asObj().str("ID");
        long begun = 0;
        for (int service = stack * STACK; service < (stack + 1) * STACK; service++) {
            String spec = spec(name(service), service, secret);
            begun = System.nanoTime();
            client.ask("POST", "/services/create", spec);
        }
        return (System.nanoTime() - begun) / 1e6;
    }

    /// Creates a service that differs from another one only in its name.
    void createLike(int service, String name, String secret) throws IOException {
        client.ask("POST", "/services/create", spec(name, service, secret));
    }

    /// Returns the id of a stack's secret.
    String secret(int stack) throws IOException {
        return read("/secrets/" + stack(stack) + "_key").str("ID");
    }

    private static String spec(String name, int service, String secret) {
        String stack = stack(service / STACK);
        String variables = IntStream.range(0, 15).mapToObj(i -> "\"SETTING_" + i + "=value-" + i
                + "-of-" + name + "\"").collect(Collectors.joining(","));
        String labels = IntStream.range(0, 5).mapToObj(i -> ",\"com.example.label" + i + "\":\""
                + name + "\"").collect(Collectors.joining());
        return """
                {"Name":"%1$s","Labels":{"com.docker.stack.namespace":"%2$s"%3$s},
                "TaskTemplate":{"ContainerSpec":{"Image":"busybox:lab","Args":["run"],"Env":[%4$s],
                "Labels":{"com.docker.stack.namespace":"%2$s"},"Mounts":[%5$s],
                "Secrets":[{"SecretID":"%6$s","SecretName":"%2$s_key",
                "File":{"Name":"key","UID":"0","GID":"0","Mode":292}}]},
                "RestartPolicy":{"Condition":"any","Delay":1000000},
                "Networks":[{"Target":"%2$s_default","Aliases":["app%7$s"]}%8$s]},
                "Mode":{"Replicated":{"Replicas":%9$s}},"EndpointSpec":{"Ports":[%10$s]}}"""
                .formatted(name, stack, labels, variables, !hasVolume(service) ? ""
                        : "{\"Type\":\"volume\",\"Source\":\"" + name + "\",\"Target\":\"/data\"}",
                        secret, service % STACK,
                        service % SHARED_EVERY != 0 ? "" : ",{\"Target\":\"" + SHARED + "\"}",
                        REPLICAS, service % PORT_EVERY != 7 ? "" : "{\"TargetPort\":80,"
                        + "\"PublishedPort\":" + (FIRST_PORT + service / PORT_EVERY) + "}");
    }

    void remove(int stack) throws IOException {
        for (int service = stack * STACK; service < (stack + 1) * STACK; service++) {
            removeService(name(service));
        }
        client.ask("DELETE", "/secrets/" + stack(stack) + "_key", "");
        client.ask("DELETE", "/networks/" + stack(stack) + "_default", "");
    }

    void removeService(String name) throws IOException {
        client.ask("DELETE", "/services/" + name, "");
    }

    /// Changes a service so that all its tasks are replaced.
    void update(String name) throws IOException {
        Json.Obj service = read("/services/" + name);
        Json.Obj template = service.obj("Spec").obj("TaskTemplate");
        update("/services/", service, service.obj("Spec").with("TaskTemplate",
                template.with("ForceUpdate", template.num("ForceUpdate") + 1)));
    }

    void setLabel(String node, String value) throws IOException {
        setOfNode(node, "Labels", Json.obj().with("rack", value));
    }

    void setAvailability(String node, String availability) throws IOException {
        setOfNode(node, "Availability", new Json.Str(availability));
    }

    private void setOfNode(String id, String field, Json value) throws IOException {
        Json.Obj node = read("/nodes/" + id);
        update("/nodes/", node, node.obj("Spec").with(field, value));
    }

    private void update(String kind, Json.Obj object, Json.Obj spec) throws IOException {
        client.ask("POST", kind + object.str("ID") + "/update?version="
                + object.obj("Version").num("Index"), spec.text());
    }

    /// Makes the smallest write: creates a config.
    void write(String name) throws IOException {
        client.ask("POST", "/configs/create", "{\"Name\":\"" + name + "\",\"Data\":\"eA==\"}");
    }

    Json.Obj read(String target) throws IOException {
        return client.ask("GET", target, "").json().asObj();
    }

    List<Json> list(String target) throws IOException {
        return client.ask("GET", target, "").json().asArr();
    }
}

package bench;

import e2e.ApiClient;
import java.io.IOException;
import java.util.List;
import sim.SiteStack;
import swarm.json.Json;

/// A site of many small services, as a client of Docker's API deploys it.
///
/// Each stack is a [SiteStack]. Every twentieth service has a volume, and every fiftieth a port.
record Site(Client client) {
    static final int STACK = SiteStack.SERVICES;
    static final int REPLICAS = SiteStack.REPLICAS;
    private static final int VOLUME_EVERY = 20;
    private static final int PORT_EVERY = 50;
    private static final int FIRST_PORT = 10_000;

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
        client.ask("POST", "/networks/create", SiteStack.sharedNetwork().text());
    }

    void deploy(int stack) throws IOException {
        SiteStack specs = new SiteStack(stack(stack));
        client.ask("POST", "/networks/create", specs.network().text());
        String secret = client.ask("POST", "/secrets/create", specs.secret().text())
                .json().asObj().str("ID");
        for (int service = stack * STACK; service < (stack + 1) * STACK; service++) {
            createLike(service, name(service), secret);
        }
    }

    /// Creates a service that differs from another one only in its name.
    void createLike(int service, String name, String secret) throws IOException {
        client.ask("POST", "/services/create", spec(name, service, secret));
    }

    /// Returns the id of a stack's secret.
    String secret(int stack) throws IOException {
        return read("/secrets/" + stack(stack)).str("ID");
    }

    private static String spec(String name, int service, String secret) {
        SiteStack stack = new SiteStack(stack(service / STACK));
        Json.Obj spec = stack.withSecret(stack.service(name, service, "busybox:lab"), secret);
        if (hasVolume(service)) {
            spec = SiteStack.withVolume(spec);
        }
        if (service % PORT_EVERY == 7) {
            spec = SiteStack.withPort(spec, FIRST_PORT + service / PORT_EVERY);
        }
        return spec.text();
    }

    void remove(int stack) throws IOException {
        for (int service = stack * STACK; service < (stack + 1) * STACK; service++) {
            removeService(name(service));
        }
        client.ask("DELETE", "/secrets/" + stack(stack), "");
        client.ask("DELETE", "/networks/" + stack(stack), "");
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

    /// The node's agent may change the record between the read and the write.
    private void setOfNode(String id, String field, Json value) throws IOException {
        Json.Obj node = read("/nodes/" + id);
        try {
            update("/nodes/", node, node.obj("Spec").with(field, value));
        } catch (AssertionError refused) {
            if (!refused.getMessage().contains("out of sequence")) {
                throw refused;
            }
            setOfNode(id, field, value);
        }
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

package swarm.core.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import swarm.core.model.Network;
import swarm.core.model.Task;
import swarm.core.model.TaskState;
import swarm.core.store.Table;

/// A request about one object or one stack costs about the same among 100 and 10,000 services. The
/// cost is measured as allocated bytes, which do not depend on the machine's load.
///
/// The site has stacks of ten services with a network and a secret. Each service has one task, and
/// every fifth publishes a port and is on one shared network.
class RequestCostSlow {
    private static final ThreadMXBean MEMORY = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final String SERVICE = """
            {"Name":"%s","Labels":{"com.docker.stack.namespace":"%s"},"TaskTemplate":{
            "ContainerSpec":{"Image":"i","Secrets":[{"SecretID":"%s","SecretName":"%s",
            "File":{"Name":"f"}}]},"Networks":[{"Target":"%s"}]},"EndpointSpec":{"Ports":[%s]}}""";

    @Test
    void costDoesNotGrowWithTheSite() {
        TestSwarm smallSite = site(100);
        TestSwarm largeSite = site(10_000);
        TreeMap<String, Long> small = costs(smallSite);
        TreeMap<String, Long> large = costs(largeSite);
        assertEquals(List.of(), small.keySet().stream()
                .filter(request -> large.get(request) > 2 * small.get(request))
                .map(request -> request + ": " + small.get(request) + " bytes, then "
                        + large.get(request)).toList());
    }

    private static TestSwarm site(int services) {
        TestSwarm swarm = new TestSwarm();
        ask(swarm, 201, "POST", "/networks/create", """
                {"Name":"shared","Driver":"overlay","Attachable":true,
                "IPAM":{"Config":[{"Subnet":"172.20.0.0/16"}]}}""");
        for (int i = 0; i < services; i++) {
            String stack = "s" + i / 10 + "-";
            if (i % 10 == 0) {
                createNetwork(swarm, stack);
                createSecret(swarm, stack);
            }
            createService(swarm, stack + i % 10 + "x", stack, i % 5 == 0);
            swarm.task(stack + i % 10 + "x", 1, "node2", TaskState.RUNNING);
        }
        return swarm;
    }

    private static TreeMap<String, Long> costs(TestSwarm swarm) {
        TreeMap<String, Long> costs = new TreeMap<>();
        Task task = swarm.view().tasksOf(swarm.service("s3-0x").id()).getFirst();
        List<String> targets = List.of("/services/s3-0x", "/networks/shared", "/secrets/s3-x",
                "/tasks/" + task.containerName(), "/tasks/" + task.key().substring(0, 12),
                filtered("/services", "name", "s3-0"), filtered("/tasks", "name", "s3-0x.1"),
                filtered("/tasks", "service", "s3-0x"), filtered("/networks", "name", "^s3-x$"),
                filtered("/secrets", "names", "s3-x"), filtered("/tasks", "id", task.key()));
        Stream.concat(targets.stream(), Stream.of("/services", "/tasks", "/networks", "/secrets")
                .map(list -> filtered(list, "label", Table.STACK_LABEL + "=s3-")))
                .forEach(target -> costs.put(target, cost(_ -> assertTrue(
                        ask(swarm, 200, "GET", target, "").contains("\"Name\""), target))));
        costs.put("create network", cost(i -> createNetwork(swarm, "new" + i)));
        costs.put("create secret", cost(i -> createSecret(swarm, "new" + i)));
        costs.put("create service", cost(i -> createService(swarm, "new" + i, "s3-", true)));
        costs.put("remove service", cost(i -> ask(swarm, 200, "DELETE", "/services/new" + i, "")));
        costs.put("remove network",
                cost(i -> ask(swarm, 204, "DELETE", "/networks/new" + i + "x", "")));
        costs.put("remove secret",
                cost(i -> ask(swarm, 204, "DELETE", "/secrets/new" + i + "x", "")));
        costs.put("attach container", cost(i -> assertEquals(200, swarm.write(
                NetworkAttachments.attach("shared", new Network.Attachment("c" + i,
                        task.nodeId().orElseThrow(), "", List.of(), List.of()))).status())));
        costs.put("detach container", cost(i -> swarm.write(NetworkAttachments.detach(
                task.nodeId().orElseThrow(), List.of("c" + i), ""))));
        return costs;
    }

    private static long cost(IntConsumer request) {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 3; i++) {
            long before = MEMORY.getCurrentThreadAllocatedBytes();
            request.accept(i);
            least = Math.min(least, MEMORY.getCurrentThreadAllocatedBytes() - before);
        }
        return least;
    }

    private static String filtered(String list, String filter, String value) {
        return list + "?filters=" + URLEncoder.encode(
                "{\"" + filter + "\":[\"" + value + "\"]}", StandardCharsets.UTF_8);
    }

    private static void createNetwork(TestSwarm swarm, String name) {
        ask(swarm, 201, "POST", "/networks/create", """
                {"Name":"%sx","Driver":"overlay","Labels":{"com.docker.stack.namespace":"%s"}}"""
                .formatted(name, name));
    }

    private static void createSecret(TestSwarm swarm, String name) {
        ask(swarm, 201, "POST", "/secrets/create", """
                {"Name":"%sx","Data":"eA==","Labels":{"com.docker.stack.namespace":"%s"}}"""
                .formatted(name, name));
    }

    private static void createService(TestSwarm swarm, String name, String stack, boolean shared) {
        ask(swarm, 201, "POST", "/services/create", SERVICE.formatted(name, stack,
                swarm.file("secret:" + stack + "x").id(), stack + "x",
                shared ? "shared" : stack + "x", shared ? "{\"TargetPort\":80}" : ""));
    }

    private static String ask(TestSwarm swarm, int status, String method, String target,
            String body) {
        ApiResponse response = swarm.ask(method, target, "", body);
        String text = new String(response.body(), StandardCharsets.UTF_8);
        assertEquals(status, response.status(), text);
        return text;
    }
}

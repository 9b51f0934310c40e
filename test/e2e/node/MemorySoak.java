package e2e.node;

import static e2e.node.SmallHeapSlow.heap;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.ApiClient;
import e2e.CommandResult;
import e2e.Lab;
import e2e.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

/// A daemon whose node has more state than fits into its heap.
class MemorySoak {
    private static final List<String> SMALL = heap(20);
    private static final int TASKS = 4_000;

    @Test
    void stateThatIsTooLargeForTheHeapIsKeptAndNamed() throws IOException {
        try (Lab lab = Lab.ofProcesses().start().init()) {
            lab.swarm("service", "create", "--detach", "--name", "many", "--replicas", "" + TASKS,
                    "--constraint", "node.hostname==nowhere", "--env", "TEXT=" + "x".repeat(2_000),
                    "busybox:lab", "sleep", "1").ok();
            Lab.await("the tasks are there", () -> tasks(lab) == TASKS);
            lab.stop();

            Process first = lab.launch(SMALL);
            Lab.await("it ends", () -> !first.isAlive());
            assertTrue(lab.logText().contains("JDK_JAVA_OPTIONS"), lab.logTail());
            lab.start(SMALL);
            CommandResult asked = lab.swarm("service", "ls");
            assertTrue(asked.status() != 0 && asked.err().contains("JDK_JAVA_OPTIONS=-Xmx"),
                    asked.toString());
            assertEquals("error", TestCluster.info(lab).str("LocalNodeState"));
            lab.kill();

            lab.start();
            Lab.await("with more memory all is there", () -> tasks(lab) == TASKS);
        }
    }

    @Test
    void largestRequestsTakeTurns() throws Exception {
        String body = "{\"TaskTemplate\":{\"ContainerSpec\":{\"Image\":\"i\",\"Env\":[\"A="
                + "x".repeat(4_000_000) + "\"]}}}";
        try (Lab lab = Lab.ofProcesses().start(heap(160)).init();
                ApiClient api = new ApiClient(lab);
                ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            Callable<Integer> create = () -> api.ask("POST", "/services/create", body).status();
            for (Future<Integer> status : clients.invokeAll(Collections.nCopies(40, create))) {
                assertEquals(413, status.get());
            }
        }
    }

    /// Each step would end a daemon that had the configs, or their bytes in a file, twice.
    @Test
    void configsStayWithinTheHeapAndAnEqualDaemonTakesThem() throws IOException {
        try (Lab lab = Lab.ofProcesses().start(heap(64)).init();
                Lab other = Lab.ofProcesses().start(heap(64))) {
            int count = fillWithConfigs(lab);
            lab.kill();
            try (ApiClient api = new ApiClient(lab.start(heap(64)))) {
                for (int i = 0; i < 2 * count; i++) {
                    api.ask("DELETE", "/configs/c" + i % count, "").ok();
                    createConfig(api, i % count).ok();
                }
            }
            assertTrue(restoreZeros(lab).contains("already part of a swarm"));
            assertTrue(restoreZeros(other).contains("cannot read the backup"));

            String address = "127.0.0.1:" + Lab.freePort();
            Path backup = lab.dir().resolve("backup");
            lab.shell("echo word | swarm backup " + backup).ok();
            String token = lab.swarm("join-token", "-q", "manager").ok().text();
            lab.swarm("leave", "--force").ok();
            other.shell("echo word | _JAVA_OPTIONS=-Xmx16m swarm restore --advertise-addr "
                    + address + " " + backup).ok();
            lab.swarm("join", "--token", token, "--advertise-addr", "127.0.0.1:" + Lab.freePort(),
                    address).ok();
            assertEquals(count, lab.swarm("config", "ls", "-q").ok().out().lines().count());
        }
    }

    /// Returns the number of configs that were created before the first refusal.
    private static int fillWithConfigs(Lab lab) throws IOException {
        try (ApiClient api = new ApiClient(lab)) {
            for (int count = 0; ; count++) {
                ApiClient.Response response = createConfig(api, count);
                if (response.status() != 201) {
                    assertTrue(response.text().contains("a third of the leader's heap"),
                            response.text());
                    return count;
                }
            }
        }
    }

    private static ApiClient.Response createConfig(ApiClient api, int number) throws IOException {
        return api.ask("POST", "/configs/create", "{\"Name\":\"c" + number + "\",\"Data\":\""
                + Base64.getEncoder().encodeToString(new byte[1_000_000]) + "\"}");
    }

    private static String restoreZeros(Lab lab) throws IOException {
        try (ApiClient api = new ApiClient(lab)) {
            return api.ask("POST", "/swarm/restore?listenAddr=127.0.0.1:1", "\0".repeat(70 << 20))
                    .text();
        }
    }

    private static long tasks(Lab lab) throws IOException {
        return lab.swarm("service", "ps", "-q", "many").out().lines().count();
    }
}

package bench;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestCluster;
import e2e.TestEngine;
import e2e.TestNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// The processor time of a published port in the kernel, beside that of HAProxy and of a connection
/// straight to the engine's port. A client on a third machine asks one node, and the task is on the
/// other. The time is that of the whole machine, client and server included, so nothing else may
/// run. Needs haproxy, nginx and wrk.
final class ForwardingBench {
    private static final int ROUNDS = 7;
    private static final int ENTRY = 0;
    private static final int TASK = 1;
    private static final Pattern REQUESTS = Pattern.compile("(\\d+) requests in");
    /// The unit of /proc/stat, in microseconds.
    private static final double TICK_US = 10_000;
    private static final String NGINX = """
            daemon off; master_process off; pid %1$s/pid; error_log %1$s/errors;
            events { }
            http {
                access_log off; keepalive_requests 1000000; sendfile on;
                client_body_temp_path %1$s/t; proxy_temp_path %1$s/t; fastcgi_temp_path %1$s/t;
                uwsgi_temp_path %1$s/t; scgi_temp_path %1$s/t;
                server { root %1$s; location = /small { return 200 ok; } }
            }
            """;
    private static final String HAPROXY = """
            listen web
                bind :9080
                mode tcp
                timeout connect 5s
                timeout client 60s
                timeout server 60s
                server task %s
            """;

    private final List<Process> processes = new ArrayList<>();
    private final int rounds;

    private ForwardingBench(int rounds) {
        this.rounds = rounds;
    }

    static String run() throws IOException {
        if (CommandResult.run("which", "haproxy", "nginx", "wrk").status() != 0) {
            return "the comparison with HAProxy needs the packages haproxy, nginx-light and wrk\n";
        }
        ForwardingBench bench = new ForwardingBench(ROUNDS);
        try (TestCluster cluster = TestCluster.onEngines(1, 1)) {
            return bench.compare(cluster, cluster.node(0).dir());
        } finally {
            bench.processes.forEach(Process::destroy);
        }
    }

    private String compare(TestCluster cluster, Path dir) throws IOException {
        TestNetwork net = cluster.net();
        List<String> client = net.addStranger("10.77.0.200");
        cluster.node(0).docker("service", "create", "-d", "--name", "web", "-p", "8080:80",
                "--no-resolve-image", "--constraint", "node.id==" + cluster.id(TASK), "busybox:lab",
                "sleep", "1d").ok();
        Lab.await("the task runs", () -> cluster.runningTasks(0).size() == 1);
        TestEngine engine = cluster.engine(TASK);
        String task = engine.container("web");
        String straight = engine.docker("port", task, "80/tcp").ok().text();
        Files.write(dir.resolve("large"), new byte[1_000_000]);
        start(List.of("nsenter", "--net", "--target",
                engine.docker("inspect", "--format", "{{.State.Pid}}", task).ok().text()),
                "nginx -c " + Files.writeString(dir.resolve("nginx"), NGINX.formatted(dir)));
        start(net.on(ENTRY), "haproxy -f "
                + Files.writeString(dir.resolve("haproxy"), HAPROXY.formatted(straight)));
        String entry = net.address(ENTRY);
        Lab.await("both answer", () -> net.sh(ENTRY, "iptables-save -t nat").contains("8080")
                && TestNetwork.sh(client, "busybox wget -q -O - http://" + entry + ":9080/small")
                        .status() == 0);
        StringBuilder text = new StringBuilder();
        for (List<String> kind : List.of(
                List.of("a new connection", "-H 'Connection: close' http://%s/small"),
                List.of("a request on an open connection", "http://%s/small"),
                List.of("a megabyte", "http://%s/large"))) {
            String how = kind.getLast();
            text.append(new Comparison("processor time of " + kind.getFirst(), "us", rounds).run(
                    List.of(new Variant("HAProxy", () -> costUs(client, how, entry + ":9080")),
                            new Variant("swarm", () -> costUs(client, how, entry + ":8080")),
                            new Variant("no forwarding", () ->
                                    costUs(net.on(ENTRY), how, straight)))));
        }
        return text.toString();
    }

    private void start(List<String> on, String command) throws IOException {
        List<String> words = new ArrayList<>(on);
        words.addAll(List.of(command.split(" ")));
        processes.add(new ProcessBuilder(words).inheritIO().start());
    }

    /// Returns the processor time for each request of one second's load.
    private static double costUs(List<String> client, String how, String at) throws IOException {
        long before = busyTicks();
        String output = TestNetwork.sh(client, "wrk -t 1 -c 32 -d 1s " + how.formatted(at)).ok()
                .out();
        Matcher requests = REQUESTS.matcher(output);
        if (!requests.find() || output.contains("Non-2xx") || output.contains("Socket errors")) {
            throw new IOException("requests to " + at + " have failed: " + output);
        }
        return (busyTicks() - before) * TICK_US / Long.parseLong(requests.group(1));
    }

    /// Returns the time of all processors in programs, in the kernel and in interrupts.
    private static long busyTicks() throws IOException {
        String[] fields = Files.readAllLines(Path.of("/proc/stat")).getFirst().split(" +");
        return IntStream.of(1, 2, 3, 6, 7).mapToLong(at -> Long.parseLong(fields[at])).sum();
    }
}

package e2e.net;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestCluster;
import e2e.TestEngine;
import e2e.TestNetwork;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import run.TestPaths;

/// A swarm on hosts with engines, a client that is not in it, and services that show who asks.
/// Their tasks serve a page on port 80, and return the bytes that they get on port 81.
public final class TrafficLab implements AutoCloseable {
    public static final String CLIENT = "10.77.0.200";
    /// The command of `peer.py`.
    static final String PEER = "/usr/bin/python3 -S "
            + TestPaths.dir().resolve("e2e", "peer.py") + " ";

    private static final String SERVE = """
            mkdir -p /www/cgi-bin; hostname >/www/index.html
            printf '#!/bin/sh\\necho; echo $REMOTE_ADDR' >/www/cgi-bin/who; chmod +x /www/cgi-bin/*
            nc -ll -p 81 -e cat & exec httpd -f -p 0.0.0.0:80 -h /www
            """;

    final TestCluster cluster;
    /// The prefix that runs a command on the client.
    final List<String> client;
    private final List<Process> processes = new ArrayList<>();

    TrafficLab(TestCluster cluster) throws IOException {
        this.cluster = cluster;
        this.client = cluster.net().addStranger(CLIENT);
        cluster.unhurried();
    }

    CommandResult docker(String words) throws IOException {
        return cluster.node(0).docker(words.split(" "));
    }

    /// Creates a service with these flags, on one host or, with -1, anywhere.
    void create(String name, int host, String flags) throws IOException {
        List<String> args = new ArrayList<>(List.of(("service create -d --no-resolve-image --init "
                + "--stop-grace-period 1s --name " + name + " " + flags
                + (host < 0 ? "" : " --constraint node.id==" + cluster.id(host))).split(" +")));
        args.addAll(List.of("busybox:lab", "sh", "-c", SERVE));
        cluster.node(0).docker(args.toArray(String[]::new)).ok();
    }

    void awaitTasks(int count) throws IOException {
        Lab.await(count + " tasks run", () -> cluster.runningTasks(0).size() == count);
    }

    /// Returns the prefix that runs a program of this machine in the network of a task.
    List<String> in(int host, String service) throws IOException {
        TestEngine engine = cluster.engine(host);
        return List.of("nsenter", "--net", "--target", engine.docker("inspect", "--format",
                "{{.State.Pid}}", engine.container(service)).ok().text());
    }

    /// Runs a script in a task.
    CommandResult exec(int host, String service, String script) throws IOException {
        TestEngine engine = cluster.engine(host);
        return engine.docker("exec", engine.container(service), "sh", "-c", script);
    }

    /// Returns the address of a name in a task; empty if it has none.
    String resolve(int host, String service, String name) throws IOException {
        return exec(host, service, lookUp(cluster.engine(host), "-type=a " + name)
                + " | awk '/^Name/ {n = 1} n && /^Address/ {print $2; exit}'").text();
    }

    /// Returns whether an engine passes on the queries of a container that is only on internal
    /// networks, as all do from 26.1.3 on.
    static boolean alwaysForwards(TestEngine engine) throws IOException {
        String text = engine.docker("version", "-f", "{{.Server.Version}}").ok().text();
        int[] version = Arrays.stream(text.split("\\D+")).limit(3).mapToInt(Integer::parseInt)
                .toArray();
        return Arrays.compare(version, new int[] {26, 1, 3}) >= 0;
    }

    /// Returns the command that asks the engine's resolver. On an older engine it asks the
    /// container's last name server, as the C library does if the first has failed.
    static String lookUp(TestEngine engine, String query) throws IOException {
        if (alwaysForwards(engine)) {
            return "nslookup " + query + " 127.0.0.11";
        }
        return "nslookup " + query + " $(awk '/^nameserver/ {last = $2} END {print last}' "
                + "/etc/resolv.conf)";
    }

    /// Returns the client's address as the task behind `host:port` sees it; empty if none answers.
    public static String seenAs(List<String> from, String at) throws IOException {
        return TestNetwork.sh(from, "timeout 3 busybox wget -q -O - http://" + at + "/cgi-bin/who")
                .text();
    }

    /// Waits until the client is seen with its own address.
    void awaitClientSeen(String at) throws IOException {
        Lab.await("the task behind " + at + " sees the client",
                () -> seenAs(client, at).equals(CLIENT));
    }

    /// Starts `peer.py`, and waits until it has begun.
    Process start(List<String> on, String arguments) throws IOException {
        List<String> words = new ArrayList<>(on);
        words.addAll(List.of("sh", "-c", "exec " + PEER + arguments));
        Process process = new ProcessBuilder(words).redirectErrorStream(true).start();
        processes.add(process);
        assertEquals("begun", process.inputReader().readLine());
        return process;
    }

    /// Ends a load of `peer.py`, and returns its failures, or the pages that `knock` has got.
    static String failures(Process load) throws IOException {
        load.getOutputStream().close();
        return load.inputReader().lines().collect(Collectors.joining("\n"));
    }

    /// Returns the output of `swarm status` in one line.
    String status() throws IOException {
        return cluster.node(0).swarm("status").out().replaceAll("\\s+", " ");
    }

    @Override public void close() throws IOException {
        processes.forEach(Process::destroyForcibly);
        cluster.close();
    }
}

package e2e.hangs;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TempDirectory;
import e2e.TestCluster;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import run.TestPaths;

/// Three managers with engines, each daemon on one processor, and the ways to make things hang.
/// What belongs to one host hangs on node1, which leads, and on node3. Hosts are numbered from 0.
final class HangSite implements AutoCloseable {
    /// The address of the test's own servers.
    static final String SERVER = "10.77.0.250";
    static final int HOSTS = 3;
    private static final List<Integer> AFFECTED = List.of(0, 2);
    private static final int CLIENTS = 10;
    /// Runs a daemon on one processor, with stand-ins for programs, and with a pipe for its log.
    private static final String WRAPPER = """
            dir=$1 host=$2; shift 2
            processor=$(awk '/^Cpus_allowed_list/ {print $2 + 0}' /proc/self/status)
            PATH=$dir/bin$host:$PATH exec taskset -c "$processor" "$@" 2>"$dir/pipe$host"
            """;

    final Path dir = TempDirectory.make("swh");
    final TestCluster cluster;
    /// The services that must run once all responds, with their numbers of replicas.
    final Map<String, Integer> services = new TreeMap<>();
    private final List<Process> logReaders = new ArrayList<>();
    private final List<SocketChannel> clients = new ArrayList<>();
    /// The process that serves the share or another dependency; empty if the row has none.
    private Optional<Process> server = Optional.empty();

    HangSite() throws IOException {
        sh("mkdir -p nas/d volumes bin0 bin1 bin2; mkfifo pipe0 pipe1 pipe2").ok();
        for (int host = 0; host < HOSTS; host++) {
            logReaders.add(new ProcessBuilder("sh", "-c", "exec cat 0<>pipe" + host)
                    .directory(dir.toFile()).redirectOutput(log(host).toFile()).start());
        }
        cluster = TestCluster.onEngines(HOSTS, "--dns " + SERVER,
                host -> List.of("sh", "-c", WRAPPER, "sh", dir.toString(), "" + host));
        swarm("network create -d overlay back").ok();
    }

    Path log(int host) {
        return dir.resolve("log" + host);
    }

    /// Runs a command on node1. Its words are separated by spaces; `DIR` is the site's directory.
    CommandResult swarm(String command) throws IOException {
        List<String> words = List.of(command.replace("DIR", dir.toString()).split(" +"));
        return cluster.node(0).swarm(
                words.stream().map(word -> word.replace('\u00a0', ' ')).toArray(String[]::new));
    }

    CommandResult sh(String script) throws IOException {
        return CommandResult.run("sh", "-euc", "cd '" + dir + "'; " + script);
    }

    void create(String service, String flags) throws IOException {
        swarm("service create -d --name " + service + " --init --restart-delay 1s "
                + "--no-resolve-image " + flags).ok();
        services.put(service, Integer.valueOf(swarm("service inspect " + service
                + " --format {{.Spec.Mode.Replicated.Replicas}}").ok().text()));
    }

    /// Returns the ids of a service's running containers on a host.
    List<String> containers(int host, String service) throws IOException {
        return cluster.engine(host).docker("ps", "-q", "--filter",
                "label=com.docker.swarm.service.name=" + service).ok().lines();
    }

    /// Waits until so many tasks of a service run, and all engines have as many containers.
    void awaitContainers(String service, int count) throws IOException {
        Lab.await(count + " containers of " + service + " run", () -> {
            if (!swarm("service ls -f name=" + service + " --format {{.Replicas}}").text()
                    .equals(count + "/" + count)) {
                return false;
            }
            int found = 0;
            for (int host = 0; host < HOSTS; host++) {
                found += containers(host, service).size();
            }
            return found == count;
        });
    }

    /// Kills the processes of a service's containers, without their engines.
    void killProcesses(String service) throws IOException {
        for (int host : AFFECTED) {
            for (String container : containers(host, service)) {
                sh("kill -KILL $(grep -l " + container + " /proc/[0-9]*/cgroup | cut -d/ -f3)");
            }
        }
    }

    void tagImage(String name, int host) throws IOException {
        cluster.engine(host).docker("tag", "busybox:lab", name).ok();
    }

    /// Covers `nas` with a FUSE mount that nobody serves.
    void mountSilentShare() throws IOException {
        start("sh", "-euc", "exec 7<>/dev/fuse; mount -i -c -t fuse -o fd=7,rootmode=40000,"
                + "user_id=0,group_id=0,allow_other nas " + dir + "/nas; echo; exec sleep 1d");
    }

    void unmountShare() throws IOException {
        sh("umount -lc " + dir + "/nas").ok();
        server.orElseThrow().destroyForcibly();
    }

    /// Starts a server of `servers.py`.
    void startServer(String kind, String place) throws IOException {
        start("python3", TestPaths.dir().resolve("e2e/hangs/servers.py").toString(), kind, place);
    }

    private void start(String... command) throws IOException {
        Path errors = dir.resolve("server");
        server = Optional.of(new ProcessBuilder(command).redirectError(errors.toFile()).start());
        if (server.get().getInputStream().read() < 0) {
            throw new AssertionError(List.of(command) + ": " + Files.readString(errors));
        }
    }

    void stopServer() throws IOException {
        Lab.signal("STOP", server.orElseThrow().pid());
    }

    void continueServer() throws IOException {
        Lab.signal("CONT", server.orElseThrow().pid());
    }

    void signalEngines(String signal) throws IOException {
        for (int host : AFFECTED) {
            Lab.signal(signal, cluster.engine(host).pid());
        }
    }

    /// Gives the daemons stand-ins for these programs, which wait until they are released.
    void blockPrograms(String... programs) throws IOException {
        Files.writeString(dir.resolve("stand-in"), """
                #!/bin/sh
                while [ -e "$0" ]; do sleep 0.5; done
                PATH=$PATH:/usr/sbin exec "${0##*/}" "$@"
                """);
        for (int host : AFFECTED) {
            sh("chmod +x stand-in; for name in " + String.join(" ", programs)
                    + "; do ln stand-in bin" + host + "/$name; done").ok();
        }
    }

    void releasePrograms() throws IOException {
        sh("rm bin?/*").ok();
    }

    /// Stops the readers, and fills their pipes.
    void stopLogReaders() throws IOException {
        for (int host : AFFECTED) {
            Lab.signal("STOP", logReaders.get(host).pid());
            sh("yes '' | dd of=pipe" + host + " bs=64 oflag=nonblock");
        }
        create("waits", "--replicas 3 busybox:lab sleep 1d");
    }

    void continueLogReaders() throws IOException {
        for (Process reader : logReaders) {
            Lab.signal("CONT", reader.pid());
        }
    }

    /// Sends each request on several connections, and reads none of the responses.
    void requestWithoutReading(String... targets) throws IOException {
        for (int host : AFFECTED) {
            for (int i = 0; i < CLIENTS * targets.length; i++) {
                clients.add(SocketChannel.open(
                        UnixDomainSocketAddress.of(cluster.node(host).dir().resolve("s.sock"))));
                String request =
                        "GET " + targets[i % targets.length] + " HTTP/1.1\r\nHost: swarm\r\n\r\n";
                // Short responses fill the socket only together.
                clients.getLast().write(ByteBuffer.wrap(
                        request.repeat(100).getBytes(StandardCharsets.US_ASCII)));
            }
        }
    }

    void closeClients() throws IOException {
        for (SocketChannel client : clients) {
            client.close();
        }
    }

    /// Ends whatever still hangs first, so that the hosts can stop.
    @Override public void close() throws IOException {
        sh("umount -lc " + dir + "/nas");
        sh("rm -f bin?/* /run/docker/plugins/lab.sock");
        server.ifPresent(Process::destroyForcibly);
        closeClients();
        signalEngines("CONT");
        continueLogReaders();
        cluster.close();
        logReaders.forEach(Process::destroyForcibly);
        TempDirectory.remove(dir);
    }
}

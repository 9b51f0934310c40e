package e2e.campaign;

import e2e.ApiClient;
import e2e.Lab;
import e2e.TestEngine;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import run.Argument;
import swarm.json.Json;

/// `make leaks N=500`: disconnects a client N times in each kind of stream, creates and removes
/// 2N/5 services, and leaves and creates a swarm N/10 times. After each of the three the daemon
/// must not hold more resources than before: threads, descriptors (including connections to the
/// engine) and files in its state directory. Then [Ageing] follows with N clients.
public final class LeakCampaign implements AutoCloseable {
    private static final long ROUNDS = 500;
    private static final long ROUNDS_MAX = 100_000;
    /// The number of connections to the engine that the daemon may keep for its
    /// next calls, in two pools.
    private static final int SOCKETS_KEPT = 16;
    private static final int TALKERS = 3;
    /// A stream without events, so that the daemon cannot notice by a failed write
    /// that the client has gone.
    private static final String QUIET = "/events?filters={\"type\":[\"secret\",\"volume\"]}";
    private static final String SOCKET = "socket";
    /// Matches the name of one of our threads in a dump, without its number. The JDK's thread
    /// names have capital letters.
    private static final Pattern OURS = Pattern.compile("^#\\d+ \"([a-z-]+)");

    private final Lab lab;
    private final ApiClient api;

    private LeakCampaign() throws IOException {
        lab = Lab.ofContainers(TestEngine.address()).start();
        api = new ApiClient(lab);
        api.init(10_000).ok();
    }

    public static void main(String[] words) throws IOException {
        int rounds = (int) Argument.of("N", words, 0).number(1, ROUNDS_MAX, ROUNDS);
        System.out.println(rounds + " rounds");
        try {
            run(rounds, Math.ceilDiv(2 * rounds, 5), Math.ceilDiv(rounds, 10));
            Ageing.run(rounds);
            System.out.println("all hold");
        } catch (AssertionError wrong) {
            wrong.printStackTrace(System.out);
            System.exit(1);
        }
    }

    /// Runs this many rounds of each kind.
    static void run(int cuts, int services, int memberships) throws IOException {
        try (LeakCampaign flat = new LeakCampaign()) {
            flat.memberships(1);
            flat.streams(1);
            flat.services(1);
            Map<String, Integer> before = flat.atRest();
            System.out.println("at rest: " + before);
            flat.streams(cuts);
            flat.awaitFlat(cuts + " x 5 clients were cut off", before);
            flat.services(services);
            flat.awaitFlat(services + " services came and went", before);
            flat.memberships(memberships);
            flat.awaitFlat(memberships + " swarms were founded and left", before);
        }
    }

    @Override public void close() throws IOException {
        api.close();
        lab.close();
    }

    /// Disconnects clients while they read endless streams, or in the middle of a request body.
    private void streams(int rounds) throws IOException {
        create("talker", TALKERS, "");
        awaitRunning("talker", TALKERS);
        String container = running("talker").getFirst().obj("Status").obj("ContainerStatus")
                .str("ContainerID");
        Map<String, Integer> before = atRest();
        for (int round = 0; round < rounds; round++) {
            try (SocketChannel logs = send(lab, "GET /services/talker/logs?stdout=1&follow=1", "");
                    SocketChannel events = send(lab, "GET " + QUIET, "");
                    SocketChannel attached = send(lab, "POST /containers/" + container
                            + "/attach?stream=1&stdin=1&stdout=1",
                            "Connection: Upgrade\r\nUpgrade: tcp\r\n\r\n");
                    SocketChannel load = send(lab, "POST /images/load",
                            "Content-Type: application/x-tar"
                            + "\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nstall\r\n");
                    SocketChannel ours = send(lab, "POST /services/create",
                            "Content-Type: application/json\r\nContent-Length: 99\r\n\r\n{")) {
                receiveUntil(logs, "one");
                receiveUntil(events, "HTTP/1.1 200");
                receiveUntil(attached, "HTTP/1.1 101");
                load.shutdownOutput();
                ours.shutdownOutput();
            }
        }
        awaitFlat(rounds + " x 5 clients were cut off, and what they listened to lives on", before);
        remove("talker");
    }

    private void services(int rounds) throws IOException {
        for (int round = 0; round < rounds; round++) {
            String name = "s" + round;
            create(name, 1, "");
            awaitRunning(name, 1);
            Json.Obj row = api.read("/services/" + name).ok().json().asObj();
            api.ask("POST", "/services/" + name + "/update?version="
                    + row.obj("Version").num("Index"), spec(name, 1, "\"Env\":[\"A=b\"],")).ok();
            remove(name);
        }
    }

    private void memberships(int rounds) throws IOException {
        for (int round = 0; round < rounds; round++) {
            api.ask("POST", "/swarm/leave?force=1", "").ok();
            api.init(10_000).ok();
        }
    }

    private void create(String name, int replicas, String more) throws IOException {
        api.ask("POST", "/services/create", spec(name, replicas, more)).ok();
    }

    private static String spec(String name, int replicas, String more) {
        return "{\"Name\":\"" + name + "\",\"Mode\":{\"Replicated\":{\"Replicas\":" + replicas
                + "}},\"TaskTemplate\":{\"ContainerSpec\":{\"Image\":\"busybox:lab\"," + more
                + "\"StopSignal\":\"KILL\",\"OpenStdin\":true,\"Command\":[\"sh\",\"-c\","
                + "\"echo one; exec sleep 1000003\"]}}}";
    }

    private List<Json.Obj> running(String name) throws IOException {
        return api.list("/tasks?filters={\"service\":[\"" + name + "\"]}").stream().filter(task ->
                task.obj("Status").str("State").equals("running")).toList();
    }

    private void awaitRunning(String name, int replicas) throws IOException {
        Lab.await(name + " runs", () -> running(name).size() == replicas);
    }

    private void remove(String name) throws IOException {
        api.ask("DELETE", "/services/" + name, "").ok();
        Lab.await("no task is left of " + name,
                () -> api.list("/tasks").isEmpty());
    }

    /// Opens a connection and sends this request line, and optionally more.
    static SocketChannel send(Lab lab, String line, String rest) throws IOException {
        SocketChannel client = SocketChannel.open(UnixDomainSocketAddress.of(
                lab.host().substring("unix://".length())));
        ByteBuffer bytes = ByteBuffer.wrap((line + " HTTP/1.1\r\nHost: d\r\n"
                + (rest.isEmpty() ? "\r\n" : rest)).getBytes(StandardCharsets.US_ASCII));
        while (bytes.hasRemaining()) {
            client.write(bytes);
        }
        return client;
    }

    static void receiveUntil(SocketChannel client, String awaited) throws IOException {
        StringBuilder received = new StringBuilder();
        ByteBuffer bytes = ByteBuffer.allocate(1 << 10);
        while (received.indexOf(awaited) < 0) {
            if (client.read(bytes.clear()) < 0) {
                throw new AssertionError("no \"" + awaited + "\" in: " + received);
            }
            received.append(StandardCharsets.US_ASCII.decode(bytes.flip()));
        }
    }

    /// Waits until the daemon holds no more resources than before, except for sockets that it may
    /// keep. Fewer are correct: some may just have been closing when `before` was taken.
    private void awaitFlat(String what, Map<String, Integer> before) throws IOException {
        List<Map<String, Integer>> last = new ArrayList<>();
        try {
            Lab.await("no more is held than before", () -> {
                last.add(held(lab));
                return last.getLast().entrySet().stream().allMatch(now -> now.getValue()
                        <= before.getOrDefault(now.getKey(), 0)
                        + (now.getKey().equals(SOCKET) ? SOCKETS_KEPT : 0));
            });
        } catch (AssertionError late) {
            throw new AssertionError(what + ", and what is held is\n" + last.getLast() + ", not\n"
                    + before, late);
        }
        System.out.println(what + ": " + last.getLast());
    }

    private Map<String, Integer> atRest() throws IOException {
        List<Map<String, Integer>> seen = new ArrayList<>(List.of(held(lab)));
        Lab.await("the daemon is at rest", () -> {
            seen.add(held(lab));
            return seen.getLast().equals(seen.get(seen.size() - 2));
        });
        return seen.getLast();
    }

    /// The resources of the daemon: threads by name, sockets, other descriptors, and files.
    static Map<String, Integer> held(Lab lab) throws IOException {
        Map<String, Integer> held = new TreeMap<>();
        lab.threads().map(OURS::matcher).filter(Matcher::find).forEach(
                ours -> held.merge("thread " + ours.group(1), 1, Integer::sum));
        try (Stream<Path> open = Files.list(Path.of("/proc", "" + lab.pid(), "fd"))) {
            for (Path each : open.toList()) {
                held.merge(kind(each), 1, Integer::sum);
            }
        }
        held.put("files", (int) lab.with("find", lab.state().toString(), "-ignore_readdir_race")
                .ok().text().lines().count());
        return held;
    }

    private static String kind(Path descriptor) throws IOException {
        try {
            return Files.readSymbolicLink(descriptor).toString().startsWith(SOCKET) ? SOCKET
                    : "descriptors";
        } catch (NoSuchFileException closed) {
            return "closed";
        }
    }
}

package bench;

import e2e.Lab;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import sim.TestObjects;
import swarm.core.model.Backend;
import swarm.core.model.PortConfig;
import swarm.core.model.TaskId;
import swarm.net.proxy.Mesh;

/// Published ports: in the kernel, by [ForwardingBench]; the daemon's proxy, compared with a plain
/// proxy and with a direct connection; and the memory of a process that forwards 10,000 idle
/// connections, or as many as its file limit allows.
final class MeshBench {
    /// The number of files that a process has open apart from its connections.
    private static final int OTHER_FILES = 200;

    private final RunSize size;
    private final Traffic traffic;

    private MeshBench(RunSize size) {
        this.size = size;
        this.traffic = new Traffic(size);
    }

    static String run(RunSize size) throws IOException {
        MeshBench bench = new MeshBench(size);
        try (ServerSocketChannel task = listen(); ServerSocketChannel plain = listen();
                Mesh mesh = mesh()) {
            int straight = port(task);
            Traffic.serve(task, Thread.ofPlatform().daemon(), bench.traffic::answer);
            Traffic.serve(plain, Thread.ofPlatform().daemon(), client -> proxy(client, straight));
            int published = publish(mesh, straight);
            return (size == RunSize.SMOKE ? "" : ForwardingBench.run())
                    + bench.compare(port(plain), published, straight) + bench.idle();
        }
    }

    private String compare(int plain, int published, int straight) throws IOException {
        int rounds = size.of(9, 1);
        return new Comparison("bulk through a published port", "MB/s", rounds).run(List.of(
                new Variant("plain proxy", () -> traffic.bulk(at(plain))),
                new Variant("mesh", () -> traffic.bulk(at(published))),
                new Variant("no proxy", () -> traffic.bulk(at(straight)))))
                + new Comparison("a byte there and back", "us", rounds).run(List.of(
                new Variant("added by a plain proxy", () -> pingUs(plain) - pingUs(straight)),
                new Variant("added by the mesh", () -> pingUs(published) - pingUs(straight)),
                new Variant("no proxy", () -> pingUs(straight))));
    }

    private double pingUs(int port) throws IOException {
        return traffic.pingUs(at(port));
    }

    private static Mesh mesh() {
        return new Mesh("127.0.0.1", System.err::println, System.err::println);
    }

    /// Publishes a port of the mesh that leads to this task, and returns it.
    private static int publish(Mesh mesh, int task) throws IOException {
        int published = Lab.freePort();
        mesh.set(TestObjects.byTask(List.of(new Backend(new TaskId("t"), "t", "127.0.0.1",
                List.of(new PortConfig("", "tcp", task, published,
                        Optional.of(PortConfig.PublishMode.INGRESS)))))), false);
        Lab.await("the port is open", () -> {
            try (SocketChannel client = dial(published)) {
                return client.isConnected();
            } catch (IOException refused) {
                return false;
            }
        });
        return published;
    }

    /// Measures the memory of the mesh alone, in a process with the flags of a daemon. The
    /// connections are fewer than the share of one client.
    private String idle() throws IOException {
        int many = Math.min(size.of(3_000, 100), (filesMost() - OTHER_FILES) / 8);
        List<SocketChannel> clients = new ArrayList<>();
        try (ServerSocketChannel task = listen()) {
            Traffic.serve(task, Thread.ofVirtual(), traffic::answer);
            Process process = ChildJvm.start(MeshBench.class, "" + port(task));
            try {
                int published = Integer.parseInt(process.inputReader().readLine());
                long before = HostUsage.residentMiB(process.pid());
                for (int i = 0; i < many; i++) {
                    clients.add(dial(published));
                    Traffic.ping(clients.getLast());
                }
                return many + " idle connections through the mesh: " + before + ".0 MiB resident"
                        + " before, " + HostUsage.residentMiB(process.pid()) + ".0 MiB with them\n";
            } finally {
                process.destroy();
                process.onExit().join();
            }
        } finally {
            for (SocketChannel client : clients) {
                client.close();
            }
        }
    }

    private static int filesMost() throws IOException {
        return Files.readAllLines(Path.of("/proc/self/limits")).stream()
                .filter(line -> line.startsWith("Max open files"))
                .map(line -> Integer.parseInt(line.split(" {2,}")[2])).findFirst().orElseThrow();
    }

    /// The process of that measurement: prints its port, and runs until it is
    /// killed or its input ends.
    public static void main(String[] words) throws IOException {
        try (Mesh mesh = mesh()) {
            System.out.println(publish(mesh, Integer.parseInt(words[0])));
            System.in.transferTo(System.out);
        }
    }

    /// A minimal proxy: one thread for each direction.
    private static void proxy(SocketChannel client, int to) throws IOException {
        try (SocketChannel task = dial(to)) {
            Thread.ofPlatform().daemon().start(() -> {
                try {
                    copy(client, task);
                } catch (IOException gone) {
                    Thread.yield();
                }
            });
            copy(task, client);
        }
    }

    private static void copy(SocketChannel from, SocketChannel to) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocateDirect(Traffic.BUFFER_BYTES);
        while (from.read(buffer.clear()) >= 0) {
            to.write(buffer.flip());
        }
        to.shutdownOutput();
    }

    private static ServerSocketChannel listen() throws IOException {
        return ServerSocketChannel.open().bind(at(0), 1_024);
    }

    private static int port(ServerSocketChannel listener) throws IOException {
        return ((InetSocketAddress) listener.getLocalAddress()).getPort();
    }

    private static SocketChannel dial(int port) throws IOException {
        return Traffic.dial(at(port));
    }

    private static InetSocketAddress at(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }
}

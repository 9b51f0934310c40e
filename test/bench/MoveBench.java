package bench;

import e2e.CommandResult;
import e2e.TestCluster;
import e2e.TestEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;

/// `swarm service move` with 1 GB in few files and in many, beside `tar` through a TLS pipe between
/// the same hosts. Both end with the files on the disk. The move also stops and starts a task, as
/// that of an empty volume shows. Needs socat.
final class MoveBench {
    /// The tests' daemons have only the fast compiler, which has no instructions for AES.
    private static final List<String> DAEMON =
            List.of("env", "_JAVA_OPTIONS=-XX:TieredStopAtLevel=4 -Xmx256m");
    /// Takes a directory for the key and the copy, the source, its prefix, and the own address.
    private static final String PIPE = """
            cd %1$s; mkdir copy
            socat -u -b 65536 OPENSSL-LISTEN:4433,reuseaddr,cert=tls.pem,verify=0 - | tar -xC copy &
            tar -cC %2$s . | %3$s socat -u -b 65536 - \
                OPENSSL:%4$s:4433,verify=0,retry=6000,interval=0.01
            wait; sync -f copy
            """;

    private MoveBench() { }

    static String run() throws IOException {
        TestEngine.need(CommandResult.run("which", "socat").status() == 0, "socat");
        Figures figures = new Figures();
        try (TestCluster cluster = TestCluster.onEngines(1, 1)) {
            for (int host = 0; host < 2; host++) {
                cluster.node(host).kill();
                cluster.start(host, DAEMON);
            }
            cluster.net().sh(1, "cd " + cluster.node(1).dir() + "; openssl req -x509 -nodes "
                    + "-newkey rsa:2048 -subj /CN=bench -keyout tls.pem -out tls.pem 2>&1");
            int bytes = 1_000_000_000;
            for (int files : List.of(0, 10, 100_000)) {
                compare(cluster, files, bytes, figures);
            }
        }
        return figures.table();
    }

    private static void compare(TestCluster cluster, int files, int bytes, Figures figures)
            throws IOException {
        String name = "files" + files;
        swarm(cluster, "service create -q --no-resolve-image --update-monitor 1ms --stop-signal "
                + "KILL --constraint node.role==manager --mount dst=/d,src=" + name + " --name "
                + name + " busybox:lab sleep 1d");
        swarm(cluster, "service update -q --constraint-rm node.role==manager " + name);
        Path source = Path.of(cluster.engine(0)
                .docker("volume", "inspect", "-f", "{{.Mountpoint}}", name).ok().text());
        fill(source, files, bytes);
        CommandResult.run("sync", "-f", source.toString()).ok();
        long begun = System.nanoTime();
        cluster.net().sh(1, PIPE.formatted(cluster.node(1).dir(), source,
                String.join(" ", cluster.net().on(0)), cluster.net().address(1)));
        figures.took(files + " files: tar through TLS", begun);
        begun = System.nanoTime();
        swarm(cluster, "service move " + name + ".1 " + cluster.id(1));
        figures.took(files + " files: service move", begun);
        swarm(cluster, "service rm " + name);
        cluster.net().sh(1, "cd " + cluster.node(1).dir() + "; rm -r copy " + source + "; sync");
    }

    private static void fill(Path dir, int files, int bytes) throws IOException {
        byte[] content = new byte[files == 0 ? 0 : bytes / files];
        new Random(files).nextBytes(content);
        for (int file = 0; file < files; file++) {
            Files.write(Files.createDirectories(dir.resolve("d" + file / 1_000))
                    .resolve("f" + file), content);
        }
    }

    private static void swarm(TestCluster cluster, String line) throws IOException {
        cluster.node(0).swarm(line.split(" ")).ok();
    }
}

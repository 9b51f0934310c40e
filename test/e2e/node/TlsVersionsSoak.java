package e2e.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.Lab;
import e2e.TestEngine;
import e2e.TestNetwork;
import e2e.TlsFiles;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Docker's real client gets the same from `run` and `exec` over the socket and both versions of
/// TLS. The client has no setting for the version, so the daemon's JVM is held to one.
class TlsVersionsSoak {
    private static final String SCRIPT = """
            printf 'b\\na\\n' | docker run --rm -i busybox:lab sh -c 'sort; exit 7' || echo $?
            box=$(docker run -d busybox:lab sleep 1000)
            docker exec $box sh -c 'echo c; exit 8' || echo $?
            seq 200000 | docker exec -i $box sort | wc -l
            docker rm -f $box >&2
            """;

    @Test
    void oneScriptGivesTheSameOverEachTransport() throws IOException {
        try (Lab lab = Lab.ofContainers(TestEngine.address())) {
            TlsFiles files = TlsFiles.make(lab.dir().resolve("tls"), TlsFiles.EC, "127.0.0.1");
            for (String version : List.of("TLSv1.3", "TLSv1.2")) {
                String address = "127.0.0.1:" + Lab.freePort();
                lab.start(List.of("env", "JDK_JAVA_OPTIONS=-Djdk.tls.server.protocols=" + version),
                        files.flags(address));
                for (List<String> client : List.of(List.of("env", "DOCKER_HOST=" + lab.host()),
                        files.environment(address))) {
                    assertEquals("a\nb\n7\nc\n8\n200000",
                            TestNetwork.sh(client, SCRIPT).ok().text(), version);
                }
                lab.stop();
            }
        }
    }
}

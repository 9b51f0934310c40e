package e2e.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.ApiClient;
import e2e.CommandResult;
import e2e.Lab;
import e2e.TestEngine;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import run.TestPaths;

/// Requests in the style of other clients, and the statuses that Docker 20.10.24
/// returned for the same bytes.
class RawClientSlow {
    private static final String HOST = " HTTP/1.1\r\nHost: docker\r\n";
    private static final String LAST = "Connection: close\r\n\r\n";
    private static final String PYTHON = "/usr/bin/python3";
    private static Lab lab;

    @BeforeAll
    static void start() throws IOException {
        lab = Lab.ofProcesses().start();
        try (ApiClient api = new ApiClient(lab)) {
            api.init(10_000).ok();
            api.ask("POST", "/services/create", "{\"Name\":\"web\",\"TaskTemplate\":{"
                    + "\"ContainerSpec\":{\"Image\":\"x\"}},\"Mode\":{\"Replicated\":"
                    + "{\"Replicas\":0}}}").ok();
        }
    }

    @AfterAll
    static void stop() throws IOException {
        lab.close();
    }

    /// The daemon's whole response to these bytes, until the connection is closed.
    private static String said(String bytes) throws IOException {
        try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            channel.connect(UnixDomainSocketAddress.of(lab.host().substring("unix://".length())));
            ByteBuffer all = ByteBuffer.wrap(bytes.getBytes(StandardCharsets.UTF_8));
            while (all.hasRemaining()) {
                channel.write(all);
            }
            return new String(Channels.newInputStream(channel).readAllBytes(),
                    StandardCharsets.UTF_8);
        }
    }

    private static int status(String response) {
        assertTrue(response.matches("(?s)HTTP/1\\.1 \\d\\d\\d .*"), response);
        return Integer.parseInt(response.substring(9, 12));
    }

    private static int asked(String target) throws IOException {
        return status(said("GET " + target + HOST + LAST));
    }

    @Test
    void targetsAreTakenAsTheyAreWritten() throws IOException {
        for (String target : List.of("/services?filters={\"name\":[\"web\"]}",
                "http://localhost/services?filters={\"name\":{\"web\":true}}",
                "HTTP://localhost/v1.24/services", "https://docker:2375/services",
                "/%73ervices", "/services/w%65b", "/services?filters={\"name\":[\"\u00e9\"]}",
                "/v1.41/services?filters=null&nonsense={\"a\":[]}")) {
            assertEquals(200, asked(target), target);
        }
        assertTrue(said("GET /services?filters={\"name\":[\"w\u00e9b\"]}" + HOST + LAST)
                .endsWith("[]\n"));
        for (String target : List.of("/services?filters={\"name\": [\"web\"]}",
                "/services?filters=%zz", "/services/%zz")) {
            assertEquals(400, asked(target), target);
        }
    }

    @Test
    void headsMayBeAsLongAsDockers() throws IOException {
        for (int kib : List.of(20, 128, 1_000)) {
            String filler = "x".repeat(kib << 10);
            assertEquals(200, asked("/services?x=" + filler), kib + " KiB of query");
            assertEquals(200, status(said("GET /_ping" + HOST + "X: " + filler + "\r\n" + LAST)));
        }
        assertEquals(431, status(said("GET /services?x=" + "x".repeat(1 << 20))));
        assertEquals(431, status(said("GET /_ping" + HOST + "X: " + "x".repeat(1 << 20))));
    }

    @Test
    void requestsMayComeBeforeTheirAnswers() throws IOException {
        String response =
                said("GET /_ping" + HOST + "\r\nHEAD /_ping" + HOST + "\r\nGET /services/zz"
                + HOST + "\r\nPOST /services/create" + HOST + "Content-Type: application/json\r\n"
                + "Content-Length: 2\r\n\r\n{}GET /version" + HOST + LAST);
        assertEquals(List.of("200", "200", "404", "400", "200"), response.lines()
                .filter(line -> line.contains("HTTP/1.1 "))
                .map(line -> line.replaceFirst(".*HTTP/1.1 (\\d+).*", "$1")).toList(), response);
    }

    @Test
    void headHasNoBodyAndABodyMayWaitToBeAskedFor() throws IOException {
        assertTrue(said("HEAD /_ping" + HOST + LAST).endsWith("\r\n\r\n"));
        assertEquals(404, status(said("HEAD /services" + HOST + LAST)));
        assertTrue(said("POST /services/create" + HOST + "Expect: 100-continue\r\nContent-Type: "
                + "application/json\r\nContent-Length: 2\r\n" + LAST + "{}")
                .startsWith("HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 400 "));
    }

    /// The script replaces the swarm by a similar one, so that the other tests can go on.
    @Test
    void pythonsClientDrivesTheSwarm() throws IOException {
        TestEngine.need(CommandResult.run(PYTHON, "-c", "import docker").status() == 0,
                "this needs Debian's python3-docker");
        CommandResult.run(PYTHON, TestPaths.dir() + "/e2e/client.py", lab.host(),
                "" + Lab.freePort()).ok();
    }

    @Test
    void everyNodeListsTheNetworksOfTheSwarm() throws IOException {
        String response = said("GET /v1.41/networks/host?scope=swarm" + HOST + LAST);
        assertEquals(200, status(response));
        assertTrue(response.contains("\"Name\":\"host\""), response);
    }
}

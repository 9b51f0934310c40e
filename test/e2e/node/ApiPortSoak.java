package e2e.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.ApiClient;
import e2e.Lab;
import e2e.TlsFiles;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The API over TLS: the forms of its keys, and what strangers can do to the others.
class ApiPortSoak extends ApiPortFixture {
    /// More than the socket's server takes.
    private static final int STRANGERS = 1_100;
    /// The beginning of a handshake record of 512 bytes.
    private static final byte[] HALF_A_HELLO = {22, 3, 1, 2, 0, 1};

    /// docker-machine writes PKCS #1, and openssl by Docker's manual PKCS #8. The daemon has the
    /// unit's variables here, and only the modules of the bundle's runtime.
    @Test
    void rsaKeysOfBothFormsAreRead() throws IOException {
        for (String form : List.of("-traditional", "")) {
            files = TlsFiles.make(files.dir(), "genrsa " + form + " -out key 2048", "127.0.0.1");
            lab.start(List.of("env", "SWARM_API_ADDR=:" + port,
                    "JDK_JAVA_OPTIONS=--limit-modules=java.base,jdk.net",
                    "SWARM_TLSCACERT=" + files.file("ca.pem"),
                    "SWARM_TLSCERT=" + files.file("server.pem"),
                    "SWARM_TLSKEY=" + files.file("server-key.pem")));
            assertTrue(getsIn("-tls1_3", files.file("cert.pem"), files.file("key.pem")), form);
            assertEquals(0, lab.stop());
        }
    }

    @Test
    void silentAndSlowStrangersKeepNobodyOutAndAreDropped() throws IOException {
        lab.start(files.flags(address)).init();
        List<Socket> strangers = new ArrayList<>();
        try (ApiClient local = new ApiClient(lab)) {
            for (int i = 0; i < STRANGERS; i++) {
                strangers.add(new Socket("127.0.0.1", port));
                strangers.getLast().getOutputStream().write(HALF_A_HELLO, 0,
                        i % 2 * HALF_A_HELLO.length);
            }
            local.ask("POST", "/configs/create", "{\"Name\":\"c\",\"Data\":\"YQ==\"}").ok();
            Lab.await("a client gets in", () ->
                    getsIn("-tls1_3", files.file("cert.pem"), files.file("key.pem")));
            for (Socket stranger : strangers) {
                awaitEnd(stranger);
            }
        } finally {
            for (Socket stranger : strangers) {
                stranger.close();
            }
        }
        assertTrue(lab.logText().split("was not let in").length < STRANGERS / 10, lab.logTail());
    }

    private static void awaitEnd(Socket socket) throws IOException {
        socket.setSoTimeout((int) Lab.PATIENCE_S * 1_000);
        try {
            socket.getInputStream().readAllBytes();
        } catch (SocketException reset) {
            return;
        }
    }
}

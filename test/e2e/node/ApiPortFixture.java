package e2e.node;

import e2e.Lab;
import e2e.TlsFiles;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/// A lab with the files and a free port for the API over TLS. The daemon is not started yet.
abstract class ApiPortFixture {
    Lab lab;
    TlsFiles files;
    int port;
    String address;

    @BeforeEach
    void open() throws IOException {
        lab = Lab.ofProcesses();
        files = TlsFiles.make(lab.dir().resolve("tls"), TlsFiles.EC, "127.0.0.1");
        port = Lab.freePort();
        address = "127.0.0.1:" + port;
    }

    @AfterEach
    void close() throws IOException {
        lab.close();
    }

    /// Whether a ping is answered. Unlike other clients, openssl sends a certificate whatever CA
    /// the server names.
    boolean getsIn(String version, String certificate, String key) throws IOException {
        return lab.shell("printf 'GET /_ping HTTP/1.1\\r\\nHost: h\\r\\nConnection: close\\r\\n"
                + "\\r\\n' | openssl s_client -quiet -connect " + address + " " + version
                + (key.isEmpty() ? "" : " -cert " + certificate + " -key " + key))
                .out().startsWith("HTTP/1.1 200");
    }
}

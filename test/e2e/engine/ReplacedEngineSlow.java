package e2e.engine;

import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/// The engine is upgraded or taken back while the daemon runs.
class ReplacedEngineSlow {
    /// Clients negotiate by the ping or by `/version`, and then send that version.
    @Test void socketAnnouncesThePresentApiVersion() throws IOException {
        try (FakeEngine fake = new FakeEngine()) {
            report(fake, "1.41");
            try (Lab lab = Lab.ofContainers(fake.host()).start()) {
                assertAnnounces(lab, "/_ping", report(fake, "1.50"));
                assertAnnounces(lab, "/_ping", report(fake, "1.45"));
                assertAnnounces(lab, "/version", report(fake, "1.51"));
            }
        }
    }

    private static String report(FakeEngine fake, String version) {
        String response = "HTTP/1.1 200 OK\r\nApi-Version: %1$s\r\n\r\n{\"ApiVersion\":\"%1$s\"}"
                .formatted(version);
        fake.answer("GET /_ping", response).answer("GET /version", response);
        return version;
    }

    private static void assertAnnounces(Lab lab, String path, String version) throws IOException {
        String answer = lab.with("curl", "-si", "--unix-socket",
                lab.dir().resolve("s.sock").toString(), "http://x" + path).ok().out();
        assertTrue(answer.contains("Api-Version: " + version + "\r\n"), answer);
    }
}

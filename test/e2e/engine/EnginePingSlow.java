package e2e.engine;

import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The daemon's ping tells clients what its engine can do.
class EnginePingSlow {
    private static final String STREAM = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n";

    private FakeEngine fake;

    @BeforeEach
    void open() throws IOException {
        fake = new FakeEngine();
    }

    @AfterEach
    void close() throws IOException {
        fake.close();
    }

    /// The docker command builds with BuildKit if the ping says that the engine has it.
    @Test
    void pingHasTheHeadersOfTheEngine() throws IOException {
        answerPing(2);
        try (Lab lab = Lab.ofContainers(fake.host()).start()) {
            String head = ping(lab);
            assertTrue(head.contains("Builder-Version: 2\r\n"), head);
            assertTrue(head.contains("Docker-Experimental: true\r\n"), head);
        }
    }

    @Test
    void memberAsksForThePingOnlyAfterItHasLostTheEngine() throws IOException {
        answerPing(1);
        fake.answer("GET /events", STREAM);
        try (Lab lab = Lab.ofContainers(fake.host()).start().init()) {
            Lab.await("the agent watches the engine",
                    () -> fake.requests().stream().anyMatch(line -> line.contains("/events")));
            Lab.await("a ping is answered without the engine", () -> {
                long before = enginePings();
                return ping(lab).contains("Builder-Version: 1") && enginePings() == before;
            });
            answerPing(2);
            fake.hangUp();
            Lab.await("the new engine is known", () -> ping(lab).contains("Builder-Version: 2"));
        }
    }

    private long enginePings() {
        return fake.requests().stream().filter(line -> line.contains("/_ping")).count();
    }

    private void answerPing(int builder) {
        fake.answer("GET /_ping", "HTTP/1.1 200 OK\r\nApi-Version: 1.41\r\nBuilder-Version: "
                + builder + "\r\nDocker-Experimental: true\r\nContent-Length: 2\r\n\r\nOK");
    }

    private static String ping(Lab lab) throws IOException {
        return lab.with("curl", "-sI", "--unix-socket", lab.dir().resolve("s.sock").toString(),
                "http://x/_ping").ok().out();
    }
}

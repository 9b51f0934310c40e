package e2e.cli;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/// The longer recorded sessions.
class SessionsSoak {
    @Test
    void configsAreAsWithDocker() throws IOException {
        RecordedSessions.replay("config");
    }

    @Test
    void refusalsAreAsWithDocker() throws IOException {
        RecordedSessions.replay("refused");
    }

    @Test
    void workersRefuseAsWithDocker() throws IOException {
        RecordedSessions.replay("outside");
    }

    @Test
    void joinsAreAsWithDocker() throws IOException {
        RecordedSessions.replay("join");
    }

    @Test
    void networksAreAsWithDocker() throws IOException {
        RecordedSessions.replay("network");
    }

    @Test
    void nodesAreAsWithDocker() throws IOException {
        RecordedSessions.replay("node");
    }

    @Test
    void servicesAreAsWithDocker() throws IOException {
        RecordedSessions.replay("service");
    }

    @Test
    void stacksAreAsWithDocker() throws IOException {
        RecordedSessions.replay("stack");
    }

    @Test
    void swarmsAreAsWithDocker() throws IOException {
        RecordedSessions.replay("swarm");
    }

    @Test
    void updatesAreAsWithDocker() throws IOException {
        RecordedSessions.replay("update");
    }
}

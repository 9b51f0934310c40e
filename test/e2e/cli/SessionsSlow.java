package e2e.cli;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/// A short recorded session; `SessionsSoak` has the others.
class SessionsSlow {
    @Test
    void secretsAreAsWithDocker() throws IOException {
        RecordedSessions.replay("secret");
    }

    @Test
    void jobsAreAsWithDocker() throws IOException {
        RecordedSessions.replay("job");
    }
}

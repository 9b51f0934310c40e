package e2e.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Every step of `make compare NAME=membership` once, on our swarm alone.
class MembershipSoak {
    @Test
    void noStepDoesHarm(@TempDir Path dir) throws IOException {
        Path log = dir.resolve("log");
        // In this order a worker is promoted after it has got another address.
        List<MembershipStep> script = List.of(MembershipStep.values()).reversed();
        List<String> harms = MembershipPlayer.play(script, true, log);
        assertEquals(List.of(), harms, Files.readString(log));
    }
}

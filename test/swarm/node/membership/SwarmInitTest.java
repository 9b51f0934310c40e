package swarm.node.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import sim.SimDisk;
import swarm.ca.SeededRandom;
import swarm.core.api.Route;
import swarm.core.model.ClusterSpec;
import swarm.core.model.HostPort;
import swarm.io.disk.Seal;
import swarm.io.disk.StateFiles;
import swarm.io.disk.Wal;
import swarm.json.JsonException;
import swarm.json.RecordCodec;

/// The settings given to `init` apply from the start.
class SwarmInitTest {
    private static final Instant NOW = Instant.parse("2026-11-22T20:00:00Z");
    private static final int SEGMENT_BYTES = 64 << 10;

    @Test
    void firstCertificateLastsAsLongAsTheSettingsSay() throws IOException, JsonException {
        ClusterSpec spec = RecordCodec.fromBytes(ClusterSpec.class,
                "{\"CAConfig\":{\"NodeCertExpiry\":7200000000000}}"
                .getBytes(StandardCharsets.US_ASCII));
        StateFiles files = new StateFiles(new SimDisk(1));
        try (Wal wal = Wal.create(new SimDisk(2), new Seal(new byte[Seal.KEY_BYTES],
                new Random(1)), SEGMENT_BYTES)) {
            new SwarmInit(new SeededRandom(3), NOW).init(new Route.Init("", "", "", 0, false,
                    Optional.of(spec), false, Optional.empty(), List.of(), 0),
                    new HostPort("10.0.0.1", 2377), "10.0.0.1:2377", wal, files);
        }
        assertEquals(NOW.plus(Duration.ofHours(2)),
                NodeFiles.readIdentity(files).certificate().notAfter());
    }
}

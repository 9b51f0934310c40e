package swarm.core.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import swarm.core.model.Cluster;
import swarm.core.model.ClusterSpec;
import swarm.core.model.Epoch;
import swarm.core.model.TlsInfo;
import swarm.core.model.Version;
import swarm.json.JsonException;

/// Tests that entries of the first release are read.
class FirstReleaseTest {
    @Test
    void signingKeyIsFoundUnderItsOldName() throws JsonException {
        Cluster cluster = new Cluster("c", Version.NONE, Instant.EPOCH, Instant.EPOCH,
                ClusterSpec.initial(), TlsInfo.NONE, false, List.of(), 24, 4789,
                new Cluster.JoinTokens("w", "m"), Cluster.Signer.of("PRIVATE"), "", Epoch.NONE,
                false);
        Command command = new Command(Instant.EPOCH, List.of(
                Transaction.of(new Change.Create(cluster))));
        String today = new String(command.toBytes(), StandardCharsets.UTF_8);
        String old = today.replace("\"Signer\":{\"Key\":\"PRIVATE\"}", "\"CaKey\":\"PRIVATE\"");
        assertEquals(-1, old.indexOf("Signer"));
        assertEquals(command, Command.fromBytes(old.getBytes(StandardCharsets.UTF_8)));
    }
}

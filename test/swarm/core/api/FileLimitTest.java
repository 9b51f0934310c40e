package swarm.core.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import swarm.core.store.Snapshot;
import swarm.core.store.View;

/// Secrets and configs stay within a share of the heap, when they are created and when restored.
class FileLimitTest {
    private static final int MIB = 1 << 20;

    private final TestSwarm swarm = new TestSwarm();
    /// The limit of the leader.
    private FileLimit limit = new FileLimit(6 * MIB);

    private ApiResponse write(String method, String target, String body) {
        return swarm.write(limit.guard(MemoryApi.operation(method, target, body)));
    }

    private ApiResponse create(String kind, String name, int bytes) {
        return write("POST", "/" + kind + "/create", "{\"Name\":\"" + name + "\",\"Data\":\""
                + Base64.getEncoder().encodeToString(new byte[bytes]) + "\"}");
    }

    private View restore(long heapBytes) throws ApiException {
        BackupReader reader = new BackupReader(new FileLimit(heapBytes), file -> file);
        for (byte[] line : Snapshot.write(swarm.view())) {
            reader.add(line);
        }
        return reader.finish();
    }

    @Test void dataBeyondAThirdOfTheHeapIsRefusedUntilSomeIsRemoved() {
        assertEquals(201, create("configs", "a", 600_000).status());
        assertEquals(201, create("configs", "b", 600_000).status());
        ApiResponse refused = create("secrets", "c", 1);
        assertEquals(400, refused.status());
        assertTrue(refused.message().contains("2 MiB together"), refused.message());
        assertEquals(204, write("DELETE", "/configs/a", "").status());
        assertEquals(201, create("secrets", "c", 1).status());
    }

    @Test void swarmAboveTheLimitDoesAllElse() {
        create("configs", "a", 600_000);
        create("configs", "b", 600_000);
        limit = new FileLimit(MIB);
        assertEquals(200, write("POST", "/configs/b/update?version=" + swarm.view().index(),
                "{\"Name\":\"b\",\"Labels\":{\"k\":\"v\"}}").status());
        assertEquals(201, write("POST", "/services/create",
                "{\"TaskTemplate\":{\"ContainerSpec\":{\"Image\":\"x\"}}}").status());
        assertEquals(409, create("configs", "a", 1).status());
        assertEquals(204, write("DELETE", "/configs/a", "").status());
    }

    @Test void backupIsRefusedOnlyAboveHalfOfTheHeap() throws ApiException {
        create("configs", "a", 600_000);
        create("configs", "b", 600_000);
        assertEquals(swarm.view().totals(), restore(4 * MIB).totals());
        assertEquals(413,
                assertThrows(ApiException.class, () -> restore(3 * MIB)).answer().status());
    }

    @Test void otherFileIsRefusedAtItsFirstLineOrIfThatDoesNotEnd() {
        for (String piece : new String[] {"{\"a\":1}\n", "\0".repeat(5 * MIB)}) {
            BackupReader reader = new BackupReader(limit, file -> file);
            assertEquals(400, assertThrows(ApiException.class, () ->
                    reader.add(piece.getBytes(StandardCharsets.UTF_8))).answer().status());
        }
    }
}

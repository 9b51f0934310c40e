package swarm.io.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import run.TestPaths;
import sim.SimDisk;
import swarm.core.raft.Entry;
import swarm.core.raft.HardState;
import swarm.core.raft.MemberId;

/// The code writes exactly the worked example of swarm-state(5).
class ManualTest {
    private static final HardState STATE = new HardState(1, Optional.of(new MemberId(0x2a)));
    private static final Entry ENTRY = new Entry(1, 1, Entry.Kind.COMMAND,
            "hello".getBytes(StandardCharsets.US_ASCII));

    private static List<String> page() throws IOException {
        Path tests = TestPaths.dir();
        return Files.readAllLines(tests.resolveSibling("man").resolve("swarm-state.5.md"));
    }

    /// Returns the salt of the manual page instead of random numbers.
    private static final class PageSalt implements RandomGenerator {
        @Override public long nextLong() {
            throw new AssertionError("only a salt is drawn");
        }

        @Override public void nextBytes(byte[] salt) {
            for (int i = 0; i < salt.length; i++) {
                salt[i] = (byte) (0xa0 + i);
            }
        }
    }

    private static String dump(byte[] bytes, int offset) {
        HexFormat hex = HexFormat.ofDelimiter(" ");
        return HexFormat.of().toHexDigits((short) offset) + "  "
                + hex.formatHex(bytes, offset, offset + 8) + "  "
                + hex.formatHex(bytes, offset + 8, offset + 16);
    }

    /// Logs are read by later versions of the program, so the number of a kind must never change.
    @Test void kindsOfEntriesAreTheOnesOnThePage() throws IOException {
        String numbers = Arrays.stream(Entry.Kind.values()).map(kind -> {
            byte[] record = new LogRecord.Added(new Entry(1, 1, kind, new byte[0])).encode();
            return record[record.length - 1] + " " + kind.name().toLowerCase(Locale.ROOT);
        }).collect(Collectors.joining(", ")).replace("noop", "no-op");
        assertTrue(String.join("\n", page()).contains("(kind " + numbers + ")"), numbers);
    }

    @Test void segmentIsTheOneOnThePage() throws IOException {
        byte[] key = new byte[Seal.KEY_BYTES];
        for (int i = 0; i < key.length; i++) {
            key[i] = (byte) i;
        }
        SimDisk disk = new SimDisk(1);
        Wal wal = Wal.create(disk, new Seal(key, new PageSalt()), 4096);
        wal.saveHardState(STATE);
        wal.append(List.of(ENTRY));
        wal.sync();
        byte[] bytes = disk.contents("log-0000000000000001");
        List<String> shown = page().stream().filter(l -> l.matches("[0-9a-f]{4} ( [0-9a-f]{2}.*)"))
                .toList();
        assertEquals(22, shown.size());
        for (int line = 0; line < shown.size(); line++) {
            assertEquals(dump(bytes, 16 * line), shown.get(line));
        }
        assertEquals(4096, bytes.length);
        assertTrue(Arrays.equals(new byte[4096 - 352], 0, 4096 - 352, bytes, 352, 4096));
    }

    @Test void unsealedRecordsAreTheOnesOnThePage() throws IOException {
        String page = String.join("", page()).replace(" ", "");
        for (LogRecord unit : List.of(new LogRecord.Head(0, 0, 1, HardState.START, 1),
                new LogRecord.State(STATE), new LogRecord.Added(ENTRY))) {
            String hex = HexFormat.of().formatHex(unit.encode());
            assertTrue(page.contains(hex), hex);
        }
    }
}

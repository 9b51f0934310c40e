package swarm.core.raft;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import run.Recording;
import run.TestPaths;

/// Compares the conversations in golden/raft word by word. Lines that begin with `>` are commands,
/// lines that begin with two blanks are their effects, and all other lines are notes for the
/// reader. Positions are written (index, term).
final class TranscriptTest {
    private static final Path FOLDER = TestPaths.dir().resolve("golden", "raft");

    @Test void transcriptsMatch() throws IOException {
        try (Stream<Path> files = Files.list(FOLDER)) {
            List<Path> all = files.sorted().toList();
            assertTrue(all.size() >= 6, "the transcripts are there");
            for (Path file : all) {
                Recording.assertSame("raft/" + file.getFileName(),
                        String.join("\n", play(Files.readAllLines(file))) + "\n");
            }
        }
    }

    private static List<String> play(List<String> written) {
        Conversation conversation = new Conversation();
        List<String> actual = new ArrayList<>();
        for (String line : written) {
            if (line.startsWith("> ")) {
                actual.add(line);
                actual.addAll(conversation.run(line.substring(2)));
            } else if (!line.startsWith("  ")) {
                actual.add(line);
            }
        }
        return actual;
    }
}

package explore;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import run.Recording;
import run.TestPaths;

/// Plays the stories in golden/planner. Lines that begin with `>` are commands, lines that begin
/// with two blanks are their effects, and all other lines are notes for the reader.
///
/// A command is `slot` with a [Setup], or a list of [Events] with `, then` between them.
class RecordedStoriesTest {
    private static final String NEW_SLOT = "> slot ";

    @Test
    void updateMatchesItsRecording() throws IOException {
        check("planner/1-update.txt");
    }

    @Test
    void lostNodeMatchesItsRecording() throws IOException {
        check("planner/2-lost-node.txt");
    }

    private static void check(String name) throws IOException {
        Path file = TestPaths.dir().resolve("golden", name);
        List<String> actual = new ArrayList<>();
        Story story = null;
        for (String line : Files.readAllLines(file)) {
            if (!line.startsWith("  ")) {
                actual.add(line);
            }
            if (line.startsWith(NEW_SLOT)) {
                story = Story.running(line.substring(NEW_SLOT.length()));
                actual.add(story.takeTranscript().getLast());
            } else if (line.startsWith("> ")) {
                story.then(line.substring(2).split(", then ")).finishWork();
                actual.addAll(story.takeTranscript());
            }
        }
        Recording.assertSame(name, String.join("\n", actual) + "\n");
    }
}

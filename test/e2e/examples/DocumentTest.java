package e2e.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Finds the commands that a reader finds in a page.
class DocumentTest {
    @TempDir
    private Path scratch;

    @Test
    void examplesOfAManualPageAreScripts() throws IOException {
        Document page = Document.manual(file("# a\n```\nno\n```\n## EXAMPLES\nText\n```sh\n"
                + "swarm service create --name web busybox:lab\n```\n## MORE\n```\nno\n```\n"));
        assertEquals(List.of("swarm service create --name web busybox:lab"), page.scripts());
    }

    @Test
    void exampleSaysWhatItExpectsAndItsEngine() throws IOException {
        Document example = Document.example(file("# engine: process\necho a\n# expect: a\n"));
        assertTrue(example.processes());
        assertEquals(List.of("a"), Document.expected(example.scripts().getFirst()));
    }

    /// Only the engines of our tests have images with this tag; no registry has them.
    @Test
    void pagesDoNotUseTheTestImage() throws IOException {
        for (Document document : ManualSoak.documents()) {
            document.scripts().forEach(script -> assertFalse(script.contains(":lab"),
                    document.name() + ": " + script));
        }
    }

    private Path file(String text) throws IOException {
        return Files.writeString(scratch.resolve("page"), text);
    }
}

package run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sim.Mutants;

/// Which results a change discards, in a small tree with three items and a planted bug.
class SoakKeysTest {
    @TempDir
    private Path root;

    @BeforeEach void writeTree() throws IOException {
        for (String file : List.of("Makefile", "README.md", "examples/lab.sh", "man/guide.7.md")) {
            append(file, "");
        }
        append("src/Vote.java", "");
        append("test/a/GuideSoak.java", "/// Unlike LessonSoak, or README.md.\nimport b.Reader;");
        append("test/b/Reader.java", "read(\"test\", \"man/guide.7.md\")");
        append("test/a/LessonSoak.java", "list(\"examples/lessons\")");
        append("test/a/InstallSoak.java", "run(\"make\", \"-C\", root, \"install\")");
        append("test/a/VoteTest.java", "Oracle.check(\"a/peer.py\")");
    }

    @ParameterizedTest
    @CsvSource({
        "README.md, ''",
        "src/README.md, ''",
        "test/README.md, ''",
        "test/sim/mutants.txt, ''",
        "man/guide.7.md, guide install",
        "man/other.7.md, install",
        "examples/lessons/1.md, lesson",
        "test/a/LessonSoak.java, lesson",
        "test/a/VoteTest.java, bug",
        "test/a/Oracle.java, guide lesson install bug",
        "test/a/peer.py, guide lesson install bug",
        "test/b/Oracle.java, guide lesson install",
        "src/Other.java, guide lesson install seeds",
        "src/Vote.java, guide lesson install bug seeds"})
    void changeDiscardsOnlyTheResultsOfItsUsers(String file, String items) throws IOException {
        List<String> before = keys();
        append(file, " ");
        assertEquals(items, keys().stream().filter(key -> !before.contains(key))
                .map(key -> key.split(" ")[0]).collect(Collectors.joining(" ")));
    }

    @Test void changedBlockHasAnotherKey() throws IOException {
        SoakKeys keys = new SoakKeys(root);
        assertNotEquals(keys.ofBug(bug("true")), keys.ofBug(bug("false")));
    }

    private List<String> keys() throws IOException {
        SoakKeys keys = new SoakKeys(root);
        return List.of("guide " + keys.ofRun("a.GuideSoak"), "lesson " + keys.ofRun("a.LessonSoak"),
                "install " + keys.ofRun("a.InstallSoak"), "bug " + keys.ofBug(bug("true")),
                "seeds " + keys.ofProduct());
    }

    private static Mutants.Mutant bug(String added) {
        return new Mutants.Mutant("votes twice", "a.VoteTest#once",
                List.of(new Mutants.Edit("src/Vote.java", "granted", added)));
    }

    private void append(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), text, StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }
}

package run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.TestEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sim.Mutants;

/// Which items a change selects, in a small repository with two classes and three planted bugs.
class SoakChangesTest {
    private static final String BUGS = "test/sim/mutants.txt";

    @TempDir
    private Path root;
    /// The commit of the tree before any change.
    private String release;

    @BeforeEach void commitRelease() throws IOException {
        TestEngine.need(CommandResult.run("sh", "-c", "command -v git").status() == 0, "no git");
        append("src/Vote.java", "");
        append("test/e2e/install/GuideSoak.java", "read(\"man/guide.7\")");
        append("test/e2e/install/SudoSoak.java", "");
        append("test/e2e/install/Host.java", "read(\"README.md\")");
        append(BUGS, """
                vote
                by a.VoteTest#once
                src/Vote.java

                world
                by cluster
                src/Loop.java

                search
                by explore updates
                src/Plan.java
                """);
        release = commit();
    }

    @ParameterizedTest
    @CsvSource({
        "src/Other.java, ''",
        "man/other.7, ''",
        "man/guide.7, Guide",
        "README.md, Guide Sudo",
        "src/install/node.sh, Guide Sudo",
        "test/e2e/install/Host.java, Guide Sudo",
        "test/e2e/install/SudoSoak.java, Sudo",
        "src/swarm/core/planner/Planner.java, explore",
        "test/explore/Promises.java, explore search",
        "test/sim/oracles/ClusterOracle.java, world",
        "test/a/VoteTest.java, vote",
        "src/Vote.java, vote"})
    void changeSelectsItsItemsBeforeAndAfterItsCommit(String file, String items)
            throws IOException {
        append(file, " ");
        assertEquals(items, selected());
        commit();
        assertEquals(items, selected());
    }

    @Test void changedAndNewBlocksAreSelected() throws IOException {
        append(BUGS, "-a line\n\nnew\nby a.NewTest\nsrc/Old.java\n");
        assertEquals("search new", selected());
    }

    @Test void eachUncommittedEditHasAnotherName() throws IOException {
        append("src/Vote.java", "a");
        String edited = SoakChanges.commit(root);
        assertTrue(edited.startsWith(release + "+"), edited);
        append("src/Vote.java", "b");
        assertNotEquals(edited, SoakChanges.commit(root));
    }

    @Test void historyWithoutTheReleaseIsRefused() {
        assertTrue(assertThrows(IOException.class, () -> new SoakChanges(root, "0123abcd"))
                .getMessage().endsWith("use a clone with the whole history"));
    }

    private String selected() throws IOException {
        SoakChanges changes = new SoakChanges(root, release);
        List<String> names = new ArrayList<>();
        for (String name : List.of("Guide", "Sudo")) {
            if (changes.affectInstallation("e2e.install." + name + "Soak")) {
                names.add(name);
            }
        }
        if (changes.affectSearches()) {
            names.add("explore");
        }
        Mutants.parse(Files.readString(root.resolve(BUGS))).stream().filter(changes::affect)
                .forEach(bug -> names.add(bug.name()));
        return String.join(" ", names);
    }

    private String commit() throws IOException {
        CommandResult.run("sh", "-ec", """
                cd "$0"; unset GIT_DIR GIT_INDEX_FILE; export GIT_CONFIG_GLOBAL=/dev/null
                git init -q; git add -A; git -c user.name=a -c user.email=a@b commit -qm change
                """, root.toString()).ok();
        return SoakChanges.commit(root);
    }

    private void append(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), text, StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }
}

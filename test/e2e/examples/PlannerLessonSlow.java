package e2e.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;

import e2e.CommandResult;
import e2e.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import run.TestPaths;

/// Does the lesson about the planner on a copy of its source.
class PlannerLessonSlow {
    static final String FILE = "a-rule-of-the-planner.md";
    private static final Path ROOT = TestPaths.dir().getParent();
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    @Test
    void searchPrintsTheStoryOfTheLesson(@TempDir Path work) throws IOException {
        String rule = block("diff").replaceAll("(?m)^-", "");
        String planner = Files.readString(ROOT.resolve("src/swarm/core/planner/Planner.java"));
        Path copy = Files.writeString(work.resolve("Planner.java"), planner.replace(rule, ""));
        assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none",
                "-d", work.toString(), "-cp", CLASS_PATH, copy.toString()));
        assertEquals(block("text"), CommandResult.run(Map.of(), List.of(Lab.java(), "-cp",
                work + ":" + CLASS_PATH, "explore.Explore", "restarts", "pinned any stop-first"))
                .out());
    }

    private static String block(String language) throws IOException {
        String lesson = Files.readString(ROOT.resolve("examples/lessons").resolve(FILE));
        return lesson.split("```" + language + "\n")[1].split("```")[0];
    }
}

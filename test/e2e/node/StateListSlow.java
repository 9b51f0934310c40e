package e2e.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.examples.Document;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// swarm-state(5) lists the files that a node creates, with the correct permissions.
class StateListSlow {
    private static final Pattern ROW = Pattern.compile("(?m)^\\| ([\\w./, `-]+) \\|");

    @Test
    void manualListsTheFilesOfANode() throws IOException {
        String table = Document.section(Document.read("man/swarm-state.5.md"), "FILES");
        List<String> listed = ROW.matcher(table)
                .results().flatMap(row -> Stream.of(row.group(1).replace("`", "").split(", ")))
                .toList();
        try (Lab lab = Lab.ofProcesses().init()) {
            lab.swarm("service", "create", "--name", "web", "--detach", "x", "sleep", "1d").ok();
            Lab.await("the task runs", () ->
                    lab.swarm("service", "ps", "web").ok().text().contains("Running "));
            for (String made : files(lab.state())) {
                String name = made.replaceFirst("^tasks/.*", "tasks/")
                        .replaceFirst("^([^/]+)\\.tmp$", "$1").replaceFirst("-[0-9a-f]{16}", "-N");
                assertTrue(listed.contains(name), name + " is not in swarm-state(5): " + listed);
            }
            assertEquals("",
                    CommandResult.run("find", lab.state().toString(), "-name", "tasks", "-prune",
                            "-o", "-type", "f", "!", "-perm", "600", "-print")
                    .text(), "open to others");
        }
    }

    /// `Files.walk` would fail on a temporary file that is renamed meanwhile.
    private static List<String> files(Path root) throws IOException {
        return CommandResult.run("find", root.toString(), "-ignore_readdir_race", "-type", "f",
                "-printf", "%P\\n").ok().text().lines().toList();
    }
}

package e2e.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.cli.RecordedSessions;
import e2e.cli.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import run.TestPaths;

/// Types the commands of README.md, or of the guide, that have a host's prompt. Each must succeed,
/// and print the output that is shown, if any.
///
/// @param address the address of node1
public record ReadmeReader(String address, Hosts hosts) {
    /// The titles of the guide's recipes that continue the README.
    public static final String REBOOT = "HOSTS WITHOUT AN INSTALLATION";
    public static final String RETIRE = "RETIRE A HOST";
    private static final Path PAGE = TestPaths.dir().resolveSibling("README.md");
    private static final Pattern TOKEN = Pattern.compile("SWMTKN-1-\\w+-\\w+");

    /// Runs a command on a host. Hosts are numbered from 0.
    public interface Hosts {
        CommandResult run(int host, String command) throws IOException;
    }

    /// Returns the first block with prompts below a heading.
    public static String session(String heading) throws IOException {
        Matcher block = Pattern.compile("(?s)# " + heading + "\n.*?```console\n(.*?)```")
                .matcher(Files.readString(PAGE));
        assertTrue(block.find(), heading);
        return block.group(1);
    }

    /// Returns the first example in a section of the guide.
    public static String recipe(String title) throws IOException {
        String section = Document.section(Document.read("man/swarm-guide.7.md"), title);
        return Document.examples(section).getFirst() + "\n";
    }

    public void type(String session) throws IOException {
        AtomicReference<String> token = new AtomicReference<>("");
        for (Step step : Step.shown(session.replace("SWMTKN-1-…", "TOKEN"))) {
            String command =
                    step.command().replace("TOKEN", token.get()).replace("192.168.1.10", address);
            String printed = step.perform(() -> {
                CommandResult result = hosts.run(step.host(), command).ok();
                Matcher shown = TOKEN.matcher(result.out());
                if (shown.find()) {
                    token.set(shown.group());
                }
                return new CommandResult(result.command(), 0,
                        step.printed().isEmpty() ? "" : result.out(), "", result.ms());
            });
            assertEquals("", RecordedSessions.verdict(step, step, printed));
        }
    }
}

package e2e.cli;

import e2e.CommandResult;
import e2e.Lab;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// One command of a session with the docker client, and its output.
///
/// A session is written as a terminal shows it: `$ ` and a command, or `node2$ ` on another host
/// than the first. Below it are the lines of standard output after `> `, those of standard error
/// after `! `, and the exit status after `= ` if it is not 0. A line `...` stands for any number of
/// lines. Values that differ between runs are masked: `ID`, `TIME`, `ADDRESS` and so on. Columns
/// are separated by two blanks.
///
/// @param remark the last comment above the command
/// @param host the number of the host, from 0
/// @param printed the lines below the command, each with its end
public record Step(String remark, int host, String command, String printed) {
    private static final Pattern PROMPT = Pattern.compile("(?:node(\\d))?\\$ (.*)");
    private static final String ANY = "...";
    private static final Duration POLL = Duration.ofMillis(100);

    /// A pattern to mask, and its replacement.
    private record Mask(Pattern pattern, String by) {
        Mask(String pattern, String by) {
            this(Pattern.compile(pattern, Pattern.MULTILINE), by);
        }
    }

    private static final List<Mask> MASKS = List.of(
            // Docker's client 26 words some results otherwise than the recorded one.
            new Mask("^Status: (.*), Code: 1$", "$1"),
            new Mask("^Please remember to", "Remember to"),
            new Mask("(follow the instructions[.]\n)\n", "$1"),
            new Mask("^(docker: Error .*)[.]$(\nSee 'docker run --help'[.])?",
                    "$1\n\nRun 'docker run --help' for more information"),
            // Newer engines word these errors differently.
            new Mask("failed to create task for container: (.*?)(: unknown)?\"$", "$1: unknown\""),
            new Mask("\"invalid signal", "\"Invalid signal"),
            new Mask("failed to resolve reference .* Head \"https(.*/v2/)[^\"]*", "Get \"http$1"),
            new Mask("(?s)-----BEGIN CERT.*?END CERTIFICATE-----(\\\\n)?", "CERTIFICATE"),
            new Mask("SWMTKN-1-\\w{50}-\\w{25}", "TOKEN"),
            new Mask("SWMKEY-1-[\\w+/]{43}", "KEY"),
            new Mask("(Public ?Key\"?:\\s*\"?)[\\w+/=]+", "$1KEY"),
            new Mask("\\d{4}-\\d\\d-\\d\\d[T ][\\d:.]+(Z| [+]0000 (utc|UTC))", "TIME"),
            new Mask("(\\d+|[Ll]ess than a|[Aa]bout an?) (second|minute|hour)s? ago", "TIME"),
            new Mask("\\b\\d+[.]\\d+[.]\\d+[.]\\d+(:\\d+)?", "ADDRESS"),
            new Mask("\\b\\d+[.]\\d+[.]\\d+([+]\\w+)?", "VERSION"),
            new Mask("(\"Index\": ?|vxlanid_list\": ?\")\\d+", "$1N"),
            new Mask("\\b02(:[0-9a-f]{2}){5}\\b", "MAC"),
            new Mask("sha256:[0-9a-f]{64}", "DIGEST"),
            new Mask("\\b([0-9a-z]{25}|[0-9a-f]{64})\\b", "ID"),
            new Mask("(^|(?<=\"ID\":\"|[.]))[0-9a-z]{12}(?=[ \"@:]|$)", "ID"),
            new Mask("[ \t]+$", ""),
            new Mask("[ \t]*\t[ \t]*|(?<=\\S) {2,}", "  "));

    /// Runs a command once.
    public interface Run {
        CommandResult once() throws IOException;
    }

    /// Parses a block that shows commands and their output as a terminal does, without marks.
    public static List<Step> shown(String block) {
        StringBuilder session = new StringBuilder();
        block.lines().forEach(line -> session.append(PROMPT.matcher(line).matches() ? line + "\n"
                : marked("> ", line + "\n")));
        return read(session.toString());
    }

    /// Parses the steps of a text.
    static List<Step> read(String text) {
        List<Step> steps = new ArrayList<>();
        String remark = "";
        for (String line : text.lines().toList()) {
            Matcher prompt = PROMPT.matcher(line);
            if (line.startsWith("# ")) {
                remark = line.substring(2);
            } else if (prompt.matches()) {
                int host = prompt.group(1) == null ? 0 : Integer.parseInt(prompt.group(1)) - 1;
                steps.add(new Step(remark, host, prompt.group(2), ""));
            } else if (!line.isEmpty()) {
                Step last = steps.removeLast();
                steps.add(last.printing(last.printed + line + "\n"));
            }
        }
        return steps;
    }

    Step printing(String lines) {
        return new Step(remark, host, command, lines);
    }

    /// Performs this step and returns its output. Repeats a read-only command until its output is
    /// as expected, because states need time to settle.
    public String perform(Run run) throws IOException {
        long deadline = System.nanoTime() + Duration.ofSeconds(Lab.PATIENCE_S).toNanos();
        String lines = printed(run.once());
        while (looks() && !matches(lines) && System.nanoTime() < deadline) {
            Lab.pause(POLL);
            lines = printed(run.once());
        }
        return lines;
    }

    /// The output of a command in the format of a session.
    static String printed(CommandResult result) {
        return marked("> ", result.out()) + marked("! ", result.err())
                + (result.status() == 0 ? "" : "= " + result.status() + "\n");
    }

    private static String marked(String mark, String text) {
        String masked = text;
        for (Mask mask : MASKS) {
            masked = mask.pattern.matcher(masked).replaceAll(mask.by);
        }
        StringBuilder lines = new StringBuilder();
        masked.lines().forEach(line -> lines.append((mark + line).stripTrailing()).append('\n'));
        return lines.toString();
    }

    /// Whether this step expects these lines.
    boolean matches(String lines) {
        StringBuilder pattern = new StringBuilder();
        printed.lines().forEach(line -> pattern.append(line.substring(1).strip().equals(ANY)
                ? "(" + line.charAt(0) + ".*\n)*" : Pattern.quote(line + "\n")));
        return Pattern.matches(pattern.toString(), lines);
    }

    /// Whether another step is the same command on the same host.
    boolean asks(Step other) {
        return host == other.host && command.equals(other.command);
    }

    /// Whether the command is read-only, so that it can be repeated until
    /// its output is as expected.
    boolean looks() {
        return command.matches("(examples/lab.sh on \\w+ )?(docker |java -jar swarm.jar )?"
                + "(info|status|ps|raft|\\w+ (ls|ps|inspect|logs|services))\\b.*")
                || command.matches("examples/nat.sh on .* (wget|inspect|show) .*");
    }

    @Override public String toString() {
        return (host == 0 ? "" : "node" + (host + 1)) + "$ " + command + "\n" + printed;
    }
}

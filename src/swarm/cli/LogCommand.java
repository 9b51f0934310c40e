package swarm.cli;

import static swarm.cli.command.Flag.flag;
import static swarm.cli.command.ValueType.STRING;
import static swarm.cli.command.ValueType.SWITCH;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import swarm.cli.command.Args;
import swarm.cli.command.CommandContext;
import swarm.cli.command.CommandException;
import swarm.cli.command.Flag;
import swarm.cli.command.Text;
import swarm.cli.command.ValueParser;
import swarm.core.model.Ids;
import swarm.http.Headers;
import swarm.http.Request;
import swarm.io.engine.LogFrame;
import swarm.json.Json;

/// `service logs`: prints the output of a service's tasks, each line after the name of its task.
///
/// The daemon sends a [LogFrame] for each line. The requested details identify the task. They come
/// before the message, and after the time if there is one: `a=1,b=2 message`. The output of tasks
/// with a terminal has no frames.
final class LogCommand {
    static final List<Flag> FLAGS = List.of(
            flag("details", SWITCH, "Show the details that the logging driver adds"),
            flag('f', "follow", SWITCH, "Go on as more is written"),
            flag("no-resolve", SWITCH, "Show ids instead of names"),
            flag("no-task-ids", SWITCH, "Leave out the ids of the tasks"),
            flag("no-trunc", SWITCH, "Show ids in full"),
            flag("raw", SWITCH, "Show the lines as they were written"),
            flag("since", STRING, "Show what was written after this time, or in the last \"10m\""),
            flag('n', "tail", STRING, "Show so many lines from the end (default \"all\")"),
            flag('t', "timestamps", SWITCH, "Show when each line was written"));
    private static final int CHUNK_BYTES = 32 << 10;
    private static final String OURS = "com.docker.swarm.";

    private final CommandContext context;
    private final Args args;
    /// The names printed before the lines of each task, by task id. Filled as tasks write.
    private final TreeMap<String, String> titles = new TreeMap<>();
    /// The names of services and nodes by id. Read again for a node that has joined since.
    private final TreeMap<String, String> names = new TreeMap<>();

    private LogCommand(CommandContext context) {
        this.context = context;
        this.args = context.args;
    }

    static void run(CommandContext context) throws CommandException {
        LogCommand logCommand = new LogCommand(context);
        String since = context.args.text("since");
        String name = Request.escaped(context.args.first()) + "/logs?"
                + (context.args.isSet("raw") && !context.args.isSet("details") ? "" : "details=1&")
                + (context.args.isSet("follow") ? "follow=1&" : "")
                + (since.isEmpty() ? "" : "since=" + logCommand.seconds(since) + "&")
                + "stderr=1&stdout=1&tail=" + Request.escaped(context.args.text("tail", "all"))
                + (context.args.isSet("timestamps") ? "&timestamps=1" : "");
        try (InputStream lines = logCommand.open(name)) {
            logCommand.copy(new BufferedInputStream(lines));
        } catch (IOException broken) {
            throw CommandException.of("connection to the daemon lost: "
                    + Objects.toString(broken.getMessage(), "the output ends within a line"));
        }
    }

    /// Opens the log of a service, or of a task if there is no such service.
    private InputStream open(String name) throws CommandException {
        try {
            return context.ask("GET", "/services/" + name, Json.NULL, Headers.NONE).body();
        } catch (CommandException refused) {
            if (refused.answered != 404) {
                throw refused;
            }
            return context.ask("GET", "/tasks/" + name, Json.NULL, Headers.NONE).body();
        }
    }

    private void copy(BufferedInputStream lines) throws IOException, CommandException {
        while (atFrame(lines)) {
            LogFrame frame = LogFrame.read(lines).orElseThrow();
            if (frame.stream() == LogFrame.SYSTEM_ERROR) {
                throw CommandException.of("error from daemon in stream: "
                        + new String(frame.line(), StandardCharsets.UTF_8).stripTrailing());
            }
            context.environment.write(frame.stream() == LogFrame.STDERR,
                    args.isSet("raw") ? frame.line() : titled(frame.line()));
        }
        byte[] rest = new byte[CHUNK_BYTES];
        for (int count = lines.read(rest); count > 0; count = lines.read(rest)) {
            context.environment.write(false, Arrays.copyOf(rest, count));
        }
    }

    /// Whether a frame follows. Waits for no more bytes than it takes to tell.
    private static boolean atFrame(BufferedInputStream lines) throws IOException {
        lines.mark(Integer.BYTES);
        int stream = lines.read();
        boolean framed = stream >= LogFrame.STDOUT && stream <= LogFrame.SYSTEM_ERROR
                && lines.read() == 0 && lines.read() == 0 && lines.read() == 0;
        lines.reset();
        return framed;
    }

    /// The message keeps its bytes, whatever their encoding: Latin-1 has a character for each.
    private byte[] titled(byte[] line) throws CommandException {
        String text = new String(line, StandardCharsets.ISO_8859_1);
        int details = args.isSet("timestamps") ? text.indexOf(' ') + 1 : 0;
        int message = text.indexOf(' ', details) + 1;
        String all = new String(line, details, message - details, StandardCharsets.UTF_8);
        String task = all.replaceFirst("(?s).*com\\.docker\\.swarm\\.task\\.id=(\\w+).*", "$1");
        String others = !args.isSet("details") ? "" : Stream.of(all.strip().split(","))
                .filter(detail -> !detail.startsWith(OURS))
                .collect(Collectors.joining(",", "", " "));
        byte[] title = (text.substring(0, details) + title(task) + "    | " + others)
                .getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(title.length + line.length - message).put(title)
                .put(line, message, line.length - message).array();
    }

    private String title(String id) throws CommandException {
        if (!titles.containsKey(id)) {
            Json.Obj task = context.get("/tasks/", id);
            String node = task.str("NodeID");
            if (!names.containsKey(node)) {
                names.put(node, node);
                names.putAll(TaskCommands.names(context));
            }
            titles.put(id, TaskCommands.name(task, names) + (args.isSet("no-task-ids") ? ""
                    : "." + (args.isSet("no-trunc") ? id : Ids.shortId(id))) + "@"
                    + Text.line(names.get(node)));
        }
        return titles.get(id);
    }

    /// Converts `--since` to seconds: a duration before now, a number of seconds, or a time, which
    /// is local unless it has a zone, as in Docker's client.
    private String seconds(String since) throws CommandException {
        if (since.matches("\\d+")) {
            return since;
        }
        Instant now = context.environment.now();
        try {
            return Long.toString((since.indexOf('-') < 0 ? now.minusNanos(ValueParser.nanos(since))
                    : time(since)).getEpochSecond());
        } catch (DateTimeException noTime) {
            throw CommandException.of("--since takes a time or a duration, not \"" + since + "\"");
        }
    }

    /// Parses a date, which may be followed by a time and a zone.
    private Instant time(String text) {
        String time = text.contains(":") ? text.replace(' ', 'T') : text + "T00:00";
        return time.matches(".*T.*[Z+-].*") ? OffsetDateTime.parse(time).toInstant()
                : LocalDateTime.parse(time).atZone(context.environment.zone()).toInstant();
    }
}

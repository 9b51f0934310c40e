package swarm.cli;

import static swarm.cli.command.Flag.flag;
import static swarm.cli.command.ValueType.STRING;
import static swarm.cli.command.ValueType.SWITCH;

import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import swarm.cli.command.Args;
import swarm.cli.command.CommandContext;
import swarm.cli.command.CommandException;
import swarm.cli.command.Flag;
import swarm.cli.command.Text;
import swarm.cli.command.ValueParser;
import swarm.cli.status.SwarmState;
import swarm.core.model.Ids;
import swarm.http.Headers;
import swarm.http.Request;
import swarm.io.engine.LogFrame;
import swarm.json.Json;

/// `service logs`: prints the output of services and tasks, each line after its task's name.
/// Several are printed one after the other, or followed together.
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
            flag("stack", STRING, "Show all services of this stack"),
            flag('n', "tail", STRING, "Show so many lines from the end (default \"all\")"),
            flag('t', "timestamps", SWITCH, "Show when each line was written"));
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
        if (context.args.positional.isEmpty() && !context.args.has("stack")) {
            throw CommandException.of("swarm: 'swarm service logs' requires a service, a task or "
                    + "--stack");
        }
        NamedServices.check(context.args);
        LogCommand command = new LogCommand(context);
        String query = command.query();
        List<String> named = !context.args.has("stack") ? context.args.positional
                : NamedServices.ofStack(context, "show the logs of").stream().map(SwarmState::name)
                        .sorted().toList();
        List<String> names = List.copyOf(new LinkedHashSet<>(named));
        if (names.size() > 1 && context.args.isSet("follow")) {
            command.followAll(names, query);
        } else {
            CommandException.unless(CommandContext.each(names,
                    name -> LogReader.copy(command.open(name, query), command::print)));
        }
    }

    private String query() throws CommandException {
        String since = args.text("since");
        return "/logs?" + (args.isSet("raw") && !args.isSet("details") ? "" : "details=1&")
                + (args.isSet("follow") ? "follow=1&" : "")
                + (since.isEmpty() ? "" : "since=" + seconds(since) + "&")
                + "stderr=1&stdout=1&tail=" + Request.escaped(args.text("tail", "all"))
                + (args.isSet("timestamps") ? "&timestamps=1" : "");
    }

    private void followAll(List<String> named, String query) throws CommandException {
        try (LogStreams streams = new LogStreams()) {
            for (String name : named) {
                streams.add(open(name, query));
            }
            streams.copyAll(this::print);
        }
    }

    /// Opens the log of a service, or of a task if there is no such service.
    private InputStream open(String name, String query) throws CommandException {
        if (name.contains(".")) {
            return open("/tasks/", taskInSlot(name), query);
        }
        try {
            return open("/services/", name, query);
        } catch (CommandException refused) {
            if (refused.answered != 404) {
                throw refused;
            }
            return open("/tasks/", name, query);
        }
    }

    private InputStream open(String path, String name, String query) throws CommandException {
        return context.ask("GET", path + Request.escaped(name) + query, Json.NULL, Headers.NONE)
                .body();
    }

    /// Returns the id of the task `web.1` or `web.1.ID`. A task that a hint has named leaves the
    /// history within a minute if its slot fails again and again. A later failure stands for it.
    private String taskInSlot(String name) throws CommandException {
        ServiceTasks tasks = ServiceTasks.of(context, name);
        boolean hasId = !ServiceTasks.part(name, 2).isEmpty();
        Optional<Json.Obj> task = hasId ? tasks.withId() : tasks.current();
        if (hasId && task.isEmpty()) {
            task = tasks.last("failed");
            task.ifPresent(later -> context.environment.printError("The history no longer has "
                    + name + "; this is the slot's latest task that has failed.\n"));
        }
        return task.orElseThrow(() -> CommandException.of("cannot show the log of " + name
                + ": no such task has run, or the history no longer has it; see `swarm service ps "
                + ServiceTasks.part(name, 0) + "`")).str("ID");
    }

    private void print(LogFrame frame) throws CommandException {
        boolean isPlain = args.isSet("raw") || frame.stream() == LogReader.TERMINAL;
        context.environment.write(frame.stream() == LogFrame.STDERR,
                isPlain ? frame.line() : titled(frame.line()));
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

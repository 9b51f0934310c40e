package swarm.cli;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import run.TestPaths;
import swarm.cli.command.Api;
import swarm.cli.command.CommandException;
import swarm.cli.command.Environment;
import swarm.cli.command.GlobalFlags;
import swarm.cli.command.Hints;
import swarm.http.Headers;
import swarm.http.HttpClient;
import swarm.http.Request;
import swarm.json.Json;
import swarm.json.JsonException;
import swarm.runtime.IoAction;

/// An environment in memory: a daemon with prepared replies, a clock that moves only during pauses,
/// and a record of everything that was printed and sent.
final class ScriptedEnvironment implements Environment {
    static final Path GOLDEN = TestPaths.dir().resolve("golden", "cli");

    /// The replies, by `METHOD path` before escaping.
    private final Map<String, Json.Obj> answers = new LinkedHashMap<>();
    /// Replies that are used before those in `answers`, each once.
    private final Map<String, List<String>> first = new TreeMap<>();
    /// Number of requests for each reply. Selects the next one of several bodies.
    private final Map<String, Integer> asked = new TreeMap<>();
    final Map<String, String> variables = new TreeMap<>(Map.of("HOME", "/root", "PWD", "/opt"));
    final StringBuilder out = new StringBuilder();
    final StringBuilder err = new StringBuilder();
    /// Requests that change something, with their bodies.
    final List<String> sent = new ArrayList<>();
    final List<Json> bodies = new ArrayList<>();
    final List<String> headers = new ArrayList<>();
    final List<String> events = new ArrayList<>();
    boolean isTerminal;
    /// The height of the terminal.
    int rows = 24;
    /// The number of pauses after which the user ends the command.
    int pausesMax = Integer.MAX_VALUE;
    boolean isAbsent;
    volatile boolean isInterrupted;
    /// Answers in place of the prepared replies.
    Optional<Api> daemon = Optional.empty();
    /// Whether no daemon is running, so that `startDaemon` has to start one.
    boolean isDown;
    boolean isRoot = true;
    Hints hints = new Hints("swarm", "sudo swarm", false);
    boolean isInSocketsGroup;
    String input = "";
    /// Standard input as a stream; empty if it is one of the `saved` files.
    Optional<InputStream> pipe = Optional.empty();
    boolean isInteractive;
    /// What standard output does before it takes bytes.
    IoAction beforeWrite = () -> { };
    /// What Docker's client does.
    Runnable docker = () -> { };
    /// The backups that commands have written: passphrase and content.
    final Map<String, String> files = new TreeMap<>();
    /// The files that commands can read, besides those that `file` names.
    final Map<String, byte[]> saved = new TreeMap<>(Map.of("/root/.docker/config.json",
            "{\"auths\":{\"r.example:5000\":{\"auth\":\"dXNlcjpwYXNz\"}}}"
                    .getBytes(StandardCharsets.UTF_8)));
    /// The result of every program that a command runs.
    Output output = new Output(0, "");
    private Instant time = Instant.parse("2026-11-22T20:45:00Z");

    ScriptedEnvironment(String file) {
        try {
            for (Json item : Json.parse(Files.readAllBytes(GOLDEN.resolve(file))).asArr()) {
                answers.put(item.asObj().str("ask"), item.asObj());
            }
        } catch (IOException | JsonException broken) {
            throw new IllegalStateException(broken);
        }
    }

    /// Runs one call of the program. Returns its exit status.
    int run(String... args) {
        return Cli.run(List.of(args), new GlobalFlags(), this);
    }

    /// Prepares a reply. Several bodies are used once each, then the last one again.
    void respondWith(String ask, int status, Json... bodies) {
        answers.put(ask, Json.obj().with("status", status)
                .with("bodies", new Json.Arr(List.of(bodies))));
    }

    /// Makes the daemon report this many times that there is no leader, before it replies normally.
    void respondWithoutLeader(String ask, int times) {
        first.put(ask, new ArrayList<>(Collections.nCopies(times,
                "{\"message\":\"The swarm does not have a leader.\"}")));
    }

    /// Prepares a reply that is marked as possibly out of date.
    void respondStale(String ask, Json body, String stale) {
        answers.put(ask, Json.obj().with("status", 200)
                .with("bodies", new Json.Arr(List.of(body))).with("mark", "stale: " + stale));
    }

    @Override
    public Answer ask(String method, String target, Json body, Headers given)
            throws CommandException {
        if (isAbsent) {
            throw CommandException.of("nobody there");
        }
        if (daemon.isPresent()) {
            return daemon.get().ask(method, target, body, given);
        }
        String ask = method + " " + decoded(new Request(method, target, given).target()
                .substring("/v1.41".length())).replace("/info?swarmOnly=1", "/info")
                .replace("?deployment=1", "");
        events.add(ask);
        if (!method.equals("GET")) {
            sent.add(ask);
            bodies.add(body);
            for (Headers.Field field : given.fields()) {
                headers.addAll(List.of(field.name(), field.value()));
            }
        }
        return target.endsWith("?deployment=1") ? withDeployment(ask) : answer(ask);
    }

    /// Returns a service with a deployment, which follows from its next lists of tasks unless the
    /// script has one. The service is then read again, so each reading takes two of its bodies.
    private Answer withDeployment(String ask) throws CommandException {
        Answer found = answer(ask);
        Json.Obj service = json(found).asObj();
        if (found.status() != 200 || service.find("Deployment").isPresent()) {
            return answer(found.status(), service.text(), "");
        }
        String filter = "\"service\":{\"" + service.str("ID") + "\":true}}";
        Json all = json(answer("GET /tasks?filters={" + filter));
        Answer upToDate = answer("GET /tasks?filters={\"_up-to-date\":{\"true\":true}," + filter);
        if (upToDate.status() != 200) {
            return upToDate;
        }
        return answer(200, ScriptedDeployment.addedTo(json(answer(ask)).asObj(), all,
                json(upToDate), json(answer("GET /nodes")), time).text(), "");
    }

    private static Json json(Answer answer) throws CommandException {
        return Json.parseOrNull(answer.bytes());
    }

    private Answer answer(String ask) {
        if (!first.getOrDefault(ask, List.of()).isEmpty()) {
            return answer(503, first.get(ask).removeFirst(), "");
        }
        Json.Obj found = answers.getOrDefault(ask, Json.obj());
        if (found.isEmpty()) {
            return answer(404, Json.obj().with("message", "not scripted: " + ask).text(), "");
        }
        int times = asked.merge(ask, 1, Integer::sum);
        List<Json> all = found.arr("bodies");
        Json body = all.get(Math.min(times, all.size()) - 1);
        return ask.contains("/logs?") && found.num("status") == 200
                ? new Answer(200, new ChunkedInput(lines(body.asObj())), "")
                : answer((int) found.num("status"), body.equals(new Json.Str("")) ? ""
                : body.text(), found.str("mark"));
    }

    private static Answer answer(int status, String body, String mark) {
        return new Answer(status,
                new ByteArrayInputStream(body.getBytes(StandardCharsets.UTF_8)), mark);
    }

    private static byte[] lines(Json.Obj body) {
        ByteBuffer bytes = ByteBuffer.allocate(1 << 16);
        bytes.put(body.str("raw").getBytes(StandardCharsets.UTF_8));
        for (Json frame : body.arr("frames")) {
            byte[] text = frame.asArr().get(1).asStr().getBytes(StandardCharsets.UTF_8);
            bytes.put((byte) frame.asArr().getFirst().asNum()).put(new byte[3])
                    .putInt(text.length).put(text);
        }
        return Arrays.copyOf(bytes.array(), bytes.position());
    }

    /// Returns at most seven bytes at a time, so that frames arrive in pieces.
    private static final class ChunkedInput extends ByteArrayInputStream {
        ChunkedInput(byte[] bytes) {
            super(bytes);
        }

        @Override
        public int read(byte[] into, int offset, int length) {
            return super.read(into, offset, Math.min(7, length));
        }
    }

    /// Ends a command that runs until the user interrupts it.
    static final class Interrupted extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    @Override
    public void write(boolean error, byte[] bytes) {
        (error ? err : out).append(new String(bytes, StandardCharsets.ISO_8859_1));
    }

    /// Returns the printed bytes as text.
    static String text(StringBuilder printed) {
        return new String(printed.toString().getBytes(StandardCharsets.ISO_8859_1),
                StandardCharsets.UTF_8);
    }

    @Override
    public boolean terminal() {
        return isTerminal;
    }

    @Override
    public int rows() {
        return rows;
    }

    @Override
    public boolean interactive() {
        return isInteractive;
    }

    @Override
    public byte[] readHidden(String prompt) {
        return input.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public byte[] readHiddenFromTerminal(String prompt) {
        return readHidden(prompt);
    }

    @Override
    public Charset localeEncoding() {
        return StandardCharsets.UTF_8;
    }

    @Override
    public InputStream open(String path) throws CommandException {
        return path.equals(STANDARD) && pipe.isPresent() ? pipe.get()
                : new ByteArrayInputStream(file(path));
    }

    @Override
    public Answer upload(String target, InputStream body) throws IOException, CommandException {
        return ask("POST", target,
                new Json.Str(new String(body.readAllBytes(), StandardCharsets.UTF_8)),
                Headers.NONE);
    }

    /// The whole body is read before the request is answered.
    @Override
    public Answer converse(String target, HttpClient.Parts body) throws CommandException {
        StringBuilder parts = new StringBuilder();
        try {
            for (byte[] part = body.next(); part.length > 0; part = body.next()) {
                parts.append(new String(part, StandardCharsets.ISO_8859_1));
            }
        } catch (IOException broken) {
            parts.append("...");
        }
        return ask("POST", target, new Json.Str(parts.toString()), Headers.NONE);
    }

    @Override
    public void writeOrFail(boolean error, byte[] bytes) throws IOException {
        beforeWrite.run();
        write(error, bytes);
    }

    @Override
    public InputStream input() {
        return pipe.orElse(InputStream.nullInputStream());
    }

    @Override
    public void writeBackup(String path, String passphrase, InputStream content) {
        try {
            files.put(path, passphrase + ": "
                    + new String(content.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException broken) {
            throw new IllegalStateException(broken);
        }
    }

    @Override
    public byte[] file(String path) throws CommandException {
        try {
            return switch (path) {
                case "ENVLIST" -> Files.readAllBytes(GOLDEN.resolve("env.list"));
                case "PEM" -> "-----BEGIN CERTIFICATE-----\n".getBytes(StandardCharsets.UTF_8);
                default -> Optional.ofNullable(saved.get(path)).orElseThrow(() ->
                        CommandException.of("open " + path + ": no such file or directory"));
            };
        } catch (IOException broken) {
            throw new IllegalStateException(broken);
        }
    }

    @Override
    public boolean exists(String path) {
        return saved.containsKey(path);
    }

    @Override
    public Output output(List<String> command, String input) {
        events.add(String.join(" ", command) + " < " + input);
        return output;
    }

    @Override
    public int runDocker(List<String> words) {
        events.add("docker " + String.join(" ", words));
        docker.run();
        return output.status();
    }

    @Override
    public int runInstaller(String verb) {
        events.add(verb);
        return output.status();
    }

    @Override
    public String env(String name) {
        return variables.getOrDefault(name, "");
    }

    @Override
    public Instant now() {
        return time;
    }

    @Override
    public ZoneId zone() {
        return ZoneId.of(variables.getOrDefault("TZ", "UTC"));
    }

    @Override
    public Wait waitFor(String awaited) {
        return Wait.SILENT;
    }

    @Override
    public void pause(long ms) {
        time = time.plusMillis(ms);
        if (--pausesMax == 0) {
            throw new Interrupted();
        }
    }

    @Override
    public void onInterrupt(String farewell) {
        events.add("interrupt " + farewell.strip());
    }

    @Override
    public BooleanSupplier deferInterrupt() {
        return () -> isInterrupted;
    }

    @Override
    public void runDaemon(List<String> flags) {
        events.add("be daemon");
    }

    @Override
    public boolean startDaemon() {
        events.add("start daemon");
        return isDown;
    }

    @Override
    public String stopDaemon() {
        events.add("stop daemon");
        return "stopped";
    }

    @Override
    public boolean root() {
        return isRoot;
    }

    @Override
    public boolean mayWrite(String path) {
        return isRoot || isInSocketsGroup;
    }

    @Override
    public Hints hints() {
        return hints;
    }

    private static String decoded(String target) {
        return URLDecoder.decode(target.replace("+", "%2B"), StandardCharsets.UTF_8);
    }
}

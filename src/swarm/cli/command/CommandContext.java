package swarm.cli.command;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import swarm.core.model.Phrases;
import swarm.http.Headers;
import swarm.http.HttpClient;
import swarm.http.Request;
import swarm.json.Json;
import swarm.json.JsonException;
import swarm.json.JsonView;
import swarm.json.RecordCodec;

/// One call of one command: its arguments, its environment, and the daemon's API. If the daemon
/// refuses a request, the command ends with the daemon's message.
///
/// Source: the paths contain version 1.41, the last one before tasks lost fields that are
/// printed here. The daemon negotiates the version, so the initial `HEAD /_ping` of
/// Docker's client is not needed.
public final class CommandContext {
    private static final String VERSION = "/v1.41";
    private static final long POLL_MS = 100;
    /// Maximum number of attempts while others change the same object.
    private static final int TRIES_MAX = 10;

    public final Args args;
    public final Environment environment;
    private final Api api;
    /// The beginning of every path.
    private final String version;
    /// Whether the mark of a reply was printed.
    private boolean marked;
    /// The results of `login` by server, so that a helper is asked, and a warning is printed, once.
    private final TreeMap<String, Headers> logins;

    public CommandContext(Args args, Environment environment) {
        this(args, environment, environment, VERSION, new TreeMap<>());
    }

    private CommandContext(Args args, Environment environment, Api api, String version,
            TreeMap<String, Headers> logins) {
        this.args = args;
        this.environment = environment;
        this.api = api;
        this.version = version;
        this.logins = logins;
    }

    /// Returns a context for the newest version of an API, in which specs have all their fields.
    public CommandContext newest(Api other) {
        return new CommandContext(args, environment, other, "", logins);
    }

    /// Sends a request. Returns the reply with its body still to be read.
    public Environment.Answer ask(String method, String path, Json body, Headers headers)
            throws CommandException {
        String asked = !args.isSet("stale") || path.startsWith("/info") ? path
                : path + (path.indexOf('?') < 0 ? "?" : "&") + "stale=1";
        return checked(api.ask(method, version + asked, body, headers));
    }

    /// Sends a POST request with bytes that are not JSON.
    public Json upload(String path, byte[] body) throws CommandException {
        try {
            return upload(path, new ByteArrayInputStream(body));
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /// The same for bytes that need not be in memory as a whole.
    public Json upload(String path, InputStream body) throws IOException, CommandException {
        return Json.parseOrNull(checked(environment.upload(version + path, body)).bytes());
    }

    /// Sends a POST request whose body is sent while the answer is read.
    public Environment.Answer converse(String path, HttpClient.Parts body) throws CommandException {
        return checked(environment.converse(version + path, body));
    }

    /// Keeps the marks of replies from being printed, for a command that says the same itself.
    public void omitMarks() {
        marked = true;
    }

    private Environment.Answer checked(Environment.Answer answer) throws CommandException {
        if (!marked && !answer.mark().isEmpty()) {
            marked = true;
            environment.printError(answer.mark() + "\n");
        }
        if (answer.status() < 200 || answer.status() > 299) {
            byte[] bytes = answer.bytes();
            String said = Json.parseOrNull(bytes).asObj().str("message");
            throw CommandException.answered(answer.status(), !said.isEmpty() ? said : "status "
                    + answer.status() + " " + new String(bytes, StandardCharsets.UTF_8).strip());
        }
        return answer;
    }

    public Json call(String method, String path, Json body, Headers headers)
            throws CommandException {
        return Json.parseOrNull(ask(method, path, body, headers).bytes());
    }

    public Json.Obj get(String path) throws CommandException {
        return call("GET", path, Json.NULL, Headers.NONE).asObj();
    }

    /// Returns the object with this name or id below a path such as `/services/`.
    public Json.Obj get(String path, String name) throws CommandException {
        if (name.isEmpty() && path.endsWith("/")) {
            throw CommandException.of("invalid name or ID: the argument is empty");
        }
        return get(path + Request.escaped(name));
    }

    public List<Json.Obj> list(String path) throws CommandException {
        List<Json.Obj> objects = new ArrayList<>();
        for (Json item : call("GET", path, Json.NULL, Headers.NONE).asArr()) {
            objects.add(item.asObj());
        }
        return objects;
    }

    public <T> List<T> list(Class<T> type, String path) throws CommandException {
        List<T> items = new ArrayList<>();
        for (Json item : list(path)) {
            items.add(read(type, item));
        }
        return items;
    }

    /// Converts a reply to its record in [swarm.core.replies].
    public static <T> T read(Class<T> type, Json reply) throws CommandException {
        try {
            return RecordCodec.fromJson(type, reply, JsonView.API);
        } catch (JsonException invalid) {
            throw CommandException.of("cannot read the daemon's reply: " + invalid.getMessage()
                    + "; use the client of the daemon's version");
        }
    }

    public Json post(String path, Json body) throws CommandException {
        return call("POST", path, body, Headers.NONE);
    }

    /// Changes an object's spec.
    public interface Change {
        Json.Obj of(Json.Obj spec) throws CommandException;
    }

    /// Changes the spec of the swarm (without a name) or of a named object below a
    /// path. Repeats this if another client changes the object at the same time.
    /// `query` is empty or ends with `&`.
    public Json.Obj update(String path, String name, String query, Change change)
            throws CommandException {
        for (int tries = 1;; tries++) {
            Json.Obj old = get(path, name);
            String at = name.isEmpty() ? path : path + old.str("ID");
            Json.Obj spec = change.of(old.obj("Spec"));
            try {
                return call("POST", at + "/update?" + query + "version="
                        + old.obj("Version").num("Index"), spec,
                        login(SpecPatch.at(spec, SpecPatch.IMAGE).asStr())).asObj();
            } catch (CommandException commandException) {
                if (tries == TRIES_MAX || !Phrases.saysOutOfSequence(commandException.error)) {
                    throw commandException;
                }
                environment.pause(POLL_MS);
            }
        }
    }

    /// Returns the header with the user's login for the image's registry, if the user wants to send
    /// it.
    public Headers login(String image) throws CommandException {
        String server = RegistryLogin.server(image);
        if (args.isSet("with-registry-auth") && !logins.containsKey(server)) {
            logins.put(server, RegistryLogin.header(server, environment));
        }
        return logins.getOrDefault(server, Headers.NONE);
    }

    /// Begins a wait, see [Environment#waitFor].
    public Environment.Wait waitFor(String awaited) {
        return environment.waitFor(awaited);
    }

    public void print(String text) {
        environment.print(text);
    }

    /// Replaces `self` by this node's id; other names are returned unchanged. If this node is not
    /// in a swarm, listing the nodes fails with an error that explains it.
    public String node(String name) throws CommandException {
        String id = name.equals("self") ? get("/info").obj("Swarm").str("NodeID") : name;
        if (id.isEmpty()) {
            get("/nodes");
        }
        return id;
    }

    /// Returns the query for `name=value` filters, which Docker expects as a map of
    /// maps. "" if there are none.
    public static String filters(List<String> pairs) {
        Json.Obj all = Json.obj();
        for (String pair : new TreeSet<>(pairs)) {
            int equals = pair.indexOf('=');
            String name = pair.substring(0, equals);
            all = all.with(name, all.obj(name).with(pair.substring(equals + 1), true));
        }
        return all.isEmpty() ? "" : "filters=" + Request.escaped(all.text());
    }

    /// An operation on one of several names.
    public interface Work {
        void on(String name) throws CommandException;
    }

    /// Performs the operation for every name, even if some fail. Returns the errors, one per line.
    public static String each(List<String> names, Work work) {
        StringBuilder problems = new StringBuilder();
        for (String name : names) {
            try {
                work.on(name);
            } catch (CommandException commandException) {
                problems.append(problems.isEmpty() ? "" : "\n")
                        .append(commandException.getMessage());
            }
        }
        return problems.toString();
    }
}

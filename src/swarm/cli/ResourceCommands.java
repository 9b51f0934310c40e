package swarm.cli;

import static swarm.cli.Flag.flag;
import static swarm.cli.ValueType.FILTER;
import static swarm.cli.ValueType.STRING;
import static swarm.cli.ValueType.SWITCH;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import swarm.http.Headers;
import swarm.http.Request;
import swarm.json.Json;

/// The commands `ls`, `inspect` and `rm`, which are the same for all types of objects.
///
/// `path` is the type's path in Docker's API, `order` the field by which lists are sorted,
/// `columns` the default table as `Field=HEADER` pairs, and `pretty` the template of
/// `inspect --pretty`. The content of the rows is up to each command.
record ResourceCommands(String path, String order, String columns, String pretty)
        implements Comparator<Json.Obj> {
    private static final Flag STALE = flag("stale", SWITCH,
            "Show this manager's own copy, which may be out of date; works without a leader");
    private static final String FORMAT = "\"json\", \"table\", \"table TEMPLATE\" or a Go template";
    static final List<Flag> LIST_FLAGS = List.of(
            flag('f', "filter", FILTER, "Filter the list, NAME=VALUE"),
            flag("format", STRING, FORMAT),
            flag('q', "quiet", SWITCH, "Show only ids"),
            STALE);
    static final List<Flag> INSPECT_FLAGS = List.of(
            flag('f', "format", STRING, FORMAT),
            flag("pretty", SWITCH, "Readable text instead of JSON"),
            STALE);

    /// Returns the objects that pass the filters of `ls`. `query` has further parameters.
    List<Json.Obj> find(CommandContext context, String query) throws CommandException {
        String filters = CommandContext.filters(context.args.texts("filter"));
        String all = filters + (filters.isEmpty() || query.isEmpty() ? "" : "&") + query;
        return context.list(path + (all.isEmpty() ? "" : "?" + all));
    }

    /// Prints the list. A row has all fields that a template can use.
    void list(CommandContext context, List<Json.Obj> rows) throws CommandException {
        List<Json.Obj> sorted = new ArrayList<>(rows);
        sorted.sort(this);
        print(context, columns, sorted);
    }

    static void print(CommandContext context, String columns, List<Json.Obj> rows)
            throws CommandException {
        String format = context.args.text("format");
        context.print(ListFormatter.of(context.args.isSet("quiet") && format.isEmpty() ? "{{.ID}}"
                : format, columns, rows));
    }

    @Override
    public int compare(Json.Obj a, Json.Obj b) {
        return ListFormatter.compare(a.str(order), b.str(order));
    }

    /// Prints objects as JSON from the daemon, with a template, or as text for people. If some
    /// objects are not found, the others are printed first. A script gets exact values from a
    /// template; people get none with control characters.
    void inspect(CommandContext context, String query) throws CommandException {
        Args args = context.args;
        ArrayList<Json> found = new ArrayList<>();
        boolean nodes = path.equals("/nodes");
        String problems =
                CommandContext.each(args.positional, name -> found.add(context.get(path + "/"
                + Request.escaped(nodes ? context.node(name) : name) + query)));
        String format = args.isSet("pretty") ? pretty : args.text("format");
        if (format.isEmpty() || format.equals("json")) {
            Json all = new Json.Arr(found);
            context.print((format.isEmpty() ? all.pretty() : ListFormatter.escaped(all)) + "\n");
        } else {
            boolean shown = args.isSet("pretty") || context.environment.terminal();
            for (Json exact : found) {
                Json object = shown ? Text.printable(exact) : exact;
                context.print(HumanFormat.object(format, object.asObj(), context.environment.now())
                        + (args.isSet("pretty") ? "" : "\n"));
            }
        }
        CommandException.unless(problems);
    }

    /// Removes each of the objects and prints its name. Errors are reported at the
    /// end, after all were tried.
    void remove(CommandContext context) throws CommandException {
        String query = context.args.isSet("force") ? "?force=1" : "";
        CommandException.unless(CommandContext.each(context.args.positional, name -> {
            String id = path.equals("/nodes") ? context.node(name) : name;
            context.call("DELETE", path + "/" + Request.escaped(id) + query, Json.NULL,
                    Headers.NONE);
            context.print(name + "\n");
        }));
    }
}

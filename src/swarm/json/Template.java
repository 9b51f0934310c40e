package swarm.json;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import swarm.json.TemplateFunctions.Pair;

/// Expands Go templates on JSON, as Docker's users need them: in services
/// (`{{.Service.Name}}-{{.Task.Slot}}`) and in `--format`. Supports fields,
/// variables, pipelines, `if`, `with`, `range`, `define`, `template`, trim markers, comments, and
/// the functions of `TemplateFunctions`. Its texts are those of [GoString].
///
/// [TemplateParser] makes a tree, which this class evaluates within a [TemplateBudget].
///
/// Source: Go's package text/template; Docker's client and swarmkit add functions.
public final class Template {
    private final Json.Obj data;
    private final List<String> optional;
    private final SortedMap<String, UnaryOperator<Json>> more;
    private final TemplateBudget budget;
    private final StringBuilder out = new StringBuilder();
    private final TemplateParser parser;
    /// The values of the variables, by their numbers. Each `template` action has its own.
    private TreeMap<Integer, Json> variables = new TreeMap<>();
    /// The number of blocks and `template` actions around the present node.
    private int depth;

    /// Expands many templates, which together have the limits of a single one.
    public static final class Batch {
        private final Json.Obj data;
        private final TemplateBudget budget = new TemplateBudget();

        public Batch(Json.Obj data) {
            this.data = data;
        }

        /// Expands `text`. Fields that the data lacks are rejected.
        public String expand(String text) throws TemplateException {
            return !text.contains("{{") ? text
                    : new Template(text, data, List.of(), new TreeMap<>(), budget).execute();
        }
    }

    private Template(String text, Json.Obj data, List<String> optional,
            SortedMap<String, UnaryOperator<Json>> more, TemplateBudget budget) {
        this.data = data;
        this.optional = optional;
        this.more = more;
        this.budget = budget;
        this.parser = new TemplateParser(text, more.keySet(), budget);
        variables.put(TemplateNode.ROOT, data);
    }

    /// Expands `text`. Fields that the data lacks are rejected.
    public static String expand(String text, Json.Obj data) throws TemplateException {
        return new Batch(data).expand(text);
    }

    /// Expands `text`. Absent fields count as empty: at the top level those in `optional`, below it
    /// all. `more` has additional functions.
    public static String expand(String text, Json.Obj data, List<String> optional,
            SortedMap<String, UnaryOperator<Json>> more) throws TemplateException {
        return new Template(text, data, optional, more, new TemplateBudget()).execute();
    }

    private String execute() throws TemplateException {
        walk(parser.parse(), data);
        return out.toString();
    }

    private void walk(List<TemplateNode> nodes, Json dot) throws TemplateException {
        TemplateBudget.checkDepth(depth++);
        for (TemplateNode node : nodes) {
            switch (node) {
                case TemplateNode.Text text -> print(text.text());
                case TemplateNode.Block block -> walk(block, dot);
                case TemplateNode.Include include -> walk(include, dot);
                case TemplateNode.Action action -> {
                    Json value = evaluate(action.value(), dot);
                    assign(action, Json.NULL, value);
                    if (action.variables().isEmpty()) {
                        print(TemplateFunctions.shown(value));
                    }
                }
            }
        }
        depth--;
    }

    private void walk(TemplateNode.Include include, Json dot) throws TemplateException {
        budget.spend(include.name().length());
        Json value = evaluate(include.value(), dot);
        TreeMap<Integer, Json> outside = variables;
        variables = new TreeMap<>();
        variables.put(TemplateNode.ROOT, value);
        walk(parser.defined(include.name()), value);
        variables = outside;
    }

    private void walk(TemplateNode.Block block, Json dot) throws TemplateException {
        Json value = evaluate(block.head().value(), dot);
        assign(block.head(), Json.NULL, value);
        if (value.isEmpty()) {
            walk(block.otherwise(), dot);
        } else if (!block.keyword().equals("range")) {
            walk(block.body(), block.keyword().equals("with") ? value : dot);
        } else if (value.asArr().isEmpty() && value.asObj().isEmpty()) {
            throw new TemplateException("range goes over lists and maps, not " + value.text());
        } else {
            for (Pair item : TemplateFunctions.pairs(value)) {
                budget.spend(item.key().asStr().length());
                assign(block.head(), item.key(), item.value());
                walk(block.body(), item.value());
            }
        }
    }

    /// Sets the variables of an action. A single one gets the value.
    private void assign(TemplateNode.Action action, Json key, Json value) {
        if (!action.variables().isEmpty()) {
            variables.put(action.variables().getFirst(), key);
            variables.put(action.variables().getLast(), value);
        }
    }

    private void print(String text) throws TemplateException {
        budget.print(text);
        out.append(text);
    }

    private Json evaluate(TemplateNode.Expression expression, Json dot) throws TemplateException {
        budget.spend(0);
        return switch (expression) {
            case TemplateNode.Constant constant -> constant.value();
            case TemplateNode.Dot _ -> dot;
            case TemplateNode.Variable variable -> variables.get(variable.number());
            case TemplateNode.Field field -> field(evaluate(field.of(), dot), field.path());
            case TemplateNode.Call call -> call(call, List.of(), dot);
            case TemplateNode.Pipeline pipeline -> {
                Json value = evaluate(pipeline.first(), dot);
                for (TemplateNode.Call call : pipeline.calls()) {
                    value = call(call, List.of(value), dot);
                }
                yield value;
            }
        };
    }

    /// Calls a function. No other place makes new values. `and` and `or` stop at the first operand
    /// that decides the result.
    private Json call(TemplateNode.Call call, List<Json> piped, Json dot) throws TemplateException {
        String name = call.function();
        List<Json> values = new ArrayList<>();
        for (TemplateNode.Expression operand : call.operands()) {
            Json value = evaluate(operand, dot);
            if (name.equals(value.isEmpty() ? "and" : "or")) {
                return value;
            }
            values.add(value);
        }
        values.addAll(piped);
        if (more.containsKey(name) && values.size() == 1) {
            Json result = more.get(name).apply(values.getFirst());
            budget.spend(TemplateBudget.size(values.getFirst())
                    + TemplateFunctions.shown(result).length());
            return result;
        }
        return TemplateFunctions.call(name, values, budget);
    }

    /// Returns the value at a path such as `.Service.Name`. The dot alone returns `from`.
    private Json field(Json from, String path) throws TemplateException {
        budget.spend(path.length());
        Json value = from;
        for (String name : path.split("\\.")) {
            budget.spend(0);
            Optional<Json> found = name.isEmpty() ? Optional.of(value) : value.asObj().find(name);
            boolean mayLack = value == data ? optional.contains(name) : !optional.isEmpty();
            if (found.isEmpty() && !mayLack) {
                throw new TemplateException(path + ": there is no " + name
                        + (value.asObj().isEmpty() ? ""
                        : ", but " + String.join(", ", value.asObj().members().keySet())));
            }
            value = found.orElse(Json.NULL);
        }
        return value;
    }
}

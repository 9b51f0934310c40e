package swarm.json;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import swarm.json.TemplateNode.Action;
import swarm.json.TemplateNode.Call;
import swarm.json.TemplateNode.Expression;

/// Parses a template to a tree by recursive descent, with one method for each rule:
///
///     sequence = { text | "{{" ( comment "}}" | action | block | define | include ) }
///     define   = "define" string "}}" sequence "{{end}}"
///     include  = "template" string [ pipeline ] "}}"
///     block    = keyword action sequence
///                ( "{{else" block | [ "{{else}}" sequence ] "{{end}}" )
///     action   = [ variable [ "," variable ] ( ":=" | "=" ) ] pipeline "}}"
///     pipeline = ( call | operand ) { "|" call }
///     call     = function { operand }
///     operand  = constant | [ variable | "(" pipeline ")" ] path
final class TemplateParser {
    private static final List<String> KEYWORDS = List.of("if", "with", "range");
    private static final String END = "}}";
    /// The end of an action with the blanks that it trims, or a comment or token:
    /// `.Name.Name`, `$x.Name`, `name`, `"text"`, `12`, `|`, `(`, `).Name`, `:=`, `=` and `,`.
    private static final Pattern WORD = Pattern.compile("\\s*(?:(-}}\\s*|}})|(/\\*(?s:.*?)\\*/|:="
            + "|[=|(,]|\"(?:[^\"\\\\]|\\\\.)*+\"|`[^`]*`|\\)?[\\w.$+\\p{L}-]+|\\)))");

    private final String source;
    private final Matcher matcher;
    private final Set<String> more;
    private final TemplateBudget budget;
    /// The numbers of the variables by name, for each open scope, outermost first.
    private final List<TreeMap<String, Integer>> scopes = new ArrayList<>();
    /// The bodies of the `define` actions so far, by name.
    private final TreeMap<String, List<TemplateNode>> defined = new TreeMap<>();
    /// The tokens of the current action. The last one is `END`. The end of the source is an action
    /// with one empty token.
    private final List<String> words = new ArrayList<>();
    /// Index of the next token.
    private int next;
    /// Index of the first character after the current action.
    private int at;
    /// The number of the variable that was declared last.
    private int declared = TemplateNode.ROOT;

    /// `more` has the names of the caller's functions.
    TemplateParser(String source, Set<String> more, TemplateBudget budget) {
        this.source = source;
        this.matcher = WORD.matcher(source);
        this.more = more;
        this.budget = budget;
        scopes.add(new TreeMap<>());
        scopes.getLast().put("$", TemplateNode.ROOT);
    }

    List<TemplateNode> parse() throws TemplateException {
        List<TemplateNode> nodes = sequence(0);
        expect("");
        return nodes;
    }

    /// Returns the body of the `define` with this name. Call it after `parse`.
    List<TemplateNode> defined(String name) throws TemplateException {
        if (!defined.containsKey(name)) {
            throw new TemplateException("template \"" + name + "\" is not defined");
        }
        return defined.get(name);
    }

    private List<TemplateNode> sequence(int depth) throws TemplateException {
        scopes.add(new TreeMap<>());
        List<TemplateNode> nodes = new ArrayList<>();
        nodes.add(text());
        while (!List.of("", "else", "end").contains(word())) {
            if (word().startsWith("/*")) {
                next++;
                expect(END);
            } else if (depth == 0 && took("define")) {
                define();
            } else if (took("template")) {
                nodes.add(include(depth));
            } else {
                nodes.add(KEYWORDS.contains(word()) ? block(depth + 1) : action(depth));
            }
            nodes.add(text());
        }
        scopes.removeLast();
        return nodes;
    }

    /// Reads the text up to the next action. Also reads that action's tokens, because the first
    /// one may trim the text.
    private TemplateNode text() throws TemplateException {
        int open = source.indexOf("{{", at);
        String text = source.substring(at, open < 0 ? source.length() : open);
        words.clear();
        next = 0;
        if (open < 0) {
            words.add("");
            return new TemplateNode.Text(text);
        }
        for (at = open + 2; words.isEmpty() || !words.getLast().equals(END); at = matcher.end()) {
            if (!matcher.region(at, source.length()).lookingAt()) {
                throw new TemplateException("{{ without }}");
            }
            budget.spend(matcher.end() - at);
            words.add(matcher.start(1) < 0 ? matcher.group(2) : END);
        }
        return new TemplateNode.Text(took("-") ? trimmed(text) : text);
    }

    /// Go trims only these blanks, and no others of Unicode.
    private static String trimmed(String text) {
        int end = text.length();
        while (end > 0 && " \t\r\n".indexOf(text.charAt(end - 1)) >= 0) {
            end--;
        }
        return text.substring(0, end);
    }

    /// The body sees no variable from outside, except for its own `$`.
    private void define() throws TemplateException {
        String name = templateName();
        expect(END);
        TreeMap<String, Integer> outside = scopes.removeLast();
        List<TemplateNode> body = sequence(1);
        scopes.add(outside);
        expect("end");
        expect(END);
        if (defined.put(name, body) != null) {
            throw new TemplateException("template \"" + name + "\" is defined twice");
        }
    }

    private TemplateNode include(int depth) throws TemplateException {
        String name = templateName();
        Expression value =
                word().equals(END) ? new TemplateNode.Constant(Json.NULL) : pipeline(depth);
        expect(END);
        return new TemplateNode.Include(name, value);
    }

    private String templateName() throws TemplateException {
        require(word().startsWith("\"") || word().startsWith("`"), "a name in quotes");
        return constant(words.get(next++)).value().asStr();
    }

    private TemplateNode block(int depth) throws TemplateException {
        scopes.add(new TreeMap<>());
        String keyword = words.get(next++);
        Action head = action(depth);
        List<TemplateNode> body = sequence(depth);
        List<TemplateNode> otherwise = List.of();
        if (took("else") && KEYWORDS.contains(word())) {
            otherwise = List.of(block(depth + 1));
        } else {
            if (took(END)) {
                otherwise = sequence(depth);
            }
            expect("end");
            expect(END);
        }
        scopes.removeLast();
        return new TemplateNode.Block(keyword, head, body, otherwise);
    }

    private Action action(int depth) throws TemplateException {
        boolean declares = words.contains(":=");
        List<String> names = new ArrayList<>();
        if (declares || words.contains("=")) {
            do {
                require(word().startsWith("$"), "a variable");
                names.add(words.get(next++));
            } while (names.size() < 2 && took(","));
            expect(declares ? ":=" : "=");
        }
        Expression value = pipeline(depth);
        expect(END);
        List<Integer> variables = new ArrayList<>();
        for (String name : names) {
            if (declares) {
                scopes.getLast().put(name, ++declared);
            }
            variables.add(variable(name));
        }
        return new Action(variables, value);
    }

    private int variable(String name) throws TemplateException {
        for (TreeMap<String, Integer> scope : scopes.reversed()) {
            if (scope.containsKey(name)) {
                return scope.get(name);
            }
        }
        throw new TemplateException("undefined variable " + name);
    }

    /// Every block and bracket begins with a pipeline, so the depth is checked here.
    private Expression pipeline(int depth) throws TemplateException {
        TemplateBudget.checkDepth(depth);
        Expression first = atFunction() ? call(depth) : operand(depth);
        List<Call> calls = new ArrayList<>();
        while (took("|")) {
            require(atFunction(), "a function");
            calls.add(call(depth));
        }
        return calls.isEmpty() ? first : new TemplateNode.Pipeline(first, calls);
    }

    private boolean atFunction() {
        return more.contains(word()) || TemplateFunctions.known(word());
    }

    private Call call(int depth) throws TemplateException {
        String function = words.get(next++);
        List<Expression> operands = new ArrayList<>();
        while (!word().equals("|") && !word().startsWith(")") && !word().equals(END)) {
            operands.add(operand(depth));
        }
        return new Call(function, operands);
    }

    private Expression operand(int depth) throws TemplateException {
        String word = words.get(next++);
        return switch (word.charAt(0)) {
            case '(' -> {
                Expression inner = pipeline(depth + 1);
                require(word().startsWith(")"), ")");
                yield field(inner, words.get(next++).substring(1));
            }
            case '$' -> {
                int dot = (word + ".").indexOf('.');
                yield field(new TemplateNode.Variable(variable(word.substring(0, dot))),
                        word.substring(dot));
            }
            case '.' -> field(new TemplateNode.Dot(), word);
            default -> constant(word);
        };
    }

    private static Expression field(Expression of, String path) {
        return path.isEmpty() ? of : new TemplateNode.Field(of, path);
    }

    /// Constants have the syntax of JSON, except for `nil` and raw strings.
    private static TemplateNode.Constant constant(String word) throws TemplateException {
        if (word.startsWith("`")) {
            return new TemplateNode.Constant(new Json.Str(word.substring(1, word.length() - 1)));
        }
        try {
            Json value = Json.parse(word.equals("nil") ? "null" : word.replace("\t", "\\t"));
            if (value instanceof Json.Num) {
                TemplateBudget.checkDigits(word);
            }
            return new TemplateNode.Constant(value);
        } catch (JsonException none) {
            throw new TemplateException("found " + word + ", expected a value or a function");
        }
    }

    private String word() {
        return words.get(next);
    }

    /// Skips the next token if it is this one. Returns whether it was.
    private boolean took(String expected) {
        boolean found = word().equals(expected);
        next += found ? 1 : 0;
        return found;
    }

    private void expect(String expected) throws TemplateException {
        require(took(expected), expected.isEmpty() ? "the end" : expected);
    }

    private void require(boolean found, String expected) throws TemplateException {
        if (!found) {
            throw new TemplateException("found " + (word().isEmpty() ? "the end" : word())
                    + ", expected " + expected);
        }
    }
}

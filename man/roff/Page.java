package roff;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Converts the blocks of one page. Empty lines separate them, and these are all their forms:
///
/// | Markdown | in the manual |
/// |---|---|
/// | `# name - summary`, the first line | the section NAME |
/// | `## TITLE`, `### Title` | a section, a subsection |
/// | lines between two lines of three backticks | an example |
/// | `- text`, `1. text`; further lines and blocks are indented | an item of a list |
/// | an item whose first line ends with a backslash | a term with its description |
/// | lines that begin with a bar | a `Table` |
/// | a comment of HTML, up to the end of its line | nothing |
/// | other lines | a paragraph of `Spans` |
final class Page {
    private static final Pattern FILE = Pattern.compile("([a-z-]+)\\.([1-9])\\.md");
    private static final Pattern TITLE = Pattern.compile("# (\\S.* - .+)");
    private static final Pattern HEADING = Pattern.compile("(###?) (.+)");
    private static final Pattern ITEM = Pattern.compile("(-|\\d\\.) (.+)");
    private static final Pattern COMMENT = Pattern.compile(" *<!--.*-->$");
    /// The beginnings of lines to which Markdown gives another meaning than text.
    private static final Pattern NOT_TEXT =
            Pattern.compile("[\\s#>|]|[-+*] |\\d+[.)] |[-=]+$|```|~~~");
    /// Asks for tables, a ragged margin, no hyphenation, and one space after a sentence.
    private static final String HEAD = """
            '\\" t
            .TH %s %s "" swarm "Swarm manual"
            .ds AD l
            .ad l
            .nr HY 0
            .nh
            .ss 12 0
            .SH NAME
            """;

    private final StringBuilder roff = new StringBuilder();
    private final Spans spans;

    private Page(Spans spans) {
        this.spans = spans;
    }

    /// Returns the roff of a page.
    ///
    /// @param pages the lines of all pages by the names of their files, to which links may lead
    static String roff(String name, Map<String, List<Line>> pages) {
        Deque<Line> lines = new ArrayDeque<>(pages.get(name));
        Line first = lines.remove();
        Matcher file = FILE.matcher(name);
        Matcher title = TITLE.matcher(first.text());
        if (!file.matches() || !title.matches()) {
            throw first.refused("a page is named like swarm.1.md, and begins `# name - summary`");
        }
        Page page = new Page(new Spans(name, pages));
        page.roff.append(HEAD.formatted(file.group(1).toUpperCase(Locale.ROOT), file.group(2)));
        page.write(page.spans.roff(first.with(title.group(1))));
        page.blocks(lines);
        return page.roff.toString();
    }

    /// Converts and removes all lines.
    private void blocks(Deque<Line> lines) {
        while (!lines.isEmpty()) {
            String text = visible(lines.element()).text();
            Matcher heading = HEADING.matcher(text);
            Matcher item = ITEM.matcher(text);
            if (text.isEmpty()) {
                lines.remove();
            } else if (heading.matches()) {
                write(heading.group(1).equals("##") ? ".SH" : ".SS");
                write(spans.roff(lines.remove().with(heading.group(2))));
            } else if (text.matches("```[a-z]*")) {
                example(lines);
            } else if (item.matches()) {
                item(item.group(1), lines);
            } else if (text.startsWith("|")) {
                write(Table.roff(take(lines, row -> row.text().startsWith("|")), spans));
            } else {
                write(".PP");
                paragraph(lines);
            }
        }
    }

    private void example(Deque<Line> lines) {
        Line fence = lines.remove();
        write(".PP\n.in +2n\n.EX");
        take(lines, line -> !line.text().equals("```"))
                .forEach(line -> write("\\&" + Spans.literal(line.text())));
        if (lines.isEmpty()) {
            throw fence.refused("this example has no end");
        }
        lines.remove();
        write(".EE\n.in");
    }

    private void item(String marker, Deque<Line> lines) {
        String indent = " ".repeat(marker.length() + 1);
        List<Line> own = new ArrayList<>(List.of(lines.remove()));
        own.addAll(take(lines, line -> line.text().isEmpty() || line.text().startsWith(indent)));
        if (!own.getLast().text().isEmpty() && !lines.isEmpty()
                && !ITEM.matcher(lines.element().text()).matches()) {
            throw lines.element().refused("indent this line, or put an empty one before it");
        }
        Deque<Line> body = new ArrayDeque<>();
        own.forEach(line -> body.add(line.text().isEmpty()
                ? line : line.with(line.text().substring(indent.length()))));
        if (body.element().text().endsWith("\\")) {
            Line term = body.remove();
            write(".TP\n" + spans.roff(term.with(term.text().replaceFirst(".$", ""))));
        } else {
            write(".IP " + (marker.equals("-") ? "\\(bu" : marker) + " " + indent.length());
        }
        paragraph(body);
        if (!body.stream().allMatch(line -> line.text().isEmpty())) {
            write(".RS");
            blocks(body);
            write(".RE");
        }
    }

    private void paragraph(Deque<Line> lines) {
        for (Line line : take(lines, next -> !visible(next).text().isEmpty())) {
            if (NOT_TEXT.matcher(line.text()).lookingAt()) {
                throw line.refused("this form is unknown, or needs an empty line before it");
            }
            write(spans.roff(visible(line)));
        }
    }

    private static Line visible(Line line) {
        return line.with(COMMENT.matcher(line.text()).replaceFirst(""));
    }

    /// Removes and returns the first lines, for as long as they belong together.
    private static List<Line> take(Deque<Line> lines, Predicate<Line> belongs) {
        List<Line> taken = new ArrayList<>();
        while (!lines.isEmpty() && belongs.test(lines.element())) {
            taken.add(lines.remove());
        }
        return taken;
    }

    private void write(String line) {
        roff.append(line).append('\n');
    }
}

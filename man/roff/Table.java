package roff;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/// Converts a table: a head, a row of `---` (`---:` for a column at the right margin), and rows.
/// If it is too wide for a terminal of 80 columns, the text of its widest column is wrapped.
final class Table {
    /// What `man` leaves of 80 columns for the text of a section.
    private static final int WIDTH = 71;
    private static final int GAP = 3;
    /// The lines to reserve for a row. `man` has pages, and a table breaks at their ends.
    private static final int ROW_LINES = 10;

    private Table() {
    }

    static String roff(List<Line> lines, Spans spans) {
        if (lines.size() < 3 || !lines.get(1).text().matches("(\\|---:?)+\\|")) {
            throw lines.getFirst().refused("a table needs a head, a line like |---|---:| and rows");
        }
        List<Line> rules = cells(lines.get(1));
        List<List<String>> rows = new ArrayList<>();
        for (Line line : lines) {
            if (cells(line).size() != rules.size()) {
                throw line.refused("this row needs " + rules.size() + " cells, each between bars");
            }
            rows.add(cells(line).stream().map(spans::roff).toList());
        }
        rows.remove(1);
        List<String> formats = new ArrayList<>();
        rules.forEach(rule -> formats.add(rule.text().endsWith(":") ? "r" : "l"));
        int wrapped = wrappedColumn(rows);
        if (wrapped >= 0) {
            formats.set(wrapped, "lx");
        }
        StringBuilder roff = new StringBuilder(".PP\n.if n .ne " + ROW_LINES * rows.size());
        roff.append("\n.TS\n").append(String.join(" ", formats)).append(".\n");
        roff.append(row(rows.removeFirst(), wrapped)).append("_\n");
        rows.forEach(cells -> roff.append(row(cells, wrapped)));
        return roff + ".TE";
    }

    private static List<Line> cells(Line row) {
        List<String> parts = List.of(row.text().split("\\|", -1));
        if (!parts.getLast().isEmpty()) {
            throw row.refused("a row ends with a bar");
        }
        return parts.subList(1, parts.size() - 1).stream().map(String::strip).map(row::with)
                .toList();
    }

    /// Returns the index of the widest column, or -1 if the table fits as it is.
    private static int wrappedColumn(List<List<String>> rows) {
        int[] widths = new int[rows.getFirst().size()];
        for (List<String> cells : rows) {
            Arrays.setAll(widths, column -> Math.max(widths[column], width(cells.get(column))));
        }
        if (IntStream.of(widths).sum() + GAP * (widths.length - 1) <= WIDTH) {
            return -1;
        }
        int widest = IntStream.of(widths).max().orElseThrow();
        return IntStream.of(widths).boxed().toList().indexOf(widest);
    }

    /// Returns the number of characters that roff prints: none for a font, one for another escape.
    private static int width(String roff) {
        return roff.replaceAll("\\\\(f.|&)", "").replaceAll("\\\\(\\(..|\\[\\w+]|.)", "x").length();
    }

    private static String row(List<String> cells, int wrapped) {
        List<String> entries = new ArrayList<>(cells);
        if (wrapped >= 0) {
            entries.set(wrapped, "T{\n" + cells.get(wrapped) + "\nT}");
        }
        return String.join("\t", entries) + "\n";
    }
}

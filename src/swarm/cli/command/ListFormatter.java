package swarm.cli.command;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import swarm.json.Json;

/// Prints rows as a table, as JSON or with a template, in the layout of Docker's lists: columns are
/// at least ten characters wide and have three blanks between them, and the last one is not padded.
///
/// A row is an object with the fields that a template can use, sorted by name. The default table
/// shows some of them, given as `Field=HEADER` pairs. It is built without the template classes,
/// because loading them takes longer than the rest of `node ls`.
public final class ListFormatter {
    private static final int CELL_MIN = 10;
    private static final int GAP = 3;
    private static final String TABLE = "table ";

    private ListFormatter() {
    }

    public static String of(String format, String columns, List<Json.Obj> rows)
            throws CommandException {
        boolean plain = format.isEmpty() || format.equals("table");
        boolean table = plain || format.startsWith(TABLE);
        String template = format.substring(table && !plain ? TABLE.length() : 0)
                .replace("\\t", "\t").replace("\\n", "\n");
        Json.Obj headers = Json.obj();
        for (String column : columns.split(",")) {
            String[] pair = column.split("=");
            headers = headers.with(pair[0], pair[1]);
        }
        ArrayList<Json.Obj> all = new ArrayList<>(rows);
        if (table) {
            all.addFirst(plain || rows.isEmpty() ? headers : named(headers, rows.getFirst()));
        }
        StringBuilder lines = new StringBuilder();
        for (Json.Obj row : all) {
            lines.append(plain ? cells(headers, row) : format.equals("json") ? escaped(row)
                    : HumanFormat.row(template, printable(row))).append('\n');
        }
        return table ? aligned(lines.toString().split("\n")) : lines.toString();
    }

    /// Returns a value as shown by `--format json`: on one line, with characters escaped
    /// that are special in HTML.
    public static String escaped(Json value) {
        return value.text().replace("<", "\\u003c").replace(">", "\\u003e")
                .replace("&", "\\u0026");
    }

    /// Returns the headers of all fields. A field that is not in the default table
    /// gets its name as header.
    private static Json.Obj named(Json.Obj headers, Json.Obj row) {
        Json.Obj all = headers;
        for (String field : row.members().keySet()) {
            all = all.find(field).isPresent() ? all
                    : all.with(field, field.toUpperCase(Locale.ROOT));
        }
        return all;
    }

    private static Json.Obj printable(Json.Obj row) {
        Json.Obj shown = row;
        for (String field : row.members().keySet()) {
            String text = row.str(field);
            shown = text.isEmpty() ? shown : shown.with(field, Text.line(text));
        }
        return shown;
    }

    private static String cells(Json.Obj headers, Json.Obj row) {
        ArrayList<String> cells = new ArrayList<>();
        for (String field : headers.members().keySet()) {
            cells.add(Text.line(row.str(field)));
        }
        return String.join("\t", cells);
    }

    /// Returns the width of a column that has this cell, with the gap behind it.
    public static int width(String cell) {
        return Math.max(CELL_MIN, cell.length() + GAP);
    }

    /// Aligns lines whose cells are separated by tabs.
    private static String aligned(String[] lines) {
        int[] widths = {};
        for (String line : lines) {
            String[] cells = line.split("\t", -1);
            widths = Arrays.copyOf(widths, Math.max(widths.length, cells.length));
            for (int at = 0; at < cells.length; at++) {
                widths[at] = Math.max(widths[at], width(cells[at]));
            }
        }
        StringBuilder out = new StringBuilder();
        for (String line : lines) {
            String[] cells = line.split("\t", -1);
            for (int at = 0; at < cells.length; at++) {
                boolean last = at == cells.length - 1;
                out.append(cells[at]).repeat(' ', last ? 0 : widths[at] - cells[at].length());
            }
            out.append('\n');
        }
        return out.toString();
    }

    /// Compares names by the number at their end: `web.2` comes before `web.10`.
    public static int compare(String a, String b) {
        String nameA = a.substring(0, digitsAt(a));
        String nameB = b.substring(0, digitsAt(b));
        return !nameA.equals(nameB) ? nameA.compareTo(nameB)
                : a.length() != b.length() ? a.length() - b.length() : a.compareTo(b);
    }

    private static int digitsAt(String name) {
        int at = name.length();
        while (at > 0 && Character.isDigit(name.charAt(at - 1))) {
            at--;
        }
        return at;
    }
}

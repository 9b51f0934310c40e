package tidy;

import java.util.Comparator;

/// A violation of a rule: its place, the number of the rule in the style guide, and
/// the text that explains it.
record Finding(String place, int line, int rule, String text) implements Comparable<Finding> {
    @Override
    public int compareTo(Finding other) {
        return Comparator.comparing(Finding::place).thenComparing(Finding::line)
                .thenComparing(Finding::rule).thenComparing(Finding::text).compare(this, other);
    }

    @Override
    public String toString() {
        return place + (line > 0 ? ":" + line : "") + ": " + text + " (src/STYLE.md, " + rule + ")";
    }
}

package roff;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// A line of a page, or a part of one, with its place for messages.
record Line(String place, String text) {
    /// The page has a form that cannot be converted. The message begins with `FILE:LINE`.
    static final class Refused extends RuntimeException {
        private static final long serialVersionUID = 1;

        private Refused(String message) {
            super(message);
        }
    }

    /// Returns the lines of a file, which has at least one.
    static List<Line> of(Path file, String content) {
        List<Line> lines = new ArrayList<>();
        for (String text : content.split("\r?\n")) {
            lines.add(new Line(file + ":" + (lines.size() + 1), text));
        }
        return lines;
    }

    Line with(String part) {
        return new Line(place, part);
    }

    Refused refused(String cause) {
        return new Refused(place + ": " + cause);
    }
}

package tidy;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import swarm.Program;

/// The rules that can be checked on the lines of a file: length, width, forbidden words, citations,
/// and the marks of code that waits for a release.
final class TextRules {
    private static final int LINES_MAX = 500;
    private static final int COLUMNS_MAX = 100;
    private static final Pattern WORDS = Pattern.compile("\\b(TO" + "DO|FIX" + "ME|XX" + "X|HA"
            + "CK)\\b");
    private static final Pattern CODE = Pattern.compile("^\\s*//(?!/).*[;{}]\\s*$");
    private static final Pattern CITATION =
            Pattern.compile("§(?![\\d(\"])|\\bRFC(?=\\d)|\\bDeparts:\\s*$");

    private static final String MARK = "COMP" + "AT";
    private static final Pattern ANY_MARK = Pattern.compile("\\b" + MARK + "\\b");
    private static final Pattern WHOLE_MARK =
            Pattern.compile(MARK + "\\((\\d{1,4}\\.\\d{1,4}\\.\\d{1,4})\\): \\S");

    private TextRules() {
    }

    static List<Finding> check(String place, List<String> lines) {
        List<Finding> findings = new ArrayList<>();
        long length = lines.stream().filter(line -> !line.stripLeading().startsWith("//")).count();
        if (length > LINES_MAX) {
            findings.add(new Finding(place, 0, 1, "has " + length
                    + " lines without comments, at most " + LINES_MAX));
        }
        Continuations continuations = new Continuations();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            int at = i + 1;
            if (continuations.isWrong(line)) {
                findings.add(new Finding(place, at, 1, "continues a line: indent it by 8"));
            }
            if (line.codePointCount(0, line.length()) > COLUMNS_MAX) {
                findings.add(new Finding(place, at, 1, "is wider than " + COLUMNS_MAX));
            }
            if (line.indexOf('\t') >= 0 || !line.equals(line.stripTrailing())) {
                findings.add(new Finding(place, at, 1, "has a tab, or blanks at its end"));
            }
            if (WORDS.matcher(line).find()) {
                findings.add(new Finding(place, at, 11, "leaves work undone"));
            }
            if (CODE.matcher(line).find()) {
                findings.add(new Finding(place, at, 11, "keeps dead code in a comment"));
            }
            if (ANY_MARK.matcher(line).find()) {
                markError(line).ifPresent(error -> findings.add(new Finding(place, at, 13, error)));
            }
            if (CITATION.matcher(line.substring(Math.max(0, line.indexOf("//")))).find()
                    && line.contains("//")) {
                findings.add(new Finding(place, at, 10,
                        "cites nothing: write `§5.4`, `RFC 5280`, `Departs: reason`"));
            }
        }
        return findings;
    }

    /// Returns what is wrong with the mark of code that waits for a release.
    private static Optional<String> markError(String line) {
        Matcher mark = WHOLE_MARK.matcher(line);
        if (!mark.find()) {
            return Optional.of("has an incomplete mark: write `" + MARK + "(1.2.3): what to do`");
        }
        boolean expired = Arrays.compare(numbers(Program.VERSION), numbers(mark.group(1))) >= 0;
        return expired ? Optional.of("keeps code that was to go in " + mark.group(1))
                : Optional.empty();
    }

    private static int[] numbers(String version) {
        return Arrays.stream(version.split("\\.")).mapToInt(Integer::parseInt).toArray();
    }
}

package roff;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Converts the text of one line: code in backticks, `**bold**`, `*italic*`, a character after a
/// backslash, and links. A span has no other span in it, and ends in its line.
///
/// A link leads to a page or a heading of the manual. A terminal cannot follow it, so a link to a
/// heading of another page is printed with that page: "FIREWALLS in swarm-net(7)".
///
/// @param page the name of the file that has the lines
/// @param pages the lines of all pages by the names of their files
record Spans(String page, Map<String, List<Line>> pages) {
    private static final String PLAIN = "[^`*\\[\\]<\\\\]";
    private static final Pattern SPAN = Pattern.compile(String.join("|",
            "`(?<code>[^`]+)`",
            "\\*\\*(?<bold>" + PLAIN + "+)\\*\\*",
            "\\*(?! )(?<italic>" + PLAIN + "+)\\*",
            "\\[(?<label>" + PLAIN + "+)]\\((?<file>[^#)]*)(?<anchor>#[^)]+)?\\)",
            "\\\\(?<escaped>\\p{Punct})",
            "(?<plain>" + PLAIN + "+)"));
    /// What a code host would show as emphasis, a deletion, an entity or an image.
    private static final Pattern OTHER_MARKUP = Pattern.compile("(?<!\\w)_|~~|&#?\\w+;|!$");

    String roff(Line line) {
        StringBuilder roff = new StringBuilder("\\&");
        Matcher span = SPAN.matcher(line.text());
        for (int at = 0; at < line.text().length(); at = span.end()) {
            if (!span.region(at, line.text().length()).lookingAt() || isOtherMarkup(span)) {
                throw line.refused("unknown or unfinished markup in: " + line.text().substring(at));
            }
            roff.append(convert(span, line));
        }
        return roff.toString();
    }

    /// Returns roff that prints exactly this text, so that a reader can copy it.
    static String literal(String text) {
        StringBuilder roff = new StringBuilder();
        text.codePoints().forEach(c -> roff.append(switch (c) {
            case '\\' -> "\\e";
            case '-' -> "\\-";
            case '\'' -> "\\(aq";
            case '`' -> "\\(ga";
            case '^' -> "\\(ha";
            case '~' -> "\\(ti";
            default -> c < 128 ? Character.toString(c) : "\\[u%04X]".formatted(c);
        }));
        return roff.toString();
    }

    private static boolean isOtherMarkup(MatchResult span) {
        return span.group("plain") != null && OTHER_MARKUP.matcher(span.group()).find();
    }

    private String convert(MatchResult span, Line line) {
        if (span.group("code") != null) {
            return font('B', span.group("code"));
        }
        if (span.group("bold") != null) {
            return font('B', span.group("bold"));
        }
        if (span.group("italic") != null) {
            return font('I', span.group("italic"));
        }
        if (span.group("label") != null) {
            return link(span, line);
        }
        return literal(span.group("escaped") != null ? span.group("escaped") : span.group());
    }

    private String link(MatchResult link, Line line) {
        String file = link.group("file").isEmpty() ? page : link.group("file");
        String anchor = link.group("anchor");
        if (!pages.containsKey(file) || anchor != null && !hasHeading(file, anchor)) {
            throw line.refused("the manual has no page or heading for " + link.group());
        }
        if (anchor == null) {
            return font('B', link.group("label"));
        }
        String title = file.replaceFirst("\\.(\\d)\\.md", "($1)");
        return literal(link.group("label")) + (file.equals(page) ? "" : " in " + font('B', title));
    }

    /// Code hosts name a heading by its words, in lower case and joined by hyphens.
    private boolean hasHeading(String file, String anchor) {
        return pages.get(file).stream().map(Line::text).filter(text -> text.matches("###? .*"))
                .map(text -> text.replaceAll("^#+ |[^\\w -]", "").replace(' ', '-'))
                .anyMatch(name -> anchor.equals("#" + name.toLowerCase(Locale.ROOT)));
    }

    private static String font(char name, String text) {
        return "\\f" + name + literal(text) + "\\fP";
    }
}

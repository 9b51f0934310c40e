package roff;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Each form of a manual page has its roff, and any other form is refused with its place.
class PageTest {
    @Test void titleIsTheSectionName() {
        String roff = whole("# a - the first\n");
        assertTrue(roff.contains("\n.TH A 1 \"\" swarm "), roff);
        assertTrue(roff.endsWith(".SH NAME\n\\&a \\- the first\n"), roff);
        assertThrows(Line.Refused.class, () -> whole("# a\n"));
    }

    @Test void headingsAndParagraphsHaveSpansAndNoComments() {
        assertEquals("""
                .SH
                ONE
                .SS
                Two
                .PP
                Run \\fBls \\-l *\\fP on \\fIa_b\\fP,
                \\fBnow\\fP: 2 * \\[u00A7]8.
                """, body("""
                ## ONE

                <!-- hidden -->
                ### Two

                Run `ls -l *` on *a_b*, <!-- ATest.claim -->
                **now**: 2 \\* §8.
                """));
    }

    @Test void exampleCanBeCopied() {
        assertEquals(".PP\n.in +2n\n.EX\n# \\(aq\\(ga\\(ha\\(ti\\-\\e\n\n.EE\n.in\n",
                body("```sh\n# '`^~-\\\n\n```"));
    }

    @Test void textIsNeverARequestOfRoff() {
        assertTrue(whole("# a - b\n\n.one\n\n```\n.two\n```")
                .endsWith("\\&.one\n.PP\n.in +2n\n.EX\n\\&.two\n.EE\n.in\n"));
    }

    @Test void itemsHaveMarkersOrTermsAndFurtherBlocks() {
        assertEquals("""
                .IP \\(bu 2
                one
                two
                .TP
                \\fB\\-f\\fP
                Forces.
                .IP 1. 3
                Type:
                .RS
                .PP
                .in +2n
                .EX
                 ls
                .EE
                .in
                .RE
                """, body("- one\n  two\n- `-f`\\\n  Forces.\n\n"
                        + "1. Type:\n\n   ```\n    ls\n   ```"));
    }

    @Test void tableWrapsItsWidestColumnOnlyIfItMust() {
        String table = "| a | b |\n|---|---:|\n| %s | 1 |";
        String fits = "x".repeat(67);
        assertTrue(body(table.formatted("`" + fits + "`")).contains(".TS\nl r.\na\tb\n_\n"));
        assertTrue(body(table.formatted(fits + "x"))
                .endsWith("lx r.\nT{\na\nT}\tb\n_\nT{\n" + fits + "x\nT}\t1\n.TE\n"));
    }

    @Test void linkToAHeadingOfAnotherPageNamesThatPage() {
        assertEquals(".SH\nOWN\n.PP\n\\fBb(7)\\fP, END in \\fBb(7)\\fP, OWN\n",
                body("## OWN\n\n[b(7)](b.7.md), [END](b.7.md#a-tasks-end), [OWN](#own)"));
    }

    /// The fault is in the last line of each.
    @ParameterizedTest
    @ValueSource(strings = {"> quote", "#### deep", "# second title", "    indented", "* star",
            "text\n- item", "text\n---", "- item\nlazy", "- item\n  - nested", "```sh", "`open",
            "**open", "2 * 3 * 4", "_emphasis_", "~~gone~~", "&amp;", "<b>", "![picture](b.7.md)",
            "[no link]", "[c](c.7.md)", "[b](b.7.md#none)", "[a](#a-tasks-end)", "[a](https://a.b)",
            "| no rule |", "| a |\n|---|\n| b | c |", "| a |\n|---|\n| b"})
    void otherFormIsRefusedWithItsPlace(String markdown) {
        String message = assertThrows(Line.Refused.class, () -> body(markdown)).getMessage();
        assertTrue(message.startsWith("man/a.1.md:" + (2 + markdown.lines().count()) + ": "),
                message);
    }

    /// Returns the roff after the title, without the escapes that print nothing.
    private static String body(String markdown) {
        return whole("# a - title\n\n" + markdown).replace("\\&", "").split("title\n", 2)[1];
    }

    private static String whole(String markdown) {
        return Page.roff("a.1.md", Map.of("a.1.md", Line.of(Path.of("man/a.1.md"), markdown),
                "b.7.md", Line.of(Path.of("man/b.7.md"), "# b - other\n\n## A TASK'S END\n")));
    }
}

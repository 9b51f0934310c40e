package swarm.json;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import run.Fuzz;

/// Valid templates, which feed their results back into functions, are expanded or refused with
/// little memory.
class TemplateFuzzTest {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    /// All that one expansion may allocate, garbage included.
    private static final long BYTES_MAX = 128 << 20;
    private static final Json.Obj DATA = Json.obj().with("Name", "web")
            .with("Labels", Json.obj().with("a", "1").with("b", "<\n€"));
    /// The grammar: `A` stands for actions, `T` for a text, `S` for a sequence, `C` for a
    /// condition. The first [#LEAVES] forms of each have no such letter.
    private static final List<String> ACTIONS = List.of("x ", "{{- /* c */ -}}", "{{len $a}}",
            "{{$a = print $a $a $b}}", "{{T}}", "{{$a = T}}A", "{{$b = T}}A", "{{$b := T}}A", "AA",
            "{{$l = S}}A", "{{if C}}A{{else if C}}A{{else}}A{{end}}", "{{with T}}{{.}}A{{end}}",
            "{{range S}}A{{end}}", "{{range $k, $b := $.Labels}}A{{else}}A{{end}}");
    private static final List<String> TEXTS = List.of("$a", "$b", "`<€ß \"`", "\"\"", "$.Name",
            "(print T T S)", "(println T C)", "(printf `%999s%q` T T)", "(join S T)", "(html T)",
            "(join T T T T)", "(json S)", "(T | json | upper)", "(lower T)", "(title T)",
            "(slice T 0)", "(index S 0)", "(or T T)", "(and T T)", "(printf `%.99f` 1e300)");
    private static final List<String> SEQUENCES = List.of("$l", "(split $a ``)", "(split $b ` `)",
            "(split `a,b` `,`)", "(split T T)", "(slice S 0)");
    private static final List<String> CONDITIONS = List.of("true", "0", "nil", "$a", "(not C)",
            "(eq T T T)", "(ne S S)", "(lt T T)", "(ge (len S) 2.5)");
    private static final int LEAVES = 4;

    private final Random random = Fuzz.random(12);

    @Test
    void validTemplatesAreExpandedOrTooLarge() {
        int rounds = Math.max(100, Fuzz.rounds() / 30);
        int refused = 0;
        for (int i = 0; i < rounds; i++) {
            String text = derive("{{$b := `a b`}}{{$a := $b}}"
                    + "{{$a = print $a $a}}".repeat(random.nextInt(14))
                    + "{{$l := split $a ``}}AAA", random.nextInt(2, 6));
            long before = THREADS.getCurrentThreadAllocatedBytes();
            try {
                assertTrue(Template.expand(text, DATA).length() <= 1 << 20, text);
            } catch (TemplateException e) {
                assertTrue(e.getMessage().contains("more than"), e.getMessage() + ": " + text);
                refused++;
            } catch (OutOfMemoryError e) {
                throw new AssertionError(text, e);
            }
            long bytes = THREADS.getCurrentThreadAllocatedBytes() - before;
            assertTrue(bytes < BYTES_MAX, bytes + " bytes for " + text);
        }
        assertTrue(refused < rounds / 2, refused + " were refused");
    }

    private String derive(String form, int depth) {
        StringBuilder text = new StringBuilder();
        for (char letter : form.toCharArray()) {
            int rule = "ATSC".indexOf(letter);
            if (rule < 0) {
                text.append(letter);
            } else {
                List<String> forms = List.of(ACTIONS, TEXTS, SEQUENCES, CONDITIONS).get(rule);
                text.append(derive(forms.get(random.nextInt(depth == 0 ? LEAVES : forms.size())),
                        depth - 1));
            }
        }
        return text.toString();
    }
}

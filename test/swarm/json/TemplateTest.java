package swarm.json;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import run.TestPaths;

/// Templates print the same as in Docker's client, are rejected where it rejects them, and need
/// a bounded amount of work.
class TemplateTest {
    private static final Json.Obj SERVICE = Json.obj()
            .with("Service", Json.obj().with("Name", "web")
                    .with("Labels", Json.obj().with("b.c", "2").with("a", "1")))
            .with("Task", Json.obj().with("Slot", "3"));

    private static String expand(String text) throws TemplateException {
        return Template.expand(text, SERVICE);
    }

    private static String wrong(String text) {
        return assertThrows(TemplateException.class, () -> expand(text), text)
                .getMessage();
    }

    @Test
    void everyTemplatePrintsWhatDockerPrints() throws IOException {
        Path golden = TestPaths.dir().resolve("golden/template/docker.txt");
        Json.Obj row = Json.obj().with("Current", true).with("Error", "").with("Name", "default");
        ArrayList<Executable> checks = new ArrayList<>();
        for (String call : Files.readString(golden).split("(?m)^\\$ ")) {
            int end = call.indexOf('\n');
            String template = call.substring(0, end);
            if (call.startsWith("#")) {
                continue;
            } else if (call.startsWith("! ", end + 1)) {
                checks.add(() -> assertThrows(TemplateException.class,
                        () -> Template.expand(template, row), template));
            } else {
                String printed = call.substring(end + 1).replaceAll("(?m)^> ", "");
                checks.add(() -> assertEquals(printed, Template.expand(template, row) + "\n",
                        template));
            }
        }
        assertTrue(checks.size() > 70, "only " + checks.size());
        assertAll(checks);
    }

    @Test
    void servicesUseFieldsLabelsAndSwarmkitsJoin() throws TemplateException {
        assertEquals("web-3", expand("{{join \"-\" .Service.Name .Task.Slot}}"));
        assertEquals("003", expand("{{printf \"%03s\" .Task.Slot}}"));
        assertEquals("b", expand("{{if eq .Task.Slot \"1\"}}a{{else}}b{{end}}"));
        assertEquals("x3y", expand("x {{- .Task.Slot -}} y"));
        assertEquals("2", expand("{{index .Service.Labels \"b.c\"}}"));
        assertEquals("", expand("{{index .Service.Labels \"none\"}}"));
        assertEquals("map[a:1 b.c:2]", expand("{{.Service.Labels}}"));
        assertEquals("a=1,b.c=2,",
                expand("{{range $k, $v := .Service.Labels}}{{$k}}={{$v}},{{end}}"));
    }

    @Test
    void errorListsTheKnownFields() {
        assertEquals("template: .Nothing.here: there is no Nothing, but Service, Task",
                wrong("{{.Nothing.here}}"));
        assertEquals("template: .Service.Labels.x: there is no x, but b.c, a",
                wrong("{{.Service.Labels.x}}"));
        assertEquals("template: found env, expected a value or a function",
                wrong("{{env \"A\"}}"));
        assertEquals("template: {{ without }}", wrong("x{{.Task.Slot"));
    }

    @Test
    void missingValuesPrintNothingWhereAllowed() throws TemplateException {
        List<String> optional = List.of("Status");
        assertEquals("[]", Template.expand("[{{.Status.State}}{{.Task.Nothing}}]", SERVICE,
                optional, new TreeMap<>()));
        assertThrows(TemplateException.class, () ->
                Template.expand("{{.Nothing}}", SERVICE,
                optional, new TreeMap<>()));
    }

    @Test
    void callersFunctionsAreCalled() throws TemplateException {
        TreeMap<String, UnaryOperator<Json>> more = new TreeMap<>();
        more.put("twice", value -> new Json.Str(value.asStr() + value.asStr()));
        assertEquals("33", Template.expand("{{twice .Task.Slot}}", SERVICE, List.of(), more));
    }

    @Test
    void workIsBounded() {
        assertTrue(wrong("{{$x := \"ab\"}}" + "{{$x = print $x $x}}".repeat(40))
                .contains("more than"));
        String range = "{{range $.Service.Labels}}";
        assertTrue(wrong(range.repeat(30)
                + "{{end}}".repeat(30)).contains("more than"));
        assertTrue(wrong(range.repeat(200)).contains("100 blocks"));
        assertTrue(wrong("{{" + "(".repeat(5000) + "1" + ")".repeat(5000) + "}}")
                .contains("more than 100"));
        wrong("{{printf \"%1000000s\" 1}}{{printf \"%d\" 1e999999999}}");
    }

    @Test
    void resultIsRefusedBeforeItIsBuilt() {
        String large = "{{$s := printf `%999s` `x`}}"
                + "{{$s = print $s $s $s $s $s $s $s}}".repeat(2);
        for (String action : List.of("{{$l := split $s ``}}{{len (print $l $l $l $l)}}",
                "{{len (split (print $s $s) (print $s `y`))}}", "{{split `` $s}}",
                "{{len (join (split $s ``) $s)}}", "{{len (join $s" + " 1".repeat(999) + ")}}",
                "{{$s" + " | json".repeat(40) + " | len}}",
                "{{len (printf `" + "%999d".repeat(9_000) + "`" + " 1".repeat(9_000) + ")}}")) {
            assertTrue(wrong(large + action).contains("more than"), action);
        }
    }

    @Test
    void hugeNumbersAreRefused() {
        wrong("{{lt 1 1e99999999999}}");
        assertTrue(wrong("{{lt 1 " + "9".repeat(500_000) + "}}").length() < 5_000);
    }

    @Test
    void largeTemplatesAndValuesAreExpanded() throws TemplateException {
        String large = "x".repeat(1_000_000);
        assertEquals(large + "3", expand(large + "{{.Task.Slot}}"));
        assertEquals("3".repeat(5_000), expand("{{.Task.Slot}}".repeat(5_000)));
        assertEquals("1", expand("{{1" + " | print".repeat(10_000) + "}}"));
        Json.Obj data = Json.obj().with("Data", large);
        assertEquals(data.text(), Template.expand("{{json .}}", data));
    }

    @Test
    void anyTemplateIsPrintedOrRefused() {
        String all = "{{range $i, $x := (split \"a|b\" \"|\").X}}{{- $x | printf `%s` -}}"
                + "{{else if eq 1 -2.5}}{{/* c */}}{{with nil}}{{end}}{{end}}";
        for (int from = 0; from < all.length(); from++) {
            for (int to = from; to <= all.length(); to++) {
                try {
                    expand(all.substring(from, to));
                } catch (TemplateException templateException) {
                    assertTrue(templateException.getMessage()
                            .startsWith("template"), templateException.getMessage());
                }
            }
        }
    }
}

package swarm.core.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import sim.TestObjects;

/// Templates of services, with the cases of swarmkit's TestTemplateContext.
class TemplateExpansionTest {
    /// Returns a volume with this text as its name, its label and its driver's option.
    private static Mount mount(String text) {
        return new Mount(Optional.of(Mount.Type.VOLUME), text, "/m", false, "", Optional.empty(),
                Optional.of(new Mount.VolumeOptions(false, map("label", text), "",
                        Optional.of(new Mount.DriverConfig("local", map("device", text))))),
                Optional.empty());
    }

    private static TreeMap<String, String> map(String key, String value) {
        TreeMap<String, String> map = new TreeMap<>();
        map.put(key, value);
        return map;
    }

    private static ContainerSpec spec(String hostname, String... env) {
        return TestObjects.container("busybox", "run").expanded(hostname, List.of(env), List.of());
    }

    private static TemplateExpansion expanded(ContainerSpec spec) {
        return TemplateExpansion.of(TestObjects.task("tid", "nid", spec, RestartPolicy.DEFAULTS),
                new NodeId("nid"), "host", new Placement.Platform("x86_64", "linux"));
    }

    @Test
    void fieldsOfServiceNodeAndTaskAreExpanded() {
        assertEquals(new TemplateExpansion.Expanded(spec("web service map[]")),
                expanded(spec("{{.Service.Name}} {{ .Service.ID }} {{.Service.Labels}}")));
        assertEquals(new TemplateExpansion.Expanded(spec("nid-host-linux/x86_64")),
                expanded(spec("{{.Node.ID}}-{{.Node.Hostname}}-"
                        + "{{.Node.Platform.OS}}/{{.Node.Platform.Architecture}}")));
        assertEquals(new TemplateExpansion.Expanded(spec("tid web.1.tid 1")),
                expanded(spec("{{.Task.ID}} {{.Task.Name}} {{.Task.Slot}}")));
    }

    @Test
    void environmentNamesAreNotExpandedButValuesAre() {
        assertEquals(new TemplateExpansion.Expanded(spec("h-1", "A{{.Task.Slot}}=x1", "B")),
                expanded(spec("h-{{.Task.Slot}}", "A{{.Task.Slot}}=x{{.Task.Slot}}", "B")));
    }

    @Test
    void mountsAreExpandedWithTheLabelsAndOptionsOfTheirVolumes() {
        ContainerSpec given = spec("").expanded("", List.of(), List.of(mount("{{.Task.Slot}}")));
        assertEquals(new TemplateExpansion.Expanded(spec("").expanded("", List.of(),
                List.of(mount("1")))), expanded(given));
    }

    @Test
    void fieldsOfUnknownValuesExpandToNothing() {
        ContainerSpec spec = spec("{{slice .Service.Name 0 2}}-{{slice .Task.ID 0 12}}",
                "A={{if eq .Task.Slot \"1\"}}{{slice .Node.ID 3}}{{end}}");
        assertTrue(TemplateExpansion.of(spec) instanceof TemplateExpansion.Expanded);
    }

    @Test
    void templatesOfASpecShareOneBudget() {
        String[] env = new String[3_000];
        Arrays.fill(env, "A={{.Service.Name}}-{{.Task.Slot}}");
        assertTrue(expanded(spec("", env)) instanceof TemplateExpansion.Expanded);
        for (String costly : List.of("{{printf `%999s` 1}}",
                "{{range split (printf `%999s` 1) ``}}{{end}}")) {
            Arrays.fill(env, "A=" + costly);
            assertTrue(expanded(spec("", env)) instanceof TemplateExpansion.Invalid, costly);
        }
    }

    @Test
    void firstInvalidTemplateIsNamed() {
        assertEquals(
                new TemplateExpansion.Invalid("expanding hostname \"{{.Nothing.here}}\" failed: "
                        + "template: .Nothing.here: there is no Nothing, but Service, Node, Task"),
                TemplateExpansion.of(spec("{{.Nothing.here}}")));
        assertEquals(new TemplateExpansion.Invalid("expanding env \"A={{if}}\" failed: template: "
                + "found }}, expected a value or a function"),
                TemplateExpansion.of(spec("{{.Nothing}}", "A={{if}}")));
    }
}

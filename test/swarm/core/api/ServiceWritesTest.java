package swarm.core.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import swarm.core.model.Service;
import swarm.core.model.Version;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.Change;

/// Effects of service writes that clients do not see: the spec version, which decides whether tasks
/// are up to date, and the registry credentials.
final class ServiceWritesTest {
    private final TestSwarm swarm = new TestSwarm();

    private static String spec(String image, int replicas) {
        return "{\"Name\":\"web\",\"TaskTemplate\":{\"ContainerSpec\":{\"Image\":\"" + image
                + "\"}},\"Mode\":{\"Replicated\":{\"Replicas\":" + replicas + "}}}";
    }

    private Service create(String auth, String spec) {
        assertEquals(201, swarm.ask("POST", "/services/create", auth, spec).status());
        return swarm.service("web");
    }

    private Service update(String query, String auth, String spec) {
        String target = "/services/web/update?version=" + swarm.version("web") + query;
        assertEquals(200, swarm.ask("POST", target, auth, spec).status());
        return swarm.service("web");
    }

    private static String auth(Service service) {
        return service.spec().taskTemplate().container().registryAuth();
    }

    private static String waiting(String value, int replicas) {
        return "{\"Labels\":{\"swarm.data-wait\":\"" + value + "\"},"
                + spec("alpine", replicas).substring(1);
    }

    @Test void dataWaitIsADurationOrForever() {
        for (String wrong : List.of("", "5", "-1s", "2 m", "1d", "never", "m")) {
            ApiResponse refused = swarm.ask("POST", "/services/create", "", waiting(wrong, 1));
            assertEquals(400, refused.status(), wrong);
            assertTrue(new String(refused.body(), StandardCharsets.UTF_8)
                    .contains("swarm.data-wait: use a duration such as 90s"));
        }
        create("", waiting("forever", 1));
        List.of("0", "0s", "1.5h", "1m30s", "999999999999h").forEach(right ->
                update("", "", waiting(right, 1)));
    }

    @Test void dataLabelNamesAKindOfStorage() {
        ApiResponse refused = swarm.ask("POST", "/services/create", "",
                waiting("nfs", 1).replace("data-wait", "data"));
        assertEquals(400, refused.status());
        assertTrue(new String(refused.body(), StandardCharsets.UTF_8)
                .contains("swarm.data: use pinned, local, shared or none"));
        create("", waiting("shared", 1).replace("data-wait", "data"));
    }

    @Test void resolveLabelHasOneValue() {
        for (String wrong : List.of("", "true", "Always")) {
            ApiResponse refused = swarm.ask("POST", "/services/create", "",
                    waiting(wrong, 1).replace("data-wait", "resolve"));
            assertEquals(400, refused.status(), wrong);
            assertTrue(new String(refused.body(), StandardCharsets.UTF_8)
                    .contains("swarm.resolve: use \\\"always\\\", or remove the label"));
        }
        create("", waiting("always", 1).replace("data-wait", "resolve"));
    }

    @Test void invalidDataWaitOfAnEarlierReleaseMayStay() {
        Service service = create("", waiting("1s", 1));
        swarm.apply(new Change.Update(service.withSpec(
                LeaderFixture.spec("web", "'Labels':{'swarm.data-wait':'long'}"),
                Optional.empty())));
        update("", "", waiting("long", 2));
        assertEquals(400, swarm.ask("POST", "/services/web/update?version=" + swarm.version("web"),
                "", waiting("longer", 2)).status());
        update("", "", waiting("1h", 2));
        update("&rollback=previous", "", waiting("1h", 2));
    }

    @Test void scalingKeepsTheSpecVersion() {
        Version made = create("", spec("alpine", 1)).specVersion();
        Service scaled = update("", "", spec("alpine", 7));
        assertEquals(made, scaled.specVersion());
        assertNotEquals(made, scaled.version());
    }

    @Test void anotherTemplateTakesAnotherSpecVersion() {
        create("", spec("alpine", 1));
        Service updated = update("", "", spec("busybox", 1));
        assertEquals(updated.version(), updated.specVersion());
    }

    @Test void moreTasksThanASwarmRunsAreRefusedWithTheNumber() {
        create("", spec("alpine", 1));
        String scale = "/services/web/update?version=" + swarm.version("web");
        ApiResponse refused = swarm.ask("POST", scale, "", spec("alpine", 1_000_000));
        assertEquals(400, refused.status());
        String why = new String(refused.body(), StandardCharsets.UTF_8);
        assertTrue(why.contains("at most 100000"), why);
        update("", "", spec("alpine", 90_000));
        String other = spec("alpine", 10_001).replace("web", "db");
        assertEquals(400, swarm.ask("POST", "/services/create", "", other).status());
        assertEquals(201, swarm.ask("POST", "/services/create", "",
                other.replace("10001", "10000")).status());
        update("", "", spec("alpine", 89_000));
    }

    @Test void numberOfTasksBeyondAllNumbersIsRefused() {
        String spec = spec("alpine", 7).replace(":7", ":18446744073709551615");
        assertEquals(400, swarm.ask("POST", "/services/create", "", spec).status());
    }

    @Test void otherPortsTakeAnotherSpecVersion() {
        create("", spec("alpine", 1));
        String spec = spec("alpine", 1);
        Service updated = update("", "", spec.substring(0, spec.length() - 1)
                + ",\"EndpointSpec\":{\"Ports\":[{\"TargetPort\":8,\"PublishMode\":\"host\"}]}}");
        assertEquals(updated.version(), updated.specVersion());
        assertEquals(8, updated.endpoint().ports().getFirst().targetPort());
    }

    @Test void registryCredentialsAreStoredAndNotShown() {
        create("SECRET", spec("alpine", 1));
        assertEquals("SECRET", auth(update("", "", spec("busybox", 1))));
        assertEquals("NEW", auth(update("", "NEW", spec("busybox", 2))));
        assertEquals("SECRET",
                auth(update("&registryAuthFrom=previous-spec", "", spec("busybox", 3))));
        for (String path : new String[] {"/services", "/services/web?insertDefaults=true"}) {
            String shown = new String(swarm.ask("GET", path, "", "").body(),
                    StandardCharsets.UTF_8);
            assertFalse(shown.contains("SECRET") || shown.contains("NEW"), shown);
        }
    }

    @Test void rollbackSwapsTheSpecs() {
        Service first = create("", spec("alpine", 1));
        update("", "", spec("busybox", 1));
        Service back = update("&rollback=previous", "", spec("busybox", 1));
        assertEquals(first.spec(), back.spec());
        assertEquals("busybox", back.previousSpec().orElseThrow().taskTemplate().container()
                .image());
    }

    @Test void rollbackToARemovedNetworkIsRefused() {
        assertEquals(201, swarm.ask("POST", "/networks/create", "",
                "{\"Name\":\"old\",\"Driver\":\"overlay\"}").status());
        create("", spec("alpine", 1).replace("}},", "},\"Networks\":[{\"Target\":\"old\"}]},"));
        update("", "", spec("alpine", 1));
        assertEquals(204, swarm.ask("DELETE", "/networks/old", "", "").status());
        ApiResponse refused = swarm.ask("POST", "/services/web/update?rollback=previous&version="
                + swarm.version("web"), "", spec("alpine", 1));
        assertTrue(refused.message().contains("which was removed"), refused.toString());
    }

    @Test void updateClearsTheStatusOfThePreviousOne() {
        create("", spec("alpine", 1));
        update("", "", spec("busybox", 1));
        assertTrue(update("&rollback=previous", "", spec("busybox", 1)).updateStatus()
                .isPresent());
        assertTrue(update("", "", spec("alpine", 1)).updateStatus().isEmpty());
    }

    @Test void generatedNamesAreValidAndUnique() {
        TreeSet<String> names = new TreeSet<>();
        for (int i = 0; i < 600; i++) {
            assertEquals(201, swarm.ask("POST", "/services/create", "", "{\"TaskTemplate\":"
                    + "{\"ContainerSpec\":{\"Image\":\"alpine\"}}}").status());
        }
        swarm.view().services().forEach(service -> names.add(service.spec().name()));
        assertEquals(600, names.size());
        assertTrue(names.stream().allMatch(name -> name.matches("[a-z]+_[a-z]+[0-9]*")));
    }
}

package swarm.core.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import swarm.core.model.TaskSpec;
import swarm.json.Json;

/// An update changes only what the client means to change. `RealClientSlow` has real clients.
final class WriteBackTest {
    private static final String OLD_CLIENT = "Docker-Client/20.10.24 (linux)";
    private final TestSwarm swarm = new TestSwarm();

    private static String spec(String container, String template, String top) {
        return ("{'Name':'web'," + top + "'TaskTemplate':{" + template + "'ContainerSpec':{"
                + container + "'Image':'i'}}}").replace('\'', '"');
    }

    private TaskSpec create(String spec) {
        swarm.ask("DELETE", "/services/web", "", "");
        assertEquals(201, swarm.ask("POST", "/services/create", "", spec).status());
        return swarm.service("web").spec().taskTemplate();
    }

    private TaskSpec update(String client, String spec) {
        Route route = ApiRouter.route(ApiRequest.of("POST", "/services/web/update?version="
                + swarm.version("web"), new TreeMap<>(Map.of("user-agent", client)))
                .with(spec.getBytes(StandardCharsets.UTF_8)));
        assertEquals(200, swarm.write(((Route.Write) route).operation()).status());
        return swarm.service("web").spec().taskTemplate();
    }

    private Json.Obj shown() {
        return Json.parseOrNull(swarm.ask("GET", "/services/web", "", "").body()).asObj()
                .obj("Spec");
    }

    @Test void clientWithoutTheOldFieldKeepsTheNetworksOrRemovesThem() {
        assertEquals(create(spec("", "", "'Networks':[{'Target':'a'}],")),
                update("", shown().without("Networks").text()));
        assertEquals(List.of(), update("", spec("", "", "")).networks());
    }

    @Test void networksCanBeChangedInEitherField() {
        String a = "'Networks':[{'Target':'a'}],";
        String b = "'Networks':[{'Target':'b'}],";
        for (String changed : List.of(spec("", a, b), spec("", b, a))) {
            create(spec("", "", a));
            assertEquals("b", update("", changed).networks().getFirst().target());
        }
    }

    @Test void sortedMountsStayAsStoredBesideAnotherChange() {
        TaskSpec before = create(spec("'Mounts':[{'Target':'/z'},{'Target':'/a'}],", "", ""));
        TaskSpec after = update("", spec("'Mounts':[{'Target':'/a'},{'Target':'/z'}],",
                "'Placement':{'MaxReplicas':1},", ""));
        assertEquals(before.container(), after.container());
        assertEquals(1, after.placementOrAnywhere().maxReplicas());
    }

    @Test void changesWithAMeaningAreStored() {
        for (String change : List.of("'Args':['a','b'],>'Args':['b','a'],", ">'Init':false,",
                "'Env':['A=1','A=2'],>'Env':['A=2','A=1'],", ">'StopGracePeriod':0,",
                "'OomScoreAdj':5,>", ">'Labels':{'a':''},", "'Groups':['1'],>",
                "'Mounts':[{'Target':'/a','VolumeOptions':{}}],>'Mounts':[{'Target':'/a'}],",
                "'DNSConfig':{'Search':['a','b']},>'DNSConfig':{'Search':['b','a']},")) {
            String[] parts = change.split(">", -1);
            TaskSpec wanted = create(spec(parts[1], "", ""));
            create(spec(parts[0], "", ""));
            assertEquals(wanted, update("Docker-Client/29.0.0", spec(parts[1], "", "")), change);
        }
    }

    @Test void oldClientThatAddsAMountKeepsTheSubpathOfAnother() {
        TaskSpec before =
                create(spec("'Mounts':[{'Target':'/z','VolumeOptions':{'Subpath':'p'}}],", "", ""));
        assertEquals(before.mounts().getFirst(), update(OLD_CLIENT,
                spec("'Mounts':[{'Target':'/a'},{'Target':'/z','VolumeOptions':{}}],", "", ""))
                .mounts().getLast());
    }

    @Test void oldClientRemovesTheSwapWithTheMemoryLimit() {
        create(spec("", "'Resources':{'Limits':{'MemoryBytes':9000000},'SwapBytes':1},", ""));
        assertEquals(Optional.empty(), update(OLD_CLIENT, spec("", "'Resources':{},", ""))
                .resources().orElseThrow().swapBytes());
    }
}

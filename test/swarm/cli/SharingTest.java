package swarm.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import swarm.core.model.ServiceSpec;
import swarm.core.scheduler.LeaderFixture;

/// A shared volume and separate files are facts in a service's line, and are warned of once.
final class SharingTest {
    private static final String FILES = "--mount src=files,dst=/f";
    private static final String SHARED = "app, worker write to the same volume files";
    private static final String SEPARATE = "the replicas of app have separate files on each node";

    private final VolumeSite site = new VolumeSite();

    private String create(String name, String flags) {
        return site.type("service create -d --no-resolve-image --name " + name + " " + flags
                + " shop " + name);
    }

    /// Returns the causes in the warnings of a command's output.
    private static List<String> warnings(String output) {
        return output.lines().filter(line -> line.contains("; ")).map(line -> line.split(";")[0])
                .toList();
    }

    private String line(String service) {
        String screen = site.type("status");
        assertTrue(screen.lines().findFirst().orElseThrow().endsWith("no problems"), screen);
        return screen.lines().filter(line -> line.startsWith(service + " ")).findFirst()
                .orElseThrow().split(" +", 3)[2];
    }

    @Test void servicesOnOneVolumeNameEachOther() {
        assertEquals(List.of(), warnings(create("app", FILES)));
        assertEquals(List.of(SHARED), warnings(create("worker", FILES)));
        assertEquals(List.of(), warnings(create("web", FILES + ",ro")));
        assertEquals("tied to a; shares a volume with web, worker", line("app"));
        assertEquals("tied to a; shares a volume with app, worker", line("web"));
        assertEquals(List.of(), warnings(site.type("service update -d --env-add A=1 worker")));
        site.type("service rm web worker");
        assertEquals("tied to a", line("app"));
    }

    @Test void updateThatAddsTheMountWarns() {
        create("app", FILES);
        create("worker", "--init");
        assertEquals(List.of(SHARED),
                warnings(site.type("service update -d --mount-add src=files,dst=/f worker")));
    }

    @Test void membersOnTheirOwnHostsShareNothing() {
        create("app", FILES + " --constraint node.hostname==a");
        assertEquals(List.of(),
                warnings(create("worker", FILES + " --constraint node.hostname==b")));
        assertEquals("tied to a", line("app"));
    }

    @ParameterizedTest @ValueSource(strings = {FILES, "--mount type=bind,src=/srv/up,dst=/f"})
    void scalingThatSeparatesFilesWarnsOnce(String mount) {
        create("app", mount);
        assertEquals(List.of(SEPARATE), warnings(site.type("service scale -d app=2")));
        assertEquals(List.of(), warnings(site.type("service scale -d app=3")));
        assertEquals("tied to a, b, c; replicas have separate files", line("app"));
    }

    @ParameterizedTest @ValueSource(strings = {FILES + ",ro", FILES + " -l swarm.data=none",
            FILES + " --constraint node.hostname==a", "--mount src=f{{.Task.Slot}},dst=/f",
            "--mount src=nas,dst=/f"})
    void replicasWithoutSplitFilesGetNoWord(String flags) {
        List.of("a", "b", "c")
                .forEach(host -> site.createVolume(host, "nas", Map.of("type", "nfs")));
        site.pass(2);
        assertEquals(List.of(), warnings(create("app", "--replicas 2 " + flags)));
        assertEquals(-1, line("app").indexOf(';'));
    }

    /// Docker's client drops the warnings about a service that it creates.
    @Test void deploymentWarnsOfItsNewServicesOnce() {
        String deploy = "stack deploy -c shop.yml shop";
        site.world.docker = () -> {
            site.leader.service("app", spec("app"));
            site.pass(1);
            site.leader.service("worker", spec("worker"));
        };
        assertEquals(List.of(SHARED), warnings(site.type(deploy)));
        site.world.docker = () -> { };
        assertEquals(List.of(), warnings(site.type(deploy)));
    }

    private static ServiceSpec spec(String name) {
        return LeaderFixture.replicated(name, 1, "'ContainerSpec':{'Image':'" + name + "','Mounts':"
                + "[{'Type':'volume','Source':'files','Target':'/f'}]}",
                "'Labels':{'com.docker.stack.namespace':'shop'}");
    }
}

package swarm.core.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import swarm.core.model.HostSettings;
import swarm.core.model.Service;
import swarm.core.model.Subnet;
import swarm.core.model.Version;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.Change;

/// The labels of a service that set what its tasks get of their host.
final class HostLabelsTest {
    private final TestSwarm swarm = new TestSwarm();

    HostLabelsTest() {
        swarm.ask("POST", "/services/create", "", spec("", ""));
    }

    private static String spec(String labels, String template) {
        return ("{'Name':'web','Labels':{" + labels + "},'TaskTemplate':{" + template
                + "'ContainerSpec':{'Image':'i'}}}").replace('\'', '"');
    }

    private ApiResponse ask(String labels, String template) {
        return swarm.ask("POST", "/services/web/update?version=" + swarm.version("web"), "",
                spec(labels, template));
    }

    private Service update(String labels) {
        ApiResponse answer = ask(labels, "");
        assertEquals(200, answer.status(), answer.message());
        return swarm.service("web");
    }

    private HostSettings settings(String label, String value) {
        return update("'swarm." + label + "':'" + value + "'").spec().taskTemplate().host()
                .orElse(HostSettings.NONE);
    }

    private void assertRefused(String label, String form, String... values) {
        for (String value : values) {
            ApiResponse answer = ask("'swarm." + label + "':'" + value + "'", "");
            assertEquals(400, answer.status(), value);
            assertTrue(answer.message().contains("\"" + value + "\" of label swarm." + label
                    + ": use " + form), answer.message());
        }
    }

    @Test void valuesHaveTheFormsOfDockerRun() {
        assertEquals(List.of(new HostSettings.Device("/dev/a", "/dev/a", "rwm"),
                new HostSettings.Device("/dev/b", "/dev/b", "r"),
                new HostSettings.Device("/dev/c", "/x", "wr")),
                settings("devices", "/dev/a, /dev/b:r,/dev/c:/x:wr").devices());
        assertTrue(settings("privileged", "True").privileged());
        assertEquals(HostSettings.NONE, settings("privileged", "false"));
        assertEquals(3L << 29, settings("shm-size", "1.5GB").shmBytes());
        assertEquals(4096, settings("shm-size", "4096").shmBytes());
        assertEquals(Subnet.parse("127.0.0.0/8"),
                settings("publish-addr", "loopback").publishSubnet());
        assertEquals(Subnet.parse("127.0.0.1/32"),
                settings("publish-addr", "127.0.0.1").publishSubnet());
        assertEquals(Subnet.parse("10.1.0.0/16"),
                update("'swarm.publish-addr':'10.1.2.3/16'").spec().publishSubnet());
    }

    @Test void cdiNamesAreKeptApartFromDeviceFiles() {
        HostSettings host = settings("devices", "nvidia.com/gpu=all,/dev/a, a.b/c=1:0");
        assertEquals(List.of("nvidia.com/gpu=all", "a.b/c=1:0"), host.cdiNames());
        assertEquals(settings("devices", "/dev/a").devices(), host.deviceFiles());
    }

    private ApiResponse askWithContainerLabel(String labels, String label) {
        return swarm.ask("POST", "/services/web/update?version=" + swarm.version("web"), "",
                spec(labels, "").replace("\"Image\"",
                        "'Labels':{%s},'Image'".formatted(label).replace('\'', '"')));
    }

    @Test void labelThatOnlyTheContainersGetIsRefusedUnlessItIsStoredThere() {
        String label = "'swarm.publish-addr':'loopback'";
        ApiResponse refused = askWithContainerLabel("", label);
        assertEquals(400, refused.status());
        assertTrue(refused.message().contains("swarm.publish-addr has no effect on a container; "
                + "give it to the service, with --label or under deploy.labels"));
        assertEquals(400, askWithContainerLabel("", "'swarm.data':'none'").status());
        assertEquals(200, askWithContainerLabel("", "'swarm.cronjob.enable':'true'").status());
        assertEquals(200, askWithContainerLabel(label, label).status());
        assertEquals(200, askWithContainerLabel("", label).status());
        assertEquals(400, askWithContainerLabel("", "'swarm.publish-addr':'10.0.0.1'").status());
    }

    @Test void invalidValueIsRefusedWithTheRightForm() {
        assertRefused("devices", "HOST-PATH[:CONTAINER-PATH][:rwm]", "", "dev/a", "/dev/a,",
                "/dev/a:b", "/dev/a:/b:x", "/dev/a:/b:rr", "/dev/a /dev/b", "gpu=all", "a.com/gpu=",
                "a.com/gpu=0,1", "a.com/gpu=0:/dev/a");
        assertRefused("privileged", "true or false", "", "yes");
        assertRefused("shm-size", "a size above 0", "", "0", "-1m", "1x", "99999999999t");
        assertRefused("publish-addr", "an IPv4 subnet", "", "eth0", "10.0.0.0/33", "300.0.0.1");
        assertTrue(ask("'swarm.publish-addr':'loopback'", "'Networks':[{'Target':'host'}],")
                .message().contains("has no effect on the network \"host\""));
    }

    @Test void onlyAChangedSettingReplacesTasks() {
        Version plain = swarm.service("web").specVersion();
        assertEquals(plain, update("'swarm.cronjob.enable':'x','swarm.data-wait':'1s'")
                .specVersion());
        Version larger = update("'swarm.shm-size':'1g'").specVersion();
        assertNotEquals(plain, larger);
        assertEquals(larger, update("'swarm.shm-size':'1024m'").specVersion());
        assertNotEquals(larger, update("").specVersion());
    }

    @Test void settingsComeOnlyFromLabels() {
        assertEquals(200, ask("", "'Host':{'Privileged':true},").status());
        assertEquals(Optional.empty(), swarm.service("web").spec().taskTemplate().host());
        assertTrue(update("'swarm.publish-addr':'0.0.0.0/0'").spec().taskTemplate().host()
                .isPresent());
        assertFalse(new String(swarm.ask("GET", "/services/web", "", "").body(),
                StandardCharsets.UTF_8).contains("\"Host\""));
    }

    @Test void invalidValueOfAnEarlierReleaseMayStayAndHasNoEffect() {
        String labels = "'swarm.devices':'gpu','swarm.shm-size':'big'";
        swarm.apply(new Change.Update(swarm.service("web").withSpec(
                LeaderFixture.spec("web", "'Labels':{" + labels + "}"), Optional.empty())));
        assertEquals(Optional.empty(), update(labels).spec().taskTemplate().host());
    }
}

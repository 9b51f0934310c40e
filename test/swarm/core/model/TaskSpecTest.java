package swarm.core.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import swarm.core.scheduler.LeaderFixture;

/// Which mounts are a task's data.
final class TaskSpecTest {
    private static TaskSpec with(String mounts) {
        return LeaderFixture.replicated("db", 1,
                "'ContainerSpec':{'Image':'i','Mounts':[" + mounts + "]}", "").taskTemplate();
    }

    private static void assertStorage(Storage storage, String... mounts) {
        for (String mount : mounts) {
            assertEquals(storage, Storage.of(with(mount), Map.of()), mount);
        }
    }

    private static String bind(String path) {
        return "{'Type':'bind','Source':'" + path + "','Target':'/a'}";
    }

    private static String volume(String name, String driver) {
        return "{'Type':'volume','Source':'" + name + "','Target':'/a','VolumeOptions':"
                + "{'DriverConfig':{" + driver + "}}}";
    }

    @Test void localVolumesAndWritablePathsAreLocal() {
        assertStorage(Storage.LOCAL, volume("rows", ""), bind("/srv"), bind("/devel"),
                bind("/etc/letsencrypt"), bind("/run/media/disk"), bind("/var/lib/rows"),
                volume("rows", "'Name':'local','Options':{'type':'none','o':'bind'}"));
    }

    @Test void networkFileSystemsAndOtherDriversAreShared() {
        assertStorage(Storage.SHARED, volume("rows", "'Options':{'type':'nfs'}"),
                volume("", "'Options':{'type':'nfs4'}"), volume("rows", "'Name':'rexray'"),
                volume("rows", "'Name':'local','Options':{'type':'cifs'}"));
    }

    @Test void otherMountsHaveNoData() {
        assertStorage(Storage.NONE, "", "{'Type':'volume','Target':'/a'}",
                "{'Type':'tmpfs','Target':'/a'}", volume("", "'Name':'rexray'"),
                "{'Type':'volume','Source':'rows','Target':'/a','ReadOnly':true}",
                "{'Type':'bind','Source':'/srv','Target':'/a','ReadOnly':true}",
                "{'Type':'bind','Source':'/srv/engine','Target':'/var/run/docker.sock'}",
                bind("/srv/app.sock"), bind("/etc/localtime"), bind("/dev"), bind("/dev/dri"),
                bind("/run/dbus/"), bind("/var/run"), bind("/sys/fs/cgroup"), bind("/"));
    }

    @Test void localDataDecidesAmongSeveralMountsAndOnlyItIsNamed() {
        String mounts = String.join(",", volume("rows", ""), bind("/etc/localtime"),
                volume("share", "'Name':'rexray'"), bind("/srv"));
        assertStorage(Storage.LOCAL, mounts);
        assertEquals(List.of("rows", "/srv"), with(mounts).dataSources());
    }

    @Test void labelOverridesTheMountsUnlessItIsInvalid() {
        TaskSpec spec = with(bind("/srv"));
        assertEquals(Storage.SHARED, Storage.of(spec, Map.of("swarm.data", "shared")));
        assertEquals(Storage.LOCAL, Storage.of(spec, Map.of("swarm.data", "nfs")));
    }
}

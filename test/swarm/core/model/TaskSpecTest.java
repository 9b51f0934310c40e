package swarm.core.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import swarm.core.scheduler.LeaderFixture;

/// Which mounts are a task's data.
final class TaskSpecTest {
    private static TaskSpec with(String mounts) {
        return LeaderFixture.replicated("db", 1,
                "'ContainerSpec':{'Image':'i','Mounts':[" + mounts + "]}", "").taskTemplate();
    }

    @Test void writableNamedVolumesAndBindMountsAreData() {
        TaskSpec spec = with("{'Type':'volume','Source':'rows','Target':'/a'},"
                + "{'Type':'tmpfs','Target':'/b'},{'Type':'bind','Source':'/srv','Target':'/c'}");
        assertTrue(spec.hasData());
        assertEquals(List.of("rows", "/srv"), spec.dataSources());
    }

    @Test void otherMountsAreNot() {
        for (String mount : List.of("", "{'Type':'volume','Target':'/a'}",
                "{'Type':'tmpfs','Target':'/a'}",
                "{'Type':'volume','Source':'rows','Target':'/a','ReadOnly':true}",
                "{'Type':'bind','Source':'/srv','Target':'/a','ReadOnly':true}",
                "{'Type':'bind','Source':'/var/run/docker.sock','Target':'/a'}",
                "{'Type':'bind','Source':'/run/engine','Target':'/var/run/docker.sock'}")) {
            assertFalse(with(mount).hasData(), mount);
        }
    }
}

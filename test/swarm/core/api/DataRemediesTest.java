package swarm.core.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import swarm.core.model.Problem;
import swarm.core.model.ServiceId;
import swarm.core.model.SlotRecord;
import swarm.core.model.Task;
import swarm.core.model.Volume;
import swarm.core.orchestrator.LeaderFixtures;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.Change;

/// The commands for a slot that may have left its home `a` after a backup.
final class DataRemediesTest {
    private static final String HOME = "If it last ran on a, run `swarm service move db.1 a`.";
    private static final String ANY_OTHER =
            " If it last ran on another node, run `swarm service move db.1 NODE`.";

    private static String remedyAfterReportOf(String reporter, String... withCopy) {
        LeaderFixture leader = LeaderFixtures.all();
        leader.node("a");
        ServiceId db = leader.service("db", LeaderFixture.replicated("db", 1, "'ContainerSpec':"
                + "{'Image':'i','Mounts':[{'Type':'volume','Source':'rows','Target':'/d'}]}", ""));
        leader.runAgents();
        leader.node("b");
        for (String name : withCopy) {
            leader.write(new Change.Create(Volume.expected(leader.node(name), "rows")
                    .withDriver(Volume.Driver.of("", new TreeMap<>()))));
        }
        Task task = leader.desired(db).getFirst();
        SlotRecord slot = leader.view.slotRecord("db/1").orElseThrow();
        return new DataRemedies(task, slot.withUnknownHome(task, reporter), leader.view)
                .awaited(Problem.Kind.DATA_AWAITED.about(reporter, "waiting")).remedy();
    }

    @Test void hostWithACopyIsOfferedAfterTheHomeAndIsNotTheOnlyOther() {
        assertEquals(HOME + " If it last ran on b, run `swarm service move db.1 b`." + ANY_OTHER,
                remedyAfterReportOf("b"));
    }

    @Test void hostThatListsTheVolumeIsOffered() {
        assertEquals(HOME + " If it last ran on c, run `swarm service move db.1 c`." + ANY_OTHER,
                remedyAfterReportOf("a", "c"));
    }

    @Test void homeThatHasLostTheTaskIsOfferedOnce() {
        assertEquals(HOME + ANY_OTHER, remedyAfterReportOf("a"));
    }
}

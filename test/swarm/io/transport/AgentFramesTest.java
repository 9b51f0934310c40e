package swarm.io.transport;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import sim.Allocation;
import sim.SiteRoutes;
import swarm.core.protocol.AgentMessage;
import swarm.json.Since;

/// The frames for agents, against the plain encoding of their messages.
class AgentFramesTest {
    private final AgentFrames frames = new AgentFrames();
    private final SiteRoutes site = new SiteRoutes(300);

    @Test
    void frameIsThatOfThePlainEncodingForEachRelease() {
        for (AgentMessage.ToAgent message : List.of(site.all().networks(), site.all().peers(),
                site.replacement(1).get(1).networks(),
                new AgentMessage.Networks(true, 4_789, List.of()),
                new AgentMessage.Networks(true, 1, site.all().networks().networks(), List.of(
                        new AgentMessage.VirtualIpUpdate("a", List.of("10.0.1.2"), List.of()))),
                new AgentMessage.Networks(false, 1,
                        List.of(AgentMessage.NetworkUpdate.left("a"))))) {
            for (int release = Since.RELEASE; release > 0; release--) {
                assertArrayEquals(message.toBytes(release), frames.encode(message, release));
            }
        }
    }

    @Test
    void updateForManyNodesIsEncodedOnce() {
        AgentMessage.Networks message = site.all().networks();
        long plain = Allocation.leastOf(() -> message.toBytes(Since.RELEASE));
        long shared = Allocation.leastOf(() -> frames.encode(message, Since.RELEASE));
        assertTrue(shared < plain / 2, shared + " bytes allocated, against " + plain);
    }
}

package e2e.campaign;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Short rounds of `make chaos` and `make agents`, which run longer and with more nodes.
class ChaosSlow {
    private static final long SEED = 1;

    @Tag("soak")
    @Test
    void clientsGetCorrectAnswersDuringFaultsAndTheSwarmRecovers() throws IOException {
        Chaos.run(SEED, 2);
    }

    @Test
    void agentsReconnectAfterALeaderChangeBeforeAnyIsMarkedDown() throws Exception {
        System.out.println(AgentsCampaign.run(50, "10s", 0));
    }
}

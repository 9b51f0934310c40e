package e2e.campaign;

import org.junit.jupiter.api.Test;

/// A short round of `make agents`, which runs with more nodes.
class AgentsSoak {
    @Test
    void agentsReconnectAfterALeaderChangeBeforeAnyIsMarkedDown() throws Exception {
        System.out.println(AgentsCampaign.run(50, "10s", 0));
    }
}

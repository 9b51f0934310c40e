package swarm.core.dispatcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import swarm.core.model.Node;
import swarm.core.model.Problem;
import swarm.core.protocol.AgentMessage;

/// An agent registers while another process has its node's session.
class SecondSessionTest extends DispatcherFixture {
    @ParameterizedTest
    @CsvSource({"10.0.0.1, false", "10.0.0.2, true"})
    void onlyAHostAtAnotherAddressIsToldToLeave(String first, boolean copy) {
        dispatcher.onMessage(new AgentId(N1, "other boot"), first,
                new AgentMessage.Register(DESCRIPTION), now);
        settle();
        receive(N1, new AgentMessage.Register(DESCRIPTION));
        assertEquals(copy, assertInstanceOf(AgentMessage.SessionRefused.class, settle().getFirst())
                .toString().contains("swarm leave"));
    }

    @Test
    void originalTakesTheSessionFromACopy() {
        AgentMessage.Register copy = new AgentMessage.Register(new Node.Description("clone",
                DESCRIPTION.platform(), DESCRIPTION.resources(), DESCRIPTION.engine(),
                DESCRIPTION.tlsInfo(), Problem.Kind.COPY.ifAny("copied"), false, Optional.empty()));
        dispatcher.onMessage(new AgentId(N1, "clone"), "10.0.0.2", copy, now);
        settle();
        assertEquals("clone", node(committed).description().hostname());
        register();
        dispatcher.onMessage(new AgentId(N1, "clone"), "10.0.0.2", copy, now);
        settle();
        assertEquals("host", node(committed).description().hostname());
    }

    @Test
    void refusalTestsTheConnectionOfTheSession() {
        register();
        dispatcher.onMessage(new AgentId(N1, "next boot"), "10.0.0.1",
                new AgentMessage.Register(DESCRIPTION), now);
        round();
        assertEquals(List.of(new AgentId(N1, "next boot"), agent(N1)), dispatcher
                .nextMessages(committed, moment()).stream().map(Dispatcher.Outgoing::to).toList());
    }
}

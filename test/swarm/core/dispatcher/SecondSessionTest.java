package swarm.core.dispatcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import swarm.core.protocol.AgentMessage;

/// An agent registers while another process has its node's session.
class SecondSessionTest extends DispatcherFixture {
    @ParameterizedTest
    @CsvSource({"10.0.0.1, false", "10.0.0.2, true"})
    void onlyAHostAtAnotherAddressIsToldToEmptyItsState(String first, boolean copy) {
        dispatcher.onMessage(new AgentId(N1, "other boot"), first,
                new AgentMessage.Register(DESCRIPTION), now);
        settle();
        receive(N1, new AgentMessage.Register(DESCRIPTION));
        assertEquals(copy, assertInstanceOf(AgentMessage.SessionRefused.class, settle().getFirst())
                .toString().contains("empty its state"));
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

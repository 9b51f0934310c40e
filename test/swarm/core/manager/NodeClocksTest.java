package swarm.core.manager;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import swarm.core.dispatcher.AgentId;
import swarm.core.model.NodeId;
import swarm.core.protocol.AgentMessage;

/// Which clocks count as wrong. The leader is n1.
class NodeClocksTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 3 -9        | []
            0 0 180       | [n3 180]
            0 -180 -180   | [n1 180]
            0 180         | [n2 180]
            0 -180        | [n2 -180]
            0 0 0 180     | []
            """)
    void membersThatDifferFromTheMedianAreNamed(String offsets, String expected) {
        NodeClocks clocks = new NodeClocks();
        int node = 1;
        for (String offset : offsets.split(" ")) {
            clocks.onAgent(heartbeat(new NodeId("n" + node++),
                    Instant.ofEpochSecond(Long.parseLong(offset))), Instant.ofEpochMilli(20));
        }
        assertEquals(expected, clocks.wrong(MemberReconcilerTest.nodes(1, 2, 3)).entrySet().stream()
                .map(wrong -> wrong.getKey().text() + " " + wrong.getValue()).toList().toString());
    }

    private static ManagerInput.FromAgent heartbeat(NodeId node, Instant at) {
        return new ManagerInput.FromAgent(new AgentId(node, "boot"), "",
                new AgentMessage.Heartbeat("s", Optional.of(at), List.of()));
    }
}

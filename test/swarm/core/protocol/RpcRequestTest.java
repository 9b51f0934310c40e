package swarm.core.protocol;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import swarm.core.api.ApiRequest;
import swarm.core.api.ApiResponse;
import swarm.core.api.Route;
import swarm.core.model.LogOptions;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.json.JsonException;
import swarm.json.Since;

/// Every request and reply between nodes survives encoding and decoding.
class RpcRequestTest {
    private static final Node.Manager SEAT = new Node.Manager(7, "10.0.0.1:2377");
    private static final LogOptions OPTIONS =
            new LogOptions(true, false, true, false, "1", "", "all", true);

    @Test void requestsAreReadBack() throws JsonException {
        ApiRequest request = ApiRequest.of("GET", "/tasks?a=1&a=2",
                new TreeMap<>(Map.of("host", "d"))).with(new byte[] {0, -1});
        for (RpcRequest asked : List.of(
                new RpcRequest.Join("t", "pem", Node.Availability.DRAIN, 5, true),
                new RpcRequest.JoinRaft("t", "pem", SEAT, Node.Availability.ACTIVE, 5),
                new RpcRequest.IssueCertificate("pem"),
                new RpcRequest.DialBack("a:1", new NodeId("n")),
                new RpcRequest.Leave(5), new RpcRequest.Forward("id", request),
                new RpcRequest.SubscribeLogs(new Route.LogTarget(true, "x", OPTIONS)),
                new RpcRequest.DeliverStream("s"))) {
            byte[] frame = asked.frame(Since.RELEASE);
            assertArrayEquals(frame, RpcRequest.of(frame).frame(Since.RELEASE), asked.toString());
        }
    }

    @Test void repliesAreReadBack() throws JsonException {
        for (RpcReply given : List.of(RpcReply.Result.DONE,
                new RpcReply.Result(ApiResponse.error(503, "no")), new RpcReply.NotLeader("a:1"),
                new RpcReply.Joined("c", Node.Role.WORKER, "pem", "root",
                        List.of(new ManagerAddress(7, "a:1"))),
                new RpcReply.JoinAgain(7), new RpcReply.NewKeyNeeded(),
                new RpcReply.JoinedRaft("pem", List.of(new ManagerAddress(7, "a"))),
                new RpcReply.IssuedCertificate(Optional.empty(), Optional.of(SEAT), "pem"))) {
            byte[] frame = given.frame(Since.RELEASE);
            assertArrayEquals(frame, RpcReply.of(frame).frame(Since.RELEASE), given.toString());
        }
        RpcReply answered =
                RpcReply.of(new RpcReply.Result(ApiResponse.error(503, "no")).frame(Since.RELEASE));
        assertEquals(503, ((RpcReply.Result) answered).response().status());
    }
}

package swarm.io.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import swarm.ca.NodeSubject;
import swarm.io.wire.AccessRules.Operation;
import swarm.io.wire.AccessRules.PeerStatus;

/// Every access rule, against a table written by hand: `+` is allowed, `.` is refused.
final class AccessRulesTest {
    private static final NodeSubject.Role MANAGER = NodeSubject.Role.MANAGER;
    private static final NodeSubject.Role WORKER = NodeSubject.Role.WORKER;

    /// One line for each kind of peer: its certificate, then a column for each status: UNKNOWN
    /// WORKER MANAGER EMPTY_STORE.
    private static final List<String> CONNECTIONS = List.of(
            "JOIN  nobody          ++++",
            "JOIN  worker          ++++",
            "JOIN  manager         ++++",
            "JOIN  foreign-worker  ++++",
            "JOIN  foreign-manager ++++",
            "ASK   nobody          ....",
            "ASK   worker          ++++",
            "ASK   manager         ++++",
            "ASK   foreign-worker  ....",
            "ASK   foreign-manager ....",
            "AGENT nobody          ....",
            "AGENT worker          .++.",
            "AGENT manager         .++.",
            "AGENT foreign-worker  ....",
            "AGENT foreign-manager ....",
            "DATA  nobody          ....",
            "DATA  worker          .++.",
            "DATA  manager         .++.",
            "DATA  foreign-worker  ....",
            "DATA  foreign-manager ....",
            "RAFT  nobody          ....",
            "RAFT  worker          ..+.",
            "RAFT  manager         ..++",
            "RAFT  foreign-worker  ....",
            "RAFT  foreign-manager ....",
            "HELLO nobody          ....",
            "HELLO worker          ....",
            "HELLO manager         ++++",
            "HELLO foreign-worker  ....",
            "HELLO foreign-manager ....");

    private static final List<String> QUESTIONS = List.of(
            "JOIN_RAFT    ++++",
            "LEAVE        .++.",
            "PUBLISH_LOGS .++.",
            "PULL_IMAGE   .++.",
            "ATTACH       .++.", "FORWARD      ..+.");

    private static Optional<NodeSubject> peer(String who) {
        String cluster = who.startsWith("foreign-") ? "c2" : "c1";
        return switch (who.substring(who.indexOf('-') + 1)) {
            case "worker" -> Optional.of(new NodeSubject("n1", WORKER, cluster));
            case "manager" -> Optional.of(new NodeSubject("n1", MANAGER, cluster));
            default -> Optional.empty();
        };
    }

    private static String cells(List<Optional<String>> refusals) {
        return refusals.stream().map(refusal -> refusal.isEmpty() ? "+" : ".")
                .collect(Collectors.joining());
    }

    private static List<Optional<String>> onConnection(Protocol protocol, String who) {
        return Arrays.stream(PeerStatus.values())
                .map(each -> AccessRules.refusal(protocol, peer(who), "c1", each)).toList();
    }

    private static List<Optional<String>> onQuestion(Operation operation) {
        return Arrays.stream(PeerStatus.values()).map(each -> AccessRules.refusal(operation, each))
                .toList();
    }

    @Test void columnsAreThePeerStatuses() {
        assertEquals("[UNKNOWN, WORKER, MANAGER, EMPTY_STORE]",
                Arrays.toString(PeerStatus.values()));
    }

    @Test void connectionsFollowTheAccessTable() {
        assertEquals(Protocol.values().length * 5, CONNECTIONS.size());
        for (String row : CONNECTIONS) {
            String[] cells = row.split(" +");
            assertEquals(cells[2], cells(onConnection(Protocol.valueOf(cells[0]), cells[1])), row);
        }
    }

    @Test void requestsFollowTheAccessTable() {
        assertEquals(Operation.values().length, QUESTIONS.size());
        for (String row : QUESTIONS) {
            String[] cells = row.split(" +");
            assertEquals(cells[1], cells(onQuestion(Operation.valueOf(cells[0]))), row);
        }
    }

    @Test void refusalsHaveAReason() {
        says("has to join first", Protocol.AGENT, "nobody", PeerStatus.UNKNOWN);
        says("another swarm (c2, here is c1)", Protocol.AGENT, "foreign-worker", PeerStatus.WORKER);
        says("is not part of the swarm", Protocol.AGENT, "worker", PeerStatus.UNKNOWN);
        says("is not a manager", Protocol.RAFT, "manager", PeerStatus.WORKER);
        says("certificate is not a manager's", Protocol.HELLO, "worker", PeerStatus.UNKNOWN);
        says("does not know the swarm's nodes", Protocol.AGENT, "worker", PeerStatus.EMPTY_STORE);
        says("certificate is not a manager's", Protocol.RAFT, "worker", PeerStatus.EMPTY_STORE);
        assertTrue(AccessRules.refusal(Operation.FORWARD, PeerStatus.WORKER).orElseThrow()
                .contains("is not a manager"));
    }

    private static void says(String words, Protocol protocol, String who, PeerStatus peerStatus) {
        String refusal = AccessRules.refusal(protocol, peer(who), "c1", peerStatus).orElseThrow();
        assertTrue(refusal.contains(words), refusal);
    }
}

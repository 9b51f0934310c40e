package swarm.core.roles;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import run.Recording;
import swarm.core.model.Problem;
import swarm.core.protocol.RpcReply;

/// Records the outcome of a start, a join and a leave for every combination of their facts, so that
/// a reader can see a wrong row.
class PlansTest {
    private static final List<Boolean> BOTH = List.of(false, true);
    private static final long HOST_MS = 1_000;
    private static final String COPIES = """
            # What a daemon does with a membership when it starts: DirectoryOrigin and StartPlan.
            #
            # A state directory is a copy if its files or its machine are not those in origin.json.
            # To claim it is to write that file again, which makes it the original.

            """;
    private static final String STARTS = """

            # A claim comes before the address is chosen (first), or after it is saved (last).
            # The only manager reports its problem from when it has another manager.

            """;
    private static final String JOINS = """
            # Which key a `join` offers: JoinPlan. A host with a new key gets a new id.
            #
            # copied   the state directory is a copy that no start has claimed
            # has key  it has node.key

            """;
    private static final String REPLIES = """

            # What follows a reply that does not admit the node.
            #
            # JoinAgain     the node's last join has a later time than this request
            # NewKeyNeeded  the swarm has no record of the key that the host has kept

            """;
    private static final String LEAVES = """
            # What `leave` does on a running node: LeavePlan.
            #
            # copied      the state directory is a copy that no start has claimed
            # leave sent  an earlier daemon has begun to notify the managers
            # refused     the managers refuse the node's agent
            # forced      the node has forced a new cluster, and has met another side
            #
            # A host that keeps the key has the same id when it joins this swarm again.

            """;

    private enum Role { WORKER, MANAGER, ONLY_MANAGER }

    @Test
    void everyStartMatchesItsRecording() throws IOException {
        Recording.assertSame("roles/start.txt",
                COPIES + table(copies()) + STARTS + table(starts()));
    }

    @Test
    void everyJoinMatchesItsRecording() throws IOException {
        List<List<String>> rows = new ArrayList<>();
        rows.add(row("copied", "has key", "→", "deletes key", "makes key", "offers it as kept"));
        for (List<Boolean> facts : combinations(2)) {
            boolean deletes = JoinPlan.deletesKey(facts.get(0));
            JoinPlan plan = JoinPlan.first(facts.get(1) && !deletes, HOST_MS);
            rows.add(row(facts.get(0), facts.get(1), "→", deletes, plan.makesKey(),
                    plan.keptKey()));
        }
        Recording.assertSame("roles/join.txt", JOINS + table(rows) + REPLIES + table(replies()));
    }

    @Test
    void everyLeaveMatchesItsRecording() throws IOException {
        List<List<String>> rows = new ArrayList<>();
        rows.add(row("copied", "leave sent", "refused", "forced", "→", "notifies", "keeps key"));
        for (List<Boolean> facts : combinations(4)) {
            LeavePlan plan = new LeavePlan(facts.get(0), facts.get(1), facts.get(2));
            rows.add(row(plan.copied(), plan.leaveSent(), plan.refused(), facts.get(3), "→",
                    plan.announces(), plan.keepsKey(facts.get(3))));
        }
        Recording.assertSame("roles/leave.txt", LEAVES + table(rows));
    }

    private static List<List<String>> replies() {
        List<List<String>> rows = new ArrayList<>();
        rows.add(row("request", "kept key", "reply", "→", "next request", "makes key",
                "offers it as kept", "time"));
        for (JoinPlan.Step step : JoinPlan.Step.values()) {
            for (boolean kept : BOTH) {
                JoinPlan plan = new JoinPlan(step, kept, HOST_MS);
                rows.add(reply(plan, new RpcReply.JoinAgain(HOST_MS + 1)));
                rows.add(reply(plan, new RpcReply.NewKeyNeeded()));
            }
        }
        return rows;
    }

    private static List<String> reply(JoinPlan plan, RpcReply reply) {
        String name = reply.getClass().getSimpleName();
        return plan.next(reply).map(next -> row(plan.step(), plan.keptKey(), name, "→",
                next.step(), next.makesKey(), next.keptKey(),
                next.askedMs() == plan.askedMs() ? "as before" : "the leader's"))
                .orElse(row(plan.step(), plan.keptKey(), name, "→", "none: fails", "", "", ""));
    }

    private static List<List<String>> copies() {
        List<List<String>> rows = new ArrayList<>();
        rows.add(row("same machine", "same name", "same address", "→", "the copy is"));
        for (List<Boolean> same : combinations(3)) {
            rows.add(row(same.get(0), same.get(1), same.get(2), "→",
                    DirectoryOrigin.ofCopy(same.get(0), same.get(1), same.get(2))));
        }
        return rows;
    }

    private static List<List<String>> starts() {
        List<List<String>> rows = new ArrayList<>();
        rows.add(row("directory", "role", "address given", "→", "claims first", "address",
                "claims last", "problem"));
        for (DirectoryOrigin origin : DirectoryOrigin.values()) {
            for (Role role : Role.values()) {
                BOTH.forEach(given -> rows.add(start(origin, role, given)));
            }
        }
        return rows;
    }

    private static List<String> start(DirectoryOrigin origin, Role role, boolean given) {
        StartPlan plan = StartPlan.decide(origin, role != Role.WORKER, given);
        DirectoryOrigin after =
                plan.claimsFirst() || plan.claimsLast() ? DirectoryOrigin.ORIGINAL : origin;
        return row(origin, role, given, "→", plan.claimsFirst(), plan.address(), plan.claimsLast(),
                StartPlan.problem(after, role == Role.ONLY_MANAGER).map(Problem.Kind::name)
                        .orElse("-"));
    }

    private static List<List<Boolean>> combinations(int count) {
        return count == 0 ? List.of(List.of()) : BOTH.stream().flatMap(first ->
                combinations(count - 1).stream()
                        .map(rest -> Stream.concat(Stream.of(first), rest.stream()).toList()))
                .toList();
    }

    private static List<String> row(Object... cells) {
        return Stream.of(cells)
                .map(cell -> cell instanceof Boolean yes ? yes ? "yes" : "-" : cell.toString())
                .toList();
    }

    private static String table(List<List<String>> rows) {
        StringBuilder text = new StringBuilder();
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int column = 0; column < row.size(); column++) {
                line.append(("%-" + (width(rows, column) + 2) + "s").formatted(row.get(column)));
            }
            text.append(line.toString().stripTrailing()).append('\n');
        }
        return text.toString();
    }

    private static int width(List<List<String>> rows, int column) {
        return rows.stream().mapToInt(row -> row.get(column).length()).max().orElseThrow();
    }
}

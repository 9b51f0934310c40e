package swarm.cli;

import java.util.List;
import java.util.StringJoiner;
import java.util.TreeMap;
import swarm.cli.command.CommandContext;
import swarm.cli.command.CommandException;
import swarm.core.replies.Rebalance;
import swarm.json.Json;
import swarm.json.JsonView;
import swarm.json.RecordCodec;

/// `swarm service rebalance`: shows the leader's plan, has it carried out, and checks the result.
record RebalanceCommand(CommandContext context) {
    private static final String ROUTE = "/swarm/rebalance";
    private static final long POLL_MS = 200;
    /// How many polls in a row may find no leader.
    private static final int LEADERLESS_MAX = 300;
    private static final int MOVES_PER_REQUEST = 100;
    private static final int UNAVAILABLE = 503;

    void run() throws CommandException {
        StringJoiner query = new StringJoiner("&", "?", "");
        for (String name : context.args.positional) {
            query.add("service=" + context.get("/services/", name).str("ID"));
        }
        await("waiting for an earlier rebalance");
        Rebalance plan = CommandContext.read(Rebalance.class, context.get(ROUTE + "/plan" + query));
        plan.warnings().forEach(text -> context.environment.printError(text + "\n"));
        List<Rebalance.Move> moves = plan.moves();
        for (Rebalance.Move move : moves) {
            context.print(move.name() + ": " + move.from() + " -> " + move.to() + "\n");
        }
        if (moves.isEmpty() || context.args.isSet("dry-run")) {
            context.print(moves.isEmpty() ? "Nothing to move.\n" : "");
            return;
        }
        for (int i = 0; i < moves.size(); i += MOVES_PER_REQUEST) {
            int end = Math.min(moves.size(), i + MOVES_PER_REQUEST);
            Rebalance part = new Rebalance(moves.subList(i, end), List.of());
            context.post(ROUTE, RecordCodec.toJson(part, JsonView.API));
        }
        if (!context.args.isSet("detach")) {
            context.environment.onInterrupt("Operation continuing in background.\n");
            await("overall progress");
            check(moves);
        }
    }

    /// Waits until no move is left, also through an election.
    private void await(String title) throws CommandException {
        long shown = 0;
        for (int leaderless = 0; true; context.environment.pause(POLL_MS)) {
            try {
                long left =
                        CommandContext.read(Rebalance.Progress.class, context.get(ROUTE)).left();
                if (left == 0) {
                    return;
                }
                context.print(left == shown ? "" : title + ": " + left + " left\n");
                shown = left;
                leaderless = 0;
            } catch (CommandException refused) {
                if (refused.answered != UNAVAILABLE || shown == 0
                        || ++leaderless > LEADERLESS_MAX) {
                    throw refused;
                }
            }
        }
    }

    /// Fails at the first slot that does not run on its new node.
    private void check(List<Rebalance.Move> moves) throws CommandException {
        TreeMap<String, List<Json.Obj>> tasks = new TreeMap<>();
        for (Rebalance.Move move : moves) {
            String[] name = move.name().split("\\.");
            if (!tasks.containsKey(name[0])) {
                tasks.put(name[0], context.list("/tasks?" + CommandContext.filters(
                        List.of("service=" + name[0], "desired-state=running"))));
            }
            if (tasks.get(name[0]).stream().noneMatch(task ->
                    task.num("Slot") == Long.parseLong(name[1])
                    && task.str("NodeID").equals(move.node().text())
                    && task.obj("Status").str("State").equals("running"))) {
                throw CommandException.of("rebalance stopped: " + move.name()
                        + " does not run on " + move.to()
                        + "; see `swarm service ps --no-trunc " + name[0] + "`");
            }
        }
        context.print("Moved " + moves.size() + (moves.size() == 1 ? " task.\n" : " tasks.\n"));
    }
}

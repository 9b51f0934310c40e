package swarm.cli;

import java.util.List;
import java.util.TreeSet;
import swarm.json.Json;

/// `swarm service move`, and what a drain says about the slots with local data.
final class SlotCommands {
    private static final long POLL_MS = 200;
    private static final int NOT_FOUND = 404;

    private SlotCommands() {
    }

    static void move(CommandContext context) throws CommandException {
        String name = context.args.first();
        if (!name.matches(".+\\.[0-9]{1,9}")) {
            throw CommandException.of("cannot move \"" + name + "\": name a service and the "
                    + "number of a slot, such as db.1");
        }
        int dot = name.lastIndexOf('.');
        long slot = Long.parseLong(name.substring(dot + 1));
        String service = context.get("/services/", name.substring(0, dot)).str("ID");
        String node = context.get("/nodes/", context.node(context.args.positional.get(1)))
                .str("ID");
        List<String> before = tasks(context, service, slot).stream().map(task -> task.str("ID"))
                .toList();
        context.post("/services/" + service + "/move?slot=" + slot + "&node=" + node, Json.obj());
        context.print(name + "\n");
        context.environment.onInterrupt("Operation continuing in background.\n");
        while (!context.args.isSet("detach")
                && !hasArrived(tasks(context, service, slot), before, node)) {
            context.environment.pause(POLL_MS);
        }
    }

    private static List<Json.Obj> tasks(CommandContext context, String service, long slot)
            throws CommandException {
        return context.list("/tasks?" + CommandContext.filters(List.of("service=" + service)))
                .stream().filter(task -> task.num("Slot") == slot).toList();
    }

    /// Returns whether the slot runs on the node, or is not to run at all. Fails with the error of
    /// a task that is not among those `before` the move.
    private static boolean hasArrived(List<Json.Obj> tasks, List<String> before, String node)
            throws CommandException {
        boolean arrived = true;
        for (Json.Obj task : tasks) {
            Json.Obj status = task.obj("Status");
            if (!before.contains(task.str("ID")) && !status.str("Err").isEmpty()
                    && status.str("State").matches("pending|failed|rejected")) {
                throw CommandException.of("the slot has its new home, but does not run there: "
                        + status.str("Err"));
            }
            arrived &= task.str("DesiredState").matches("shutdown|remove")
                    || status.str("State").equals("complete")
                    || status.str("State").equals("running") && task.str("NodeID").equals(node);
        }
        return arrived;
    }

    /// Returns a line for each slot that a drain of the node takes from its data. An unknown
    /// node is reported by the update.
    static String drainWarnings(CommandContext context, String node) throws CommandException {
        TreeSet<String> lines = new TreeSet<>();
        try {
            String id = context.get("/nodes/", node).str("ID");
            for (Json.Obj slot : context.list("/nodes/" + id + "/slots")) {
                lines.add("WARNING: " + slot.str("Name") + (slot.bool("Pinned")
                        ? " is pinned to " + slot.str("Data") + ", and stops until it is active.\n"
                        : " leaves its data on " + slot.str("Data") + ". To return, make the node "
                        + "active and run `swarm service move " + slot.str("Name") + " " + node
                        + "`.\n"));
            }
        } catch (CommandException refused) {
            if (refused.answered != NOT_FOUND) {
                throw refused;
            }
        }
        return String.join("", lines);
    }
}

package swarm.cli.status;

import static swarm.cli.command.Flag.flag;
import static swarm.cli.command.ValueType.STRING;
import static swarm.cli.command.ValueType.SWITCH;

import java.util.List;
import java.util.stream.Stream;
import swarm.cli.command.Args;
import swarm.cli.command.CommandContext;
import swarm.cli.command.CommandException;
import swarm.cli.command.Environment;
import swarm.cli.command.Flag;
import swarm.cli.command.Text;
import swarm.core.model.Problem;
import swarm.core.replies.ServiceSummary;
import swarm.json.Json;

/// `swarm status`: the nodes, the services and what is wrong, on one screen.
///
/// `--watch` shows the screen again whenever it differs. It polls, because the event stream has no
/// changes of tasks on other nodes. The pause between two polls grows with the time that the daemon
/// takes, so that a large swarm is not kept busy.
public final class StatusCommand {
    public static final List<Flag> FLAGS = List.of(
            flag("check", SWITCH, "Exit with 1 if there is a problem"),
            flag("format", STRING, "\"json\" prints all of it on one line"),
            flag('w', "watch", SWITCH, "Show it again after each change"));
    private static final long POLL_MS = 1_000;
    /// The pause is at least this many times as long as the poll.
    private static final long PAUSES_PER_POLL = 5;
    private static final int SERVER_ERROR = 500;
    /// Move the cursor to the top left corner, and clear everything after it.
    private static final String CLEAR = "\u001b[H\u001b[J";

    private StatusCommand() {
    }

    public static void run(CommandContext context) throws CommandException {
        Environment environment = context.environment;
        int height = environment.terminal() ? environment.rows() : 0;
        int rows = height > 0 ? height : Integer.MAX_VALUE;
        context.omitMarks();
        Args args = context.args;
        if (args.has("format") && !args.text("format").equals("json")) {
            throw args.command.usageError("status has no format \"" + args.text("format")
                    + "\"; use json");
        }
        if (args.isSet("check") && args.isSet("watch")) {
            throw args.command.usageError("--check and --watch exclude each other");
        }
        SwarmState state = read(context);
        if (args.isSet("watch")) {
            watch(context, text(args, state, rows), rows);
            return;
        }
        context.print(text(args, state, rows));
        if (args.isSet("check")
                && !new StatusProblems(state).find(false).stream().allMatch(Problem::advice)) {
            throw CommandException.silent(1);
        }
    }

    private static String text(Args args, SwarmState state, int rows) throws CommandException {
        return args.has("format") ? StatusJson.of(state).text() + "\n"
                : StatusScreen.of(state, rows);
    }

    private static void watch(CommandContext context, String first, int rows) {
        Environment environment = context.environment;
        boolean json = context.args.has("format");
        String screen = first;
        environment.onInterrupt("");
        String shown = "";
        long tookMs = 0;
        while (true) {
            if (!screen.equals(shown)) {
                context.print(json ? screen : environment.terminal() ? CLEAR + screen
                        : (shown.isEmpty() ? "" : "\n") + screen);
                shown = screen;
            }
            environment.pause(Math.max(POLL_MS, tookMs * PAUSES_PER_POLL));
            long start = environment.now().toEpochMilli();
            try {
                screen = text(context.args, read(context), rows);
            } catch (CommandException problem) {
                String why = environment.hints().spell(problem.getMessage());
                screen = (json ? Json.obj().with("Error", why).text() : Text.printable(why)) + "\n";
            }
            tookMs = environment.now().toEpochMilli() - start;
        }
    }

    /// Asks the daemon. Without a leader, shows the copy of the manager that answers.
    private static SwarmState read(CommandContext context) throws CommandException {
        Json.Obj info = context.get("/info");
        try {
            return lists(context, info, ReportedProblems.ofInfo(info));
        } catch (CommandException refused) {
            if (refused.answered < SERVER_ERROR) {
                throw refused;
            }
            info = context.get("/info");
            return lists(context, info, withRefusal(ReportedProblems.ofInfo(info), refused.error));
        }
    }

    /// Returns the problems with the refusal of a read as the reason why no leader answers, unless
    /// they have such a reason.
    private static List<Problem> withRefusal(List<Problem> problems, String refusal) {
        return Problem.Kind.NO_LEADER.isIn(problems) ? problems : Stream.concat(problems.stream(),
                Stream.of(Problem.Kind.NO_LEADER.of(refusal))).toList();
    }

    /// Returns why this node cannot show the swarm. If it has a problem, the daemon explains it.
    private static String whyNot(Json.Obj swarm) {
        return switch (swarm.str("LocalNodeState")) {
            case "inactive" -> "this node is not in a swarm; run `swarm init` to start one, or "
                    + "`swarm join` to join one";
            case "locked" -> "this manager is locked; run `swarm unlock`";
            case "pending" -> "this node is entering or leaving a swarm; wait for that command";
            default -> swarm.str("Error");
        };
    }

    /// A node that is no manager, or has just stopped being one, has no lists.
    private static SwarmState lists(CommandContext context, Json.Obj info, List<Problem> problems)
            throws CommandException {
        Json.Obj swarm = info.obj("Swarm");
        if (!swarm.bool("ControlAvailable")) {
            if (swarm.str("NodeID").isEmpty()) {
                throw CommandException.of("cannot show the status: " + whyNot(swarm));
            }
            return new SwarmState(info, ReportedProblems.ofInfo(info), List.of(), List.of(),
                    context.environment.now(), context.environment.hints());
        }
        boolean stale = Problem.Kind.NO_LEADER.isIn(problems);
        List<Json.Obj> nodes = context.list("/nodes" + (stale ? "?stale=1" : ""));
        List<ServiceSummary> items =
                context.list(ServiceSummary.class, "/tasks?summary=1" + (stale ? "&stale=1" : ""));
        return new SwarmState(info, problems, nodes, items, context.environment.now(),
                context.environment.hints());
    }
}

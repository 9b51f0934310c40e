package swarm.core.api;

import java.util.List;
import java.util.Locale;
import swarm.core.model.NodeId;
import swarm.core.model.Problem;

/// Docker's messages that are used in more than one place.
public final class Messages {
    /// On a node that is not in a swarm.
    public static final String NOT_A_MANAGER = "This node is not a swarm manager. Use \"docker "
            + "swarm init\" or \"docker swarm join\" to connect this node to swarm and try again.";
    /// On a worker.
    public static final String WORKER = "This node is not a swarm manager. Worker nodes can't be "
            + "used to view or modify cluster state. Please run this command on a manager node "
            + "or promote the current node to a manager.";
    /// For `leave` on a node that is not in a swarm.
    public static final String NOT_IN_A_SWARM = "This node is not part of a swarm";
    /// For `init` and `join` on a node that is in a swarm.
    public static final String ALREADY_IN_A_SWARM = "This node is already part of a swarm. Use "
            + "\"docker swarm leave\" to leave this swarm and join another one.";
    /// On a manager that waits for its unlock key.
    public static final String LOCKED = "Swarm is encrypted and needs to be unlocked before it can "
            + "be used. Please use \"docker swarm unlock\" to unlock it.";
    /// For `leave` without force on a locked manager.
    public static final String LEAVING_LOCKED = "Swarm is encrypted and locked. Please unlock it "
            + "first or use `--force` to ignore this message.";
    /// For `leave` without force on the last manager.
    public static final String LAST_MANAGER = "You are attempting to leave the swarm on a node "
            + "that is participating as a manager. Removing the last manager erases all current "
            + "state of the swarm. Use `--force` to ignore this message. ";

    /// For a join that takes longer than a client waits.
    public static final String JOIN_GOES_ON = "Timeout was reached before node joined. The attempt "
            + "to join the swarm will continue in the background. Use the \"docker info\" command "
            + "to see the current swarm status of your node.";

    /// For a join token that was never valid in this swarm, or no longer is.
    public static final String INVALID_TOKEN = GrpcCode.INVALID_ARGUMENT.text(
            "A valid join token is necessary to join this cluster");

    /// There is no leader, or this manager does not know it.
    public static final String NO_LEADER = "The swarm does not have a leader. It's possible that "
            + "too few managers are online. Make sure more than half of the managers are online.";

    /// The answer to `--force-new-cluster` in a cluster that works. The other managers would keep
    /// it.
    public static final String HAS_QUORUM = "cannot begin a new cluster: this one has a leader and "
            + "a majority of its managers; to go on with fewer, use `node demote` and `node rm`";

    /// The answer to every request of a manager whose committed log conflicts with the leader's.
    public static final Problem DIVERGED = Problem.Kind.SPLIT.of("this manager has stopped: it "
            + "has committed changes that the leader lacks, because the disks of other managers "
            + "were set back.").withRemedy("To go on with these changes, run "
            + "`swarm init --force-new-cluster` here. To give them up, run `swarm leave --force` "
            + "here, then join again.");

    private Messages() { }

    /// What to do if the quorum is lost for good.
    private static final String ALONE = "if they are lost for good, run "
            + "`swarm init --force-new-cluster` here: the swarm goes on with this manager alone";

    /// There is no quorum. `missing` names the managers that are down;
    /// `managers` is the number of all.
    public static Problem noQuorum(List<String> missing, int managers, boolean autolock) {
        int needed = managers / 2 + 1;
        int here = managers - missing.size();
        return Problem.Kind.NO_LEADER.of(NO_LEADER + " Missing: " + String.join("; ", missing)
                + ". " + needed + " of " + managers + " managers are needed, " + here
                + (here == 1 ? " is" : " are") + " online.").withRemedy("Restart the daemon on at "
                + "least " + (needed - here) + " of the missing managers"
                + (autolock ? ", and run ``swarm unlock`` there; " : "; ") + ALONE + ".");
    }

    /// This manager has no quorum, although the `running` ones receive its messages. They may well
    /// have a leader. They reply on links of their own, to `addr`.
    public static Problem noReplies(List<String> running, String addr) {
        return Problem.Kind.NO_LEADER.of(NO_LEADER + " This manager reaches "
                + String.join(", ", running) + ", but gets no reply.").withRemedy("Check that the "
                + "other managers can connect to this one at " + addr + "/tcp, and run "
                + "``swarm status`` there.");
    }

    /// The answer of a manager whose swarm goes on in another epoch, to every request. `why` is the
    /// cause.
    public static Problem superseded(String why, NodeId self) {
        return Problem.Kind.SPLIT.of(why + ", so this node is no longer a manager.")
                .withRemedy("Run ``swarm node promote " + self + "`` on a manager. To keep it as a "
                        + "worker, run `swarm leave --force` here, and join again.");
    }

    /// Warns that an even number of managers tolerates no more losses than one manager less.
    /// Empty for an odd number.
    static List<Problem> evenManagers(int managers) {
        if (managers == 0 || managers % 2 == 1) {
            return List.of();
        }
        int lost = (managers - 1) / 2;
        String failures = switch (lost) {
            case 0 -> "no failure";
            case 1 -> "1 failure";
            default -> lost + " failures";
        };
        return List.of(Problem.Kind.EVEN_MANAGERS.of(managers + " managers tolerate " + failures
                + ", the same as " + (managers - 1) + "."));
    }

    /// For `leave` without force on one of `managers` managers, if `reachable` answer.
    public static String leavingManager(int managers, long reachable) {
        if (managers <= 1) {
            return LAST_MANAGER;
        }
        return "You are attempting to leave the swarm on a node that is participating as a "
                + "manager, one of " + managers + ". " + afterLeaving(managers - 1, reachable)
                + ". Use `--force` to ignore this message.";
    }

    private static String afterLeaving(int others, long reachable) {
        if (reachable <= others / 2) {
            boolean hasQuorum = 2 * (reachable + 1) > others + 1;
            return "Of the others only " + reachable + (reachable == 1 ? " is" : " are")
                    + " reachable: without a Raft quorum your swarm will be inaccessible. "
                    + "Start the daemons of the others first; "
                    + (hasQuorum ? "if they are lost for good, demote them" : ALONE);
        }
        return "The swarm goes on with " + switch (others) {
            case 1 -> "one manager";
            case 2 -> "2 managers, neither of which may then be lost";
            default -> others + " managers";
        };
    }

    /// Returns a constant as Docker writes it.
    static String lowerCase(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    /// The error for a feature that this version does not support. It names the feature.
    public static ApiResponse notCarried(String what) {
        return ApiResponse.error(501, what + " is not supported by this version of swarm");
    }

    /// The error for a name that another network has.
    public static ApiResponse networkExists(String name) {
        return ApiResponse.error(409, "network with name " + name + " already exists");
    }

    /// The error for an object that does not exist.
    public static ApiResponse notFound(String kind, String id) {
        return ApiResponse.error(404, kind + " " + id + " not found");
    }
}

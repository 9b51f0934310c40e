package swarm.io.transport;

import java.util.Optional;
import swarm.core.api.ApiResponse;
import swarm.core.api.Messages;
import swarm.core.manager.ManagerOutput;
import swarm.core.manager.WriteAnswers;
import swarm.core.protocol.RpcReply;

/// A client's request that this node's manager performs itself or passes on to the leader, also if
/// the leader changes in the meantime. This class turns the managers' replies into those that a
/// `LeaderSearch` takes, and its result into the client's response.
///
/// All attempts of a write have the same id, so it is performed only once. It is reported as
/// refused only if no manager can still perform it. Once it was sent to a manager that has not
/// replied, the client gets the result from that manager or another one, or "outcome unknown".
public final class ProxiedRequest {
    /// The status with which a leader refuses a node that is not a manager.
    public static final int FORBIDDEN = 403;

    private final String id;
    private final boolean write;
    /// Whether a write was sent to a manager that has not replied.
    private boolean doubtful;
    /// The error if the time runs out: why the leader has last put the request off, if it has.
    private String obstacle = Messages.NO_LEADER;

    public ProxiedRequest(String id, boolean write) {
        this.id = id;
        this.write = write;
    }

    /// Returns the id for the next attempt.
    public String id() {
        return id;
    }

    /// Converts the reply of this node's own manager. If it has found no leader, the search ends.
    public RpcReply fromOwn(ManagerOutput.Reply reply) {
        return switch (reply) {
            case ManagerOutput.Answer answer -> result(answer.answer());
            case ManagerOutput.NoLeader none -> refusal(none.answer());
            case ManagerOutput.NotLeader notLeader -> new RpcReply.NotLeader(notLeader.addr());
            case ManagerOutput.ReadView _, ManagerOutput.RaftView _ ->
                throw new IllegalStateException("a view is no answer");
        };
    }

    /// Converts the outcome of an attempt at another manager. Unless that manager leads, the own
    /// one is asked again. If this node is no longer a manager, the leader refuses to tell it the
    /// outcome of an earlier attempt.
    public RpcReply fromOther(RpcOutcome outcome) {
        doubtful |= write && outcome instanceof RpcOutcome.Unanswered;
        if (outcome instanceof RpcOutcome.Replied(RpcReply.Result result)) {
            return result.response().status() == FORBIDDEN ? refusal(result.response())
                    : result(result.response());
        }
        return new RpcReply.NotLeader("");
    }

    private RpcReply result(ApiResponse answer) {
        if (answer.status() == ApiResponse.NOT_YET) {
            obstacle = answer.message();
        }
        return new RpcReply.Result(answer);
    }

    private RpcReply refusal(ApiResponse why) {
        return new RpcReply.Result(doubtful ? WriteAnswers.outcomeUnknown(why.message()) : why);
    }

    /// Returns the response to the client, from the result of the search; empty after a timeout.
    public ApiResponse response(Optional<RpcReply> result) {
        if (result.isPresent() && result.get() instanceof RpcReply.Result(ApiResponse response)) {
            return response;
        }
        return doubtful ? WriteAnswers.outcomeUnknown("") : ApiResponse.error(503, obstacle);
    }
}

package swarm.core.manager;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import swarm.core.api.ApiResponse;
import swarm.core.model.Phrases;
import swarm.core.raft.RaftOutput;
import swarm.core.store.Outcome;

/// The answers to clients' writes. The log stores them as text: status, a space, the body. Answers
/// without an entry in the log are created here too.
public final class WriteAnswers {
    /// The answer to a write that was proposed, but neither committed nor lost within its time.
    private static final String OUTCOME_UNKNOWN = "the outcome of this request is unknown: it was "
            + "not confirmed within " + Manager.REQUEST_MS / 1000 + " seconds; look at the current "
            + "state before you try again";

    private WriteAnswers() { }

    /// Returns the refusal of a write that is larger than a client's write may be.
    static Optional<ApiResponse> tooLarge(EncodedCommand write) {
        return write.bytes().length <= EncodedCommand.CLIENT_BYTES_MAX ? Optional.empty()
                : Optional.of(ApiResponse.error(413, "the request is too large: what it writes "
                        + "must not be more than " + EncodedCommand.CLIENT_BYTES_MAX + " bytes"));
    }

    /// Returns the answer to a write that may have been applied or may still be. Adds the current
    /// `problem`, if one is known.
    public static ApiResponse outcomeUnknown(String problem) {
        return ApiResponse.error(503,
                problem.isEmpty() ? OUTCOME_UNKNOWN : OUTCOME_UNKNOWN + ". " + problem);
    }

    /// Returns the answer to a leadership transfer that failed.
    static ApiResponse notHandedOver(RaftOutput.Refusal reason) {
        return switch (reason) {
            case RaftOutput.NotLeader _ -> ApiResponse.empty(200);
            case RaftOutput.Busy(String why) -> notHandedOver(why);
            case RaftOutput.Invalid(String why) -> notHandedOver(why);
        };
    }

    private static ApiResponse notHandedOver(String why) {
        return ApiResponse.error(503, "the leadership could not be handed over: " + why);
    }

    /// Returns the text of an answer that is stored in the log.
    static String text(ApiResponse answer) {
        return answer.status() + " " + new String(answer.body(), StandardCharsets.UTF_8);
    }

    /// Returns the answer to a write that was applied.
    static ApiResponse of(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Done done -> parse(done.answer());
            case Outcome.Refused refused -> ApiResponse.error(500,
                    "rpc error: code = Unknown desc = " + Phrases.OUT_OF_SEQUENCE + " ("
                    + refused.what() + ")");
        };
    }

    private static ApiResponse parse(String text) {
        int space = text.indexOf(' ');
        int status = Integer.parseInt(text.substring(0, space));
        String body = text.substring(space + 1).stripTrailing();
        return body.isEmpty() ? ApiResponse.empty(status) : ApiResponse.text(status, body);
    }
}

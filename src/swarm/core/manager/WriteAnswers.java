package swarm.core.manager;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import swarm.core.api.ApiResponse;
import swarm.core.model.Phrases;
import swarm.core.model.Service;
import swarm.core.model.ServiceSpec;
import swarm.core.raft.RaftOutput;
import swarm.core.store.Change;
import swarm.core.store.Outcome;
import swarm.json.JsonView;
import swarm.json.RecordCodec;

/// The answers to clients' writes. The log stores them as text: status, a space, the body. Answers
/// without an entry in the log are created here too.
public final class WriteAnswers {
    /// The answer to a write that was proposed, but neither committed nor lost within its time.
    private static final String OUTCOME_UNKNOWN = "the outcome of this request is unknown: it was "
            + "not confirmed in time; look at the current state before you try again";

    private WriteAnswers() { }

    /// Returns the refusal of a write that is larger than a client's write may be, or whose
    /// service would be at its next update.
    static Optional<ApiResponse> tooLarge(EncodedCommand write) {
        int bytes = write.bytes().length;
        int limit = EncodedCommand.CLIENT_BYTES_MAX;
        if (bytes <= limit / 2 || bytes <= limit && bytes + growth(write) <= limit) {
            return Optional.empty();
        }
        return Optional.of(ApiResponse.error(413, "the request is too large: what it writes must "
                + "not be more than " + limit + " bytes, and a service's spec counts twice; "
                + "make it smaller"));
    }

    /// Returns the bytes that a write's services gain when their specs are the previous ones too.
    private static int growth(EncodedCommand write) {
        int bytes = 0;
        for (Change change : write.command().transactions().getFirst().changes()) {
            bytes += switch (change) {
                case Change.Create(Service service) -> bytes(service.spec());
                case Change.Update(Service service) -> bytes(service.spec())
                        - service.previousSpec().map(WriteAnswers::bytes).orElse(0);
                case Change _ -> 0;
            };
        }
        return bytes;
    }

    private static int bytes(ServiceSpec spec) {
        return RecordCodec.toBytes(spec, JsonView.LOG).length;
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

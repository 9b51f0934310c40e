package swarm.core.api;

import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;
import java.util.stream.Stream;
import swarm.json.Content;
import swarm.json.Json;
import swarm.json.JsonException;
import swarm.json.JsonName;
import swarm.json.JsonView;
import swarm.json.RecordCodec;

/// An HTTP response: a status, a body with its type, and `stale`, which tells the client how old
/// the state behind it may be. `stale` is empty if the state is current.
public record ApiResponse(int status, String contentType, @JsonName("Body") Content content,
        String stale) {
    /// The status of a leader that must be asked again, because an earlier change is in progress.
    public static final int NOT_YET = 202;
    /// The header that carries `stale`.
    public static final String STALE_HEADER = "Swarm-Stale";
    /// The header that warns of a problem of the node that answers.
    public static final String WARNING_HEADER = "Swarm-Warning";
    private static final String JSON = "application/json";

    public ApiResponse(int status, String contentType, byte[] body, String stale) {
        this(status, contentType, new Content.Whole(body), stale);
    }

    /// Returns the whole body. A list is made by this call, so its sender uses `content` instead.
    public byte[] body() {
        return content.bytes();
    }

    /// Returns the same response with another body.
    public ApiResponse with(Content body) {
        return new ApiResponse(status, contentType, body, stale);
    }

    /// A response with a JSON body.
    public static ApiResponse json(int status, Json body) {
        return text(status, body.text());
    }

    /// A successful response with a record as its body.
    public static ApiResponse ok(Record body) {
        return json(200, RecordCodec.toJson(body, JsonView.API));
    }

    /// A response whose body is JSON text already.
    public static ApiResponse text(int status, String json) {
        return new ApiResponse(status, JSON, (json + "\n").getBytes(StandardCharsets.UTF_8), "");
    }

    /// A response with a list of objects, which are made while it is sent.
    static ApiResponse list(Supplier<Stream<? extends Json>> objects) {
        return new ApiResponse(200, JSON, new JsonList(objects), "");
    }

    static ApiResponse records(Supplier<Stream<? extends Record>> items) {
        return list(() -> items.get().map(item -> RecordCodec.toJson(item, JsonView.API)));
    }

    /// An error in Docker's form: an object with one message.
    public static ApiResponse error(int status, String message) {
        return json(status, Json.obj().with("message", new Json.Str(message)));
    }

    /// Returns an error's message; the whole body if it is not JSON.
    public String message() {
        try {
            return Json.parse(body()).asObj().str("message");
        } catch (JsonException noError) {
            return new String(body(), StandardCharsets.UTF_8);
        }
    }

    /// Returns the same response, marked as made from a state that may be old.
    public ApiResponse marked(String staleness) {
        return new ApiResponse(status, contentType, content, staleness);
    }

    /// A response without a body.
    public static ApiResponse empty(int status) {
        return new ApiResponse(status, JSON, new byte[0], "");
    }
}

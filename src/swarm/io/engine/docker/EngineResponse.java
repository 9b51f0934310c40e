package swarm.io.engine.docker;

import java.io.IOException;
import java.util.stream.IntStream;
import swarm.core.engine.EngineAnswer;
import swarm.http.ClientResponse;
import swarm.http.Headers;
import swarm.json.Json;
import swarm.json.JsonException;

/// A complete response of the engine, and the meaning of its errors.
record EngineResponse(int status, Headers headers, byte[] body) {
    /// Maximum size of a response. A list has all labels of all containers, which are no larger
    /// than the assignments of a node.
    private static final int BODY_BYTES_MAX = 64 << 20;

    static EngineResponse by(ClientResponse call) throws IOException {
        try (call) {
            return new EngineResponse(call.status(), call.response().headers(),
                    call.body().readAll(BODY_BYTES_MAX));
        }
    }

    Json json() throws IOException {
        try {
            return Json.parse(body);
        } catch (JsonException e) {
            throw new IOException("its answer cannot be read: " + e.getMessage(), e);
        }
    }

    /// Returns the result of a query; JSON's null, which reads as empty, if the query has failed.
    Json found() throws IOException {
        return status == 200 ? json() : Json.NULL;
    }

    /// Returns the response as an object. It must have this text field; otherwise something else
    /// than an engine has responded.
    Json.Obj object(String key) throws IOException {
        Json.Obj object = json().asObj();
        if (object.str(key).isEmpty()) {
            throw new IOException("its answer has no " + key);
        }
        return object;
    }

    /// Returns the engine's error message in one line.
    String message() {
        try {
            String message = json().asObj().str("message");
            return message.isEmpty() ? "status " + status : message.replace('\n', ' ');
        } catch (IOException notJson) {
            return "status " + status;
        }
    }

    /// Returns the result of a failed query. It is final only if the engine's status
    /// concerns the container itself.
    EngineAnswer asQueryFailure() {
        return failed(EngineAnswer.Cause.UNAVAILABLE);
    }

    /// Returns the result of a refused create, start or stop. Engines mostly use status 500 if a
    /// container cannot be created or started (no such program, a port in use), and repeating
    /// the call would not help.
    EngineAnswer asRefusal() {
        return failed(EngineAnswer.Cause.REFUSED);
    }

    /// Returns this response.
    ///
    /// @throws IOException with the engine's message if it has another status
    EngineResponse expect(int... statuses) throws IOException {
        if (IntStream.of(statuses).noneMatch(expected -> expected == status)) {
            throw isUnavailable() ? new IOException(message()) : new EngineRefusal(message());
        }
        return this;
    }

    /// A proxy answers so for an engine that is away.
    private boolean isUnavailable() {
        return status >= 502 && status <= 504;
    }

    private EngineAnswer failed(EngineAnswer.Cause otherwise) {
        return new EngineAnswer.Failed(switch (status) {
            case 400 -> EngineAnswer.Cause.REFUSED;
            case 404 -> EngineAnswer.Cause.NOT_FOUND;
            case 409 -> EngineAnswer.Cause.CONFLICT;
            default -> isUnavailable() ? EngineAnswer.Cause.UNAVAILABLE : otherwise;
        }, message());
    }
}

package swarm.core.api;

import static swarm.core.api.ApiException.refuseIf;
import static swarm.core.api.ApiException.unsupportedIf;

import swarm.core.model.Version;
import swarm.json.Json;
import swarm.json.JsonException;
import swarm.json.JsonView;
import swarm.json.RecordCodec;

/// Parses a request's body as a record, or refuses it. A field of Docker's that is not supported is
/// refused with its path, never dropped. A field that Docker does not know either is ignored.
/// Content-Type is ignored too: `curl -d` always sends a form type.
///
/// Departs: Docker reports unknown keywords only after it has checked that it is a manager.
final class RequestBody {
    /// A long can always hold 18 digits.
    private static final String NUMBER = "[0-9]{1,18}";

    private RequestBody() { }

    static <T> T read(ApiRequest request, Class<T> type) throws ApiException {
        try {
            return RecordCodec.fromJson(type, Json.parse(request.body()), JsonView.API);
        } catch (JsonException e) {
            unsupportedIf(e.isUnknownField(), "the field " + e.path());
            throw new ApiException(400, e.getMessage());
        }
    }

    /// Returns the version of the object from which the client has made the body of an update.
    /// `kind` names the object in the error.
    static Version version(ApiRequest request, String kind) throws ApiException {
        String text = request.value("version");
        refuseIf(!text.matches(NUMBER), 400, "invalid version \"" + text + "\" of the " + kind
                + ": expected the version number that `inspect` shows");
        return new Version(Long.parseLong(text));
    }
}

package swarm.core.api;

import java.util.function.BiFunction;
import java.util.function.Function;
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

    /// Returns the route of a request whose body is a record.
    static <T> Route read(ApiRequest request, Class<T> type, Function<T, Route> good) {
        try {
            return good.apply(RecordCodec.fromJson(type, Json.parse(request.body()),
                    JsonView.API));
        } catch (JsonException e) {
            return e.isUnknownField()
                    ? new Route.Refused(Messages.notCarried("the field " + e.path()))
                    : new Route.Refused(400, e.getMessage());
        }
    }

    /// The same for an update. The client sends the version of the object that it has changed;
    /// `kind` names the object in the error.
    static <T> Route update(String kind, ApiRequest request, Class<T> type,
            BiFunction<T, Version, Route> good) {
        String text = request.value("version");
        return read(request, type, spec -> text.matches(NUMBER)
                ? good.apply(spec, new Version(Long.parseLong(text)))
                : new Route.Refused(400, "invalid version \"" + text + "\" of the " + kind
                        + ": expected the version number that `inspect` shows"));
    }
}

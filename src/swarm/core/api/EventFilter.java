package swarm.core.api;

import static swarm.core.api.ApiException.refuseIf;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import swarm.json.Json;

/// The filter of a `GET /events` request. It selects the swarm's events by Docker's rules. The
/// node's engine applies the same filters to its own events, except `network`: it does not know the
/// ids of the swarm's networks.
///
/// Source: moby daemon/events/filter.go.
///
/// - `since`: empty means now, or the whole past if the range has an end.
/// - `until`: empty means that the stream ends when the client closes it.
/// - `target`: the request for the engine, without times.
public record EventFilter(Filters filters, Optional<Instant> since, Optional<Instant> until,
        String target) {
    /// Seconds since 1970 with an optional fraction. Longer numbers are not accepted as a time.
    private static final String TIME = "[0-9]{1,12}(\\.[0-9]{1,9})?";
    private static final List<String> TYPES = List.of("config", "node", "secret", "service");
    /// Filters that name an object. Docker applies each of them to events of every type:
    /// `container=web` also selects the events of the service `web`.
    private static final List<String> NAMES = List.of("config", "container", "daemon", "network",
            "node", "plugin", "secret", "service", "volume");

    static Route route(ApiRequest request) throws ApiException {
        request.checkTimes(TIME, 400);
        Filters filters = Filters.parse(request);
        String all = request.value("filters");
        String forEngine = filters.of("network").isEmpty() ? all
                : Json.parseOrNull(all.getBytes(StandardCharsets.UTF_8)).asObj().without("network")
                        .text();
        EventFilter query = new EventFilter(filters, time(request.value("since")),
                time(request.value("until")), request.path() + "?filters="
                        + URLEncoder.encode(forEngine, StandardCharsets.UTF_8));
        refuseIf(query.since.orElse(Instant.MIN).isAfter(query.until.orElse(Instant.MAX)), 400,
                "`since` time (" + request.value("since") + ") cannot be after `until` time ("
                + request.value("until") + ")");
        return new Route.Events(query);
    }

    private static Optional<Instant> time(String text) {
        String[] parts = (text + ".").split("\\.", -1);
        String nanos = (parts[1] + "000000000").substring(0, 9);
        return text.isEmpty() ? Optional.empty() : Optional.of(
                Instant.ofEpochSecond(Long.parseLong(parts[0]), Long.parseLong(nanos)));
    }

    /// Whether an event is sent to the client. A past event is sent only if it is in the time range
    /// that the client asked for.
    public boolean admits(SwarmEvent event, boolean past) {
        return (!past || past() && since.filter(event.at()::isBefore).isEmpty()
                && until.filter(event.at()::isAfter).isEmpty()) && admits(event);
    }

    private boolean admits(SwarmEvent event) {
        String name = event.attributes().get("name");
        return filters.has("type", event.type()) && filters.has("scope", "swarm")
                && filters.has("event", event.action()) && filters.of("image").isEmpty()
                && filters.labelled("label", event.attributes())
                && NAMES.stream().allMatch(filter -> filters.prefixed(filter, event.id())
                        || filters.prefixed(filter, name));
    }

    /// Whether an event that the engine has selected is sent to the client.
    public boolean admits(Json.Obj event) {
        Json.Obj actor = event.obj("Actor");
        return filters.prefixed("network", actor.str("ID"))
                || filters.prefixed("network", actor.obj("Attributes").str("name"));
    }

    /// Whether the client asks for past events.
    public boolean past() {
        return since.isPresent() || until.isPresent();
    }

    /// Whether the engine can have matching events. It is not in a swarm of its own, so it has no
    /// events of the swarm's types.
    public boolean engineToo() {
        return filters.has("scope", "local")
                && (filters.of("type").isEmpty() || !TYPES.containsAll(filters.of("type")));
    }

    /// Returns the request target for the engine's events between two times.
    public String target(Optional<Instant> since, Optional<Instant> until) {
        return target + since.map(time -> "&since=" + text(time)).orElse("")
                + until.map(time -> "&until=" + text(time)).orElse("");
    }

    private static String text(Instant time) {
        return time.getEpochSecond() + "."
                + Integer.toString(1_000_000_000 + time.getNano()).substring(1);
    }
}

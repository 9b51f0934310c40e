package swarm.core.api;

import static swarm.core.api.ApiException.refuseIf;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import swarm.core.model.Network;
import swarm.core.orchestrator.Rollback;
import swarm.core.store.Change;
import swarm.core.store.Moment;
import swarm.core.store.View;
import swarm.json.Json;

/// `POST /networks/prune`: removes the networks that nobody uses. As a write it removes those of
/// the swarm; [#ofEngine] chooses among those that only the client's node has. (moby
/// daemon/prune.go)
public record NetworkPrune(Filters filters) implements WriteOperation {
    /// The filters of the list that [#ofEngine] takes.
    public static final Json.Obj UNUSED = Json.obj().with("dangling", Json.arr(List.of("true")))
            .with("type", Json.arr(List.of("custom")));
    private static final List<String> FILTERS = List.of("label", "label!", "until");

    static Route route(ApiRequest request) throws ApiException {
        Filters filters = Filters.parse(request);
        filters.checkNames(FILTERS);
        for (String until : filters.of("until")) {
            refuseIf(before(until, Instant.EPOCH).isEmpty(), 400, "invalid filter until \"" + until
                    + "\": expected a duration such as 24h, or a time such as "
                    + "2026-11-22T20:34:00Z");
        }
        return new Route.Write(new NetworkPrune(filters));
    }

    @Override public WriteResult decide(View latestView, Moment moment) {
        List<Network> unused = latestView.networks().stream()
                .filter(network -> NetworkApi.user(network, latestView).isEmpty() && selects(
                        network.spec().labels(), network.createdAt(), moment.wallClock()))
                .filter(network -> !Rollback.mayNeed(network, latestView, moment))
                .toList();
        return new WriteResult.Propose(unused.stream().<Change>map(Change.Delete::of).toList(),
                report(unused.stream().map(Network::name).toList()));
    }

    /// Returns the time that `until` stands for: a time before `now`, or a point in time.
    private static Optional<Instant> before(String until, Instant now) {
        try {
            if (until.matches("\\d{1,12}")) {
                return Optional.of(Instant.ofEpochSecond(Long.parseLong(until)));
            }
            if (until.contains("T")) {
                return Optional.of(OffsetDateTime.parse(until).toInstant());
            }
            return Optional.of(now.minus(Duration.parse("PT" + until.toUpperCase(Locale.ROOT))));
        } catch (DateTimeException | ArithmeticException malformed) {
            return Optional.empty();
        }
    }

    private boolean selects(SortedMap<String, String> labels, Instant created, Instant now) {
        return filters.labelled("label", labels)
                && (filters.of("label!").isEmpty() || !filters.labelled("label!", labels))
                && filters.of("until").stream().allMatch(until ->
                        !created.isAfter(before(until, now).orElseThrow()));
    }

    /// Returns which of an engine's unused networks to remove. The bridges of the swarm's networks
    /// stay: a container that was not started yet may need them. So do networks with only a
    /// configuration, on which no container ever is.
    public List<Json.Obj> ofEngine(ApiResponse unused, Instant now) {
        return EngineNetworks.own(unused).filter(network -> !network.bool("ConfigOnly"))
                .filter(network -> selects(network.textsByKey("Labels"),
                        OffsetDateTime.parse(network.str("Created")).toInstant(), now)).toList();
    }

    /// The answer with the names of the removed networks.
    public static ApiResponse report(List<String> names) {
        return ApiResponse.json(200, Json.obj().with("NetworksDeleted",
                names.isEmpty() ? Json.NULL : Json.arr(names)));
    }

    /// Returns the names in such an answer; none if it is an error.
    public static List<String> removed(ApiResponse answer) {
        return Json.parseOrNull(answer.body()).asObj().texts("NetworksDeleted");
    }
}

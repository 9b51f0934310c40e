package swarm.node.gateway;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import swarm.core.api.ApiRequest;
import swarm.core.api.ApiResponse;
import swarm.core.api.EngineNetworks;
import swarm.http.Request;
import swarm.io.engine.docker.IdLabels;
import swarm.json.Json;

/// `GET /containers/json` with filters that an engine in no swarm cannot apply. It takes no
/// container for a task, so `is-task` is applied here, by the labels that tasks have. In `network`
/// it does not know the ids of the swarm's networks, so their names are added.
record ContainerList(EngineGateway engine) {
    private static final String TASK = "is-task";
    private static final String NETWORK = "network";

    ApiResponse answer(ApiRequest request, Request original) throws IOException {
        Json.Obj filters = Json.parseOrNull(request.value("filters")
                .getBytes(StandardCharsets.UTF_8)).asObj();
        List<String> tasks = values(filters, TASK);
        boolean wanted = tasks.contains("true") || tasks.contains("1");
        boolean byTask = wanted != (tasks.contains("false") || tasks.contains("0"));
        if (engine.docker().isEmpty() || filters.isEmpty()) {
            return engine.ask(original, new byte[0]);
        }
        boolean limited = request.value("limit").matches("[1-9]\\d{0,8}");
        ApiResponse all = engine.ask("GET", request.path()
                + "?all=" + (limited || request.flag("all")) + "&size=" + request.flag("size")
                + (byTask ? "" : "&limit=" + Request.escaped(request.value("limit")))
                + "&filters=" + Request.escaped(
                        withNames(byTask ? filters.without(TASK) : filters).text()));
        if (all.status() != 200) {
            return all;
        }
        IdLabels ids = engine.docker().orElseThrow().idLabels();
        List<Json> found = new ArrayList<>();
        for (Json container : Json.parseOrNull(engine.networkIds().translated(all.body()))
                .asArr()) {
            if (!byTask || ids.listed(container.asObj()).isTask() == wanted) {
                found.add(container);
            }
        }
        return ApiResponse.json(200, new Json.Arr(found.stream()
                .limit(limited ? Integer.parseInt(request.value("limit")) : Integer.MAX_VALUE)
                .toList()));
    }

    /// An engine takes both forms of filters, but not mixed.
    private Json.Obj withNames(Json.Obj filters) throws IOException {
        Json.Obj result = Json.obj();
        for (String filter : filters.members().keySet()) {
            Json.Obj chosen = Json.obj();
            for (String value : values(filters, filter)) {
                chosen = chosen.with(value, true);
                for (String name : filter.equals(NETWORK) && EngineNetworks.mayBeId(value)
                        ? engine.networkIds().names(value) : List.<String>of()) {
                    chosen = chosen.with(name, true);
                }
            }
            result = result.with(filter, chosen);
        }
        return result;
    }

    private static List<String> values(Json.Obj filters, String filter) {
        List<String> values = new ArrayList<>(filters.obj(filter).members().keySet());
        values.addAll(filters.texts(filter));
        return values;
    }
}

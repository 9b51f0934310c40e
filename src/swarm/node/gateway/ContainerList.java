package swarm.node.gateway;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import swarm.core.api.ApiRequest;
import swarm.core.api.ApiResponse;
import swarm.http.Request;
import swarm.io.engine.docker.IdLabels;
import swarm.json.Json;

/// `GET /containers/json` with the filter `is-task`. An engine that is in no swarm takes no
/// container for a task, so the filter is applied here, by the labels that tasks have.
record ContainerList(EngineGateway engine) {
    private static final String FILTER = "is-task";

    ApiResponse answer(ApiRequest request, Request original) throws IOException {
        Json.Obj filters = Json.parseOrNull(request.value("filters")
                .getBytes(StandardCharsets.UTF_8)).asObj();
        Json filter = filters.find(FILTER).orElse(Json.NULL);
        List<String> values = new ArrayList<>(filter.asObj().members().keySet());
        filter.asArr().forEach(value -> values.add(value.asStr()));
        if (values.size() != 1 || !List.of("true", "false").contains(values.getFirst())) {
            return engine.ask(original, new byte[0]);
        }
        boolean limited = request.value("limit").matches("[1-9]\\d{0,8}");
        ApiResponse all = engine.ask("GET", request.path()
                + "?all=" + (limited || request.flag("all")) + "&size=" + request.flag("size")
                + "&filters=" + Request.escaped(filters.without(FILTER).text()));
        if (all.status() != 200) {
            return all;
        }
        IdLabels ids = engine.docker().orElseThrow().idLabels();
        List<Json> found = new ArrayList<>();
        for (Json container : Json.parseOrNull(all.body()).asArr()) {
            if (ids.listed(container.asObj()).isTask() == values.contains("true")) {
                found.add(container);
            }
        }
        return ApiResponse.json(200, new Json.Arr(found.stream()
                .limit(limited ? Integer.parseInt(request.value("limit")) : Integer.MAX_VALUE)
                .toList()));
    }
}

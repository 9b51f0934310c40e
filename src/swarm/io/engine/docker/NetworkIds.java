package swarm.io.engine.docker;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import swarm.core.model.Network;
import swarm.http.Handler;
import swarm.http.HttpException;
import swarm.http.Request;
import swarm.http.ReverseProxy;
import swarm.json.Json;
import swarm.runtime.Cache;

/// Translates between the id of a network of the swarm and the id that the engine has given to its
/// copy of that network. Clients see only the first: Docker Compose replaces a container whose
/// network has another id than the one in the list of networks.
public final class NetworkIds {
    /// More networks than one engine has.
    private static final int KNOWN_MAX = 10_000;
    /// The requests whose answers show the networks of containers.
    private static final Pattern SHOWS_CONTAINERS =
            Pattern.compile("(/v[0-9.]+)?/(containers/([^/]+/)?json|system/df)");
    /// Inside a string of JSON the quotes would have backslashes.
    private static final Pattern MEMBER = Pattern.compile("\"NetworkID\":\"([0-9a-f]{64})\"");

    private final DockerApi api;
    /// By the engine's id, which is never used again.
    private final Cache<String, Known> known = new Cache<>(KNOWN_MAX);

    /// A network of the engine: its id for clients, and its gateway if it is the bridge of an
    /// overlay network, otherwise "".
    record Known(String id, String gateway, boolean internal) { }

    NetworkIds(DockerApi api) {
        this.api = api;
    }

    /// Returns a handler that forwards requests, and translates the answers about containers.
    public Handler translating(ReverseProxy engine) {
        Handler rewriting = engine.rewriting(json -> {
            try {
                return translated(json);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        return exchange -> {
            try {
                (exchange.request().method().equals("GET")
                        && SHOWS_CONTAINERS.matcher(exchange.request().path()).matches()
                        ? rewriting : engine).handle(exchange);
            } catch (UncheckedIOException e) {
                throw new HttpException(502, api.failure(e.getCause()).message());
            }
        };
    }

    /// Returns the engine's JSON about containers with the ids for clients. All other bytes stay.
    public byte[] translated(byte[] json) throws IOException {
        Matcher member = MEMBER.matcher(new String(json, StandardCharsets.ISO_8859_1));
        StringBuilder text = new StringBuilder(json.length);
        while (member.find()) {
            member.appendReplacement(text, Matcher.quoteReplacement(
                    "\"NetworkID\":" + new Json.Str(find(member.group(1)).id()).text()));
        }
        return member.appendTail(text).toString().getBytes(StandardCharsets.ISO_8859_1);
    }

    /// Returns an event of the engine with the id and the driver that clients know.
    public Json.Obj translated(Json.Obj event) throws IOException {
        Json.Obj actor = event.obj("Actor");
        if (!event.str("Type").equals("network") || actor.str("ID").isEmpty()) {
            return event;
        }
        Known network = find(actor.str("ID"));
        Json.Obj attributes = actor.obj("Attributes");
        return event.with("Actor", actor.with("ID", network.id()).with("Attributes",
                network.gateway().isEmpty() ? attributes : attributes.with("type", "overlay")));
    }

    /// Returns the names of the copies of those networks of the swarm whose ids begin with a text.
    public List<String> names(String idPrefix) throws IOException {
        return copies(Json.obj()).stream()
                .filter(copy -> copy.obj("Labels").str(Network.LABEL).startsWith(idPrefix))
                .map(copy -> copy.str("Name")).toList();
    }

    /// Returns the engine's copies of the swarm's networks that further filters select. Their ids
    /// are kept, because the event of a removal arrives when the engine can no longer be asked.
    List<Json.Obj> copies(Json.Obj filters) throws IOException {
        List<Json.Obj> copies = api.ask("/networks?filters=" + Request.escaped(filters
                .with("label", Json.arr(List.of(Network.LABEL))).text())).found().asArr().stream()
                .map(Json::asObj).toList();
        copies.forEach(this::remember);
        return copies;
    }

    /// Returns the networks of a container that is as listed or inspected.
    List<Known> ofContainer(Json.Obj container) throws IOException {
        List<Known> networks = new ArrayList<>();
        for (var endpoint : container.obj("NetworkSettings").obj("Networks").members().entrySet()) {
            networks.add(of(endpoint));
        }
        return networks;
    }

    /// Returns the network of a member of a container's `Networks`, which has no id before the
    /// container's first start.
    Known of(Map.Entry<String, Json> endpoint) throws IOException {
        String id = endpoint.getValue().asObj().str("NetworkID");
        return find(id.isEmpty() ? endpoint.getKey() : id);
    }

    private Known find(String network) throws IOException {
        Optional<Known> cached = known.find(network);
        if (cached.isPresent()) {
            return cached.get();
        }
        EngineResponse found = api.ask("/networks/" + Request.escaped(network));
        return found.status() == 200 ? remember(found.json().asObj())
                : new Known(network, "", false);
    }

    private Known remember(Json.Obj network) {
        String label = network.obj("Labels").str(Network.LABEL);
        boolean overlay = !label.isEmpty()
                && network.obj("Options").str(Network.BRIDGE_OPTION).startsWith(Network.BRIDGE);
        String gateway = !overlay ? "" : network.obj("IPAM").arr("Config").stream().findFirst()
                .map(range -> range.asObj().str("Gateway")).orElse("");
        Known found = new Known(label.isEmpty() ? network.str("Id") : label, gateway,
                network.bool("Internal"));
        return known.put(network.str("Id"), found);
    }
}

package swarm.core.api;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// The route table: maps the method and path of a request to a [Route]. A path may begin with an
/// API version, which both this program and the engine must support. Requests that are not about
/// the swarm are passed to the engine unchanged.
public final class ApiRouter {
    /// The newest API version whose fields are supported.
    public static final String MAX_VERSION = "1.47";
    /// The oldest API version that Docker's own engines still accept.
    static final String MIN_VERSION = "1.24";

    private static final List<String> FAMILIES =
            List.of("swarm", "nodes", "services", "tasks", "secrets", "configs");
    private static final List<String> ALONE = List.of("_ping", "version", "info");
    private static final Pattern VERSION = Pattern.compile("/v[0-9.]+");

    private ApiRouter() { }

    /// Whether a request is answered here and not by the engine. Its body is not needed to decide.
    public static boolean handles(ApiRequest request) {
        List<String> parts = parts(request.path());
        boolean asks = request.method().equals("GET") || request.method().equals("HEAD");
        return !parts.isEmpty() && (FAMILIES.contains(parts.getFirst())
                || asks && parts.size() == 1 && ALONE.contains(parts.getFirst())
                || request.method().equals("GET") && parts.equals(List.of("events"))
                || ofNetworks(request));
    }

    /// Whether a request has a backup as its body.
    public static boolean restores(ApiRequest request) {
        return request.method().equals("POST")
                && parts(request.path()).equals(List.of("swarm", "restore"));
    }

    /// Whether a request may put a container that is not a task on a network of the swarm, or take
    /// it off.
    public static boolean attachesContainer(ApiRequest request) {
        List<String> parts = parts(request.path());
        return request.method().equals("POST") && (parts.equals(List.of("containers", "create"))
                || parts.size() == 3 && parts.getFirst().equals("networks")
                && List.of("connect", "disconnect").contains(parts.getLast()));
    }

    /// Whether a request lists containers by whether they are tasks, or by their networks.
    public static boolean filtersContainers(ApiRequest request) {
        String filters = request.value("filters");
        return request.method().equals("GET")
                && (filters.contains("\"is-task\"") || filters.contains("\"network\""))
                && parts(request.path()).equals(List.of("containers", "json"));
    }

    /// Returns the image whose digest a client wants to know, which it asks before it creates or
    /// updates a service; empty for other requests.
    public static Optional<String> digestOf(ApiRequest request) {
        List<String> parts = parts(request.path());
        return request.method().equals("GET") && parts.size() > 2
                && parts.getFirst().equals("distribution") && parts.getLast().equals("json")
                ? Optional.of(String.join("/", parts.subList(1, parts.size() - 1)))
                : Optional.empty();
    }

    /// Returns the service that a request updates, as the client names it; empty for others.
    public static Optional<String> updatedService(ApiRequest request) {
        List<String> parts = parts(request.path());
        return request.method().equals("POST") && parts.size() == 3
                && parts.getFirst().equals("services") && parts.getLast().equals("update")
                ? Optional.of(parts.get(1)) : Optional.empty();
    }

    /// Whether a request is about networks. Some belong to the swarm and others to the engine.
    public static boolean ofNetworks(ApiRequest request) {
        List<String> parts = parts(request.path());
        return !parts.isEmpty() && parts.getFirst().equals("networks")
                && switch (request.method()) {
            case "GET" -> parts.size() == 1 || parts.size() == 2 && !parts.getLast().isEmpty();
            case "POST" -> parts.size() == 2
                    && List.of("create", "prune").contains(parts.getLast());
            case "DELETE" -> parts.size() == 2;
            case String _ -> false;
        };
    }

    /// Returns a better error than the engine's, or empty to keep the engine's. The engine is not a
    /// swarm manager, and its error is about that when a client asks for an object that spans the
    /// swarm (a cluster volume).
    public static Optional<ApiResponse> replaceEngineError(byte[] engineError) {
        String message = new String(engineError, StandardCharsets.UTF_8);
        return message.contains("not a swarm manager") || message.contains("swarm is not active")
                ? Optional.of(Messages.notCarried("an object of the whole swarm (a cluster "
                        + "volume)")) : Optional.empty();
    }

    /// Returns the route of a request. `maxVersion` is the newest API version
    /// that the engine supports.
    public static Route route(ApiRequest request, String maxVersion) {
        String version = handles(request) ? version(request.path()) : "";
        if (!version.isEmpty() && older(maxVersion, version)) {
            return new Route.Refused(400, "client version " + version
                    + " is too new. Maximum supported API version is " + maxVersion);
        }
        if (!version.isEmpty() && older(version, MIN_VERSION)) {
            return new Route.Refused(400, "client version " + version
                    + " is too old. Minimum supported API version is " + MIN_VERSION
                    + ", please upgrade your client to a newer version");
        }
        return route(request);
    }

    /// Returns the route of a request whose API version was already checked by the manager that
    /// received it. That manager's engine may be newer than this node's.
    public static Route route(ApiRequest request) {
        if (!handles(request)) {
            return new Route.PassThrough();
        }
        List<String> parts = parts(request.path());
        try {
            return switch (parts.getFirst()) {
                case "_ping" -> new Route.Local(Route.LocalEndpoint.PING);
                case "version" -> new Route.Local(Route.LocalEndpoint.VERSION);
                case "info" -> new Route.Local(Route.LocalEndpoint.INFO);
                case "events" -> EventFilter.route(request);
                case "swarm" -> SwarmApi.route(request, shape(request, parts));
                default -> stale(request, object(request, shape(request, parts),
                        parts.get(parts.size() > 1 ? 1 : 0)));
            };
        } catch (ApiException refused) {
            return new Route.Refused(refused.answer());
        }
    }

    /// Turns a read into a stale read if the client also accepts it from a
    /// manager without a leader.
    private static Route stale(ApiRequest request, Route route) {
        return route instanceof Route.Read read && request.flag("stale")
                ? new Route.Stale(read.query()) : route;
    }

    private static Route object(ApiRequest request, String shape, String id) throws ApiException {
        SecretConfigApi files = shape.contains(" secrets")
                ? SecretConfigApi.SECRET : SecretConfigApi.CONFIG;
        return switch (shape) {
            case "GET nodes" -> NodeApi.list(request);
            case "GET nodes/*" -> NodeApi.inspect(id);
            case "GET nodes/*/slots" -> SlotApi.list(id, request.flag("all"));
            case "GET nodes/*/moves" -> SlotApi.moves(id, request);
            case "DELETE nodes/*" -> NodeApi.remove(id, request.flag("force"));
            case "POST nodes/*/update" -> NodeApi.update(id, request);
            case "GET services" -> ServiceApi.list(request);
            case "POST services/create" -> ServiceWrites.create(request);
            case "POST services/import" -> ServiceImport.route(request);
            case "GET services/*" -> ServiceApi.inspect(id, request);
            case "POST services/*/update" -> ServiceWrites.update(id, request);
            case "GET services/*/move" -> SlotApi.progress(id, request);
            case "GET services/*/missing-shares" -> SharesApi.missing(id, request);
            case "POST services/*/move" -> SlotApi.move(id, request);
            case "DELETE services/*" -> ServiceWrites.remove(id);
            case "GET services/*/logs" -> TaskApi.logs(false, id, request);
            case "GET tasks" -> TaskApi.list(request);
            case "GET tasks/*" -> TaskApi.inspect(id);
            case "GET tasks/*/logs" -> TaskApi.logs(true, id, request);
            case "GET secrets", "GET configs" -> files.list(request);
            case "POST secrets/create", "POST configs/create" -> files.create(request);
            case "GET secrets/*", "GET configs/*" -> files.inspect(id);
            case "POST secrets/*/update", "POST configs/*/update" -> files.update(id, request);
            case "DELETE secrets/*", "DELETE configs/*" -> files.remove(id);
            case "GET networks" -> new Route.Read(new NetworkList(Filters.parse(request)));
            case "POST networks/create" -> NetworkWrites.create(request);
            case "POST networks/prune" -> NetworkPrune.route(request);
            case "GET networks/*" -> NetworkApi.inspect(id);
            case "DELETE networks/*" -> NetworkApi.remove(id);
            default -> new Route.Refused(404, "page not found");
        };
    }

    /// Returns the method and the path with `*` in place of the id, as in the table.
    private static String shape(ApiRequest request, List<String> parts) {
        String method = request.method();
        boolean literal = parts.getFirst().equals("swarm")
                || method.equals("POST") && parts.size() == 2;
        List<String> shown = new ArrayList<>(parts);
        if (parts.size() > 1 && !literal) {
            shown.set(1, parts.get(1).isEmpty() ? "" : "*");
        }
        return method + " " + String.join("/", shown);
    }

    /// Returns the parts of a path after its API version.
    private static List<String> parts(String path) {
        int start = version(path).isEmpty() ? 0 : path.indexOf('/', 1);
        return start < 0 || !path.startsWith("/") ? List.of()
                : List.of(path.substring(start + 1).split("/", -1));
    }

    /// Returns `1.41` for `/v1.41/nodes`; empty if the path has no version.
    private static String version(String path) {
        int end = path.indexOf('/', 1);
        String first = end < 0 ? path : path.substring(0, end);
        return first.startsWith("/v") && VERSION.matcher(first).matches() ? first.substring(2) : "";
    }

    private static boolean older(String version, String other) {
        return number(version) < number(other);
    }

    /// Returns a version as a number to compare. It has two parts; one that is too long for a
    /// number is newer than all others.
    private static long number(String version) {
        String[] parts = (version + ".0").split("\\.");
        return version.length() > 9 ? Long.MAX_VALUE
                : Long.parseLong("0" + parts[0]) << 32 | Long.parseLong("0" + parts[1]);
    }
}

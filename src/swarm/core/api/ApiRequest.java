package swarm.core.api;

import static swarm.core.api.ApiException.refuseIf;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// A parsed HTTP request: the decoded path, the query parameters by name, and the headers by
/// lower-case name. A record, so that it can be sent to the leader.
public record ApiRequest(String method, String path, SortedMap<String, List<String>> query,
        SortedMap<String, String> headers, byte[] body) {

    /// Parses a request's method, target and headers. The body is empty.
    ///
    /// @throws IllegalArgumentException if a percent sign is not followed by two hex digits
    public static ApiRequest of(String method, String target, SortedMap<String, String> headers) {
        int mark = target.indexOf('?');
        String path = mark < 0 ? target : target.substring(0, mark);
        String query = mark < 0 ? "" : target.substring(mark + 1);
        return new ApiRequest(method, decoded(path.replace("+", "%2B")), values(query), headers,
                new byte[0]);
    }

    /// Returns the same request with a body.
    public ApiRequest with(byte[] body) {
        return new ApiRequest(method, path, query, headers, body);
    }

    /// Returns the first value of a query parameter; empty if it is absent.
    public String value(String name) {
        List<String> all = query.getOrDefault(name, List.of());
        return all.isEmpty() ? "" : all.getFirst();
    }

    /// Whether a query parameter is true by Docker's rules: every value is, except an empty one
    /// and the words for false.
    public boolean flag(String name) {
        return switch (value(name).strip().toLowerCase(Locale.ROOT)) {
            case "", "0", "f", "no", "false", "none" -> false;
            case String _ -> true;
        };
    }

    /// Refuses a `since` or `until` that does not match the pattern `form`, with this status.
    void checkTimes(String form, int status) throws ApiException {
        for (String bound : List.of("since", "until")) {
            refuseIf(!value(bound).isEmpty() && !value(bound).matches(form), status,
                    "invalid timestamp \"" + value(bound) + "\" for " + bound
                    + ": expected seconds since 1970");
        }
    }

    /// Returns a header by its lower-case name; empty if it is absent.
    public String header(String name) {
        return headers.getOrDefault(name, "");
    }

    /// Returns the release of Docker's command line client, such as 20; empty for other clients.
    Optional<Integer> dockerRelease() {
        String agent = header("user-agent");
        if (!agent.matches("Docker-Client/[1-9][0-9]\\..*")) {
            return Optional.empty();
        }
        return Optional.of(Integer.parseInt(agent.split("[/.]")[1]));
    }

    private static SortedMap<String, List<String>> values(String query) {
        TreeMap<String, List<String>> values = new TreeMap<>();
        for (String pair : query.split("&")) {
            if (!pair.isEmpty()) {
                int equals = pair.indexOf('=');
                String name = equals < 0 ? pair : pair.substring(0, equals);
                String value = equals < 0 ? "" : pair.substring(equals + 1);
                values.computeIfAbsent(decoded(name), _ -> new ArrayList<>()).add(decoded(value));
            }
        }
        return values;
    }

    /// Decodes percent signs. A target has one char per byte, and some
    /// clients send raw UTF-8 in it.
    private static String decoded(String text) {
        return URLDecoder.decode(new String(text.getBytes(StandardCharsets.ISO_8859_1),
                StandardCharsets.UTF_8), StandardCharsets.UTF_8);
    }
}

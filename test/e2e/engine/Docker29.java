package e2e.engine;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import swarm.http.Endpoint;
import swarm.http.Exchange;
import swarm.http.Headers;
import swarm.http.HttpException;
import swarm.http.HttpServer;
import swarm.http.ReverseProxy;
import swarm.http.ServerLimits;
import swarm.json.Json;

/// A proxy that gives an older engine the differences of Docker 29.0. They are taken from moby's
/// source, and were not recorded from such an engine:
/// - Versions below 1.44 are refused. (daemon/config/config.go)
/// - A configuration network shows no ranges. (daemon/network.go, `buildIPAMResources`)
/// - `FirewallBackend` is shown from 1.49. (daemon/server/router/system/system_routes.go)
///
/// It also stands in for a registry, which has every image for a client with a login.
final class Docker29 {
    static final String DIGEST = "sha256:" + "9".repeat(64);
    private static final Pattern TARGET = Pattern.compile("(?:/v1\\.(\\d+))?(/.*)");

    /// The firewall that the engine claims to use.
    volatile String firewall = "iptables";
    private final ReverseProxy engine;
    private final HttpServer server;

    Docker29(String engineHost, Path socket) throws IOException {
        engine = new ReverseProxy(Endpoint.parse(engineHost), error -> error);
        server = new HttpServer(ServerSocketChannel.open(StandardProtocolFamily.UNIX)
                .bind(UnixDomainSocketAddress.of(socket)), ServerLimits.STANDARD, this::handle,
                Exception::printStackTrace);
        server.start();
    }

    void stop() throws IOException, InterruptedException {
        server.stop(0);
    }

    private void handle(Exchange exchange) throws IOException {
        Matcher target = TARGET.matcher(exchange.request().target());
        assertTrue(target.matches());
        int minor = target.group(1) == null ? 52 : Integer.parseInt(target.group(1));
        if (minor < 44) {
            throw new HttpException(400, "client version 1." + minor + " is too old. Minimum "
                    + "supported API version is 1.44");
        }
        exchange.retarget(target.group(2));
        switch (exchange.request().path().replaceFirst("^(/\\w+/).*", "$1")) {
            case "/_ping" -> exchange.respond(200, Headers.of("Api-Version", "1.52"), new byte[0]);
            case "/version" -> rewrite(exchange,
                    version -> version.with("ApiVersion", "1.52").with("MinAPIVersion", "1.44"));
            case "/info" -> rewrite(exchange, info -> minor < 49 ? info.without("FirewallBackend")
                    : info.with("FirewallBackend", Json.obj().with("Driver", firewall)));
            case "/networks/" -> rewrite(exchange, network -> !network.bool("ConfigOnly") ? network
                    : network.with("IPAM", network.obj("IPAM").with("Config", Json.NULL)));
            case "/distribution/" -> exchange.respond(
                    exchange.request().headers().has("X-Registry-Auth") ? 200 : 401, Headers.NONE,
                    bytes(Json.obj().with("Descriptor", Json.obj().with("digest", DIGEST))));
            default -> engine.handle(exchange);
        }
    }

    private void rewrite(Exchange exchange, UnaryOperator<Json.Obj> change) throws IOException {
        engine.rewriting(body -> bytes(change.apply(Json.parseOrNull(body).asObj())))
                .handle(exchange);
    }

    private static byte[] bytes(Json json) {
        return json.text().getBytes(StandardCharsets.UTF_8);
    }
}

package swarm.node.membership;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import swarm.http.ClientResponse;
import swarm.http.Endpoint;
import swarm.http.Headers;
import swarm.http.HttpClient;
import swarm.http.HttpException;
import swarm.http.Request;
import swarm.http.Timeouts;
import swarm.json.Json;
import swarm.runtime.BlockingCalls;

/// Finds the node that a forgotten `sudo` has made of this host: a user's daemon that is in a swarm
/// under the name with which root is about to join. A lab has one user, or different names.
///
/// The leader cannot tell such a node from a host that was just wiped, or from a namesake behind
/// the same NAT. So the daemons of this network namespace are asked.
final class OtherDaemons {
    /// A daemon's socket in proc_net(5), with its directory. The kernel shows the temporary name
    /// under which the socket was bound.
    private static final Pattern BOUND = Pattern.compile("(?m) (/.*)/\\.swarm\\d+/s$");
    private static final Timeouts PATIENCE = new Timeouts(1_000, 5_000, 5_000);
    /// Far more than a daemon's description without its engine's.
    private static final int INFO_BYTES_MAX = 1 << 20;
    private static final int ROOT = 0;

    private OtherDaemons() { }

    static void refuseSecondNode(String hostname) throws IOException {
        if (!isOfRoot(Path.of("/proc/self"))) {
            return;
        }
        Optional<Path> first = BlockingCalls.run("other-daemons",
                () -> sockets().stream().filter(socket -> isNode(socket, hostname)).findFirst());
        if (first.isPresent()) {
            throw new HttpException(400, "cannot join: this host is already a node through a "
                    + "user's daemon; run `swarm -H unix://" + first.get() + " leave` first");
        }
    }

    /// Returns the sockets of the running daemons, if these have the default name.
    private static List<Path> sockets() throws IOException {
        byte[] table = Files.readAllBytes(Path.of("/proc/self/net/unix"));
        return BOUND.matcher(new String(table, StandardCharsets.UTF_8)).results()
                .map(bound -> Path.of(bound.group(1), "swarm.sock")).distinct().toList();
    }

    private static boolean isNode(Path socket, String hostname) {
        try {
            if (isOfRoot(socket)) {
                return false;
            }
            Json.Obj info = info(socket);
            return info.str("Name").equals(hostname) && !info.obj("Swarm").str("NodeID").isEmpty();
        } catch (IOException unreachable) {
            return false;
        }
    }

    private static boolean isOfRoot(Path path) throws IOException {
        return Files.getAttribute(path, "unix:uid").equals(ROOT);
    }

    private static Json.Obj info(Path socket) throws IOException {
        try (ClientResponse reply = new HttpClient(Endpoint.unix(socket.toString()), PATIENCE, 0)
                .send(new Request("GET", "/info?swarmOnly=1", Headers.NONE), new byte[0])) {
            return Json.parseOrNull(reply.readAll(INFO_BYTES_MAX)).asObj();
        }
    }
}

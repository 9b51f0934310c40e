package swarm.core.api;

import java.util.SortedMap;
import java.util.regex.Pattern;
import swarm.core.model.NodeId;
import swarm.json.Json;
import swarm.json.JsonException;

/// Adds each node's version of this program to answers about nodes, as `Description.SwarmVersion`.
/// While all versions are equal nothing is added, and the answers are Docker's.
///
/// The versions are not stored. They matter during an upgrade, when the log may only have what the
/// oldest manager can read.
public final class NodeVersions {
    private static final Pattern READ = Pattern.compile("(/v[0-9.]+)?/nodes(/.*)?");

    private NodeVersions() { }

    /// Whether a request reads nodes.
    public static boolean belongTo(ApiRequest request) {
        return request.method().equals("GET") && READ.matcher(request.path()).matches();
    }

    /// Returns the answer to a read of one node or a list of nodes, with the versions in `quorum`.
    /// The leader calls this, and so does the manager that forwarded the read: a leader of an
    /// earlier release adds nothing.
    public static ApiResponse added(ApiResponse answer, QuorumStatus quorum) {
        SortedMap<NodeId, String> versions = quorum.versions();
        if (answer.status() != 200 || versions.values().stream().distinct().count() < 2) {
            return answer;
        }
        try {
            Json json = Json.parse(answer.body());
            return (json instanceof Json.Arr list
                    ? ApiResponse.list(() -> list.items().stream()
                            .map(node -> added(node, versions)))
                    : ApiResponse.json(200, added(json, versions))).marked(answer.stale());
        } catch (JsonException damaged) {
            return answer;
        }
    }

    private static Json added(Json json, SortedMap<NodeId, String> versions) {
        Json.Obj node = json.asObj();
        String version = versions.getOrDefault(new NodeId(node.str("ID")), "");
        return version.isEmpty() ? node
                : node.with("Description", node.obj("Description").with("SwarmVersion", version));
    }
}

package swarm.core.model;

import java.util.Arrays;
import swarm.Program;

/// The table of releases, and every question whether a node is new enough for something.
///
/// A link has the release of its other end, and an agent reports its version. A stored node and an
/// answer of the API have neither, so the static questions look for a sign of the release.
///
/// Leaves to others: which fields a release can read (`json.Since`), and keeping the other fields
/// out of the log (`manager.Releases`). `ca.Identity.hasIdOfKey` tells which version made a node's
/// id, not which one the node runs.
public enum Release {
    /// Several nodes. Also the version for one node before it, which had no links.
    R1("0.1"),
    /// Networks, backups, images without a registry.
    R2("0.1"),
    /// Versions, settings of the host, encrypted networks, ports in the kernel, the relay.
    R3("0.4.0"),
    /// Typed problems, networks that are not overlay networks, long replies in parts.
    R4("0.5.0"),
    /// This program.
    R5(Program.VERSION);

    private final String version;

    Release(String version) {
        this.version = version;
    }

    /// Returns the release with a number of `json.Since`, such as the one that a link agreed on.
    public static Release of(int number) {
        return values()[number - 1];
    }

    /// Returns the earliest release whose agents register with this version; empty stands for none.
    /// An unknown version is later than this program, and can do all that this program can.
    public static Release ofAgent(String version) {
        return version.isEmpty() ? R1 : Arrays.stream(values())
                .filter(release -> release.version.equals(version)).findFirst()
                .orElse(of(values().length));
    }

    /// Returns the version that users see.
    public String version() {
        return version;
    }

    /// Whether its agents report their version, and its leaders show the versions of the nodes.
    public boolean reportsVersion() {
        return atLeast(R3);
    }

    /// Whether its agents apply [HostSettings] and `OomScoreAdj`. Earlier ones ignore them.
    public boolean obeysHostSettings() {
        return atLeast(R3);
    }

    /// Whether its agents confirm that they no longer send traffic to a task.
    public boolean confirmsRoutes() {
        return atLeast(R3);
    }

    /// Whether its agents serve requests for their containers that arrive at another node.
    public boolean servesContainers() {
        return atLeast(R3);
    }

    /// Whether its managers choose between two epochs by their writes. Earlier ones compare clocks,
    /// and may give up acknowledged writes, so they are not told of a newer epoch.
    public boolean comparesWrites() {
        return atLeast(R3);
    }

    /// Whether its managers take a long reply in parts. Earlier ones need it in one frame.
    public boolean readsParts() {
        return atLeast(R4);
    }

    /// Whether a leader that answered the request for a backup with this status knows backups
    /// ([#R2]). An earlier one lacks the route.
    public static boolean servesBackups(int status) {
        return status != 404;
    }

    /// Whether its nodes send heartbeats in the streams that they serve, and skip those of others.
    public boolean beatsInStreams() {
        return atLeast(R4);
    }

    /// Whether its agents make [Network.NodeLocal] networks.
    public boolean makesLocalNetworks() {
        return atLeast(R4);
    }

    /// Whether the node finds an image by its id ([#R2]). Earlier nodes report no subnets.
    public static boolean findsImagesById(Node node) {
        return !node.description().engine().subnets().isEmpty();
    }

    /// Whether the node sends nothing of an encrypted network in clear ([#R3]). Earlier nodes
    /// report no data path. A node on a loopback address has no other host to send to.
    public static boolean encrypts(Node node) {
        return node.description().dataPath().isPresent()
                || IpAddress.isLoopback(node.status().addr());
    }

    private boolean atLeast(Release other) {
        return compareTo(other) >= 0;
    }
}

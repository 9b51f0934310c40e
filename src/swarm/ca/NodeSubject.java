package swarm.ca;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.security.auth.x500.X500Principal;

/// The subject of a node certificate: CN is the node's id, OU its role when the certificate was
/// signed, O the cluster's id. Only the id may be relied on. The current role is in the store, and
/// callers must reject certificates of another cluster.
///
/// A subject has exactly these three attributes, in the order O, OU, CN (RFC 2253 writes the last
/// one first). Thus two readers cannot disagree about which attribute counts. Ids may be as long as
/// X.509 allows for a name. (swarmkit ca/certificates.go; RFC 5280 §4.1.2.4 and appendix A.1)
public record NodeSubject(String nodeId, Role role, String clusterId) {
    private static final Pattern SHAPE = Pattern.compile(
            "CN=([A-Za-z0-9-]{1,64}),OU=swarm-(manager|worker),O=([A-Za-z0-9-]{1,64})");

    /// The two roles in node certificates.
    public enum Role {
        MANAGER, WORKER;

        /// Returns the role as it is written in certificates.
        String unit() {
            return "swarm-" + name().toLowerCase(Locale.ROOT);
        }
    }

    public NodeSubject {
        if (!SHAPE.matcher(text(nodeId, role, clusterId)).matches()) {
            throw new IllegalArgumentException("an id is 1 to 64 letters, digits or hyphens");
        }
    }

    private static String text(String nodeId, Role role, String clusterId) {
        return "CN=" + nodeId + ",OU=" + role.unit() + ",O=" + clusterId;
    }

    public boolean manager() {
        return role == Role.MANAGER;
    }

    X500Principal principal() {
        return new X500Principal(text(nodeId, role, clusterId));
    }

    /// Returns the node that a subject names, or empty if it is not a node's subject.
    public static Optional<NodeSubject> of(X500Principal subject) {
        Matcher name = SHAPE.matcher(subject.getName(X500Principal.RFC2253));
        return !name.matches() ? Optional.empty() : Optional.of(new NodeSubject(name.group(1),
                Role.valueOf(name.group(2).toUpperCase(Locale.ROOT)), name.group(3)));
    }
}

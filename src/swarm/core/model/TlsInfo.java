package swarm.core.model;

/// The trusted root certificate (PEM), and the subject and public key (DER in base 64) of the root
/// that signs. A node is up to date if its own values equal those of the swarm. (Docker's
/// `TLSInfo`)
public record TlsInfo(String trustRoot, String certIssuerSubject, String certIssuerPublicKey) {
    /// The value for a node that has not presented a certificate yet.
    public static final TlsInfo NONE = new TlsInfo("", "", "");
}

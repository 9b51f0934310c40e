/// The identities by which nodes verify each other.
///
/// A swarm has one root certificate. Its key signs a certificate for every node. The subject has
/// the node's id, its cluster and its role (`NodeSubject`).
///
/// - `SigningKey` creates all keys and signatures.
/// - `CertificateTemplate` defines the content of certificates, in the notation of `Der`.
/// - `Certificate` reads certificates from any source.
/// - `RootCa` is the authority that signs.
/// - `JoinToken` lets a new node verify the root before it sends its secret.
/// - `Identity` is the key and the certificate of a node.
/// - `Tls` creates TLS contexts from an identity.
///
/// Nothing here reads a clock or a file or draws random numbers by itself: times and generators are
/// arguments, so a seeded `SecureRandom` repeats keys and signatures. The JDK reads certificates
/// and keys but cannot write certificates, so this package does.
///
/// Start with [swarm.ca.RootCa].
/// Next: `runtime`.
package swarm.ca;

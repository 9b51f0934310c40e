package swarm.io.engine.docker;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import swarm.runtime.BlockingCalls;

/// The indexes and manifests that an engine with the classic store has pulled. They prove that an
/// image has a registry's digest. The engine keeps them as long as the image, but its API does not
/// give them, so they are read from its content store, which only root can do.
///
/// Source: moby distribution/manifest.go; containerd docs/content-flow.md.
record PulledManifests(Path engineRoot) {
    /// The stores of the system's containerd, of one that the engine has started, and of the engine
    /// itself.
    private static final List<String> STORES = List.of(
            "/var/lib/containerd/io.containerd.content.v1.content",
            "containerd/daemon/io.containerd.content.v1.content", "content/data");

    /// Returns the [VerifiedArchive#chain] from a digest to an image's id; empty if it has a gap.
    Optional<byte[]> chain(String digest, String id) throws IOException {
        return BlockingCalls.run("manifests", () -> VerifiedArchive.chain(digest, id, this::read));
    }

    private Optional<byte[]> read(String digest) {
        if (!digest.matches("sha256:[0-9a-f]{64}")) {
            return Optional.empty();
        }
        for (String store : STORES) {
            Path file = engineRoot.resolve(store, "blobs", digest.replace(':', '/'));
            try {
                if (Files.size(file) <= VerifiedArchive.DOCUMENT_BYTES_MAX) {
                    return Optional.of(Files.readAllBytes(file));
                }
            } catch (IOException absent) {
                // Another store may have it.
            }
        }
        return Optional.empty();
    }
}

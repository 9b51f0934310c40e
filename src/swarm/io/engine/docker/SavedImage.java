package swarm.io.engine.docker;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import swarm.http.ClientResponse;
import swarm.json.Json;

/// What only the archive of an image tells about it, in the containerd store. Each question reads
/// the archive up to the file with the answer, which may be all of it.
///
/// (OCI image specification, "Image Layout" and "Image Index")
record SavedImage(DockerApi api, String id) {
    /// The containerd store adds it to an image that was pulled or pushed.
    private static final String SOURCE = "\"containerd.io/distribution.source.";

    boolean hasRegistry() throws IOException {
        return file("index.json").contains(SOURCE);
    }

    /// Returns the sorted digests of the platforms' manifests; empty if the image has no index of
    /// its own. In this store the id is the digest of that index. Attestations are left out.
    List<String> manifests() throws IOException {
        byte[] index = file(id.substring(id.indexOf(':') + 1)).getBytes(StandardCharsets.UTF_8);
        return Json.parseOrNull(index).asObj().arr("manifests").stream().map(Json::asObj)
                .filter(manifest -> !manifest.obj("platform").str("os").equals("unknown"))
                .map(manifest -> manifest.str("digest")).sorted().toList();
    }

    /// Returns the text of the file with this name in any folder; empty text if there is none.
    private String file(String name) throws IOException {
        try (ClientResponse call =
                api.open(DockerImages.TRANSFER, DockerImages.path(id) + "/get")) {
            for (Optional<TarHeader> next = TarHeader.read(call.body()); next.isPresent();
                    next = TarHeader.read(call.body())) {
                if (next.get().name().equals(name)) {
                    return new String(TarHeader.exactly(call.body(), next.get().size()),
                            StandardCharsets.UTF_8);
                }
                call.body().skipNBytes(next.get().paddedSize());
            }
            return "";
        }
    }
}

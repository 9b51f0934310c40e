package swarm.io.engine.docker;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import swarm.ca.SigningKey;
import swarm.http.HttpClient;
import swarm.json.Json;

/// Passes on a tar file from another node, as `docker save` writes it, such that an engine can load
/// only the image with a given digest, and without a name. A node that was taken over could
/// otherwise bring its programs into services on other nodes.
///
/// The digest is that of an index, a manifest or a config. Each of them has the digests of the
/// next, and the engine compares the layers with the digests in the config:
///
///     index ─▶ manifest ─▶ config ─▶ layers
///     └ id with containerd ┘  └ id in the classic store
///
/// The files that tell an engine what to load are therefore held back. If the chain from the digest
/// to a config is whole, they are written again at the end, with only this config.
///
/// Source: OCI Image Format Specification 1.1, "Image Layout"; Docker Image Specification 1.2.
final class VerifiedArchive implements HttpClient.Parts {
    private static final String CONFIG = "config.json";
    private static final String MANIFEST = "manifest.json";
    private static final String INDEX = "index.json";
    private static final String LAYOUT = "oci-layout";
    private static final List<String> HELD_BACK =
            List.of(CONFIG, MANIFEST, INDEX, LAYOUT, "repositories");
    /// Smaller files are read as a whole, because they may be links of the chain.
    static final int DOCUMENT_BYTES_MAX = 2 << 20;
    private static final int DOCUMENTS_BYTES_MAX = 16 << 20;

    /// The tar file is whole, but does not have the image.
    static final class WrongImageException extends IOException {
        private static final long serialVersionUID = 1;

        WrongImageException(String digest) {
            super("its content is not that of " + digest);
        }
    }

    private final String digest;
    private final InputStream in;
    /// The JSON files so far: those that are held back by name, the others by their digest.
    private final Map<String, byte[]> documents = new TreeMap<>();
    /// The sum of their sizes.
    private long documentsBytes;
    /// The bytes of a large file that are still to be passed on.
    private long left;
    /// The indexes and the manifest of the chain, as entries of a tar file. Set with the last part.
    private Optional<byte[]> chain = Optional.empty();

    VerifiedArchive(String digest, HttpClient.Parts parts) {
        this.digest = digest;
        this.in = new PartStream(parts);
    }

    /// Returns the entries that lead from the digest to the config, after the last part. The
    /// classic store does not keep them, and the next node needs them.
    byte[] chain() {
        return chain.orElseThrow();
    }

    @Override public byte[] next() throws IOException {
        if (left > 0) {
            byte[] part = TarHeader.exactly(in, Math.min(left, DockerImages.PART_BYTES));
            left -= part.length;
            return part;
        }
        while (chain.isEmpty()) {
            Optional<TarHeader> header = TarHeader.read(in);
            byte[] part = header.isPresent() ? entry(header.get()) : end();
            if (part.length > 0) {
                return part;
            }
        }
        return new byte[0];
    }

    /// Returns the first part of an entry; nothing if it is held back.
    private byte[] entry(TarHeader header) throws IOException {
        boolean held = HELD_BACK.contains(header.name());
        if (header.size() > DOCUMENT_BYTES_MAX) {
            if (held) {
                throw new WrongImageException(digest);
            }
            left = header.paddedSize();
            return header.block();
        }
        byte[] padded = TarHeader.exactly(in, header.paddedSize());
        byte[] content = Arrays.copyOf(padded, (int) header.size());
        if ((held || content.length > 0 && content[0] == '{')
                && documentsBytes < DOCUMENTS_BYTES_MAX) {
            documentsBytes += TarHeader.BLOCK_BYTES + content.length;
            documents.put(held ? header.name() : sha256(content), content);
        }
        return held ? new byte[0] : joined(List.of(header.block(), padded));
    }

    /// Returns the files that tell the engine what to load, and the end of the tar file.
    private byte[] end() throws IOException {
        in.transferTo(OutputStream.nullOutputStream());
        for (Json image : document(MANIFEST).asArr()) {
            String config = "sha256:" + image.asObj().str("Config").replaceAll(".*/|\\.json$", "");
            chain = chain(digest, config, key -> Optional.ofNullable(documents.get(key)))
                    .filter(_ -> documents.containsKey(config));
            if (chain.isPresent()) {
                Json only = Json.obj().with("Config", CONFIG)
                        .with("Layers", new Json.Arr(image.asObj().arr("Layers")));
                return joined(List.of(TarHeader.file(CONFIG, documents.get(config)),
                        file(MANIFEST, new Json.Arr(List.of(only))), layout(),
                        new byte[2 * TarHeader.BLOCK_BYTES]));
            }
        }
        throw new WrongImageException(digest);
    }

    /// Returns the entries that lead from a digest to the config; empty if none do.
    static Optional<byte[]> chain(String from, String config,
            Function<String, Optional<byte[]>> documents) {
        if (from.equals(config)) {
            return Optional.of(new byte[0]);
        }
        Optional<byte[]> content = documents.apply(from);
        if (content.isEmpty()) {
            return Optional.empty();
        }
        Json.Obj document = Json.parseOrNull(content.get()).asObj();
        List<Json> children = new ArrayList<>(document.arr("manifests"));
        children.add(document.obj("config"));
        return children.stream()
                .flatMap(child -> chain(child.asObj().str("digest"), config, documents).stream())
                .findFirst().map(rest -> joined(List.of(
                        TarHeader.file(from.replace(':', '-'), content.get()), rest)));
    }

    /// Returns the files with which the containerd store loads the image under the same id; none if
    /// the sender's engine has another id for it.
    private byte[] layout() {
        return document(INDEX).asObj().arr("manifests").stream().map(Json::asObj)
                .filter(root -> root.str("digest").equals(digest)).findFirst()
                .map(root -> Json.obj().with("mediaType", root.str("mediaType"))
                        .with("digest", digest).with("size", documents.get(digest).length))
                .map(root -> joined(List.of(
                        file(LAYOUT, Json.obj().with("imageLayoutVersion", "1.0.0")),
                        file(INDEX, Json.obj().with("schemaVersion", 2)
                                .with("manifests", new Json.Arr(List.of(root)))))))
                .orElse(new byte[0]);
    }

    /// Returns a document; JSON's null if it is missing or is not JSON.
    private Json document(String key) {
        return Json.parseOrNull(documents.getOrDefault(key, new byte[0]));
    }

    private static byte[] file(String name, Json content) {
        return TarHeader.file(name, content.text().getBytes(StandardCharsets.UTF_8));
    }

    private static byte[] joined(List<byte[]> parts) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        parts.forEach(all::writeBytes);
        return all.toByteArray();
    }

    static String sha256(byte[] content) {
        return "sha256:" + HexFormat.of().formatHex(SigningKey.digest("SHA-256", content));
    }

    /// The bytes of the parts, one after the other.
    private static final class PartStream extends InputStream {
        private final HttpClient.Parts parts;
        /// The current part, and the number of its bytes that were read.
        private byte[] part = {};
        private int at;

        PartStream(HttpClient.Parts parts) {
            this.parts = parts;
        }

        @Override public int read() throws IOException {
            byte[] one = readNBytes(1);
            return one.length == 0 ? -1 : one[0] & 0xff;
        }

        @Override public int read(byte[] into, int offset, int length) throws IOException {
            if (at == part.length && length > 0) {
                part = parts.next();
                at = 0;
            }
            int count = Math.min(length, part.length - at);
            System.arraycopy(part, at, into, offset, count);
            at += count;
            return count == 0 && length > 0 ? -1 : count;
        }
    }
}

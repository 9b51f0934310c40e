package swarm.io.engine.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// An engine gets from another node only the image with the recorded digest, without a name.
class VerifiedArchiveTest {
    private static final String CONFIG = "{\"rootfs\":\"good\"}";
    private static final String OTHER = "{\"rootfs\":\"bad\"}";
    private static final String MANIFEST = "{\"config\":{\"digest\":\"" + digest(CONFIG) + "\"}}";
    private static final String INDEX = index(MANIFEST, "");
    private static final String LAYER = "l".repeat(VerifiedArchive.DOCUMENT_BYTES_MAX + 1);
    private static final String LOADED = "[{\"Config\":\"config.json\",\"Layers\":[\"layer\"]}]";

    private static String digest(String content) {
        try {
            return "sha256:" + HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256")
                    .digest(content.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }

    private static String index(String child, String more) {
        return "{\"schemaVersion\":2,\"manifests\":[{\"mediaType\":\"m\",\"digest\":\""
                + digest(child) + "\",\"size\":" + child.length() + more + "}]}";
    }

    private static byte[] blob(String content) {
        return entry('0', "blobs/" + digest(content).replace(':', '/'), content);
    }

    /// Returns the file that names the config to load, and gives the image a name.
    private static byte[] loads(String config) {
        return entry('0', "manifest.json", "[{\"Config\":\"" + digest(config).substring(7)
                + ".json\",\"RepoTags\":[\"nginx:latest\"],\"Layers\":[\"layer\"]}]");
    }

    /// Returns an entry of a tar file, with its content.
    private static byte[] entry(char type, String name, String content) {
        byte[] entry = new byte[512 + (content.length() + 511) / 512 * 512];
        put(entry, 0, name);
        put(entry, 124, "%011o".formatted(content.length()));
        entry[156] = (byte) type;
        put(entry, 257, "ustar");
        put(entry, 512, content);
        return entry;
    }

    private static void put(byte[] into, int at, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        System.arraycopy(bytes, 0, into, at, bytes.length);
    }

    private static VerifiedArchive archive(String recorded, byte[]... entries) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        Arrays.stream(entries).forEach(all::writeBytes);
        all.writeBytes(new byte[1024]);
        InputStream tar = new ByteArrayInputStream(all.toByteArray());
        return new VerifiedArchive(digest(recorded), () -> tar.readNBytes(777));
    }

    /// Returns the files that the engine gets, by the last part of their paths.
    private static Map<String, String> passed(VerifiedArchive archive) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (byte[] part = archive.next(); part.length > 0; part = archive.next()) {
            out.write(part);
        }
        InputStream tar = new ByteArrayInputStream(out.toByteArray());
        Map<String, String> files = new TreeMap<>();
        for (Optional<TarHeader> next = TarHeader.read(tar); next.isPresent();
                next = TarHeader.read(tar)) {
            files.merge(next.get().name(), new String(tar.readNBytes((int) next.get().paddedSize()),
                    0, (int) next.get().size(), StandardCharsets.UTF_8), String::concat);
        }
        return files;
    }

    @Test
    void theImageIsLoadedWithoutItsNames() throws IOException {
        Map<String, String> files = passed(archive(INDEX, blob(CONFIG), blob(MANIFEST), blob(INDEX),
                entry('0', "layer", LAYER), entry('0', "./repositories", "{\"nginx\":{}}"),
                entry('0', "config.json", OTHER), loads(CONFIG), entry('0', "index.json",
                        index(INDEX, ",\"annotations\":{\"io.containerd.image.name\":\"n\"}"))));
        assertEquals(LAYER, files.get("layer"));
        assertEquals(CONFIG, files.get("config.json"));
        assertEquals(LOADED, files.get("manifest.json"));
        assertEquals(index(INDEX, ""), files.get("index.json"));
        assertFalse(files.containsKey("repositories"));
    }

    @Test
    void anIndexOfAnotherImageIsDropped() throws IOException {
        Map<String, String> files = passed(archive(CONFIG, blob(CONFIG), blob(OTHER), loads(CONFIG),
                entry('0', "oci-layout", "{}"), entry('0', "index.json", index(OTHER, ""))));
        assertEquals(LOADED, files.get("manifest.json"));
        assertFalse(files.containsKey("index.json") || files.containsKey("oci-layout"));
    }

    @Test
    void aConfigThatTheDigestDoesNotLeadToIsRefused() {
        byte[] forged = entry('0', digest(CONFIG).substring(7) + ".json", OTHER);
        for (VerifiedArchive wrong : List.of(archive(CONFIG, forged, loads(CONFIG)),
                archive(CONFIG, blob(CONFIG), blob(OTHER), loads(OTHER)),
                archive(MANIFEST, blob(MANIFEST), blob(CONFIG), blob(OTHER), loads(OTHER)),
                archive(INDEX, blob(INDEX), blob(CONFIG), loads(CONFIG)),
                archive(CONFIG, blob(CONFIG)))) {
            assertThrows(VerifiedArchive.WrongImageException.class, () -> passed(wrong));
        }
    }

    @Test
    void theChainProvesTheImageToTheNextNode() throws IOException {
        VerifiedArchive first =
                archive(INDEX, blob(INDEX), blob(MANIFEST), blob(CONFIG), loads(CONFIG));
        passed(first);
        assertEquals(CONFIG, passed(archive(INDEX, first.chain(), blob(CONFIG), loads(CONFIG)))
                .get("config.json"));
    }

    @Test
    void entriesThatCouldHideAnotherAreRefused() {
        String hidden = new String(loads(OTHER), StandardCharsets.UTF_8);
        byte[] binarySize = entry('0', "c.json", "");
        binarySize[124] = (byte) 0x80;
        for (byte[] hiding : List.of(entry('x', "pax", "22 path=manifest.json\n"),
                entry('L', "long", "manifest.json"), entry('0', "../x", ""),
                entry('2', "link", hidden), entry('0', "directory/", hidden), binarySize)) {
            assertThrows(IOException.class,
                    () -> passed(archive(CONFIG, hiding, blob(CONFIG), loads(CONFIG))));
        }
    }
}

package swarm.io.engine.docker;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import swarm.core.engine.TaggedImage;
import swarm.io.disk.Directories;

/// The images that came from other nodes. An engine with another kind of store than the sender's
/// gives an image another id, and cannot find it by the digest that the service has.
///
/// Each image has a file `DIGEST_ID` with its [VerifiedArchive#chain]. The loss of a file only
/// makes the node receive the image again. The file `builds` has the id and the content of images
/// that began here instead. `tags` has the origin of each copy that was received for a tag, and
/// `versions` the versions of services that have got their image. `tag-times` has when the user
/// last named a build. These files have their latest line first.
record ReceivedImages(Path dir) {
    /// More than a manager builds between two deployments of one service.
    private static final int BUILDS_MAX = 1_000;
    private static final String BUILDS = "builds";
    /// More services than run on one node.
    static final int SERVICES_MAX = 10_000;
    private static final String TAGS = "tags";
    private static final String VERSIONS = "versions";
    private static final String TAG_TIMES = "tag-times";

    /// An image by the digest in its service, and by its id in this node's engine.
    record Entry(String digest, String id) { }

    List<Entry> all() throws IOException {
        if (!Files.isDirectory(dir)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(dir)) {
            return files.map(file -> file.getFileName().toString().split("_"))
                    .filter(parts -> parts.length == 2)
                    .map(parts -> new Entry(parts[0], parts[1])).toList();
        }
    }

    Optional<Entry> withDigest(String digest) throws IOException {
        return all().stream().filter(entry -> entry.digest().equals(digest)).findFirst();
    }

    boolean hasId(String id) throws IOException {
        return all().stream().anyMatch(entry -> entry.id().equals(id));
    }

    byte[] chain(Entry entry) throws IOException {
        return Files.readAllBytes(file(entry));
    }

    Optional<Instant> time(String digest) throws IOException {
        Optional<Entry> entry = withDigest(digest);
        return entry.isEmpty() ? Optional.empty()
                : Optional.of(Files.getLastModifiedTime(file(entry.get())).toInstant());
    }

    List<String> builds() throws IOException {
        return lines(BUILDS).stream().map(line -> line.split(" ")[0]).toList();
    }

    Optional<String> content(String build) throws IOException {
        return value(BUILDS, build + " ");
    }

    void addBuild(String id, String content) throws IOException {
        prepend(BUILDS, id + " " + content, BUILDS_MAX);
    }

    /// Returns when the user last gave an image a tag, for the time that the engine shows.
    Instant namedAt(String id, Instant shown) throws IOException {
        return value(TAG_TIMES, id + " " + shown + " ").map(ImageOrigins::time).orElse(shown);
    }

    void addNamedAt(String id, Instant shown, Instant namedAt) throws IOException {
        prepend(TAG_TIMES, id + " " + shown + " " + namedAt, BUILDS_MAX);
    }

    List<String> versions() throws IOException {
        return lines(VERSIONS);
    }

    void addVersion(String version) throws IOException {
        prepend(VERSIONS, version, SERVICES_MAX);
    }

    /// Returns the origin of the copy with this name and this id in the node's engine.
    Optional<TaggedImage> tag(String name, String id) throws IOException {
        for (String line : lines(TAGS)) {
            String[] words = line.split(" ");
            if (words.length == 4 && words[0].equals(name) && words[1].equals(id)
                    && words[3].matches("-?[0-9]{1,18}")) {
                return Optional.of(new TaggedImage(id, words[2], Long.parseLong(words[3])));
            }
        }
        return Optional.empty();
    }

    void addTag(String name, String id, TaggedImage origin) throws IOException {
        prepend(TAGS, name + " " + id + " " + origin.manager() + " " + origin.namedAtMs(),
                SERVICES_MAX);
    }

    /// Returns the rest of the latest line that begins with the key.
    private Optional<String> value(String list, String key) throws IOException {
        return lines(list).stream().filter(line -> line.startsWith(key)).findFirst()
                .map(line -> line.substring(key.length()));
    }

    private List<String> lines(String list) throws IOException {
        Path file = dir.resolve(list);
        return Files.exists(file) ? Files.readAllLines(file, StandardCharsets.ISO_8859_1)
                : List.of();
    }

    private synchronized void prepend(String list, String line, int linesMax) throws IOException {
        String text = Stream.concat(Stream.of(line), lines(list).stream()).distinct()
                .limit(linesMax).collect(Collectors.joining("\n"));
        replace(dir.resolve(list), text.getBytes(StandardCharsets.ISO_8859_1));
    }

    void add(Entry entry, byte[] chain) throws IOException {
        replace(file(entry), chain);
    }

    private void replace(Path file, byte[] content) throws IOException {
        Files.createDirectories(dir, Directories.OWNER_ONLY);
        Path written = Files.write(Files.createTempFile(dir, "", ".tmp"), content,
                StandardOpenOption.WRITE, StandardOpenOption.SYNC);
        Files.move(written, file, StandardCopyOption.ATOMIC_MOVE);
    }

    void remove(Entry entry) throws IOException {
        Files.deleteIfExists(file(entry));
    }

    private Path file(Entry entry) {
        return dir.resolve(entry.digest() + "_" + entry.id());
    }
}

package swarm.io.engine.docker;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import swarm.http.HttpClient;
import swarm.runtime.Subprocess;

/// The files of a path on their way to `target`, which is missing or empty. They are unpacked into
/// the new directory `stage` on the same file system, and then renamed.
///
/// Invariant: nothing outside `stage` is deleted, and only an empty file is replaced.
record StagedCopy(Path stage, Path target) {
    private static final long SLOW_S = 3_600;

    /// An existing directory keeps its identity, because it may be a mount point.
    static StagedCopy of(Path path, String name) throws IOException {
        Path existing = nearestExisting(path);
        Path target = existing.toRealPath().resolve(existing.relativize(path));
        Path directory = Files.isDirectory(existing) ? existing : existing.toRealPath().getParent();
        return new StagedCopy(directory.toRealPath().resolve("." + VolumeHolder.TOP + "-" + name),
                target);
    }

    static Path nearestExisting(Path path) {
        return Files.exists(path, LinkOption.NOFOLLOW_LINKS) ? path
                : nearestExisting(path.getParent());
    }

    boolean exists() {
        return Files.exists(stage);
    }

    /// Writes the files to the disk. Only root can reach them until they are published.
    void unpack(HttpClient.Parts tar) throws IOException {
        run("mkdir", "--mode=700", stage.toString());
        HostTar.unpack(tar, stage, VolumeHolder.TOP);
        boolean isDirectory = Files.isDirectory(top(), LinkOption.NOFOLLOW_LINKS);
        if (!isDirectory && !Files.isRegularFile(top(), LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException("it is neither a directory nor a file");
        }
        if (Files.exists(target) && Files.isDirectory(target) != isDirectory) {
            throw new IOException("it is a file on one node, and a directory on the other");
        }
        run("sync", "--file-system", stage.toString());
    }

    /// Makes the missing parents of the target like those of the source, of which `owners` has
    /// the nearest first. A private one may be all that protects the files.
    void createParents(List<FileSurvey.Owner> owners) throws IOException {
        Deque<Path> missing = new ArrayDeque<>();
        for (Path up = target.getParent(); !Files.exists(up); up = up.getParent()) {
            missing.push(up);
        }
        while (!missing.isEmpty()) {
            FileSurvey.Owner like = missing.size() <= owners.size() ? owners.get(missing.size() - 1)
                    : FileSurvey.Owner.ROOT_ALONE;
            like.applyTo(Files.createDirectory(missing.pop()));
        }
    }

    /// Gives the files their place. After a crash, a further call does the rest.
    void publish() throws IOException {
        if (Files.isDirectory(top()) && Files.isDirectory(target)) {
            run("chmod", "--reference=" + top(), target.toString());
            try (DirectoryStream<Path> entries = Files.newDirectoryStream(top())) {
                for (Path entry : entries) {
                    moveUp(entry);
                }
            }
            run("cp", "--archive", "--no-target-directory", top().toString(), target.toString());
        } else if (Files.exists(top())) {
            boolean isEmptyFile = Files.isRegularFile(target) && Files.size(target) == 0;
            if (Files.exists(target) && !isEmptyFile) {
                delete();
                throw new IOException("another program has made " + target + " meanwhile");
            }
            Files.move(top(), target, isEmptyFile ? StandardCopyOption.ATOMIC_MOVE
                    : LinkOption.NOFOLLOW_LINKS);
        }
        run("sync", "--file-system", stage.toString());
        delete();
    }

    /// Both file systems may have an empty `lost+found`.
    private void moveUp(Path entry) throws IOException {
        if (entry.endsWith("lost+found")) {
            Files.deleteIfExists(target.resolve("lost+found"));
        }
        Files.move(entry, target.resolve(entry.getFileName()));
    }

    void delete() throws IOException {
        run("rm", "--recursive", "--force", "--one-file-system", stage.toString());
    }

    private Path top() {
        return stage.resolve(VolumeHolder.TOP);
    }

    private static void run(String program, String... arguments) throws IOException {
        Subprocess.run("", SLOW_S, program, arguments).orFail("cannot write the copy");
    }
}

package swarm.io.engine.docker;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.Optional;
import swarm.core.model.FetchOrder;
import swarm.http.ClientResponse;
import swarm.http.HttpClient;
import swarm.json.Json;
import swarm.runtime.Subprocess;

/// One volume or path of a [VolumeFetch]: what this node has of it, and how the files get there.
///
/// Threads: that of the fetch.
final class FetchedItem {
    /// The most that a drain compares, because the task is down meanwhile.
    private static final long DRAIN_ENTRIES = 1_000;
    private static final long DRAIN_BYTES = 10_000_000;
    private static final long SYNC_S = 3_600;

    final FetchOrder.Item item;
    private final String task;
    private final EngineFiles files;
    private final FetchedVolumes copies;

    FetchedItem(FetchOrder.Item item, String task, EngineFiles files, FetchedVolumes copies) {
        this.item = item;
        this.task = task;
        this.files = files;
        this.copies = copies;
    }

    /// Returns whether this node has no files of the user there.
    boolean isVacant() throws IOException {
        Optional<Json.Obj> volume =
                item.isPath() ? Optional.empty() : VolumeHolder.volume(files.api, item.to());
        Optional<VolumeHolder> held = volume.filter(copies::isPartial).isPresent()
                ? Optional.empty() : files.hold(item.to());
        if (held.isEmpty()) {
            return true;
        }
        try (VolumeHolder holder = held.get()) {
            if (!holder.isEmpty()) {
                return false;
            }
        }
        if (volume.isPresent() && !EngineFiles.isPlain(volume.get())) {
            throw new IOException("the volume is empty there, and has a driver or options with "
                    + "which it is not copied; put its files there first");
        }
        return true;
    }

    /// Returns whether this node's files have the source's checksums. It stops at a difference.
    boolean isSame(HttpClient.Parts theirs, boolean isForDrain) throws IOException {
        Optional<VolumeHolder> held = files.hold(item.to());
        if (held.isEmpty()) {
            return false;
        }
        try (VolumeHolder holder = held.get(); ClientResponse tar = holder.read()) {
            TarChecksums own = new TarChecksums(tar.body());
            byte[] next;
            do {
                next = own.next();
                boolean isTooLarge = own.entries - 1 > DRAIN_ENTRIES || own.bytes > DRAIN_BYTES;
                if (isForDrain && isTooLarge || !Arrays.equals(next, theirs.next())) {
                    return false;
                }
            } while (next.length > 0);
            return true;
        }
    }

    /// Returns whether files can be written here at all. An engine can take a volume, but could not
    /// delete the partial copy of a path.
    boolean canReceive() throws IOException {
        return !item.isPath() || files.canUseTar(files.placeOf(item.to()));
    }

    /// Returns whether [HostTar] unpacks files with the ids of this `survey`, and not the engine,
    /// which maps ids that are not mapped yet.
    boolean usesTar(FileSurvey survey) throws IOException {
        String theirs = survey.idMap();
        boolean usesTar = theirs.equals(files.idMap()) && files.canUseTar(files.placeOf(item.to()));
        if (!usesTar && (item.isPath() || !theirs.isEmpty())) {
            throw new IOException("the engines of the two nodes map user ids differently; give "
                    + "them the same `userns-remap`, or put the files there by hand");
        }
        return usesTar;
    }

    /// Returns the place whose file system gets the files; empty if this daemon does not see it.
    Optional<Path> place() throws IOException {
        Path place = files.placeOf(item.to());
        return files.isSameForEngine(place) ? Optional.of(place) : Optional.empty();
    }

    /// Writes the files. An empty volume is made anew, because only a volume with the label is
    /// known to be ours. The wait for the old task may have been long, so it is looked at again.
    void receive(byte head, HttpClient.Parts tar, FileSurvey survey) throws IOException {
        if (item.isPath()) {
            receivePath(head, tar, survey);
            return;
        }
        boolean isUsers = VolumeHolder.volume(files.api, item.to())
                .filter(old -> !copies.isPartial(old)).isPresent();
        if (isUsers && head != VolumeFrames.FILES) {
            return;
        }
        requireVacant();
        copies.remove(item.to());
        if (head == VolumeFrames.ABSENT) {
            return;
        }
        String directory = copies.create(task, item.to(), item.labels()).str("Mountpoint");
        if (usesTar(survey)) {
            HostTar.unpack(tar, Path.of(directory), ".");
        } else {
            try (VolumeHolder holder = files.hold(item.to())
                    .orElseThrow(() -> new IOException("the volume was removed meanwhile"))) {
                holder.write(tar);
            }
        }
        sync(directory);
        copies.requireOwn(task, item.to());
    }

    /// A path gets its files only when all of the move are whole. An empty one gets its owner.
    private void receivePath(byte head, HttpClient.Parts tar, FileSurvey survey)
            throws IOException {
        if (head == VolumeFrames.ABSENT) {
            throw new IOException("that node lacks it, or runs an older version");
        }
        Path path = Path.of(item.to());
        boolean isSpecial = Files.exists(path)
                && Files.readAttributes(path, BasicFileAttributes.class).isOther();
        if (head == VolumeFrames.FILES || !isSpecial) {
            requireVacant();
            StagedCopy copy = StagedCopy.of(path, task + "-" + copies.staged(task).size());
            copies.add(task, copy);
            copy.unpack(tar);
            copy.createParents(survey.parents());
        }
    }

    private void requireVacant() throws IOException {
        if (!isVacant()) {
            throw new IOException("another program has put files there meanwhile");
        }
    }

    /// The files are still in memory, where a loss of power would take some of them. A
    /// daemon that cannot open the volume's directory flushes all file systems.
    private void sync(String directory) throws IOException {
        if (files.api.endpoint.unix()
                && !Subprocess.run("", SYNC_S, "sync", "-f", directory).succeeded()) {
            Subprocess.run("", SYNC_S, "sync").orFail("cannot write the copy to the disk");
        }
    }
}

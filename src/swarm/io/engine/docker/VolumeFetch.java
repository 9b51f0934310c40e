package swarm.io.engine.docker;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.model.Mount;
import swarm.core.model.FetchOrder;
import swarm.json.Json;
import swarm.runtime.Deadline;
import swarm.runtime.Subprocess;
import swarm.runtime.Time;

/// Gets the data for one task of a move, on a thread of its own. It first looks at what this node
/// has, and fails before the old task is stopped if that does not fit. The volumes are whole only
/// together, see [FetchedVolumes].
final class VolumeFetch {
    /// The interval of the reports, each of which is a write to the log.
    private static final long REPORT_MS = 2_000;
    /// The interval at which the leader is asked whether the old task has ended.
    private static final long ASK_MS = 250;
    /// Longer than a slow disk delays the agent's next call.
    private static final long ABANDONED_MS = 60_000;
    private static final long SYNC_S = 3_600;
    private static final long BYTES_PER_MB = 1_000_000;

    private final EngineCall.FetchVolumes call;
    private final String task;
    private final DockerApi api;
    private final FetchedVolumes copies;
    private final VolumeFetches.Leader leader;
    private final CompletableFuture<EngineAnswer> answer = new CompletableFuture<>();
    /// Completed once the checks have passed and the leader has accepted the request.
    private final CompletableFuture<Void> checked = new CompletableFuture<>();
    /// What the thread does; empty until `checked`. Set by the thread.
    private volatile String progress = "";
    /// When the agent's interest ends, in monotonic ms; NEVER while it waits. Set by any thread.
    private volatile long wantedUntil = Deadline.NEVER;
    /// The bytes of the present volume so far. Used by the thread.
    private long bytes;

    VolumeFetch(EngineCall.FetchVolumes call, DockerApi api, FetchedVolumes copies,
            VolumeFetches.Leader leader) {
        this.call = call;
        this.task = call.task().text();
        this.api = api;
        this.copies = copies;
        this.leader = leader;
    }

    VolumeFetch start() {
        Thread.ofVirtual().name("fetch-volumes").start(this::run);
        return this;
    }

    /// Returns the result, or the progress after a while.
    EngineAnswer await() {
        wantedUntil = Deadline.NEVER;
        boolean isNews = !checked.isDone();
        CompletableFuture.anyOf(answer, checked).join();
        answer.copy().completeOnTimeout(new EngineAnswer.Done(), isNews ? 0 : REPORT_MS,
                TimeUnit.MILLISECONDS).join();
        wantedUntil = Time.now() + ABANDONED_MS;
        return answer.getNow(new EngineAnswer.InProgress(progress));
    }

    boolean isAbandoned() {
        return Time.now() >= wantedUntil;
    }

    void abandon() {
        wantedUntil = Long.MIN_VALUE;
    }

    private void run() {
        try {
            Time.poll(Deadline.NEVER, ASK_MS, () -> copies.claim(task));
            fetchAll();
            answer.complete(new EngineAnswer.Done());
        } catch (IOException failed) {
            answer.complete(
                    new EngineAnswer.Failed(EngineAnswer.Cause.REFUSED, "" + failed.getMessage()));
            discard();
        } finally {
            copies.release(task);
            answer.complete(new EngineAnswer.Failed(EngineAnswer.Cause.REFUSED,
                    "the copy has failed; see the daemon's log on that node"));
        }
    }

    private void discard() {
        try {
            copies.discard(task);
        } catch (IOException stays) {
            // The volumes still count as partial, and the next list of volumes deletes them.
        }
    }

    /// A fetch is repeated after a restart of the daemon, or the loss of the prepared container.
    private void fetchAll() throws IOException {
        if (copies.isWhole(task)) {
            return;
        }
        copies.discard(task);
        for (Mount place : call.copy().places()) {
            requireFiles(place);
        }
        List<FetchOrder.Item> lacking = new ArrayList<>();
        List<String> old = new ArrayList<>();
        for (FetchOrder.Item item : call.copy().volumes()) {
            if (lacks(item)) {
                lacking.add(item);
            } else if (item.stale()) {
                old.add(item.to());
            }
        }
        if (!old.isEmpty()) {
            throw new IOException(FetchOrder.oldCopy(old));
        }
        for (FetchOrder.Item item : lacking) {
            fetch(item);
        }
        copies.complete(task);
    }

    private void requireFiles(Mount place) throws IOException {
        String cause = "is empty there";
        try (VolumeHolder holder = VolumeHolder.of(api, place)) {
            if (!holder.isEmpty()) {
                return;
            }
        } catch (IOException unusable) {
            cause = "cannot be read there (" + unusable.getMessage() + ")";
        }
        throw new IOException(FetchOrder.describe(place) + " is not copied, and " + cause
                + "; put its files there first, or add --no-copy to move without any data");
    }

    /// Returns whether this node has no files of the user in a volume.
    private boolean lacks(FetchOrder.Item item) throws IOException {
        Optional<Json.Obj> volume = VolumeHolder.volume(api, item.to());
        if (volume.isEmpty() || copies.isPartial(volume.get())) {
            return true;
        }
        try (VolumeHolder holder = VolumeHolder.of(api, item.to())) {
            if (!holder.isEmpty()) {
                return false;
            }
        }
        if (!volume.get().str("Driver").equals("local")
                || !volume.get().textsByKey("Options").isEmpty()) {
            throw new IOException("volume " + item.to() + " is empty there, and has a driver or "
                    + "options with which it is not copied; put its files there first");
        }
        return true;
    }

    private void fetch(FetchOrder.Item item) throws IOException {
        try {
            while (!leader.pull(call.task(), item.to(),
                    frames -> receive(item, new VolumeFrames(frames)))) {
                report("waiting for the task on " + call.copy().source() + " to stop");
                Time.pause(ASK_MS);
            }
        } catch (IOException failed) {
            throw new IOException("cannot copy volume " + item.from() + " from "
                    + call.copy().source() + ": " + failed.getMessage(), failed);
        }
    }

    /// An empty volume is made anew, because only a volume with the label is known to be ours. The
    /// wait for the old task may have been long, so it is looked at again.
    private void receive(FetchOrder.Item item, VolumeFrames frames) throws IOException {
        report("copying volume " + item.from() + " from " + call.copy().source());
        byte head = frames.head();
        Optional<Json.Obj> present = VolumeHolder.volume(api, item.to());
        boolean isUsers = present.filter(old -> !copies.isPartial(old)).isPresent();
        if (isUsers && head != VolumeFrames.FILES) {
            return;
        }
        if (!lacks(item)) {
            throw new IOException("another program has filled the volume meanwhile");
        }
        copies.remove(item.to());
        if (head != VolumeFrames.ABSENT) {
            Json.Obj volume = copies.create(task, item.to(), item.labels());
            write(item, frames);
            sync(volume.str("Mountpoint"));
            copies.requireOwn(task, item.to());
        }
    }

    private void write(FetchOrder.Item item, VolumeFrames frames) throws IOException {
        long begin = Time.now();
        bytes = 0;
        try (VolumeHolder holder = VolumeHolder.of(api, item.to())) {
            holder.write(() -> {
                byte[] part = frames.next();
                bytes += part.length;
                long rate = bytes * 1_000 / Math.max(1, Time.now() - begin);
                report("copying volume " + item.from() + " from " + call.copy().source() + ": "
                        + megabytes(bytes) + ", " + megabytes(rate) + "/s");
                return part;
            });
        } catch (IOException failed) {
            frames.check();
            throw failed;
        }
        frames.finish();
    }

    private static String megabytes(long count) {
        return count / BYTES_PER_MB + "." + count % BYTES_PER_MB * 10 / BYTES_PER_MB + " MB";
    }

    /// An engine leaves the files in memory, where a loss of power would take some of them. A
    /// daemon that cannot open the volume's directory flushes all file systems.
    private void sync(String directory) throws IOException {
        if (api.endpoint.unix()
                && !Subprocess.run("", SYNC_S, "sync", "-f", directory).succeeded()) {
            Subprocess.run("", SYNC_S, "sync").orFail("cannot write the copy to the disk");
        }
    }

    private void report(String text) throws IOException {
        if (isAbandoned()) {
            throw new IOException("the move has ended");
        }
        progress = text;
        checked.complete(null);
    }
}

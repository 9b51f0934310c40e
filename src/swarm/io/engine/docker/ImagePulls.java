package swarm.io.engine.docker;

import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.core.model.ImageReference;
import swarm.http.ClientResponse;
import swarm.http.Headers;
import swarm.http.Request;
import swarm.http.Timeouts;
import swarm.runtime.Time;

/// The image pulls in progress, each on a thread of its own. The engine reports progress as a
/// stream, which is read to its end because errors arrive in it, with status 200. The stream may
/// be silent for many minutes while a large layer is unpacked or a mirror does not respond, so
/// silence does not end a pull. Callers get `InProgress` every half minute and repeat the call.
/// (Docker has no limit either.) An image that no registry has comes from another node.
///
/// An image without a digest is pulled even if the node has it, because its tag may have moved. The
/// node's image is used if that pull fails, or if the registry does not answer quickly. An update
/// waits longer for the answer than a restart does, because it is meant to bring a new image.
/// For the same reason, an update compares a copy from another node with the managers' image.
final class ImagePulls {
    private static final long ANSWER_MS = 30_000;
    /// A pull without progress for this long is reported as silent, already in the first answer.
    private static final long SILENT_MS = 20_000;
    /// A pull that was not requested for this long is cancelled by closing its connection.
    private static final long ABANDONED_MS = 2 * ANSWER_MS;
    private static final Timeouts TIMEOUTS = new Timeouts(2_000, 0, 0);
    /// For an image that the node has, in the first task of a service's version and in later ones.
    /// The engine sends the head of its response when the registry has answered.
    private static final Timeouts FIRST = new Timeouts(2_000, 4_000, 0);
    private static final Timeouts AGAIN = new Timeouts(2_000, 1_000, 5_000);

    private final DockerApi api;
    private final DockerImages images;
    /// By image, credentials and, if the node has the image, version. A pull is removed when its
    /// result was returned or when it is cancelled. Guarded by this.
    private final Map<String, Pull> pulls = new TreeMap<>();
    /// The versions of services that have got their image, the latest last. Guarded by this.
    private final SequencedSet<String> served = new LinkedHashSet<>();

    ImagePulls(DockerApi api, DockerImages images) {
        this.api = api;
        this.images = images;
        try {
            served.addAll(images.received().versions().reversed());
        } catch (IOException unreadable) {
            // The next task of each version then counts as its first on this node.
        }
    }

    /// Waits for the image. Returns that it is done, failed (in Docker's words for a
    /// task), or still in progress.
    EngineAnswer ensure(EngineCall.EnsureImage wanted) throws IOException {
        EngineResponse found = images.find(wanted.image());
        return switch (found.status()) {
            case 200 -> ImageReference.hasDigest(wanted.image())
                    || found.object("Id").str("Id").endsWith(wanted.image())
                    ? new EngineAnswer.Done() : pull(wanted, true);
            case 404 -> pull(wanted, false);
            default -> found.asQueryFailure();
        };
    }

    private EngineAnswer pull(EngineCall.EnsureImage wanted, boolean present) {
        String key = wanted.image() + " " + wanted.registryAuth()
                + (present ? " " + wanted.version() : "");
        Pull pull;
        synchronized (this) {
            pull = pulls.computeIfAbsent(key, _ -> new Pull(wanted, present));
            pull.askedAt = Time.now();
        }
        Object answer = CompletableFuture.anyOf(pull.answer, pull.news).completeOnTimeout(
                new EngineAnswer.InProgress(""), ANSWER_MS, TimeUnit.MILLISECONDS).join();
        if (answer instanceof EngineAnswer.InProgress) {
            return new EngineAnswer.InProgress(pull.progress());
        }
        synchronized (this) {
            pulls.remove(key, pull);
            if (answer instanceof EngineAnswer.Done && !ImageReference.hasDigest(wanted.image())) {
                remember(wanted.version());
            }
        }
        return (EngineAnswer) answer;
    }

    private void remember(String version) {
        boolean known = served.contains(version);
        served.addLast(version);
        if (served.size() > ReceivedImages.SERVICES_MAX) {
            served.removeFirst();
        }
        try {
            if (!known) {
                images.received().addVersion(version);
            }
        } catch (IOException unwritten) {
            // A full disk must not keep a task from starting.
        }
    }

    /// Cancels pulls that were not requested lately.
    synchronized void sweep() {
        long oldest = Time.now() - ABANDONED_MS;
        pulls.values().removeIf(pull -> pull.askedAt < oldest && pull.end());
    }

    synchronized void close() {
        pulls.values().removeIf(Pull::end);
    }

    private final class Pull {
        private final EngineCall.EnsureImage wanted;
        private final CompletableFuture<EngineAnswer> answer;
        /// Ends the callers' wait when the image begins to come from another node. Replaced then.
        private volatile CompletableFuture<EngineAnswer> news = new CompletableFuture<>();
        /// The node that the image comes from; "" for a registry. Set by the thread.
        private volatile String source = "";
        /// The thread that reads the engine's response. Set once, when it starts.
        private volatile Thread thread;
        /// When the engine last reported progress, in monotonic ms. Set by the thread.
        private volatile long heardAt = Time.now();
        /// When the image was last requested, in monotonic ms. Guarded by the outer object.
        private long askedAt;

        Pull(EngineCall.EnsureImage wanted, boolean present) {
            this.wanted = wanted;
            boolean first = !wanted.restart() && !served.contains(wanted.version());
            this.answer = CompletableFuture.supplyAsync(() -> present ? refresh(first) : perform(),
                    work -> thread = Thread.ofVirtual().name("pull").start(work));
        }

        String progress() {
            if (!source.isEmpty()) {
                return "image " + ImageReference.of(wanted.image()).withoutDigest()
                        + ": receiving from " + source;
            }
            long silentMs = Time.now() - heardAt;
            return "still pulling" + (silentMs < SILENT_MS ? "" : ", silent for "
                    + silentMs / 1_000 + " s") + ": " + wanted.image();
        }

        /// Cancels the pull: an interrupted thread closes its connection.
        boolean end() {
            thread.interrupt();
            return true;
        }

        private EngineAnswer perform() {
            try {
                EngineAnswer pulled = fetch(TIMEOUTS);
                if (pulled instanceof EngineAnswer.Done) {
                    return pulled;
                }
                Optional<EngineAnswer> received = images.receive(wanted.image(), this::comesFrom);
                boolean runsTag = images.origins().isLostBuild(wanted.image());
                return received.orElse(runsTag ? new EngineAnswer.Done() : pulled);
            } catch (IOException e) {
                return api.failure(e);
            }
        }

        private EngineAnswer refresh(boolean first) {
            EngineAnswer done = new EngineAnswer.Done();
            try {
                boolean pulled = isPulledWithin(first ? FIRST : AGAIN);
                if (!pulled && first && images.isCopy(wanted.image())) {
                    return images.receive(wanted.image(), this::comesFrom).orElse(done);
                }
                return done;
            } catch (IOException e) {
                return api.failure(e);
            }
        }

        private boolean isPulledWithin(Timeouts quick) {
            try {
                return fetch(quick) instanceof EngineAnswer.Done;
            } catch (IOException unanswered) {
                return false;
            }
        }

        private void comesFrom(String node) {
            source = node;
            CompletableFuture<EngineAnswer> awaited = news;
            news = new CompletableFuture<>();
            awaited.complete(new EngineAnswer.InProgress(""));
        }

        private EngineAnswer fetch(Timeouts timeouts) throws IOException {
            Headers headers = ImageOrigins.credentials(wanted.registryAuth());
            String target = "/images/create?fromImage="
                    + Request.escaped(ImageReference.withDefaultTag(wanted.image()));
            try (ClientResponse call = api.send(timeouts, "POST", target, headers, new byte[0])) {
                if (call.status() != 200) {
                    return refused(EngineResponse.by(call).message());
                }
                String error = new JsonLines(call.body()).error(_ -> heardAt = Time.now());
                return error.isEmpty() ? new EngineAnswer.Done() : refused(error);
            }
        }

        /// Returns the failure of a task whose image is missing. Its message is Docker's, followed
        /// by the reason why the image could not be pulled.
        private EngineAnswer refused(String why) {
            return new EngineAnswer.Failed(EngineAnswer.Cause.REFUSED,
                    "No such image: " + wanted.image() + " (" + why.replace('\n', ' ') + ")"
                            + (ImageReference.hasDigest(wanted.image())
                                    ? "; no other node can supply it with proof of its digest"
                                    : ""));
        }
    }
}

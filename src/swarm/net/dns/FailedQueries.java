package swarm.net.dns;

import java.util.LinkedHashMap;
import java.util.Optional;

/// The questions that the upstream servers have lately failed to answer. After two failures, a
/// client's repetitions fail for a moment without being forwarded. (RFC 9520, section 3.2)
///
/// A container tries up to twenty times, so that a look-up outlasts a restart of the daemon, see
/// [swarm.core.model.ResolverSettings]. Each try would load a failing server, or wait for a silent
/// one. Times are in monotonic ms. Any thread may call.
///
/// Departs: the RFC holds a failure for at least a second. That would prolong a short outage.
final class FailedQueries {
    /// As many as a C library makes by default.
    private static final int TRIES = 2;
    /// A question is held for as long as it has been failing, within these bounds. The first is
    /// enough for the remaining tries of a client that does not pause between them.
    private static final long HOLD_MIN_MS = 250;
    private static final long HOLD_MAX_MS = 2_000;
    /// A failure after this time counts as the first. It exceeds a hold and the try after it.
    private static final long FORGET_MS = 10_000;
    /// The oldest question is dropped for a further one, and is then forwarded again.
    private static final int QUESTIONS_MAX = 256;

    /// Containers may have different servers, so each has its own failures.
    record Question(String client, String name, int type) { }

    /// The failures in a row; `count` stops at `TRIES`.
    private record Failures(int count, long firstAt, long lastAt) {
        Failures andAnother(long now) {
            return new Failures(Math.min(count + 1, TRIES), firstAt, now);
        }

        long heldUntil() {
            return lastAt + Math.clamp(lastAt - firstAt, HOLD_MIN_MS, HOLD_MAX_MS);
        }
    }

    /// In the order of their last failures.
    private final LinkedHashMap<Question, Failures> failed = new LinkedHashMap<>();

    /// Returns whether a question is to fail without being forwarded.
    synchronized boolean isHeld(Question question, long now) {
        return find(question).filter(its -> its.count() == TRIES && now < its.heldUntil())
                .isPresent();
    }

    synchronized void onFailure(Question question, long now) {
        failed.putLast(question, find(question).filter(its -> now - its.lastAt() < FORGET_MS)
                .map(its -> its.andAnother(now)).orElse(new Failures(1, now, now)));
        if (failed.size() > QUESTIONS_MAX) {
            failed.pollFirstEntry();
        }
    }

    synchronized void onAnswer(Question question) {
        failed.remove(question);
    }

    private Optional<Failures> find(Question question) {
        return Optional.ofNullable(failed.get(question));
    }
}

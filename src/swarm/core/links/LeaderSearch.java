package swarm.core.links;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import swarm.core.api.ApiResponse;
import swarm.core.protocol.RpcReply;
import swarm.runtime.Backoff;
import swarm.runtime.NodeTimeouts;

/// Decides which manager to ask next, and when, until the leader has answered a request. A manager
/// that does not lead names the leader, if it knows it; otherwise the managers of the list are
/// asked in turn. The search fails at its deadline, or when every manager has failed to reply.
/// `LeaderRpc` makes the attempts in the daemon, and the simulator makes them on its own network.
public final class LeaderSearch {
    /// An attempt that takes longer than this shows a slow host, which needs longer for an election
    /// too. A node that joins does not know the swarm's timeouts yet.
    private static final long SLOW_MS = 7_000;
    /// The address of this node's own manager, which is asked without a link.
    private static final String OWN = "";

    /// The first and the longest pause between attempts, and the bounds of the wait for a reply.
    /// `extensions` is the number of timeouts after which the search gets more time.
    private record Pace(long pauseMs, long pauseMsMax, long replyMsMin, long replyMsMax,
            int extensions) {
        /// Each attempt costs a handshake. It may end after the deadline, because otherwise the
        /// last manager asked would always seem to be silent.
        static final Pace NODE = new Pace(100, 100, 2_000, Long.MAX_VALUE, 0);
        /// The leader dials back and signs, with code that may run for the first time. It replies
        /// within a request's time if it has no quorum, so a manager that takes longer is slow.
        static final Pace JOIN = new Pace(100, 100, 15_000, 15_000, 2);
    }

    /// After the pause, ask the manager at this address and wait `replyMs` for its reply.
    /// `timeouts` is the number of earlier attempts after which the search got more time.
    public record Attempt(long pauseMs, String addr, long replyMs, int timeouts) {
        public boolean toOwnManager() {
            return addr.equals(OWN);
        }
    }

    private final List<String> managers;
    private final Pace pace;
    /// The end of the search, in monotonic ms. It moves after a timeout, if the pace allows that.
    private long deadline;
    /// How often it has moved, and whether it moves before the next attempt.
    private int timeouts;
    private boolean extended;
    /// When the wait for the named leader is over, in monotonic ms; MAX_VALUE if none was asked in
    /// the last attempt. And how often a client's request has waited in vain.
    private long overAt = Long.MAX_VALUE;
    private int silences;
    /// When the last attempt began, in monotonic ms, and whether it had a reply.
    private long begunAt;
    private boolean replied;
    /// The leader that the last reply named; "" if it named none.
    private String hint = "";
    /// How many managers have failed to reply since the last reply.
    private int failures;
    /// The next turn in the list. A named leader uses up no turn, because it may have moved to
    /// another address.
    private int turn;
    /// The pauses before all turns but the first.
    private final Backoff pauses;
    /// The address of the last attempt, and why it has not ended the search.
    private String asked = "";
    private Optional<IOException> failure = Optional.empty();
    /// The leader's reply; empty until it has come.
    private Optional<RpcReply> result = Optional.empty();

    private LeaderSearch(List<String> managers, Pace pace, long deadline) {
        this.managers = managers;
        this.pace = pace;
        this.pauses = new Backoff(pace.pauseMs, pace.pauseMsMax);
        this.deadline = deadline;
    }

    /// Returns the search for a request of this node, which may be a worker.
    public static LeaderSearch among(List<String> managers, long deadline) {
        return new LeaderSearch(managers, Pace.NODE, deadline);
    }

    /// Returns the search for a request to join. A manager that times out is asked again and gets
    /// twice the time, because an overloaded one would fail every attempt of the same length.
    public static LeaderSearch forJoin(List<String> managers, long deadline) {
        return new LeaderSearch(managers, Pace.JOIN, deadline);
    }

    /// Returns the search for a request of a manager's client. Each turn is the own manager's.
    /// The first pause is short, because a leader that stops has a successor at once.
    public static LeaderSearch forClient(NodeTimeouts timeouts, long deadline) {
        Pace pace = new Pace(5, 50, timeouts.replyMs(), timeouts.replyMs(), 0);
        return new LeaderSearch(List.of(OWN), pace, deadline);
    }

    /// Returns the next attempt; empty if the search has ended. A manager gets half of the
    /// remaining time. For a client, a leader that was silent gets twice as long as before: each
    /// new attempt costs an overloaded one another handshake.
    public Optional<Attempt> next(long now) {
        if (replied && now - begunAt > SLOW_MS) {
            extend();
        }
        begunAt = now;
        replied = false;
        deadline = extended ? Math.max(deadline, now + (pace.replyMsMin << timeouts)) : deadline;
        extended = false;
        if (result.isPresent() || now >= deadline || managers.isEmpty()
                || failures > managers.size()) {
            return Optional.empty();
        }
        long replyMs = Math.clamp((deadline - now) / 2, pace.replyMsMin, pace.replyMsMax)
                << timeouts;
        silences += managers.contains(OWN) && now >= overAt ? 1 : 0;
        replyMs = Math.clamp(deadline - now, replyMs, replyMs << silences);
        overAt = hint.isEmpty() ? Long.MAX_VALUE : now + replyMs;
        Attempt attempt = new Attempt(0, hint, replyMs, timeouts);
        if (hint.isEmpty()) {
            long pauseMs = turn == 0 ? 0 : pauses.nextDelayMs();
            attempt = new Attempt(pauseMs, managers.get(turn++ % managers.size()), replyMs,
                    timeouts);
        }
        hint = "";
        asked = attempt.addr;
        return Optional.of(attempt);
    }

    /// Takes the reply to the last attempt.
    public void onReply(RpcReply reply) {
        failures = 0;
        replied = true;
        switch (reply) {
            case RpcReply.NotLeader(String leader) -> {
                // A manager that names its own address has taken it over from the leader.
                hint = leader.equals(asked) ? "" : leader;
                failure = Optional.of(new IOException("the swarm has no leader now: the manager at "
                        + asked + " knows of none"));
            }
            case RpcReply.Result(var answer) when answer.status() == ApiResponse.NOT_YET ->
                failure = Optional.of(
                        new IOException("the manager at " + asked + " is not done yet"));
            case RpcReply _ -> result = Optional.of(reply);
        }
    }

    /// Takes the reason why the last attempt had no reply.
    public void onFailure(IOException why) {
        failures++;
        failure = Optional.of(why);
    }

    /// Like `onFailure`, for an attempt that has run out of time.
    public void onTimeout(IOException why) {
        extend();
        failures = extended ? 1 : failures + 1;
        failure = Optional.of(why);
    }

    private void extend() {
        extended = timeouts < pace.extensions;
        timeouts += extended ? 1 : 0;
    }

    public Optional<RpcReply> result() {
        return result;
    }

    /// Returns the address of the leader, if there is a result.
    public String leader() {
        return asked;
    }

    /// Returns why there is no result.
    public IOException failure() {
        return failure.orElseGet(() -> new IOException("no manager to ask"));
    }
}

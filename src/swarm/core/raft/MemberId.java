package swarm.core.raft;

/// The id of a raft member. It is drawn at random when a manager joins and never reused, so that a
/// machine that lost its disk is not mistaken for the voter that it was. (Ongaro §4.1)
public record MemberId(long number) implements Comparable<MemberId> {
    @Override public int compareTo(MemberId other) {
        return Long.compareUnsigned(number, other.number);
    }

    @Override public String toString() {
        return Long.toHexString(number);
    }
}

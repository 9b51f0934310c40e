package swarm.core.raft;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/// Majorities of the voters. Any two majorities of one configuration share a server; all guarantees
/// of Raft depend on that. An empty list of voters has no majority. (Raft §5.2, §5.3)
final class Quorum {
    private Quorum() {}

    /// Returns the number of voters that form a majority.
    static int size(List<MemberId> voters) {
        return voters.size() / 2 + 1;
    }

    /// Whether more than half of the voters satisfy `claim`.
    static boolean hasMajority(List<MemberId> voters, Predicate<MemberId> claim) {
        return voters.stream().filter(claim).count() >= size(voters);
    }

    /// Returns the largest number that a majority reaches, or 0 without voters. Applied to the last
    /// durable index of each voter, it is the last index that a majority stores.
    static long majorityIndex(List<MemberId> voters, ToLongFunction<MemberId> number) {
        if (voters.isEmpty()) {
            return 0;
        }
        List<Long> numbers = new ArrayList<>();
        for (MemberId voter : voters) {
            numbers.add(number.applyAsLong(voter));
        }
        numbers.sort(Collections.reverseOrder());
        return numbers.get(size(voters) - 1);
    }
}

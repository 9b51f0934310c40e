package swarm.core.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Compares majorities with a naive count, for all assignments of up to five voters.
final class QuorumTest {
    private static final int VOTERS_MAX = 5;

    @Test void majorityIsMoreThanHalf() {
        for (int voters = 1; voters <= VOTERS_MAX; voters++) {
            for (int bits = 0; bits < 1 << voters; bits++) {
                int set = bits;
                boolean expected = 2 * Integer.bitCount(bits) > voters;
                assertEquals(expected, Quorum.hasMajority(members(voters),
                        m -> (set >> m.number() & 1) == 1), voters + " voters, set " + bits);
            }
        }
    }

    /// Returns the largest number n such that more than half of the voters have n or more.
    @Test void majorityIndexIsReachedByMoreThanHalf() {
        for (int voters = 1; voters <= VOTERS_MAX; voters++) {
            int[] numbers = new int[voters];
            do {
                long reached =
                        Quorum.majorityIndex(members(voters), m -> numbers[(int) m.number()]);
                assertEquals(naive(numbers), reached, Arrays.toString(numbers));
            } while (next(numbers));
        }
    }

    private static long naive(int[] numbers) {
        for (int n = numbers.length; n > 0; n--) {
            int those = 0;
            for (int number : numbers) {
                those += number >= n ? 1 : 0;
            }
            if (2 * those > numbers.length) {
                return n;
            }
        }
        return 0;
    }

    /// Runs through all assignments of a number from 0 to the number of voters.
    private static boolean next(int[] numbers) {
        for (int i = 0; i < numbers.length; i++) {
            if (++numbers[i] <= numbers.length) {
                return true;
            }
            numbers[i] = 0;
        }
        return false;
    }

    /// The basis of raft: two majorities share a voter, also across one change (§4.1).
    @Test void majoritiesOverlapAcrossOneChange() {
        for (int before = 1; before <= VOTERS_MAX; before++) {
            for (int after = before; after <= before + 1; after++) {
                for (int one = 0; one < 1 << before; one++) {
                    for (int two = 0; two < 1 << after; two++) {
                        boolean both = majority(before, one) && majority(after, two);
                        assertTrue(!both || (one & two) != 0, one + " and " + two);
                    }
                }
            }
        }
    }

    private static boolean majority(int voters, int bits) {
        return Quorum.hasMajority(members(voters), m -> (bits >> m.number() & 1) == 1);
    }

    @Test void emptySetIsNotAMajority() {
        assertFalse(Quorum.hasMajority(List.of(), m -> true));
        assertEquals(0, Quorum.majorityIndex(List.of(), m -> 7));
    }

    private static List<MemberId> members(int count) {
        List<MemberId> members = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            members.add(new MemberId(i));
        }
        return members;
    }
}

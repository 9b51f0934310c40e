package swarm.net.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import swarm.core.routes.Translation;

/// The clients are on one host, and are known by their ports.
final class PromptsTest {
    /// The fewest answers that a kernel before 6.0 gives in a second.
    private static final int LIMIT = 500;

    private final List<Integer> sent = new ArrayList<>();
    private final Set<Integer> answered = new TreeSet<>();
    private final Prompts prompts = new Prompts(prompt -> sent.add(prompt.clientPort()));

    /// Runs a round with new prompts for a range of ports. Returns whether another one is needed.
    private boolean round(int from, int to) {
        sent.clear();
        Translation dialled = new Translation("tcp", 1, 80, 2, 80, 0);
        IntStream.range(from, to).forEach(port -> prompts.add(new Prompt(dialled, 3, port)));
        boolean anyLeft = prompts.endRound();
        sent.stream().limit(LIMIT).forEach(answered::add);
        return anyLeft;
    }

    @Test void fewClientsArePromptedOnce() {
        assertFalse(round(0, Prompts.PER_ROUND));
        assertEquals(Prompts.PER_ROUND, sent.size());
    }

    @Test void hostWithoutALimitGetsAllPromptsAtOnce() {
        round(0, 5_000);
        assertEquals(5_000, sent.size());
    }

    @Test void hostWithALimitAnswersAllPromptsThoughFurtherOnesFollow() {
        round(0, 3_000);
        round(3_000, 5_000);
        while (round(0, 0)) {
            assertTrue(sent.size() < LIMIT, sent.size() + " prompts");
        }
        assertEquals(5_000, answered.size());
    }
}

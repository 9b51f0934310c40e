package run;

import java.io.IOException;
import java.util.Random;

/// The tests with random inputs. As a part of the test suite each draws the same ten thousand
/// inputs every time; by hand it draws any number from any seed: `make fuzz SEED=1 N=1000000`.
public final class Fuzz {
    private static final int ROUNDS = 10_000;
    private static final long ROUNDS_MAX = 100_000_000;
    private static final String[] TESTS = {"swarm.http.HttpReaderTest", "swarm.json.JsonFuzzTest",
            "swarm.core.api.FuzzTest", "swarm.core.api.FieldsTest", "swarm.ca.JoinTokenTest",
            "swarm.cli.CallsTest", "swarm.core.protocol.AgentMessageTest",
            "swarm.io.wire.FrameReaderTest", "swarm.io.engine.LogFrameTest",
            "swarm.json.TemplateFuzzTest"};

    private Fuzz() {
    }

    /// The number of inputs that a test draws.
    public static int rounds() {
        return Integer.getInteger("fuzz.rounds", ROUNDS);
    }

    /// The source of a test's random inputs. Each test has a number of its own.
    public static Random random(long test) {
        return new Random(test + Long.getLong("fuzz.seed", 0L));
    }

    /// Returns a copy of the bytes with one error: some bytes are replaced, removed or inserted.
    public static byte[] damaged(byte[] whole, Random random) {
        int from = random.nextInt(whole.length);
        int to = random.nextInt(from, Math.min(whole.length, from + 8));
        byte[] middle = new byte[random.nextInt(3) == 0 ? 0 : random.nextInt(4)];
        random.nextBytes(middle);
        byte[] damaged = new byte[from + middle.length + whole.length - to];
        System.arraycopy(whole, 0, damaged, 0, from);
        System.arraycopy(middle, 0, damaged, from, middle.length);
        System.arraycopy(whole, to, damaged, from + middle.length, whole.length - to);
        return damaged;
    }

    public static void main(String[] args) throws IOException, InterruptedException {
        long seed = Argument.of("SEED", args, 0).seed();
        long rounds = Argument.of("N", args, 1).number(1, ROUNDS_MAX, ROUNDS);
        System.setProperty("fuzz.seed", "" + seed);
        System.setProperty("fuzz.rounds", "" + rounds);
        System.out.println("fuzz SEED=" + seed + " N=" + rounds);
        Run.main(TESTS);
    }
}

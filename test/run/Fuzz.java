package run;

import java.io.IOException;
import java.util.Arrays;
import java.util.Random;
import java.util.random.RandomGenerator;

/// The tests with random inputs. As a part of the test suite each draws the same ten thousand
/// inputs every time; by hand it draws any number from any seed: `make fuzz SEED=1 N=1000000`.
public final class Fuzz {
    private static final int ROUNDS = 10_000;
    private static final long ROUNDS_MAX = 100_000_000;
    private static final String[] TESTS = {"swarm.http.HttpReaderTest", "swarm.json.JsonFuzzTest",
            "swarm.core.api.FuzzTest", "swarm.core.api.FieldsTest", "swarm.ca.JoinTokenTest",
            "swarm.cli.CallsTest", "swarm.core.protocol.AgentMessageTest",
            "swarm.io.wire.FrameReaderTest", "swarm.io.engine.LogFrameTest"};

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

    /// Returns a copy of the bytes with one error: a bit is flipped, the end is cut off, or some
    /// bytes are changed, removed, repeated or inserted.
    public static byte[] damaged(byte[] from, RandomGenerator random) {
        byte[] bytes = from.clone();
        int at = random.nextInt(bytes.length);
        int count = random.nextInt(1, 9);
        switch (random.nextInt(6)) {
            case 0 -> bytes[at] ^= (byte) (1 << random.nextInt(8));
            case 1 -> bytes[at] = (byte) random.nextInt();
            case 2 -> bytes = splice(bytes, at, new byte[0], Math.min(bytes.length, at + count));
            case 3 -> bytes = splice(bytes, at, Arrays.copyOfRange(bytes, at,
                    Math.min(bytes.length, at + count)), at);
            case 4 -> {
                byte[] noise = new byte[count];
                random.nextBytes(noise);
                bytes = splice(bytes, at, noise,
                        random.nextBoolean() ? at : Math.min(bytes.length, at + random.nextInt(8)));
            }
            default -> bytes = Arrays.copyOf(bytes, at);
        }
        return bytes;
    }

    private static byte[] splice(byte[] bytes, int at, byte[] middle, int resume) {
        byte[] result = Arrays.copyOf(bytes, at + middle.length + bytes.length - resume);
        System.arraycopy(middle, 0, result, at, middle.length);
        System.arraycopy(bytes, resume, result, at + middle.length, bytes.length - resume);
        return result;
    }

    /// Takes the seed, the number of inputs, and optionally other tests than the usual ones.
    public static void main(String[] args) throws IOException, InterruptedException {
        long seed = Argument.of("SEED", args, 0).seed();
        long rounds = Argument.of("N", args, 1).number(1, ROUNDS_MAX, ROUNDS);
        System.setProperty("fuzz.seed", "" + seed);
        System.setProperty("fuzz.rounds", "" + rounds);
        System.out.println("fuzz SEED=" + seed + " N=" + rounds);
        Run.main(args.length > 2 ? Arrays.copyOfRange(args, 2, args.length) : TESTS);
    }
}

package e2e.campaign;

import java.io.IOException;
import run.Argument;

/// `make chaos SEED=1 N=20`: N rounds of faults for a swarm of five hosts under load. The seed
/// reproduces the faults and the clients' requests, but not the timing of the machine.
public final class ChaosCampaign {
    private static final long ROUNDS = 20;
    private static final long ROUNDS_MAX = 1_000_000;

    private ChaosCampaign() {
    }

    public static void main(String[] words) throws IOException {
        long seed = Argument.of("SEED", words, 0).seed();
        int rounds = (int) Argument.of("N", words, 1).number(1, ROUNDS_MAX, ROUNDS);
        System.out.println(rounds + " rounds, from seed " + seed);
        try {
            Chaos.run(seed, rounds);
            System.out.println("all hold");
        } catch (AssertionError wrong) {
            wrong.printStackTrace(System.out);
            System.out.println("repeat it: make chaos SEED=" + seed + " N=" + rounds);
            System.exit(1);
        }
    }
}

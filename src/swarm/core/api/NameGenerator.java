package swarm.core.api;

import java.util.List;
import java.util.random.RandomGenerator;
import swarm.core.store.View;

/// Generates a name for a service that is created without one, as Docker does: an adjective and the
/// surname of a pioneer of networks or computers. Digits are added while the name is taken.
final class NameGenerator {
    private static final List<String> ADJECTIVES = List.of("amber", "brave", "calm", "clever",
            "eager", "fair", "gentle", "happy", "keen", "kind", "lively", "mellow", "neat",
            "noble", "patient", "quick", "quiet", "steady", "sunny", "witty");
    private static final List<String> SURNAMES = List.of("baran", "bartik", "boole", "cerf",
            "codd", "dijkstra", "engelbart", "franklin", "hamilton", "hamming", "hopper",
            "knuth", "lamport", "liskov", "lovelace", "noether", "perlman", "ritchie", "shannon",
            "turing");
    private static final int DIGITS = 10;

    private NameGenerator() { }

    /// Returns a name that no service in the view has.
    static String generate(View view, RandomGenerator random) {
        StringBuilder name = new StringBuilder()
                .append(ADJECTIVES.get(random.nextInt(ADJECTIVES.size()))).append('_')
                .append(SURNAMES.get(random.nextInt(SURNAMES.size())));
        while (view.serviceNamed(name.toString()).isPresent()) {
            name.append(random.nextInt(DIGITS));
        }
        return name.toString();
    }
}

package explore;

import java.util.List;
import java.util.Locale;
import swarm.core.model.RestartPolicy.Condition;
import swarm.core.planner.Policy;
import swarm.core.planner.Policy.Data;

/// A service with two versions, on some nodes. The operator may set its data `label` once.
record Setup(String name, boolean job, boolean global, boolean startFirst, int nodes, Policy first,
        Policy second, Data label) {

    /// Parses words such as `pinned none start-first`. The default is a replicated service on two
    /// nodes, without data, that always restarts. Words after `then` describe the second version.
    static Setup of(String name) {
        List<String> words = List.of(name.split(" "));
        Policy first = policy(name.split(" then ")[0]);
        Data label = first.data();
        for (String word : words) {
            if (word.startsWith("label=")) {
                label = data(word.substring("label=".length()));
            }
        }
        return new Setup(name, words.contains("job"), words.contains("global"),
                words.contains("start-first"), words.contains("3-nodes") ? 3 : 2, first,
                policy(name), label);
    }

    private static Policy policy(String words) {
        Data data = Data.NONE;
        Condition restart = Condition.ANY;
        long attempts = 0;
        for (String word : words.split(" ")) {
            switch (word) {
                case "stateless", "shared", "local", "pinned" -> data = data(word);
                case "any" -> restart = Condition.ANY;
                case "on-failure" -> restart = Condition.ON_FAILURE;
                case "none" -> restart = Condition.NONE;
                case "1-attempt" -> attempts = 1;
                case "2-attempts" -> attempts = 2;
                default -> {
                    if (!word.matches("job|global|st(art|op)-first|3-nodes|then|label=.*")) {
                        throw new IllegalArgumentException("unknown word: " + word);
                    }
                }
            }
        }
        return new Policy(data, restart, attempts, List.of());
    }

    private static Data data(String word) {
        return word.equals("stateless") ? Data.NONE : Data.valueOf(word.toUpperCase(Locale.ROOT));
    }
}

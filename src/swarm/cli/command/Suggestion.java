package swarm.cli.command;

import java.util.ArrayList;
import java.util.List;

/// Finds the command or flag that was probably meant by one that does not exist.
///
/// Source: the optimal string alignment distance (Damerau 1964), as in git's help.c.
public final class Suggestion {
    /// One typing error is tolerated in this many letters.
    private static final int LETTERS_PER_ERROR = 4;
    private static final int SHOWN_MAX = 4;
    /// The commands of Docker's client that concern one engine, and that this program lacks.
    private static final List<String> OF_DOCKER = List.of("build", "builder", "buildx", "compose",
            "container", "context", "image", "images", "inspect", "kill", "login", "logout",
            "logs", "plugin", "ps", "pull", "push", "restart", "rm", "rmi", "run", "start",
            "system", "tag", "volume");

    private Suggestion() {
    }

    /// Returns a paragraph with the known words that are nearest to the typed one; "" if none is
    /// near. Only the last word of a known text is compared. A word that continues the typed one,
    /// as `--env-add` does `--env`, counts as one error.
    public static String of(String typed, List<String> known) {
        int least = Math.max(1, typed.replace("-", "").length() / LETTERS_PER_ERROR);
        ArrayList<String> nearest = new ArrayList<>();
        for (String text : known) {
            String word = text.substring(text.lastIndexOf(' ') + 1);
            boolean continues = typed.length() > 2 && word.startsWith(typed);
            int errors = Math.min(distance(typed, word), continues ? 1 : Integer.MAX_VALUE);
            if (errors < least) {
                least = errors;
                nearest.clear();
            }
            if (errors == least && nearest.size() < SHOWN_MAX) {
                nearest.add("'" + text + "'");
            }
        }
        return nearest.isEmpty() ? "" : "\n\nDid you mean " + String.join(" or ", nearest) + "?";
    }

    /// The same for a flag. The `-v` of `docker run` is a mount here; no other letter is compared.
    static String ofFlag(String typed, List<String> known) {
        boolean describesContainer = known.contains("--entrypoint");
        if (describesContainer && typed.matches("-v|--volume")) {
            return "\n\nA volume is a mount of the service: give '--mount src=NAME,dst=PATH' to "
                    + "'service create', or '--mount-add' to 'service update'.";
        }
        return typed.startsWith("--") ? of(typed, known) : "";
    }

    /// Returns a paragraph that names Docker's command with the typed name; "" if it has none.
    public static String ofDocker(String typed) {
        return OF_DOCKER.contains(typed)
                ? "\n\nFor the engine of this host, run 'docker " + typed + "'." : "";
    }

    /// Returns the number of letters to insert, remove, replace or swap with their neighbour.
    private static int distance(String a, String b) {
        int[][] errors = new int[a.length() + 1][b.length() + 1];
        for (int i = 0; i <= a.length(); i++) {
            for (int j = 0; j <= b.length(); j++) {
                errors[i][j] = i == 0 || j == 0 ? i + j : Math.min(
                        Math.min(errors[i - 1][j], errors[i][j - 1]) + 1,
                        errors[i - 1][j - 1] + (a.regionMatches(true, i - 1, b, j - 1, 1) ? 0 : 1));
                if (i > 1 && j > 1 && a.charAt(i - 1) == b.charAt(j - 2)
                        && a.charAt(i - 2) == b.charAt(j - 1)) {
                    errors[i][j] = Math.min(errors[i][j], errors[i - 2][j - 2] + 1);
                }
            }
        }
        return errors[a.length()][b.length()];
    }
}

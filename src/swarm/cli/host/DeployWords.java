package swarm.cli.host;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The words of `stack deploy`, split into its stack files and all others.
public record DeployWords(List<String> files, List<String> others) {
    private static final Pattern LONG = Pattern.compile("--compose-file(?:=(?<file>.*))?");
    /// Switches may come before the `c`, as in `-dc`.
    private static final Pattern SHORT = Pattern.compile("(?<switches>-[dq]*)c=?(?<file>.+)?");
    private static final String DETACH = "(--detach|-q*dq*)(=.*)?";
    /// (Go's `strconv.ParseBool`)
    private static final String NO_DETACH = "(--detach|-q*d)=(0|f|F|false|False|FALSE)";

    /// Returns nothing for words that deploy no file.
    public static Optional<DeployWords> parse(List<String> words) {
        DeployWords parsed = new DeployWords(new ArrayList<>(), new ArrayList<>());
        for (int next = 0; next < words.size(); ) {
            String word = words.get(next++);
            Matcher flag = (word.startsWith("--") ? LONG : SHORT).matcher(word);
            if (!flag.matches()) {
                parsed.others.add(word);
                continue;
            }
            if (flag.pattern() == SHORT && !flag.group("switches").equals("-")) {
                parsed.others.add(flag.group("switches"));
            }
            if (flag.group("file") != null) {
                parsed.addFiles(flag.group("file"));
            } else if (next < words.size()) {
                parsed.addFiles(words.get(next++));
            } else {
                return Optional.empty();
            }
        }
        return Optional.of(parsed).filter(DeployWords::deploys);
    }

    /// The client reads the value as a line of CSV. One with quotes is passed on as it is.
    private void addFiles(String value) {
        files.addAll(value.contains("\"") ? List.of(value) : List.of(value.split(",")));
    }

    private boolean deploys() {
        boolean hasVerb = others.contains("deploy") || others.contains("up");
        boolean asksHelp = others.contains("--help") || others.contains("-h");
        return hasVerb && !asksHelp && !files.isEmpty() && others.getFirst().equals("stack");
    }

    /// Returns whether the client is to wait for the services.
    public boolean waits() {
        return others.reversed().stream().filter(word -> word.matches(DETACH)).limit(1)
                .anyMatch(word -> word.matches(NO_DETACH));
    }

    public String stack() {
        String stack = "";
        for (int at = 1; at < others.size(); at++) {
            String word = others.get(at);
            if (!word.startsWith("-") && !others.get(at - 1).equals("--resolve-image")) {
                stack = word;
            }
        }
        return stack;
    }

    /// Returns the words that run `stack VERB` on the files, with these further words.
    List<String> with(String verb, List<String> further) {
        List<String> words = new ArrayList<>(List.of("stack", verb));
        files.forEach(file -> words.add("--compose-file=" + file));
        words.addAll(further);
        return words;
    }

    /// Returns the words of the deployment.
    List<String> words() {
        List<String> further = new ArrayList<>(others.subList(1, others.size()));
        String verb = further.stream().filter(word -> word.matches("deploy|up")).findFirst()
                .orElseThrow();
        further.remove(verb);
        return with(verb, further);
    }
}

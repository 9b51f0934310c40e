package e2e.install;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A section of swarm-guide(7), as the commands that its reader types.
///
/// An example that follows the name of a file is the content of that file on node1. One with
/// prompts has commands, each after its hosts, and some lines of their output. Others only show.
record Recipe(String title, List<Command> commands) {
    private static final Pattern EXAMPLE =
            Pattern.compile("(?ms)(?:`(/\\S+|\\w+\\.\\w+)`:\n\n)?^```\\w*\n(.*?)^```$");
    private static final String PROMPT = "(?m)^(?=(all|node[\\d,]+)\\$ )";
    private static final Pattern READS = Pattern.compile(
            "(curl|swarm status|docker ps|\\w+ (node|service) (ls|inspect)|.* cluster info)\\b.*");

    /// @param hosts the numbers in the names of the hosts
    /// @param shown lines of the output, in which `...` stands for any text
    record Command(List<Integer> hosts, String text, List<String> shown) {
        private static Command parse(String typed) {
            String[] parts = typed.split("\\$ ", 2);
            String hosts = parts[0].replace("all", "1,2,3").replace("node", "");
            List<String> lines = List.of(parts[1].split("(?<!\\\\)\n"));
            return new Command(Stream.of(hosts.split(",")).map(Integer::valueOf).toList(),
                    lines.getFirst(), lines.subList(1, lines.size()));
        }

        /// Whether the reader is to repeat it until it prints what is shown.
        boolean onlyReads() {
            return READS.matcher(text).matches();
        }

        boolean agreesWith(String output) {
            return shown.stream().map(line -> Pattern.quote(line).replace("...", "\\E.*\\Q"))
                    .allMatch(pattern -> output.replaceAll(" +", " ").lines()
                            .anyMatch(line -> line.matches(pattern)));
        }
    }

    /// Returns the sections that have commands.
    static List<Recipe> read(Path page) throws IOException {
        return Stream.of(Files.readString(page).split("\n## "))
                .map(Recipe::parse).filter(recipe -> !recipe.commands.isEmpty()).toList();
    }

    /// Returns the guide's section with this title.
    static Recipe of(String title) throws IOException {
        return read(GuideSoak.PAGE).stream().filter(recipe -> recipe.title.equals(title))
                .findFirst().orElseThrow();
    }

    private static Recipe parse(String section) {
        List<Command> commands = new ArrayList<>();
        Matcher example = EXAMPLE.matcher(section);
        while (example.find()) {
            if (example.group(1) != null) {
                commands.add(new Command(List.of(1), "cat > " + example.group(1) + " <<'END'\n"
                        + example.group(2) + "END", List.of()));
            } else if (example.group(2).contains("$ ")) {
                Stream.of(example.group(2).split(PROMPT)).map(Command::parse)
                        .forEach(commands::add);
            }
        }
        return new Recipe(section.lines().findFirst().orElseThrow(), commands);
    }
}

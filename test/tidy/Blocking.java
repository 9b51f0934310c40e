package tidy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// Finds the daemon's classes with calls that hold their thread: of files, name servers, programs
/// and the C library. A class file does not show which path a call gets, or on which thread it
/// runs. So `blocking.txt` must list each such class, with the reason why it is safe.
final class Blocking {
    private static final int RULE = 14;
    /// The command line serves nobody else, and may wait.
    private static final Pattern COMMAND = Pattern.compile("swarm\\.(cli\\..*|Main|Relaunch)");
    private static final Pattern BLOCKS = Pattern.compile(String.join("|",
            "java\\.nio\\.file\\.(Files\\.|Path\\.(toRealPath|register))",
            "java\\.nio\\.channels\\.FileChannel\\.open",
            "java\\.io\\.(File|RandomAccessFile|File(In|Out)putStream|File(Reader|Writer))\\.",
            "java\\.net\\.InetAddress\\.get(ByName|AllByName|LocalHost|(Canonical)?HostName)",
            "java\\.net\\.(InetSocketAddress|Socket)\\.<init>\\(String",
            "java\\.net\\.InetSocketAddress\\.getHostName",
            "java\\.lang\\.(ProcessBuilder\\.start|Runtime\\.exec)",
            "java\\.lang\\.foreign\\.Linker\\.", "swarm\\.runtime\\.CLibrary\\."));

    private Blocking() { }

    /// Returns the findings in the class files below `root`, according to the lines of the list.
    static List<Finding> check(Path root, List<String> lines) throws IOException {
        List<String> listed = lines.stream().filter(line -> line.startsWith("    "))
                .flatMap(line -> List.of(line.strip().split(" +")).stream())
                .map(name -> "swarm." + name).toList();
        TreeSet<String> unused = new TreeSet<>(listed);
        List<Finding> findings = new ArrayList<>();
        for (ClassFacts facts : Purity.read(root)) {
            String name = Edges.outermost(facts.name());
            Optional<String> call = facts.uses().stream().map(MemberUse::toString)
                    .filter(use -> BLOCKS.matcher(use).lookingAt()).findFirst();
            if (call.isEmpty() || COMMAND.matcher(name).matches()) {
                continue;
            }
            unused.remove(name);
            if (!listed.contains(name)) {
                findings.add(new Finding(name, 0, RULE, "calls " + call.get()
                        + ", which can block: list the class in blocking.txt"));
            }
        }
        unused.forEach(name -> findings.add(new Finding("blocking.txt", 0, RULE,
                name + " has no call that can block: take it out")));
        return findings;
    }
}

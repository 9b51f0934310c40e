package swarm.io.engine.docker;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import run.TestPaths;

/// Compares the members that this package reads with those in an engine's answers. A member that an
/// engine lacks reads as empty, so nothing else would notice.
///
/// The reads are found in the source, as chains such as `.obj("State").num("Pid")`. A chain must
/// end a path of some answer; which answer the code reads is not known here.
public final class EngineFields {
    public static final Path RECORDED = TestPaths.dir().resolve("golden", "engine");
    private static final Pattern CHAIN =
            Pattern.compile("(?:\\s*\\.(?:str|obj|arr|num|bool|find)\\(\"\\w+\"\\))+");
    /// They read files and requests.
    private static final List<String> OTHERS =
            List.of("DockerContext.java", "SavedImage.java", "VerifiedArchive.java");

    private EngineFields() { }

    /// Returns the chains that end none of these paths. `FirewallBackend` is read in the engine's
    /// own version, and an engine without it has only iptables. One without `CDISpecDirs` has no
    /// CDI, and `DiscoveredDevices` is read only from engines that have it. An image without
    /// `Manifests` counts as one of a single platform. `mtime` comes in a header.
    public static List<String> missing(Collection<String> paths) throws IOException {
        TreeSet<String> chains = new TreeSet<>();
        try (Stream<Path> files =
                Files.list(RECORDED.resolve("../../../src/swarm/io/engine/docker").normalize())) {
            for (Path file : files.filter(its -> OTHERS.stream().noneMatch(its::endsWith))
                    .toList()) {
                CHAIN.matcher(Files.readString(file)).results().forEach(chain ->
                        chains.add(chain.group().replaceAll("\\s|\\w+\\(\"|\"\\)", "")));
            }
        }
        assertTrue(chains.remove(".FirewallBackend.Driver") && chains.remove(".CDISpecDirs")
                && chains.remove(".DiscoveredDevices") && chains.remove(".Manifests")
                && chains.remove(".mtime"));
        return chains.stream().filter(chain -> paths.stream().noneMatch(its -> its.endsWith(chain)))
                .toList();
    }
}

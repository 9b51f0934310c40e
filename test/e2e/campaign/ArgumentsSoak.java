package e2e.campaign;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import run.TestPaths;

/// The long programs that are run by hand (`make sim`, `mutants`, `bench` and the others) refuse
/// invalid arguments.
class ArgumentsSoak {
    private static final String ROOT = TestPaths.dir().getParent()
            .toString();
    /// A seed of every world takes minutes of processor time, which other items of a soak share.
    private static final long TIMEOUT_S = 1_200;

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "sim | N=abc | a whole number from 1 to 1000000000",
        "sim | N=-1 | a whole number from 1 to 1000000000",
        "sim | WORLD=nosuch | one of raft, cluster, split, maintenance, volumes, slow",
        "sim | N=0 | a whole number from 1 to 1000000000",
        "sim | SEED=1e3 | a whole number from 0 to 999999999999999999",
        "crashes | N=0 | a whole number from 1 to 1000000",
        "fuzz | N=0 | a whole number from 1 to 100000000",
        "chaos | N=0 | a whole number from 1 to 1000000",
        "agents | N=0 | a whole number from 1 to 5000",
        "leaks | N=0 | a whole number from 1 to 100000",
        "mutants | NAME=no(such | a part of a planted bug's name in test/sim/mutants.txt",
        "bench | NAME=nosuch | one of cli, commands, failover, idle, mesh, move, network, site, "
                + "stack, start"})
        void invalidArgumentIsRefusedInOneSentence(String target, String word, String expected)
                throws IOException {
            CommandResult result = make(target, word);
            assertEquals(2, result.status());
            assertEquals("", result.out());
            assertEquals(word.replace("=", ": found \"") + "\", expected " + expected,
                    result.err().lines().findFirst().orElse(""));
            assertTrue(result.err().lines().skip(1).allMatch(
                    line -> line.matches("make(\\[\\d+])?: .*")), result.err());
    }

    /// Runs a target on the classes that are already built. They must not
    /// change while the tests run.
    static CommandResult make(String target, String... args) throws IOException {
        List<String> command = List.of("make", "--no-print-directory", "-C", ROOT,
                "-o", "build/tests.stamp", target);
        return CommandResult.run(Map.of("MAKEFLAGS", ""),
                Stream.concat(command.stream(), Stream.of(args)).toList(), TIMEOUT_S);
    }
}

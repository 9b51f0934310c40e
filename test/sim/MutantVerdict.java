package sim;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import run.TestPaths;

/// Whether a [Detector] has caught a planted bug, and one line that says how. A catch is a trial
/// that fails with the bug, by a check or an exception of the product, and passes without it.
record MutantVerdict(boolean caught, String text) {
    private static final Path SOURCES = TestPaths.dir().resolveSibling("src");
    /// Types are compared by name, because the trials have class loaders of their own.
    private static final String ASSERTION = "org.opentest4j.AssertionFailedError";
    private static final List<String> ORACLES =
            List.of("sim.oracles.Violation", "explore.Promises$Broken");

    /// Runs the `mutated` trials up to the first catch, and then that one of the `plain` trials.
    static MutantVerdict of(SequencedMap<String, Runnable> mutated,
            SequencedMap<String, Runnable> plain) {
        String survival = "SURVIVES";
        for (String trial : mutated.keySet()) {
            Optional<Throwable> failure = failure(mutated.get(trial));
            if (failure.isEmpty()) {
                continue;
            }
            Throwable origin = origin(failure.get());
            if (!isFailedCheck(origin) && !isFromProduct(origin)) {
                survival = "SURVIVES; the harness fails in " + line(trial, origin.toString());
                continue;
            }
            Optional<Throwable> control = failure(plain.get(trial));
            if (control.isPresent()) {
                return new MutantVerdict(false,
                        "FAILS WITHOUT THE BUG: " + line(trial, origin(control.get()).toString()));
            }
            return new MutantVerdict(true,
                    line(trial, isFailedCheck(origin) ? origin.getMessage() : origin.toString()));
        }
        return new MutantVerdict(false, survival);
    }

    private static Optional<Throwable> failure(Runnable trial) {
        try {
            trial.run();
            return Optional.empty();
        } catch (RuntimeException | AssertionError e) {
            return Optional.of(e);
        }
    }

    /// Returns the first cause: worlds and searches wrap any exception to add their story. An
    /// assertion about an exception is itself the origin.
    private static Throwable origin(Throwable thrown) {
        boolean isAssertion = thrown.getClass().getName().equals(ASSERTION);
        return isAssertion || thrown.getCause() == null ? thrown : origin(thrown.getCause());
    }

    private static boolean isFailedCheck(Throwable origin) {
        return origin instanceof AssertionError || ORACLES.contains(origin.getClass().getName());
    }

    /// Returns whether this is an exception whose innermost frame outside the JDK is the product's.
    private static boolean isFromProduct(Throwable origin) {
        Optional<String> file = Arrays.stream(origin.getStackTrace())
                .filter(frame -> frame.getModuleName() == null).findFirst()
                .map(frame -> frame.getClassName().split("\\$")[0].replace('.', '/') + ".java");
        return origin instanceof Exception && file.isPresent()
                && Files.exists(SOURCES.resolve(file.get()));
    }

    private static String line(String trial, String message) {
        return (trial + " | " + message).lines().findFirst().orElseThrow();
    }
}

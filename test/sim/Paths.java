package sim;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.BiPredicate;

/// The directed paths between the machines of a network, which have ids of type `N`.
public class Paths<N> {
    /// Cuts in force. Each forbids some paths until it is removed.
    private final List<BiPredicate<N, N>> cuts = new ArrayList<>();

    public void cut(BiPredicate<N, N> paths) {
        cuts.add(paths);
    }

    public void uncut(BiPredicate<N, N> paths) {
        cuts.remove(paths);
    }

    void heal() {
        cuts.clear();
    }

    boolean isOpen(N from, N to) {
        return cuts.isEmpty() || cuts.stream().noneMatch(cut -> cut.test(from, to));
    }

    /// Selects all paths between two sides, in both directions.
    public static <N> BiPredicate<N, N> betweenSides(Collection<N> side) {
        return (from, to) -> side.contains(from) != side.contains(to);
    }
}

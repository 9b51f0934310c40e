package e2e.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// What the operator of a stack may expect of its builds. A content is the number of its source.
///
/// 1. A task runs the content that was deployed, and can move to another node.
/// 2. The previous build survives a prune without `-a`. If it is gone, the rollback says so.
/// 3. The user's tag keeps its content, and an unchanged build restarts nothing.
///
/// A prune with `-a` is meant to delete what no container of its host uses, and may do so. So may
/// `rmi`, which in the containerd store also takes the tag of a used build. In the classic store
/// any prune may come before the hold of an unused build that has just lost its tag.
final class BuildPromises {
    private final boolean classicStore;
    /// The content of the last build; empty once a prune has rightly deleted that.
    private Optional<Integer> tagged = Optional.empty();
    /// Whether that build was deployed.
    private boolean tagIsDeployed;
    private int deployed;
    private Optional<Integer> previous = Optional.empty();
    /// The contents that have run on the manager, or were deployed there, since their last prune.
    private final Set<Integer> kept = new TreeSet<>();
    /// The contents that were deployed at any time.
    private final Set<Integer> known = new TreeSet<>();
    /// The contents that have lost the tag in the classic store since the last deployment.
    private final Set<Integer> unheld = new TreeSet<>();

    BuildPromises(boolean classicStore) {
        this.classicStore = classicStore;
    }

    /// Returns the content that the task must run, on any host.
    int deployed() {
        return deployed;
    }

    boolean canRollBack() {
        return previous.isPresent();
    }

    void onBuild(int content) {
        tagged.filter(_ -> classicStore).ifPresent(unheld::add);
        tagged = Optional.of(content);
        tagIsDeployed = false;
    }

    /// Returns whether the deployment brings other content. As in Docker, a rollback undoes the
    /// last deployment even if that has changed nothing.
    boolean onDeployment() {
        previous = Optional.of(deployed).filter(known::contains);
        int before = deployed;
        deployed = tagged.orElse(deployed);
        tagIsDeployed = true;
        unheld.clear();
        if (known.add(deployed)) {
            kept.add(deployed);
        }
        return deployed != before;
    }

    /// Checks the content of the tag, and what is left of it after a prune with `-a`.
    void onPruneOfAll(boolean runsOnManager, Optional<Integer> tag) {
        kept.clear();
        onRunning(runsOnManager);
        if (!tagIsUsed(runsOnManager) && tag.isEmpty()) {
            tagged = Optional.empty();
        }
    }

    void onPrune(boolean runsOnManager) {
        kept.removeAll(unheld);
        onRunning(runsOnManager);
    }

    void onRemovalOfTag(boolean runsOnManager, Optional<Integer> tag) {
        boolean mustBeRefused = classicStore && tagIsUsed(runsOnManager);
        if (!mustBeRefused && tag.isEmpty()) {
            tagged.filter(_ -> classicStore).ifPresent(kept::remove);
            onRunning(runsOnManager);
            tagged = Optional.empty();
        }
    }

    private boolean tagIsUsed(boolean runsOnManager) {
        return runsOnManager && tagIsDeployed && tagged.equals(Optional.of(deployed));
    }

    void onRunning(boolean onManager) {
        if (onManager) {
            kept.add(deployed);
        }
    }

    void onRollback(boolean saysBuildIsGone) {
        int back = previous.orElseThrow();
        assertTrue(!saysBuildIsGone || !kept.contains(back), "the previous build is gone");
        previous = Optional.of(deployed);
        deployed = back;
    }

    void checkTag(Optional<Integer> tag) {
        if (tagged.isPresent()) {
            assertEquals(tagged, tag, "the content of the user's tag");
        }
    }
}

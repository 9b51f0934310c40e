package swarm.net.kernel;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import swarm.core.model.Problem;
import swarm.runtime.Subprocess;

/// Our rules in this machine's firewall. They are read again every ten seconds and after a failure,
/// because other programs flush, reload and restore the firewall. Owned by one thread.
final class Firewall {
    /// The interval at which the kernel's state is compared with the wanted one.
    static final long CHECK_MS = 10_000;

    private final Iptables iptables;
    private final Consumer<String> onDamage;
    /// What was written last, by owner. It only tells a repair from a change, for the log.
    private final TreeMap<String, Ruleset> written = new TreeMap<>();
    /// What the kernel has, by owner; empty if it has to be read.
    private Optional<TreeMap<String, Ruleset>> known = Optional.empty();
    /// The position in `filter FORWARD` after the user's rules in DOCKER-USER, as last read.
    private int forward;
    /// The rules before that position.
    private List<String> beforeUser = List.of();
    /// All rules, as last read.
    private String saved = "";
    /// The rules that are still to be written, by owner. The new jumps of a later owner come before
    /// those of an earlier one.
    private final Map<String, Staged> staged = new LinkedHashMap<>();

    private record Staged(String purpose, UnaryOperator<Ruleset> rules) { }

    /// `onDamage` receives the name of each part that another program has changed.
    Firewall(Iptables iptables, Consumer<String> onDamage) {
        this.iptables = iptables;
        this.onDamage = onDamage;
    }

    /// Has the rules read again when they are needed next.
    void forget() {
        known = Optional.empty();
    }

    /// Returns the harm of rules that iptables cannot list; empty if there is none.
    Optional<Problem> problem() {
        return iptables.problem();
    }

    /// Returns all rules in the form of `iptables-save`, as last read.
    String saved() throws IOException {
        rules(PortRules.OWNER);
        return saved;
    }

    /// Returns the rules that the kernel has for an owner.
    Ruleset rules(String owner) throws IOException {
        if (known.isEmpty()) {
            onSaved(iptables.save());
        }
        return known.get().getOrDefault(owner, new Ruleset());
    }

    /// Takes the rules that the kernel has from a run of `iptables-save`.
    void onSaved(Subprocess.Result result) throws IOException {
        saved = iptables.complete(result);
        known = Optional.of(Ruleset.parse(saved));
        List<String> chain = HostChains.table(saved, "filter").stream()
                .filter(line -> line.startsWith("-A FORWARD ")).toList();
        forward = 2 + chain.indexOf("-A FORWARD -j DOCKER-USER");
        beforeUser = chain.subList(0, forward - 1);
    }

    /// Has the next `commit` replace the rules of an owner. `rules` makes them from those that the
    /// kernel has. `purpose` is for the message of a failure.
    void stage(String owner, String purpose, UnaryOperator<Ruleset> rules) {
        staged.put(owner, new Staged(purpose, rules));
    }

    /// Whether the kernel has taken the rules that were staged for an owner.
    boolean isCommitted(String owner) {
        return !staged.containsKey(owner);
    }

    /// Writes the staged rules with one transaction for each table: the kernel checks the whole
    /// table each time, which takes 15 ms with 20,000 rules. Returns false if that has failed. Each
    /// owner was then written alone, and the refused ones stay staged and are in `failures`.
    boolean commit(List<Problem> failures) {
        List<String> owners = List.copyOf(staged.keySet());
        if (owners.isEmpty() || attempt(owners).isEmpty()) {
            return true;
        }
        owners.forEach(owner -> attempt(List.of(owner)).ifPresent(failures::add));
        return false;
    }

    /// Writes the staged rules of some owners. Returns the failure, if there is one.
    private Optional<Problem> attempt(List<String> owners) {
        String purpose = staged.get(owners.getFirst()).purpose();
        try {
            Map<String, Ruleset> wanted = new LinkedHashMap<>();
            for (String owner : owners) {
                wanted.put(owner, staged.get(owner).rules().apply(rules(owner)));
            }
            write(wanted).orFail("cannot write the firewall rules for " + purpose);
            owners.forEach(staged::remove);
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(Netfilter.withRemedy(String.valueOf(e.getMessage())));
        }
    }

    /// Replaces the rules of an owner at once, for a caller that expects a refusal.
    Subprocess.Result write(String owner, Ruleset wanted) throws IOException {
        staged.remove(owner);
        return write(Collections.singletonMap(owner, wanted));
    }

    private Subprocess.Result write(Map<String, Ruleset> wanted) throws IOException {
        if (wanted.containsKey(PortRules.OWNER)) {
            removeJumpsBeforeUser();
        }
        String changes = changes(wanted);
        boolean usesPosition = changes.contains(" -j " + Ruleset.AFTER_USER);
        if (usesPosition) {
            // Positions have moved since they were read.
            forget();
            changes = changes(wanted);
        }
        TreeMap<String, Ruleset> all = known.orElseThrow();
        if (!changes.isEmpty() && iptables.problem().isEmpty()) {
            reportDamage(all);
        }
        written.keySet().removeAll(wanted.keySet());
        forget();
        Subprocess.Result done = iptables.restore(changes);
        if (done.succeeded()) {
            if (usesPosition) {
                checkPosition();
            }
            all.putAll(wanted);
            known = Optional.of(all);
            written.putAll(wanted);
            written.values().removeIf(Ruleset::isEmpty);
        }
        return done;
    }

    /// Reports once that the kernel lacks rules that were written.
    private void reportDamage(TreeMap<String, Ruleset> there) {
        boolean isIntact = true;
        for (Map.Entry<String, Ruleset> owner : written.entrySet()) {
            Ruleset rules = there.getOrDefault(owner.getKey(), new Ruleset());
            isIntact &= rules.contains(owner.getValue());
            owner.setValue(rules);
        }
        if (!isIntact) {
            onDamage.accept("the firewall rules");
        }
    }

    private String changes(Map<String, Ruleset> wanted) throws IOException {
        List<Ruleset> before = new ArrayList<>();
        for (String owner : wanted.keySet()) {
            before.add(rules(owner));
        }
        return Ruleset.union(wanted.values()).changes(Ruleset.union(before), forward);
    }

    /// Fails if the jump just written comes before DOCKER-USER, so that `commit` writes it again.
    /// iptables cannot insert a rule relative to another, and the engine moves DOCKER-USER whenever
    /// it creates a network.
    private void checkPosition() throws IOException {
        if (!jumpsBeforeUser().isEmpty()) {
            throw new IOException("cannot write the firewall rules for published ports: "
                    + "another program keeps moving the rule \"-A FORWARD -j DOCKER-USER\"");
        }
    }

    private void removeJumpsBeforeUser() throws IOException {
        String deletions = jumpsBeforeUser().stream()
                .map(rule -> rule.replaceFirst("-A", "-D") + "\n").collect(Collectors.joining());
        if (!deletions.isEmpty()) {
            // What we delete ourselves is no damage.
            written.remove(PortRules.OWNER);
            forget();
            iptables.restore("*filter\n" + deletions + "COMMIT\n")
                    .orFail("cannot remove a firewall rule");
        }
    }

    /// Returns the jumps for published ports that let packets bypass the user's rules. A release
    /// that could not read the table has also left such jumps.
    private List<String> jumpsBeforeUser() throws IOException {
        rules(PortRules.OWNER);
        return beforeUser.stream().filter(rule -> rule.contains(" -j " + PortRules.OWNER)).toList();
    }
}

package swarm.net.kernel;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Our rules in this machine's firewall. They are read again every ten seconds and after a failure,
/// because other programs flush, reload and restore the firewall. Owned by one thread.
final class Firewall {
    /// The interval at which the kernel's state is compared with the wanted one.
    static final long CHECK_MS = 10_000;

    private final Iptables iptables = new Iptables();
    /// What the kernel has, by owner; empty if it has to be read.
    private Optional<TreeMap<String, Ruleset>> known = Optional.empty();
    /// The position in `filter FORWARD` after the user's rules in DOCKER-USER, as last read.
    private int forward;
    /// The rules before that position.
    private List<String> beforeUser = List.of();
    /// The user's rules, as last read.
    private UserRules user = new UserRules("");

    /// Has the rules read again when they are needed next.
    void forget() {
        known = Optional.empty();
    }

    /// Returns why the rules cannot be read completely, in one sentence; empty if they can.
    String problem() {
        return iptables.problem();
    }

    UserRules user() {
        return user;
    }

    /// Returns the rules that the kernel has for an owner.
    Ruleset rules(String owner) throws IOException {
        if (known.isEmpty()) {
            String saved = iptables.save();
            known = Optional.of(Ruleset.parse(saved));
            user = new UserRules(saved);
            List<String> chain = saved.lines().dropWhile(line -> !line.equals("*filter"))
                    .takeWhile(line -> !line.equals("COMMIT"))
                    .filter(line -> line.startsWith("-A FORWARD ")).toList();
            forward = 2 + chain.indexOf("-A FORWARD -j DOCKER-USER");
            beforeUser = chain.subList(0, forward - 1);
        }
        return known.get().getOrDefault(owner, new Ruleset());
    }

    /// Replaces the rules of an owner. With `afterUser`, forwarded packets enter them only when
    /// they have passed DOCKER-USER.
    Command.Result write(String owner, Ruleset wanted, boolean afterUser) throws IOException {
        if (afterUser) {
            removeJumpsBeforeUser(owner);
        }
        String changes = wanted.changes(rules(owner), 1);
        if (afterUser && changes.contains("-I FORWARD ")) {
            // Positions have moved since they were read.
            forget();
            Ruleset before = rules(owner);
            changes = wanted.changes(before, forward);
        }
        return restore(changes, Collections.singletonMap(owner, wanted));
    }

    /// Replaces the rules of several owners with one transaction for each table. The kernel checks
    /// the whole table each time, which takes 15 ms with 20,000 rules. Returns false if it refuses
    /// them, or if they need a new jump from FORWARD, whose position only [#write] finds.
    boolean writeTogether(Map<String, Ruleset> wanted) throws IOException {
        List<Ruleset> before = new ArrayList<>();
        for (String owner : wanted.keySet()) {
            before.add(rules(owner));
        }
        String changes = Ruleset.union(wanted.values()).changes(Ruleset.union(before), 1);
        return wanted.isEmpty()
                || !changes.contains("-I FORWARD ") && restore(changes, wanted).succeeded();
    }

    private Command.Result restore(String changes, Map<String, Ruleset> wanted)
            throws IOException {
        TreeMap<String, Ruleset> all = known.orElseThrow();
        forget();
        Command.Result done = iptables.restore(changes);
        if (done.succeeded()) {
            all.putAll(wanted);
            known = Optional.of(all);
        }
        return done;
    }

    /// Removes an owner's jumps that come before DOCKER-USER. A release that could not read the
    /// table has put them there.
    private void removeJumpsBeforeUser(String owner) throws IOException {
        rules(owner);
        String deletions = beforeUser.stream().filter(rule -> rule.contains(" -j " + owner))
                .map(rule -> rule.replaceFirst("-A", "-D") + "\n").collect(Collectors.joining());
        if (!deletions.isEmpty()) {
            forget();
            iptables.restore("*filter\n" + deletions + "COMMIT\n")
                    .orFail("cannot remove a firewall rule");
        }
    }
}

package swarm.net.kernel;

import java.util.List;

/// Decides whether a new connection to one port is dropped. The first branch that the connection
/// meets decides, and `drops` if it meets none. There is no way to accept a connection.
record Decision(List<Branch> branches, boolean drops) {
    static final Decision PASS = new Decision(List.of(), false);
    static final Decision DROP = new Decision(List.of(), true);

    /// `test` has only conditions, which hold for the packet as it arrives.
    record Branch(FilterRule test, Decision then) {
        static Branch onLink(String link, Decision then) {
            return new Branch(FilterRule.of(List.of(new FilterRule.Option(false, "-i", link))),
                    then);
        }
    }

    /// Whether the packet of a client with these traits is dropped.
    boolean drops(List<FilterRule.Option> client, FirstPacket packet) {
        for (Branch branch : branches) {
            if (branch.test().appliesTo(client) && branch.test().matches(packet.untranslated())) {
                return branch.then().drops(client, packet);
            }
        }
        return drops;
    }

    boolean mayDrop() {
        return drops || branches.stream().anyMatch(branch -> branch.then().mayDrop());
    }

    /// Whether a packet passes at most `depthMax` chains, and there are at most `branchesMax`
    /// branches. A branch counts once for each way to it, which can be billions of times.
    boolean fits(int depthMax, int branchesMax) {
        return branchesLeft(depthMax, branchesMax) >= 0;
    }

    /// Returns a negative number as soon as a limit is exceeded.
    private int branchesLeft(int depthMax, int branchesMax) {
        int left = branchesMax;
        for (Branch branch : branches) {
            if (left < 0 || depthMax == 0) {
                return -1;
            }
            left = branch.then().branchesLeft(depthMax - 1, left - 1);
        }
        return left;
    }
}

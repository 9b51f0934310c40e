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

    /// Returns the greatest number of chains that a packet passes.
    int depth() {
        return branches.stream().mapToInt(branch -> 1 + branch.then().depth()).max().orElse(0);
    }
}

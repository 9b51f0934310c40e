package swarm.core.links;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import swarm.core.raft.Configuration;
import swarm.core.raft.MemberId;

/// The members to which a manager opens links before it needs them, and the members whose links it
/// closes, after a change of raft's configuration.
public record RaftPeers(List<MemberId> open, List<MemberId> close) {
    /// `linked` are the members to which `self` has links now.
    public static RaftPeers of(MemberId self, Configuration members, Collection<MemberId> linked) {
        return new RaftPeers(List.copyOf(members.others(self)),
                linked.stream().filter(member -> !members.contains(member)).toList());
    }

    /// Returns the address to dial. The one that the member has announced comes first: a member
    /// that has moved cannot change the stored one until it is reached. A member whose address
    /// `self` has now is sought at the stored address of `self`. So managers that have exchanged
    /// their addresses in any way dial every other host, and announce themselves there.
    public static Optional<String> address(MemberId member, MemberId self, String ownAddr,
            Map<MemberId, String> announced, Function<MemberId, Optional<String>> stored) {
        return Optional.ofNullable(announced.get(member)).or(() -> stored.apply(member))
                .flatMap(addr -> addr.equals(ownAddr) ? stored.apply(self) : Optional.of(addr));
    }
}

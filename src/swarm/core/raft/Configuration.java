package swarm.core.raft;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import swarm.runtime.Invariant;

/// The members of a cluster: voters, which elect leaders and commit entries, and learners, which
/// only receive entries. One change adds or removes at most one voter. Therefore any majority
/// before the change and any majority after it share a server. (Ongaro §4.1)
///
/// Both lists are sorted and have no member in common. Encoding: the number of voters and their
/// ids, then the number of learners and their ids. Counts take 4 bytes, ids 8, big-endian.
public record Configuration(List<MemberId> voters, List<MemberId> learners) {
    /// The configuration of a server that has not received one yet.
    public static final Configuration NONE = new Configuration(List.of(), List.of());

    public Configuration {
        TreeSet<MemberId> all = new TreeSet<>(voters);
        all.addAll(learners);
        Invariant.check(all.size() == voters.size() + learners.size(),
                "members appear once: voters {}, learners {}", voters, learners);
        voters = voters.stream().sorted().toList();
        learners = learners.stream().sorted().toList();
    }

    /// A change of one member.
    public sealed interface Change {
        MemberId member();
    }

    /// Adds a member that receives the log before it may vote.
    public record AddLearner(MemberId member) implements Change {}

    /// Makes a learner a voter.
    public record Promote(MemberId member) implements Change {}

    /// Removes a member.
    public record Remove(MemberId member) implements Change {}

    /// Returns the configuration after the change, or nothing if the change
    /// does not apply to this one.
    public Optional<Configuration> apply(Change change) {
        MemberId member = change.member();
        boolean otherVoters = !voters.equals(List.of(member));
        return switch (change) {
            case AddLearner _ when !contains(member) ->
                Optional.of(new Configuration(voters, with(learners, member)));
            case Promote _ when learners.contains(member) ->
                Optional.of(new Configuration(with(voters, member), without(learners, member)));
            case Remove _ when contains(member) && otherVoters ->
                Optional.of(new Configuration(without(voters, member), without(learners, member)));
            case AddLearner _, Promote _, Remove _ -> Optional.empty();
        };
    }

    public boolean isVoter(MemberId member) {
        return voters.contains(member);
    }

    public boolean contains(MemberId member) {
        return voters.contains(member) || learners.contains(member);
    }

    /// Returns all members except `self`, voters first: the members that `self` sends to.
    public List<MemberId> others(MemberId self) {
        List<MemberId> others = new ArrayList<>(voters);
        others.addAll(learners);
        others.remove(self);
        return others;
    }

    /// Returns the data of a CONFIGURATION entry.
    public byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate(8 + 8 * (voters.size() + learners.size()));
        put(out, voters);
        put(out, learners);
        return out.array();
    }

    /// Reverses `encode`. An empty array gives `NONE`.
    public static Configuration decode(byte[] bytes) {
        if (bytes.length == 0) {
            return NONE;
        }
        ByteBuffer in = ByteBuffer.wrap(bytes);
        Configuration configuration = new Configuration(take(in), take(in));
        Invariant.check(!in.hasRemaining(),
                "a configuration ends where its lists end: {} bytes left", in.remaining());
        return configuration;
    }

    private static void put(ByteBuffer out, List<MemberId> members) {
        out.putInt(members.size());
        for (MemberId member : members) {
            out.putLong(member.number());
        }
    }

    private static List<MemberId> take(ByteBuffer in) {
        int count = in.remaining() < 4 ? -1 : in.getInt();
        Invariant.check(count >= 0 && count <= in.remaining() / 8,
                "a configuration's count is followed by as many members: count {}, {} bytes left",
                count, in.remaining());
        List<MemberId> members = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            members.add(new MemberId(in.getLong()));
        }
        return members;
    }

    private static List<MemberId> with(List<MemberId> members, MemberId member) {
        List<MemberId> more = new ArrayList<>(members);
        more.add(member);
        return more;
    }

    private static List<MemberId> without(List<MemberId> members, MemberId member) {
        List<MemberId> fewer = new ArrayList<>(members);
        fewer.remove(member);
        return fewer;
    }
}

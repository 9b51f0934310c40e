package swarm.core.manager;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import swarm.core.model.Node;
import swarm.core.model.StoredObject;
import swarm.core.raft.Entry;
import swarm.core.raft.MemberId;
import swarm.core.store.Command;
import swarm.core.store.View;
import swarm.json.Json;
import swarm.json.JsonException;

/// The host names of raft's present and former members, which raft knows only by number. Immutable.
public final class MemberNames {
    private final TreeMap<MemberId, String> names;

    private MemberNames(TreeMap<MemberId, String> names) {
        this.names = names;
    }

    /// Returns the names in a snapshot and in the entries after it. A manager that has just started
    /// needs them for its first election, before it has applied any entry.
    static MemberNames recovered(View snapshot, List<Entry> entries) {
        MemberNames known = new MemberNames(new TreeMap<>()).with(snapshot);
        for (Entry entry : entries) {
            for (StoredObject object : LastKnownView.objects(entry, "RaftId")) {
                known = known.with(object);
            }
        }
        return known;
    }

    /// Returns an entry's command; empty if it has none that this release can read.
    static Optional<Command> command(Entry entry) {
        try {
            return Optional.of(Command.fromBytes(entry.data()));
        } catch (JsonException unreadable) {
            return Optional.empty();
        }
    }

    MemberNames with(View view) {
        MemberNames known = this;
        for (Node manager : view.managers()) {
            known = known.with(manager);
        }
        return known;
    }

    /// Adds the object's name if it is a manager's record that has one.
    MemberNames with(StoredObject object) {
        if (object instanceof Node node && node.manager().isPresent()
                && !node.description().hostname().isEmpty()) {
            TreeMap<MemberId, String> more = new TreeMap<>(names);
            more.put(new MemberId(node.manager().get().raftId()), node.description().hostname());
            return new MemberNames(more);
        }
        return this;
    }

    /// Returns a member's name, or its number if the name is not known.
    public String of(MemberId member) {
        return names.getOrDefault(member, member.toString());
    }

    /// Returns the names of members, sorted.
    public List<String> of(List<MemberId> members) {
        return members.stream().map(this::of).sorted().toList();
    }

    /// Returns an event's JSON with a name in place of each member id. A manager that has just
    /// joined has no names yet; `address` gives the next best.
    public Json named(Json json, Function<MemberId, Optional<String>> address) {
        return switch (json) {
            case Json.Arr(List<Json> items) ->
                new Json.Arr(items.stream().map(item -> named(item, address)).toList());
            case Json.Str(String sentence) -> new Json.Str(named(sentence));
            case Json _ -> namedFields(json, address);
        };
    }

    private Json namedFields(Json json, Function<MemberId, Optional<String>> address) {
        if (json.asObj().find("Number").isPresent()) {
            MemberId member = new MemberId(json.asObj().num("Number"));
            return new Json.Str(names.containsKey(member) ? of(member)
                    : address.apply(member).orElse(of(member)));
        }
        Json named = json;
        for (var field : json.asObj().members().entrySet()) {
            named = named.asObj().with(field.getKey(), named(field.getValue(), address));
        }
        return named;
    }

    /// Names the member at the end of a sentence, as in "handed over to".
    private String named(String sentence) {
        int lastWord = sentence.lastIndexOf(' ') + 1;
        return names.keySet().stream().filter(id -> sentence.endsWith(" " + id)).findFirst()
                .map(id -> sentence.substring(0, lastWord) + of(id)).orElse(sentence);
    }
}

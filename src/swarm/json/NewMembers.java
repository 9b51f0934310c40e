package swarm.json;

import java.util.LinkedHashMap;

/// The members of an object that this package is building. They are not changed once they are given
/// to a [Json.Obj], which therefore does not copy them.
final class NewMembers extends LinkedHashMap<String, Json> {
    private static final long serialVersionUID = 1L;
}

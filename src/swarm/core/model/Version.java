package swarm.core.model;

import swarm.json.WriteEmpty;

/// The log index of an object's last change. A client sends it with an update. The update is
/// refused as out of sequence if the spec has changed since. (Docker's `Version.Index`)
public record Version(@WriteEmpty long index) {
    /// The version of an object that is not stored yet.
    public static final Version NONE = new Version(0);

    public boolean isBetween(Version first, Version last) {
        return first.index <= index && index <= last.index;
    }
}

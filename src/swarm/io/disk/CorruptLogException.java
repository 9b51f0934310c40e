package swarm.io.disk;

import java.io.IOException;

/// State on the disk that was durable and has changed since.
///
/// A node that lost part of its state could undo what the cluster agreed on. Therefore damage
/// is never worked around: the node does not start, and the message has the place, the damage
/// and the remedy. Damaged snapshots are reported in the same way, because a snapshot replaces
/// the beginning of the log.
///
/// Source: "Protocol-Aware Recovery for Consensus-Based Storage" (Alagappan et al., FAST 2018):
/// only a tail that was never acknowledged may be cut.
public final class CorruptLogException extends IOException {
    private static final long serialVersionUID = 1L;

    /// The remedy for every kind of damage: the node's copy is not needed if
    /// other managers have one.
    static final String ADVICE = " Nothing was changed. If the swarm has other managers, move the"
            + " state directory away and join again as a new node; if this was the only one,"
            + " restore a backup of it.";

    /// The place and the damage, without the remedy.
    final String damage;

    CorruptLogException(String place, long offset, String found) {
        this(place + " is damaged at byte " + offset, found);
    }

    CorruptLogException(String place, String found) {
        super(place + ": " + found + "." + ADVICE);
        damage = place + ": " + found;
    }
}

package e2e.compare;

import java.util.Locale;

/// The troubles of slow and cheap hosts that a swarm must ride out. Host 0 leads at first.
enum Trouble {
    LINK_AWAY_6S, LINK_AWAY_9S, FOLLOWER_STALLS, LEADERS_DISK, ALL_DISKS, LEADER_LOST, WORKERS_DISK,
    TENTH_OF_A_CORE, PACKET_LOSS, FULL_UPLINK, SWITCH_AWAY;

    /// The name for `make compare NAME=…`.
    String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}

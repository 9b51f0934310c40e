package e2e.compare;

import java.io.IOException;
import java.util.List;

/// Something that an operator does on the hosts of a running stack.
record Chore(String name, Work work) {
    interface Work {
        void on(ChoreSite site) throws IOException;
    }

    /// Each chore finds what the earlier ones have left, so some occur twice.
    static final List<Chore> TABLE = List.of(
            shell("prune containers", "docker container prune -f"),
            shell("prune networks", "docker network prune -f"),
            shell("prune volumes", "docker volume prune -af || docker volume prune -f"),
            shell("prune all images", "docker image prune -af"),
            new Chore("prune, and build a change at once", site -> {
                site.onEachHost("docker image prune -af");
                site.buildChange();
            }),
            new Chore("build unchanged", ChoreSite::build),
            shell("prune all images after that build", "docker image prune -af"),
            new Chore("build a change", ChoreSite::buildChange),
            shell("prune dangling images", "docker image prune -f"),
            shell("prune the system and build cache", "docker system prune -af --volumes"),
            shell("reload the firewall",
                    "rules=$(iptables-save); echo \"$rules\" | iptables-restore"),
            // These are the network's settings in systemd's 50-default.conf.
            shell("reload sysctl", """
                    for device in /proc/sys/net/ipv4/conf/*; do
                        [ "${device##*/}" != all ] || continue
                        echo 2 >$device/rp_filter
                        echo 0 >$device/accept_source_route
                        echo 1 >$device/promote_secondaries
                    done"""),
            new Chore("copy the state", ChoreSite::copyState),
            new Chore("restart the engine", ChoreSite::restartEngine),
            new Chore("reboot", ChoreSite::reboot));

    private static Chore shell(String name, String script) {
        return new Chore(name, site -> site.onEachHost(script));
    }
}

package swarm.io.engine;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import swarm.json.Json;

/// The attributes that make a file on this machine readable in an engine's containers, according
/// to GET /info: the ids on this machine of the containers' user 0 and group 0, and whether the
/// file needs an SELinux label.
///
/// Source: Docker, "Isolate containers with a user namespace": an engine that maps users keeps its
/// data in a directory named after the user and group that root is mapped to, as in
/// `/var/lib/docker/231072.231072`.
public record FileAccess(int rootUser, int rootGroup, boolean labelled) {
    /// For containers that have the same user ids as this machine.
    public static final FileAccess SAME = new FileAccess(0, 0, false);
    private static final Pattern MAPPED = Pattern.compile("/(\\d{1,9})\\.(\\d{1,9})$");

    public static FileAccess of(Json.Obj info) {
        boolean labelled = has(info, "selinux");
        Matcher root = MAPPED.matcher(info.str("DockerRootDir"));
        return has(info, "userns") && root.find() ? new FileAccess(
                Integer.parseInt(root.group(1)), Integer.parseInt(root.group(2)), labelled)
                : new FileAccess(0, 0, labelled);
    }

    private static boolean has(Json.Obj info, String option) {
        return info.arr("SecurityOptions").stream()
                .anyMatch(said -> said.asStr().equals("name=" + option));
    }
}

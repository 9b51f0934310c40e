package swarm.io.engine.docker;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// What the source of a move tells its target about a volume or a path.
///
/// - `bytes`, `size`: what the files take on the disk, and what they take without holes.
/// - `stamp`: differs after each change of them.
/// - `idMap`: that of the source's engine, see [EngineFiles#idMap].
/// - `realPath`: their place without links; empty without direct access.
/// - `parents`: the directories above that, the nearest first.
public record FileSurvey(long bytes, long size, long stamp, String idMap, String realPath,
        List<Owner> parents) {
    /// The survey of something that does not exist.
    static final FileSurvey NONE = of(0, 0, 0);

    public record Owner(long uid, long gid, long mode) {
        static final Owner ROOT_ALONE = new Owner(0, 0, 0700);

        static Owner of(Path file) throws IOException {
            Map<String, Object> read = Files.readAttributes(file, "unix:uid,gid,mode");
            return new Owner((int) read.get("uid"), (int) read.get("gid"), (int) read.get("mode"));
        }

        void applyTo(Path file) throws IOException {
            Files.setAttribute(file, "unix:uid", (int) uid);
            Files.setAttribute(file, "unix:gid", (int) gid);
            Files.setAttribute(file, "unix:mode", (int) mode);
        }
    }

    static FileSurvey of(long bytes, long size, long stamp) {
        return new FileSurvey(bytes, size, stamp, "", "", List.of());
    }

    /// Adds what direct access to the files at `top` tells.
    FileSurvey at(Path top, String map) throws IOException {
        List<Owner> owners = new ArrayList<>();
        for (Path up = top.getParent(); up != null; up = up.getParent()) {
            owners.add(Owner.of(up));
        }
        return new FileSurvey(bytes, size, stamp, map, top.toString(), owners);
    }
}

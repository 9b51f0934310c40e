package swarm.core.model;

import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/// The network file systems of a node's machine, by their mount points. A path on one is on a
/// *share*. The table also has the local file systems that cover a part of a share.
///
/// A node reports what its kernel has now. The leader keeps a lost share that a service needs, so
/// that the empty directory of a failed mount is not taken for a local one.
public record MountTable(SortedMap<String, Entry> entries) {
    public static final MountTable EMPTY = new MountTable(new TreeMap<>());
    /// The most entries of a table. A path on a further share counts as local, and its task stays.
    public static final int ENTRIES_MAX = 256;

    public enum State {
        MOUNTED,
        /// The kernel mounts a file system at the first access. Its type is unknown until then.
        AUTOMOUNT,
        /// A share was mounted here, and no longer is.
        MISSING,
        LOCAL
    }

    /// `export` is the share's directory on its `server`. Each is empty if it is unknown. A cluster
    /// file system has no server, because its nodes often name different ones.
    public record Entry(State state, String export, String server) {
        /// An entry of which nothing else is known.
        public Entry(State state) {
            this(state, "", "");
        }

        /// Returns whether a task finds the files of `other` here.
        public boolean provides(Entry other) {
            return isUsable() && mayBeSame(export, other.export) && mayBeSame(server, other.server);
        }

        private static boolean mayBeSame(String one, String other) {
            return one.isEmpty() || other.isEmpty() || one.equals(other);
        }

        private Entry withState(State next) {
            return new Entry(next, export, server);
        }

        private boolean isUsable() {
            return state == State.MOUNTED || state == State.AUTOMOUNT;
        }
    }

    /// Returns the share of a path, with that path's own directory as the export.
    public Optional<Entry> shareOf(String path) {
        String plain = withoutSpareSlashes(path);
        if (plain.contains("/..")) {
            return Optional.empty();
        }
        return mountPointOf(plain).map(point -> below(entries.get(point), point, plain))
                .filter(entry -> entry.state != State.LOCAL);
    }

    private static Entry below(Entry entry, String point, String path) {
        return entry.export.isEmpty() ? entry : new Entry(entry.state,
                withoutSpareSlashes("/" + entry.export + path.substring(point.length())),
                entry.server);
    }

    private static String withoutSpareSlashes(String path) {
        return path.replaceAll("/+", "/").replaceFirst("(?<=.)/$", "");
    }

    /// Returns the longest mount point that is the path, or one of its parents.
    public Optional<String> mountPointOf(String path) {
        String plain = withoutSpareSlashes(path);
        for (String up = plain; up.startsWith("/"); up = up.substring(0, up.lastIndexOf('/'))) {
            if (entries.containsKey(up)) {
                return Optional.of(up);
            }
        }
        return Optional.empty();
    }

    /// Returns this report with what the `last` table knows beyond it. An idle automount stays what
    /// it was while it was mounted. Any other share that is not reported is missing if its mount
    /// point `isNeeded`, and is dropped otherwise. A disk below a missing share stays local.
    MountTable after(MountTable last, Predicate<String> isNeeded) {
        TreeMap<String, Entry> all = new TreeMap<>(entries);
        last.entries.forEach((point, known) -> {
            if (!all.containsKey(point) && all.size() >= ENTRIES_MAX) {
                return;
            }
            boolean isIdle = mountPointOf(point).map(entries::get)
                    .filter(now -> now.state == State.AUTOMOUNT).isPresent();
            if (isIdle) {
                all.put(point,
                        known.state == State.MISSING ? known.withState(State.AUTOMOUNT) : known);
            } else if (known.state == State.LOCAL) {
                new MountTable(all).shareOf(point).filter(above -> above.state == State.MISSING)
                        .ifPresent(_ -> all.put(point, known));
            } else if (!all.containsKey(point) && isNeeded.test(point)) {
                all.put(point, known.withState(State.MISSING));
            }
        });
        return new MountTable(all);
    }
}

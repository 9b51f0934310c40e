package swarm.core.model;

/// What the target of a move asks the source about a volume or a path, in place of its files.
/// An `early` question is answered while the old tasks still run.
public record FileQuery(Kind kind, boolean early) {
    public enum Kind {
        /// The size, the owners of the parent directories, and a stamp that each change alters.
        SURVEY,
        /// The checksums of the names and the contents.
        CHECKSUMS,
        /// Whether it has files. The answer has a part only then. Only 0.15.0 asks that.
        HAS_FILES
    }
}

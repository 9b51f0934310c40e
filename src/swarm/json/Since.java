package swarm.json;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// The release that added a record component, a variant of a sealed family or an enum constant.
/// Nodes of earlier releases reject anything unknown. So it is left out of messages to them, and of
/// the log while a manager may be of such a release. Every addition to stored or sent data must be
/// marked `@Since(Since.RELEASE)`, with the number instead of the name. `StoredTypesTest`
/// compares the data with that of each release since [#OLDEST_PEER], and fails if a mark is
/// missing. A mark is deleted once the oldest peer knows what it marks.
///
/// If nothing is set in such a component, every release can read the value. From release 11 on, a
/// node also ignores such a component in most of its own files, see
/// [RecordCodec#fromBytesLeniently].
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.RECORD_COMPONENT, ElementType.FIELD, ElementType.TYPE})
public @interface Since {
    /// The number of this release. It is increased with the first change after a publication.
    int RELEASE = 15;
    /// The oldest release that may run in one swarm with this one. Files of all releases are read.
    int OLDEST_PEER = 14;

    /// The number of the release.
    int value();
}

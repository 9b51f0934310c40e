package swarm.core.model;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import swarm.json.JsonName;
import swarm.json.Unsigned;
import swarm.json.Unsupported;

/// A reference from a container to a secret or config that it gets as a file. (Docker's
/// `SecretReference` and `ConfigReference`)
public sealed interface FileReference {
    /// The id of the secret or config.
    String id();

    /// The name of the secret or config. It must match the id.
    String name();

    /// The file in the container. Present in every reference that passed validation.
    Optional<Target> file();

    /// Returns the kind of the object that this refers to.
    default StoredObject.Kind kind() {
        return this instanceof Secret ? StoredObject.Kind.SECRET : StoredObject.Kind.CONFIG;
    }

    /// Returns the file's path in the container. A name that is not an absolute path is relative to
    /// `/run/secrets` for a secret, and to the root directory for a config.
    default String path() {
        String name = file().orElseThrow().name();
        String directory = this instanceof Secret ? "/run/secrets/" : "/";
        return name.startsWith("/") ? name : directory + name;
    }

    /// Returns the references of a task that is wanted, or of a service and its previous spec.
    static List<FileReference> in(StoredObject object) {
        return switch (object) {
            case Task task -> task.files();
            case Service service -> Stream
                    .concat(Stream.of(service.spec()), service.previousSpec().stream())
                    .flatMap(spec -> spec.taskTemplate().containerSpec().stream())
                    .flatMap(container -> container.files().stream()).toList();
            case StoredObject _ -> List.of();
        };
    }

    /// A file's name, owner and mode.
    record Target(String name, @JsonName("UID") String uid, @JsonName("GID") String gid,
            @Unsigned(max = 07777) long mode) { }

    /// A reference to a secret.
    record Secret(Optional<Target> file, @JsonName("SecretID") String id,
            @JsonName("SecretName") String name) implements FileReference { }

    /// A reference to a config.
    @Unsupported("Runtime")
    record Config(Optional<Target> file, @JsonName("ConfigID") String id,
            @JsonName("ConfigName") String name) implements FileReference { }
}

package swarm.core.model;

import java.util.Optional;
import swarm.json.JsonName;
import swarm.json.Unsupported;

/// The security settings of a container. (Docker's `Privileges`)
@Unsupported("CredentialSpec")
public record Privileges(@JsonName("SELinuxContext") Optional<SelinuxContext> selinuxContext,
        Optional<Seccomp> seccomp, Optional<AppArmor> appArmor, boolean noNewPrivileges) {

    /// The parts of the SELinux label. An empty part has the engine's default.
    public record SelinuxContext(boolean disable, String user, String role, String type,
            String level) { }

    /// The filter of system calls. `profile` is the custom one: JSON in base 64.
    public record Seccomp(Optional<SeccompMode> mode, String profile) { }

    /// Which filter of system calls the container has.
    public enum SeccompMode { DEFAULT, UNCONFINED, CUSTOM }

    /// The AppArmor profile.
    public record AppArmor(Optional<AppArmorMode> mode) { }

    /// Whether the container has the engine's AppArmor profile.
    public enum AppArmorMode { DEFAULT, DISABLED }

    /// Returns whether no setting differs from the engine's defaults.
    boolean isDefault() {
        return equals(new Privileges(Optional.empty(), Optional.empty(), Optional.empty(), false));
    }
}

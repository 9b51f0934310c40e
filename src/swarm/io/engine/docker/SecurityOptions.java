package swarm.io.engine.docker;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import swarm.core.model.Privileges;

/// Converts a service's privileges to the `SecurityOpt` of a container: texts of the form
/// `name=value`, as Docker's own executor writes them. Defaults are left to the engine.
final class SecurityOptions {
    private SecurityOptions() { }

    static List<String> of(Privileges privileges) {
        List<String> options = new ArrayList<>();
        privileges.selinuxContext().ifPresent(context -> options.addAll(labels(context)));
        privileges.seccomp().flatMap(SecurityOptions::filter).ifPresent(options::add);
        privileges.appArmor().flatMap(Privileges.AppArmor::mode)
                .filter(Privileges.AppArmorMode.DISABLED::equals)
                .ifPresent(_ -> options.add("apparmor=unconfined"));
        if (privileges.noNewPrivileges()) {
            options.add("no-new-privileges=true");
        }
        return options;
    }

    private static List<String> labels(Privileges.SelinuxContext context) {
        List<String> labels = new ArrayList<>();
        if (context.disable()) {
            labels.add("label=disable");
        }
        String[][] parts = {{"user", context.user()}, {"role", context.role()},
                {"type", context.type()}, {"level", context.level()}};
        for (String[] part : parts) {
            if (!part[1].isEmpty()) {
                labels.add("label=" + part[0] + ":" + part[1]);
            }
        }
        return labels;
    }

    private static Optional<String> filter(Privileges.Seccomp seccomp) {
        return seccomp.mode().flatMap(mode -> switch (mode) {
            case DEFAULT -> Optional.empty();
            case UNCONFINED -> Optional.of("seccomp=unconfined");
            case CUSTOM -> Optional.of("seccomp=" + new String(
                    Base64.getDecoder().decode(seccomp.profile()), StandardCharsets.UTF_8));
        });
    }
}

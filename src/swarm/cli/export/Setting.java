package swarm.cli.export;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import swarm.cli.command.Flag;
import swarm.cli.command.Rule;
import swarm.cli.command.SettingFlags;
import swarm.cli.command.ValueType;
import swarm.json.Json;

/// One value in the spec of a swarm, such as the member `HeartbeatPeriod` of the section
/// `Dispatcher`. An export names it `SECTION.MEMBER`.
record Setting(String section, String member, Json value) {
    /// Docker knows all members of these sections, and of the others only these members.
    private static final List<String> DOCKER_SECTIONS = List.of("Labels", "Raft", "TaskDefaults");
    private static final List<String> DOCKER_MEMBERS =
            List.of("TaskHistoryRetentionLimit", "HeartbeatPeriod", "NodeCertExpiry");

    static List<Setting> ofSpec(Json.Obj spec) {
        List<Setting> all = new ArrayList<>();
        spec.members().forEach((section, members) -> members.asObj().members()
                .forEach((member, value) -> all.add(new Setting(section, member, value))));
        return all;
    }

    static List<Setting> ofExport(Json.Obj chosen) {
        List<Setting> all = new ArrayList<>();
        chosen.members().forEach((name, value) -> {
            String[] path = name.split("\\.", 2);
            all.add(new Setting(path[0], path[1], value));
        });
        return all;
    }

    String name() {
        return section + "." + member;
    }

    boolean isKnownToDocker() {
        return DOCKER_SECTIONS.contains(section) || DOCKER_MEMBERS.contains(member);
    }

    /// Whether this is about the root or the unlock key, of which each swarm has its own.
    boolean isAboutKeys() {
        return section.equals("EncryptionConfig")
                || section.equals("CAConfig") && !member.equals("NodeCertExpiry");
    }

    /// Returns the value that another spec has in this place.
    Optional<Json> valueIn(Json.Obj spec) {
        return spec.obj(section).find(member);
    }

    /// Returns the spec with this value.
    Json.Obj applyTo(Json.Obj spec) {
        return spec.with(section, spec.obj(section).with(member, value));
    }

    /// Returns the name as an operator types it: its flag, or else its name in the API.
    String typedName() {
        return flag().map(flag -> "--" + flag.name()).orElse(name());
    }

    String typedValue() {
        if (flag().filter(flag -> flag.type() == ValueType.DURATION).isEmpty()) {
            return value.text();
        }
        return Duration.ofNanos(value.asNum()).toString().substring("PT".length())
                .toLowerCase(Locale.ROOT);
    }

    private Optional<Flag> flag() {
        Rule sets = new Rule(Rule.Operator.SET, "Spec." + name());
        return SettingFlags.SETTINGS.stream().filter(flag -> flag.rule().equals(sets)).findFirst();
    }
}

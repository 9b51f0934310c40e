package swarm.core.api;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import swarm.core.model.ClusterSpec;
import swarm.core.model.HostSettings;
import swarm.core.model.ServiceSpec;
import swarm.json.Json;
import swarm.json.JsonException;
import swarm.json.JsonView;
import swarm.json.RecordCodec;

/// Fills in the defaults of specs, from tables. In a stored spec absent objects stay absent, but
/// some fields of objects that are present are filled in, as Docker does. Specs with the same
/// meaning are thus stored alike. A spec inspected with defaults has every value that is in force.
public final class SpecDefaults {
    private static final Json STORED = table("""
            {"Mode": {"Replicated": {"Replicas": 1},
                "ReplicatedJob": {"MaxConcurrent": 1, "TotalCompletions": 1}},
             "UpdateConfig": {"FailureAction": "pause", "Order": "stop-first"},
             "RollbackConfig": {"FailureAction": "pause", "Order": "stop-first"},
             "EndpointSpec": {"Mode": "vip", "Ports": [
                {"Protocol": "tcp", "PublishMode": "ingress"}]},
             "TaskTemplate": {
                "ContainerSpec": {"Isolation": "default", "Mounts": [{"Type": "bind"}]},
                "RestartPolicy": {"Condition": "any", "MaxAttempts": 0}}}
            """);
    private static final Json IN_FORCE = table("""
            {"UpdateConfig": {"Parallelism": 1, "FailureAction": "pause", "Monitor": 5000000000,
                "Order": "stop-first"},
             "RollbackConfig": {"Parallelism": 1, "FailureAction": "pause", "Monitor": 5000000000,
                "Order": "stop-first"},
             "TaskTemplate": {
                "ContainerSpec": {"StopGracePeriod": 10000000000, "DNSConfig": {}},
                "Resources": {}, "Placement": {}, "Runtime": "container",
                "RestartPolicy": {"Condition": "any", "Delay": 5000000000, "MaxAttempts": 0}}}
            """);

    private SpecDefaults() { }

    /// Returns a client's spec in its stored form.
    static ServiceSpec stored(ServiceSpec spec) {
        Json.Obj given = RecordCodec.toJson(spec.withTemplate(spec.taskTemplate()
                .withHost(HostSettings.of(spec.labels()))), JsonView.LOG).asObj();
        Json.Obj mode = given.obj("Mode").isEmpty()
                ? Json.obj().with("Replicated", Json.obj()) : given.obj("Mode");
        return filled(ServiceSpec.class, given.with("Mode", mode).with("TaskTemplate",
                given.obj("TaskTemplate").without("Runtime")), STORED, false);
    }

    /// Returns a stored spec with every value that is in force.
    static ServiceSpec inForce(ServiceSpec spec) {
        return filled(ServiceSpec.class, RecordCodec.toJson(spec, JsonView.LOG), IN_FORCE, true);
    }

    /// Returns a client's settings. Absent ones get the values of a new swarm.
    static ClusterSpec stored(ClusterSpec spec) {
        return filled(ClusterSpec.class, RecordCodec.toJson(spec, JsonView.LOG),
                RecordCodec.toJson(ClusterSpec.initial(), JsonView.LOG), true);
    }

    /// Returns an `init` request in which absent settings have the values of `others`. Docker's
    /// client sends the option to lock managers in two places; one is enough. It sends `false` if
    /// the option is absent, so `init` never turns the lock off.
    public static Route.Init founding(Route.Init init, ClusterSpec others) {
        boolean locks = init.autoLockManagers() || others.encryptionConfig().autoLockManagers()
                || init.spec().filter(s -> s.encryptionConfig().autoLockManagers()).isPresent();
        Json.Obj given = RecordCodec.toJson(init, JsonView.LOG).asObj();
        given = given.with("Spec", given.obj("Spec").with("EncryptionConfig",
                Json.obj().with("AutoLockManagers", locks)));
        return filled(Route.Init.class, given,
                Json.obj().with("Spec", RecordCodec.toJson(others, JsonView.LOG)), true);
    }

    private static <T> T filled(Class<T> type, Json given, Json table, boolean whole) {
        try {
            return RecordCodec.fromJson(type, filled(given, table, whole), JsonView.LOG);
        } catch (JsonException bug) {
            throw new IllegalStateException("a form that does not fit", bug);
        }
    }

    /// Adds the members of the table that are absent in `given`; absent objects only if `whole`.
    /// The single item of a table's list has the defaults of every item in the given list.
    private static Json filled(Json given, Json table, boolean whole) {
        return switch (table) {
            case Json.Obj(SequencedMap<String, Json> members) -> {
                Json.Obj full = given.asObj();
                for (Map.Entry<String, Json> member : members.entrySet()) {
                    Json found = full.find(member.getKey()).orElse(Json.NULL);
                    if (whole || found != Json.NULL || !(member.getValue() instanceof Json.Obj)) {
                        full = full.with(member.getKey(), filled(found, member.getValue(), whole));
                    }
                }
                yield full;
            }
            case Json.Arr(List<Json> each) -> {
                List<Json> items = new ArrayList<>();
                given.asArr().forEach(item -> items.add(filled(item, each.getFirst(), whole)));
                yield new Json.Arr(items);
            }
            case Json.Str _, Json.Num _, Json.Bool _, Json.Null _ ->
                    given instanceof Json.Null ? table : given;
        };
    }

    private static Json table(String text) {
        try {
            return Json.parse(text);
        } catch (JsonException bug) {
            throw new IllegalStateException(text, bug);
        }
    }
}

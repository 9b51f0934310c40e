package swarm.core.api;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.TreeMap;
import swarm.core.model.ContainerSpec;
import swarm.core.model.ImageReference;
import swarm.core.model.IpAddress;
import swarm.core.model.ResourceRequirements;
import swarm.core.model.RestartPolicy;
import swarm.core.model.ServiceSpec;
import swarm.json.Json;
import swarm.json.JsonException;
import swarm.json.JsonView;
import swarm.json.RecordCodec;

/// Compares the spec of an update with the stored one by meaning. Each part that means the same
/// stays as it is stored, so everything else can compare specs with `equals`.
///
/// Clients do not write back what they have read: they sort lists, fill in defaults, and drop the
/// fields that are newer than they are. Departs: Docker then replaces the service's tasks.
final class SpecMerge {
    private static final String TASK = ".TaskTemplate.";
    private static final String CONTAINER = TASK + "ContainerSpec.";

    /// The release of Docker's client that has sent the update.
    private final int release;
    private final ServiceSpec sent;

    SpecMerge(ApiRequest request, ServiceSpec sent) {
        this.release = request.dockerRelease().orElse(Integer.MAX_VALUE);
        this.sent = sent;
    }

    /// Returns the spec that replaces `stored`.
    ServiceSpec over(ServiceSpec stored) {
        Json.Obj old = RecordCodec.toJson(stored, JsonView.LOG).asObj();
        Json.Obj next = merged("", old, RecordCodec.toJson(sent, JsonView.LOG)).asObj();
        if (sent.taskTemplate().networks().equals(stored.taskTemplate().networks())) {
            next = next.with("Networks", member(old, "Networks"));
        }
        try {
            return RecordCodec.fromJson(ServiceSpec.class, next, JsonView.LOG);
        } catch (JsonException bug) {
            throw new IllegalStateException("the parts of two specs are not a spec", bug);
        }
    }

    /// A path has a dot before each name. The items of a list have the list's path.
    private Json merged(String path, Json old, Json given) {
        if (old.equals(given) || meaning(path, old).equals(meaning(path, given))) {
            return old;
        }
        if (old instanceof Json.Null) {
            return given;
        }
        return switch (given) {
            case Json.Obj object -> mergedMembers(path, old.asObj(), object);
            case Json.Arr list -> mergedItems(path, old.asArr(), list.items());
            case Json.Str _, Json.Num _, Json.Bool _, Json.Null _ -> given;
        };
    }

    private Json mergedMembers(String path, Json.Obj old, Json.Obj given) {
        LinkedHashMap<String, Json> members = new LinkedHashMap<>(old.members());
        members.putAll(given.members());
        members.replaceAll((name, _) ->
                merged(path + "." + name, member(old, name), member(given, name)));
        members.values().removeIf(Json.NULL::equals);
        return new Json.Obj(members);
    }

    private Json mergedItems(String path, List<Json> old, List<Json> given) {
        TreeMap<String, Json> byMeaning = new TreeMap<>();
        old.forEach(item -> byMeaning.put(meaning(path, item).text(), item));
        return new Json.Arr(given.stream()
                .map(item -> byMeaning.getOrDefault(meaning(path, item).text(), item)).toList());
    }

    private static Json member(Json.Obj object, String name) {
        return object.find(name).orElse(Json.NULL);
    }

    /// Returns one form for all values that the client cannot tell apart, or that have the same
    /// effect. It is null for those that mean the same as no value.
    private Json meaning(String path, Json value) {
        if (release < firstRelease(path)) {
            return Json.NULL;
        }
        Json form = switch (value) {
            case Json.Obj object -> {
                LinkedHashMap<String, Json> members = new LinkedHashMap<>(object.members());
                members.replaceAll((name, inner) -> meaning(path + "." + name, inner));
                members.values().removeIf(Json.NULL::equals);
                yield new Json.Obj(members);
            }
            case Json.Arr list -> meaningOfItems(path, list.items());
            case Json.Str(String image) when path.equals(CONTAINER + "Image") ->
                new Json.Str(ImageReference.familiar(image));
            case Json.Str(String server) when path.equals(CONTAINER + "DNSConfig.Nameservers") ->
                new Json.Str(IpAddress.parse(server).map(Arrays::toString).orElse(server)
                        + server.replaceFirst("^[^%]*", ""));
            case Json.Str _, Json.Num _, Json.Bool _, Json.Null _ -> value;
        };
        return form.equals(defaultOf(path)) ? Json.NULL : form;
    }

    private Json meaningOfItems(String path, List<Json> items) {
        TreeMap<String, List<Json>> sorted = new TreeMap<>();
        for (Json item : items) {
            Json form = meaning(path, item);
            sorted.computeIfAbsent(sortKey(path, form), _ -> new ArrayList<>()).add(form);
        }
        return new Json.Arr(sorted.values().stream().flatMap(List::stream).toList());
    }

    /// Items with the same key keep their order: of two values for one name, the last counts.
    private static String sortKey(String path, Json item) {
        return switch (path) {
            case CONTAINER + "Env" -> item.asStr().split("=", 2)[0];
            case CONTAINER + "Ulimits" -> item.asObj().str("Name");
            case CONTAINER + "Mounts", CONTAINER + "Groups", CONTAINER + "Secrets",
                    CONTAINER + "Configs", CONTAINER + "CapabilityAdd",
                    CONTAINER + "CapabilityDrop", TASK + "Placement.Constraints",
                    TASK + "Placement.Platforms", TASK + "Resources.Reservations.GenericResources",
                    ".EndpointSpec.Ports" -> item.text();
            default -> "";
        };
    }

    private static Json defaultOf(String path) {
        return switch (path) {
            case CONTAINER + "DNSConfig", CONTAINER + "Privileges", TASK + "Placement",
                    TASK + "Resources", TASK + "Resources.Limits", TASK + "Resources.Reservations",
                    TASK + "RestartPolicy", ".EndpointSpec" -> Json.obj();
            case CONTAINER + "StopGracePeriod" -> Json.Num.of(ContainerSpec.STOP_GRACE_NS);
            case TASK + "RestartPolicy.Condition" -> new Json.Str("any");
            case TASK + "RestartPolicy.Delay" -> Json.Num.of(RestartPolicy.DEFAULTS.delayNs());
            case TASK + "RestartPolicy.MaxAttempts", TASK + "RestartPolicy.Window" ->
                Json.Num.of(0);
            case ".EndpointSpec.Mode" -> new Json.Str("vip");
            default -> Json.NULL;
        };
    }

    /// Returns the first release of Docker's client that has a field; 0 if 20.10 has it. Any client
    /// removes the swap together with the memory limit, which the swap requires.
    private int firstRelease(String path) {
        return switch (path) {
            case CONTAINER + "Mounts.BindOptions.CreateMountpoint" -> 23;
            case CONTAINER + "Privileges.Seccomp", CONTAINER + "Privileges.AppArmor",
                    CONTAINER + "Privileges.NoNewPrivileges",
                    CONTAINER + "Healthcheck.StartInterval",
                    CONTAINER + "Mounts.BindOptions.ReadOnlyNonRecursive",
                    CONTAINER + "Mounts.BindOptions.ReadOnlyForceRecursive" -> 25;
            case CONTAINER + "Mounts.VolumeOptions.Subpath" -> 26;
            case CONTAINER + "OomScoreAdj", CONTAINER + "Mounts.TmpfsOptions.Options" -> 27;
            case TASK + "Resources.MemorySwappiness" -> 29;
            case TASK + "Resources.SwapBytes" -> limitsMemory() ? 29 : 0;
            default -> 0;
        };
    }

    private boolean limitsMemory() {
        return sent.taskTemplate().resources().flatMap(ResourceRequirements::limits)
                .filter(limit -> limit.memoryBytes() > 0).isPresent();
    }
}

package sim.worlds;

import java.nio.file.Files;
import java.util.List;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import run.TestPaths;
import sim.Io;
import sim.oracles.Workload;
import swarm.json.Json;
import swarm.json.JsonException;

/// Draws specs of services that fit on the hosts of a [MaintenanceWorld]. The fields that decide
/// where and when a task runs have their values here. All others come from `golden/api/fields.txt`,
/// so a new field is drawn as soon as it is listed there.
final class RandomSpecs {
    static final String CONTAINER = "TaskTemplate.ContainerSpec.";
    static final String CONSTRAINTS = "TaskTemplate.Placement.Constraints";
    /// A constraint that all nodes meet, unless the operator has removed their labels.
    static final String LABELLED = "node.labels.ok==yes";
    private static final long SECOND_NS = 1_000_000_000;
    /// The lines of the table that are refused, or whose fields have their values here.
    private static final String NOT_DRAWN =
            ".*( \\||GenericResources|\\.(Args|Mounts|StopGracePeriod|RestartPolicy|Placement) ).*";
    private static final List<String> FIELDS = Io.call(() -> Files.readAllLines(
            TestPaths.dir().resolve("golden/api/fields.txt"))).stream()
            .filter(line -> line.startsWith("TaskTemplate.") && !line.matches(NOT_DRAWN)).toList();

    private final RandomGenerator random;
    private final Operator operator;
    /// The names of the secrets and configs.
    private final TreeSet<String> files = new TreeSet<>();
    private int lastVersion;

    RandomSpecs(RandomGenerator random, Operator operator) {
        this.random = random;
        this.operator = operator;
    }

    Json.Obj service(String name, Workload.Data data) {
        String mode = any("Replicated", "Replicated", "Replicated", "Replicated", "Global",
                "Global", "ReplicatedJob", "GlobalJob");
        boolean job = mode.endsWith("Job");
        boolean ends = job || random.nextInt(8) == 0;
        String program = ends ? "exit 0 " + any("2300", "9300", "21300") + any("", " polite")
                : any("run", "run polite", "stubborn", "well 1300");
        Json.Obj spec = Users.spec(name, Json.obj().with(mode, size(mode)), program, "any");
        spec = with(spec, CONTAINER + "StopGracePeriod", seconds(2, 8));
        spec = with(spec, "TaskTemplate.RestartPolicy", restartPolicy(ends));
        spec = with(spec, CONSTRAINTS, Json.arr(List.of(any(LABELLED, "node.platform.os==linux"))));
        spec = with(spec, CONTAINER + "Mounts", mounts(name, data)).with("Labels", labels(data));
        if (!job) {
            Json.Obj config = Users.updateConfig(random.nextInt(3), "continue",
                    random.nextInt(3) == 0).with("Delay", seconds(0, 2, 7))
                    .with("Monitor", seconds(1, 5));
            spec = spec.with("UpdateConfig", config).with("RollbackConfig", config);
        }
        return changed(placed(spec, mode.equals("Replicated") && data == Workload.Data.NONE));
    }

    private Json.Obj size(String mode) {
        return switch (mode) {
            case "Replicated" -> Json.obj().with("Replicas", random.nextInt(1, 4));
            case "ReplicatedJob" -> Json.obj().with("MaxConcurrent", random.nextInt(1, 3))
                    .with("TotalCompletions", random.nextInt(1, 4));
            default -> Json.obj();
        };
    }

    private Json.Obj restartPolicy(boolean ends) {
        return Json.obj().with("Condition", ends ? any("none", "on-failure")
                        : any("any", "any", "any", "on-failure", "none"))
                .with("Delay", seconds(1, 5)).with("MaxAttempts", random.nextInt(4))
                .with("Window", seconds(0, 0, 0, 90));
    }

    /// The slots of a service whose name ends in an even digit share their volume on purpose.
    private static Json mounts(String name, Workload.Data data) {
        String source = name.matches(".*[02468]") ? name : name + "-{{.Task.Slot}}";
        return parse(switch (data) {
            case NONE -> "[{'Type':'tmpfs','Target':'/t'},{'Type':'volume','Target':'/u'}]";
            case VOLUME -> "[{'Type':'volume','Target':'/t','Source':'" + source + "'}]";
            case BIND -> "[{'Type':'bind','Target':'/t','Source':'/srv/" + source + "'}]";
            case SHARE -> "[{'Type':'volume','Target':'/t','Source':'" + source
                    + "','VolumeOptions':{'DriverConfig':{'Options':{'type':'nfs'}}}}]";
        });
    }

    /// Returns labels of a service whose change replaces no task. About half of those for local
    /// data let a slot leave it.
    Json.Obj labels(Workload.Data data) {
        String wait = any("{'a':'1'}", "{'swarm.data-wait':'40s'}", "{'swarm.data-wait':'40s'}",
                "{'swarm.data-wait':'forever'}");
        return parse(switch (data) {
            case NONE -> any("{}", "{'a':'1'}");
            case SHARE -> wait;
            case VOLUME, BIND -> any(wait, wait, wait, "{'swarm.data':'local'}",
                    any("{'swarm.data':'local'}", "{'swarm.data':'pinned'}"));
        }).asObj();
    }

    /// Adds a port or a rule of placement. Only tasks that are `free` to run on any node may
    /// exclude each other, so that the service always fits.
    private Json.Obj placed(Json.Obj spec, boolean free) {
        return switch (random.nextInt(free ? 7 : 5)) {
            case 0 -> spec.with("EndpointSpec", parse("{'Ports':[{'TargetPort':80}]}"));
            case 1 -> spec.with("EndpointSpec", parse("{'Mode':'dnsrr'}"));
            case 2 -> with(spec, "TaskTemplate.Placement.Preferences",
                    parse("[{'Spread':{'SpreadDescriptor':'node.labels.zone'}}]"));
            case 3 -> with(spec, "TaskTemplate.Placement.Platforms",
                    parse("[{'Architecture':'amd64','OS':'linux'}]"));
            case 5 -> with(spec, "TaskTemplate.Placement.MaxReplicas", Json.Num.of(1));
            case 6 -> spec.with("EndpointSpec", parse("{'Ports':[{'TargetPort':80,"
                    + "'PublishMode':'host','PublishedPort':" + (8000 + lastVersion) + "}]}"));
            default -> spec;
        };
    }

    /// Returns the next version of a spec, with some other fields.
    Json.Obj changed(Json.Obj spec) {
        Json.Obj changed = random.nextBoolean() ? withFile(spec, any("Secret", "Config")) : spec;
        for (int left = random.nextInt(6); left > 0; left--) {
            String[] field = FIELDS.get(random.nextInt(FIELDS.size())).split(" ", 2);
            changed = with(changed, field[0], parse(field[1]));
        }
        return nextVersion(changed);
    }

    Json.Obj nextVersion(Json.Obj spec) {
        return with(spec, CONTAINER + "Labels." + Workload.VERSION,
                new Json.Str("v" + ++lastVersion));
    }

    /// Returns a spec whose image cannot be pulled.
    static Json.Obj withoutImage(Json.Obj spec, String failureAction) {
        return with(with(spec, CONTAINER + "Image", new Json.Str("missing")),
                "UpdateConfig.FailureAction", new Json.Str(failureAction));
    }

    /// Gives the secret or config of a service new content, or creates it.
    private Json.Obj withFile(Json.Obj spec, String kind) {
        String name = spec.str("Name") + kind;
        String path = kind.equals("Secret") ? "/secrets/" : "/configs/";
        Json.Obj file = Json.obj().with("Name", name).with("Data", "%04d".formatted(lastVersion))
                .with("Labels", Json.obj().with("swarm.rotate", "true"));
        if (files.add(name)) {
            operator.ask("POST", path + "create", file);
        } else {
            operator.update(path + name, "", _ -> file);
        }
        String id = operator.read(path + name).asObj().str("ID");
        return with(spec, CONTAINER + kind + "s", new Json.Arr(List.of(Json.obj()
                .with(kind + "ID", id).with(kind + "Name", name)
                .with("File", parse("{'Name':'" + kind + "','UID':'0','GID':'0'}")))));
    }

    /// Sets the field at a path of names with dots between them.
    static Json.Obj with(Json.Obj object, String path, Json value) {
        String[] names = path.split("\\.", 2);
        return object.with(names[0],
                names.length == 1 ? value : with(object.obj(names[0]), names[1], value));
    }

    private static Json parse(String text) {
        try {
            return Json.parse(text.replace('\'', '"'));
        } catch (JsonException e) {
            throw new IllegalArgumentException(text, e);
        }
    }

    private String any(String... values) {
        return values[random.nextInt(values.length)];
    }

    private Json seconds(long... values) {
        return Json.Num.of(SECOND_NS * values[random.nextInt(values.length)]);
    }
}

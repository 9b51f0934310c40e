package swarm.cli;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import swarm.json.Json;

/// `secret …` and `config …`, which differ only in a word, and the references of services to both.
final class SecretCommands {
    private static final String PRETTY = """
        ID:              {{.ID}}
        Name:            {{.Spec.Name}}
        {{range $k, $v := .Spec.Labels}} - {{$k}}={{$v}}
        {{end}}\
        Created:         {{ago .CreatedAt}}
        """;
    /// The fields of a reference to a secret. Those of a config are the
    /// same except for their names.
    private static final String REFERENCE = """
        --source string||=SecretName
        --src string||=SecretName
        --target string||=File.Name
        --uid string||=File.UID
        --gid string||=File.GID
        --mode octal||=File.Mode
        """;
    private static final long MODE = 0444;

    private SecretCommands() {
    }

    /// Returns the commands of the group `secret` or `config`.
    static List<Command> of(String group) {
        String driver = group.equals("secret") ? "Driver=DRIVER," : "";
        ResourceCommands kind = new ResourceCommands("/" + group + "s", "Name",
                "ID=ID,Name=NAME," + driver + "CreatedAt=CREATED,UpdatedAt=UPDATED", PRETTY);
        return List.of(
                new Command("create", "NAME FILE|-",
                        "Keep what a file holds, or standard input, under a name",
                        context -> create(context, context.args, kind.path()), """
                    -l, --label list|Label|{Labels
                    --template-driver string|"golang" if each task is to expand it as a template\
                    |=Templating.Name
                    """),
                new Command("inspect", "NAME [NAME...]",
                        "Show all about them, but for what a secret holds",
                        context -> kind.inspect(context, ""), ResourceCommands.INSPECT_FLAGS),
                new Command("ls", "", "List them",
                        context -> kind.list(context, kind.find(context, "").stream()
                        .map(found -> row(context, found)).toList()), ResourceCommands.LIST_FLAGS),
                new Command("rm", "NAME [NAME...]", "Remove them", kind::remove));
    }

    private static Json.Obj row(CommandContext context, Json.Obj found) {
        ArrayList<String> labels = new ArrayList<>();
        found.obj("Spec").obj("Labels").members().forEach((label, value) ->
                labels.add(label + "=" + value.asStr()));
        return Json.obj()
                .with("CreatedAt",
                HumanFormat.ago(context.environment.now(), found.str("CreatedAt")))
                .with("Driver", "")
                .with("ID", found.str("ID"))
                .with("Labels", String.join(",", labels))
                .with("Name", found.obj("Spec").str("Name"))
                .with("UpdatedAt",
                HumanFormat.ago(context.environment.now(), found.str("UpdatedAt")));
    }

    private static void create(CommandContext context, Args args, String path)
            throws CommandException {
        String file = args.positional.getLast();
        byte[] data = context.environment.file(file.equals("-") ? "/dev/stdin" : file);
        Json.Obj spec = SpecPatch.apply(Json.obj().with("Name", args.first())
                .with("Data", Base64.getEncoder().encodeToString(data)), args);
        context.print(context.post(path + "/create", spec).asObj().str("ID") + "\n");
    }

    /// Parses `NAME` or `source=NAME,target=FILE,uid=1,gid=1,mode=0400`. The result has no id yet.
    static Json reference(String word, String text, Environment environment)
            throws CommandException {
        String kind = HumanFormat.capital(word);
        Json.Obj file = Json.obj().with("UID", "0").with("GID", "0").with("Mode", MODE);
        Json.Obj reference = ValueParser.fields(Json.obj().with("File", file),
                REFERENCE.replace("Secret", kind), text.contains("=") ? text : "source="
                + text, environment);
        return reference.obj("File").find("Name").isPresent() ? reference
                : SpecPatch.put(reference, "File.Name", new Json.Str(reference.str(kind + "Name")));
    }

    /// Adds the ids of the secrets and configs that a service's spec names.
    static Json.Obj identified(CommandContext context, Json.Obj spec) throws CommandException {
        Json.Obj whole = spec;
        for (String kind : List.of("Secret", "Config")) {
            String path = "TaskTemplate.ContainerSpec." + kind + "s";
            ArrayList<Json> references = new ArrayList<>();
            for (Json item : SpecPatch.at(spec, path).asArr()) {
                Json.Obj reference = item.asObj();
                references.add(reference.find(kind + "ID").isPresent() ? reference
                        : reference.with(kind
                        + "ID", context.get("/" + kind.toLowerCase(Locale.ROOT)
                                + "s/", reference.str(kind + "Name")).str("ID")));
            }
            whole = references.isEmpty() ? whole
                    : SpecPatch.put(whole, path, new Json.Arr(references));
        }
        return whole;
    }
}

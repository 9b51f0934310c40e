package swarm.cli;

import static swarm.cli.command.Flag.flag;
import static swarm.cli.command.ValueType.LIST;
import static swarm.cli.command.ValueType.STRING;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import swarm.cli.command.Args;
import swarm.cli.command.Command;
import swarm.cli.command.CommandContext;
import swarm.cli.command.CommandException;
import swarm.cli.command.Flag;
import swarm.cli.command.HumanFormat;
import swarm.cli.command.SpecPatch;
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
    private static final List<Flag> CREATE_FLAGS = List.of(
            flag('l', "label", LIST, "Label").putsKey("Labels"),
            flag("template-driver", STRING, "\"golang\" if each task is to expand it as a template")
                    .sets("Templating.Name"));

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
                        context -> create(context, context.args, kind.path()), CREATE_FLAGS),
                new Command("inspect", "NAME [NAME...]",
                        group.equals("secret") ? "Show details of secrets, without their values"
                                : "Show details of configs",
                        context -> kind.inspect(context, ""), ResourceCommands.INSPECT_FLAGS),
                new Command("ls", "", "List " + group + "s",
                        context -> kind.list(context, kind.find(context, "").stream()
                        .map(found -> row(context, found)).toList()), ResourceCommands.LIST_FLAGS),
                new Command("rm", "NAME [NAME...]", "Remove " + group + "s", kind::remove));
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

    /// Adds the ids of the secrets and configs that a service's spec names.
    static Json.Obj identified(CommandContext context, Json.Obj spec) throws CommandException {
        Json.Obj whole = spec;
        for (String kind : List.of("Secret", "Config")) {
            String path = "TaskTemplate.ContainerSpec." + kind + "s";
            String route = "/" + kind.toLowerCase(Locale.ROOT) + "s/";
            whole = SpecPatch.map(whole, path, item -> {
                Json.Obj file = item.asObj();
                return file.find(kind + "ID").isPresent() ? file : file.with(kind + "ID",
                        context.get(route, file.str(kind + "Name")).str("ID"));
            });
        }
        return whole;
    }
}

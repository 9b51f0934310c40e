package swarm.cli.export;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import swarm.cli.command.CommandContext;
import swarm.cli.command.CommandException;
import swarm.cli.command.Environment;
import swarm.cli.command.HumanFormat;
import swarm.cli.command.ResolvedImage;
import swarm.cli.command.SealedFiles;
import swarm.cli.command.SpecPatch;
import swarm.core.model.ImageReference;
import swarm.core.model.Network;
import swarm.core.model.StoredObject;
import swarm.core.routes.RouteTables;
import swarm.core.store.View;
import swarm.json.Json;
import swarm.net.kernel.UserRules;

/// `swarm export`: writes what a swarm runs to a sealed file, from Docker's swarm or from this one.
///
/// The content is a JSON object, with lists of the bodies that create the objects again. Specs stay
/// as the API gives them, so that a field that is unknown here is not lost. Services name their
/// networks instead of having their ids.
///
/// Leaves to others: the secrets of Docker's swarm (`SecretReader`), the hosts of data
/// (`DataHosts`), and the rules of what this program can run (`Import`, tried on an empty swarm).
public final class Export {
    /// The first member, with the version of the format.
    static final String FORMAT = "SwarmExport";
    static final String NETWORKS = "TaskTemplate.Networks";
    /// Docker lists services that are plugins only on request.
    static final String ALL_SERVICES =
            "/services?" + CommandContext.filters(List.of("runtime=container", "runtime=plugin"));

    private final CommandContext context;
    /// Empty for Docker's swarm.
    private final Optional<View> state;
    private final SupersededFiles superseded;
    private final List<String> warnings = new ArrayList<>();
    /// The names of networks by their ids.
    private final TreeMap<String, String> networkNames = new TreeMap<>();
    /// The id of this node's build for each tag that was asked for; empty if it has none.
    private final TreeMap<String, String> builds = new TreeMap<>();

    private Export(CommandContext context, Optional<View> state) {
        this.context = context;
        this.state = state;
        this.superseded = new SupersededFiles(state);
    }

    public static void run(CommandContext context, String file) throws CommandException {
        Environment environment = context.environment;
        boolean piped = SealedFiles.isPiped(environment, file, "export");
        List<Json.Obj> nodes = context.list("/nodes");
        Export export = new Export(context, SwarmCopy.read(context));
        String passphrase = SealedFiles.newPassphrase(environment, "export");
        Json.Obj content = Json.obj().with(FORMAT, 1).with("Nodes", nodes(nodes))
                .with("Networks", export.networks()).with("Services", export.services(nodes))
                .with("Configs", export.configs()).with("Secrets", export.secrets())
                .with("Settings", MovedSettings.read(context, export.state, export.warnings::add));
        environment.writeBackup(piped ? Environment.STANDARD : file, passphrase,
                new ByteArrayInputStream(content.text().getBytes(StandardCharsets.UTF_8)));
        Import.refusals(context, content)
                .forEach(refusal -> export.warnings.add("an import into swarm " + refusal));
        export.warnings.forEach(text -> environment.printError("Warning: " + text + "\n"));
        environment.write(piped, ("Exported " + counts(content) + ".\nNot in the file: registry "
                + "logins (see `" + environment.program() + " import --with-registry-auth`), "
                + "the specs for `service rollback`, and containers that are not tasks. Images and "
                + "volumes stay on their hosts.\n").getBytes(StandardCharsets.UTF_8));
    }

    /// Returns the content of a sealed file if it is an export.
    public static Optional<Json.Obj> parse(byte[] content) {
        return Optional.of(Json.parseOrNull(content).asObj()).filter(json -> json.num(FORMAT) > 0);
    }

    /// Returns whether the stream continues with an export, and consumes nothing.
    public static boolean isNext(BufferedInputStream content) throws IOException {
        byte[] beginning = ("{\"" + FORMAT + "\":").getBytes(StandardCharsets.UTF_8);
        content.mark(beginning.length);
        boolean found = Arrays.equals(content.readNBytes(beginning.length), beginning);
        content.reset();
        return found;
    }

    public static String hostname(Json.Obj node) {
        return node.obj("Description").str("Hostname");
    }

    /// Returns one node for each host name. A host that has joined again has left a node that is
    /// down.
    static TreeMap<String, Json.Obj> byHostname(List<Json.Obj> nodes) throws CommandException {
        TreeMap<String, Json.Obj> hosts = new TreeMap<>();
        for (Json.Obj node : nodes) {
            if (!isUp(hosts.getOrDefault(hostname(node), Json.obj()))) {
                hosts.put(hostname(node), node);
            } else if (isUp(node)) {
                throw CommandException.of("cannot tell the nodes apart: two have the host name "
                        + hostname(node) + "; rename one of the hosts");
            }
        }
        hosts.remove("");
        return hosts;
    }

    static boolean isUp(Json.Obj node) {
        return node.obj("Status").str("State").equals("ready");
    }

    private static Json nodes(List<Json.Obj> nodes) throws CommandException {
        return new Json.Arr(byHostname(nodes).values().stream().<Json>map(node -> node.obj("Spec")
                .with("Hostname", hostname(node)).with("ID", node.str("ID"))
                .with("Ready", isUp(node))).toList());
    }

    /// Each swarm has an ingress network of its own, and chooses the numbers of the tunnels.
    private Json networks() throws CommandException {
        List<Json> networks = new ArrayList<>();
        for (Json.Obj shown : context.list("/networks")) {
            networkNames.put(shown.str("Id"), shown.str("Name"));
            Json.Obj options = shown.obj("Options").without(Network.VXLAN_OPTION);
            if (shown.bool("Ingress") && !options.isEmpty()) {
                warnings.add("the options of the ingress network are left out: " + options.text());
            } else if (shown.str("Scope").equals("swarm") && !shown.bool("Ingress")) {
                Json.Obj body = shown.with("Options", options).without("Id").without("Created")
                        .without("Containers").without("Peers").without("Status");
                networks.add(body.obj("ConfigFrom").str("Network").isEmpty()
                        ? body.without("ConfigFrom") : body.without("IPAM"));
            }
        }
        return new Json.Arr(networks);
    }

    private Json services(List<Json.Obj> nodes) throws CommandException {
        DataHosts data = new DataHosts(nodes, context.list("/tasks"), state);
        List<Json> services = new ArrayList<>();
        List<Json.Obj> all = context.list(ALL_SERVICES);
        for (Json.Obj service : all) {
            Json.Obj spec = superseded.renamed(workingSpec(service), warnings);
            if (spec.obj("Labels").find(SecretReader.NAME).isEmpty()) {
                warnAbout(service, spec, "service " + spec.str("Name"));
                services.add(Json.obj().with("Spec", named(named(spec, NETWORKS), "Networks"))
                        .with("Built", state.isPresent() && runsBuild(spec))
                        .with("DataSlots", data.of(service.with("Spec", spec), warnings)));
            }
        }
        if (state.isEmpty()) {
            warnAboutFirewall(all);
        }
        return new Json.Arr(services);
    }

    /// Whether the digest of a service's image is the id of a build on this node. With the
    /// containerd store, an import into Docker cannot tell that from a registry's digest.
    private boolean runsBuild(Json.Obj spec) throws CommandException {
        ImageReference image = ImageReference.of(SpecPatch.at(spec, SpecPatch.IMAGE).asStr());
        if (image.digest().isEmpty()) {
            return false;
        }
        String tag = image.withoutDigest();
        if (!builds.containsKey(tag)) {
            builds.put(tag, ResolvedImage.ofBuild(context, tag).digest());
        }
        return image.digest().equals(builds.get(tag));
    }

    /// Returns the spec for all tasks after the import. The tasks that have survived a failed
    /// update have the previous one.
    private Json.Obj workingSpec(Json.Obj service) {
        String update = service.obj("UpdateStatus").str("State");
        Json.Obj previous = service.obj("PreviousSpec");
        boolean back = update.equals("paused") && !previous.isEmpty() && isComplete(previous);
        Json.Obj spec = back ? previous : service.obj("Spec");
        if (!update.matches("|.*completed")) {
            warnings.add("the update of service " + spec.str("Name") + " has not ended (" + update
                    + "), and the file has only the " + (back ? "previous" : "present")
                    + " spec, with image " + SpecPatch.at(spec, SpecPatch.IMAGE).asStr()
                    + "; for another, update the service and export again");
        }
        return spec;
    }

    /// Whether the objects that a spec refers to still exist.
    private boolean isComplete(Json.Obj spec) {
        List<String> paths = new ArrayList<>();
        ServiceLosses.values(spec, NETWORKS + ".Target")
                .forEach(id -> paths.add("/networks/" + id.asStr()));
        ServiceLosses.values(spec, "TaskTemplate.ContainerSpec.Secrets.SecretID")
                .forEach(id -> paths.add("/secrets/" + id.asStr()));
        ServiceLosses.values(spec, "TaskTemplate.ContainerSpec.Configs.ConfigID")
                .forEach(id -> paths.add("/configs/" + id.asStr()));
        return CommandContext.each(paths, context::get).isEmpty();
    }

    /// Names the rules that close a port only in Docker's swarm. Root can read those of this host.
    private void warnAboutFirewall(List<Json.Obj> services) throws CommandException {
        List<RouteTables.Port> ports = services.stream()
                .flatMap(service -> service.obj("Endpoint").arr("Ports").stream())
                .filter(Export::isIngress).map(Json::asObj).map(port -> new RouteTables.Port(
                        port.num("PublishedPort"), port.str("Protocol"), Optional.empty(),
                        List.of())).toList();
        if (!ports.isEmpty()) {
            String saved = context.environment.output(List.of("sh", "-c",
                    "PATH=$PATH:/usr/sbin:/sbin iptables-save 2>/dev/null"), "").text();
            String rule = UserRules.problemAfterMove(saved, ports);
            warnings.add("allow the published ports in the firewall of each host, which they will "
                    + "obey. Also check `iptables -S DOCKER-USER` there: after the move, "
                    + (rule.isEmpty() ? "a rule with --dport does not open a "
                            + "published port, see swarm-net(7)" : rule));
        }
    }

    static boolean isIngress(Json port) {
        return !port.asObj().str("PublishMode").equals("host");
    }

    /// Whether a service leaves the number of a published port to the swarm.
    static boolean hasChosenPort(Json.Obj spec) {
        return spec.obj("EndpointSpec").arr("Ports").stream()
                .anyMatch(port -> port.asObj().num("PublishedPort") == 0 && isIngress(port));
    }

    private void warnAbout(Json.Obj service, Json.Obj spec, String name) {
        ServiceLosses.ofIds(spec).forEach(loss -> warnings.add(name + ": " + loss));
        ServiceLosses.ofLabels(spec).forEach(loss -> warnings.add(name + ": " + loss
                + (state.isEmpty() ? "; swarm will obey the label" : "")));
        if (service.find("JobStatus").isPresent()
                || SpecPatch.at(spec, "TaskTemplate.RestartPolicy.Condition").asStr()
                        .equals("none")) {
            warnings.add(name + " runs once more after the import; remove it first if it must not");
        }
        if (hasChosenPort(spec)) {
            warnings.add(name + " has a published port that the swarm chose, and may get another");
        }
    }

    /// Returns a spec with the names of the networks at `path`.
    private Json.Obj named(Json.Obj spec, String path) throws CommandException {
        return SpecPatch.map(spec, path, network -> {
            String target = network.asObj().str("Target");
            if (state.isEmpty() && !networkNames.containsKey(target)) {
                // Docker has ids for `host` and `bridge` that it does not list.
                networkNames.put(target, context.get("/networks/", target).str("Name"));
            }
            return network.asObj().with("Target", networkNames.getOrDefault(target, target));
        });
    }

    private Json configs() throws CommandException {
        return superseded.after(context.list("/configs").stream().map(config -> config.obj("Spec")),
                StoredObject.Kind.CONFIG);
    }

    /// A plugin's secret has no content in the swarm. Docker's tasks get a template only expanded.
    private Json secrets() throws CommandException {
        List<Json.Obj> secrets = context.list("/secrets");
        List<Json.Obj> plain = secrets.stream().filter(secret -> secret.obj("Spec").obj("Driver")
                .isEmpty() && secret.obj("Spec").obj("Templating").isEmpty()).toList();
        TreeMap<String, byte[]> contents = state.isPresent() || plain.isEmpty() ? new TreeMap<>()
                : new SecretReader(context).read(plain);
        state.ifPresent(view -> view.dependencies(StoredObject.Kind.SECRET)
                .forEach(secret -> contents.put(secret.id(), secret.spec().data())));
        return superseded.after(secrets.stream().map(secret -> specOf(secret, contents)),
                StoredObject.Kind.SECRET);
    }

    /// Returns a secret's spec, with its content if that is known.
    private static Json specOf(Json.Obj secret, TreeMap<String, byte[]> contents) {
        Json.Obj spec = secret.obj("Spec");
        if (!contents.containsKey(secret.str("ID"))) {
            return spec;
        }
        byte[] content = contents.get(secret.str("ID"));
        return spec.with("Data", Base64.getEncoder().encodeToString(content));
    }

    private static String counts(Json.Obj content) {
        List<String> counts = new ArrayList<>();
        for (String kind : List.of("node", "network", "secret", "config", "service")) {
            int count = content.arr(HumanFormat.capital(kind) + "s").size();
            counts.add(count + " " + kind + (count == 1 ? "" : "s"));
        }
        return String.join(", ", counts);
    }
}

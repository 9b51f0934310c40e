package swarm.cli;

import java.util.ArrayList;
import java.util.List;
import swarm.cli.command.Args;
import swarm.cli.command.CommandContext;
import swarm.cli.command.CommandException;
import swarm.cli.command.Flag;
import swarm.cli.command.SettingFlags;
import swarm.cli.command.SpecPatch;
import swarm.core.model.IpAddress;
import swarm.json.Json;

/// The warnings of an `init` that has only started a member's daemon, and so has applied no flag.
/// A flag that agrees with the swarm gets none, because boot scripts repeat the first `init`.
final class IgnoredFlags {
    private final CommandContext context;
    private final Args args;
    /// The member `Swarm` of `/info`.
    private final Json.Obj swarm;

    IgnoredFlags(CommandContext context) throws CommandException {
        this.context = context;
        this.args = context.args;
        this.swarm = context.get("/info").obj("Swarm");
    }

    void warn() {
        String cause = swarm.obj("Cluster").isEmpty() ? "the swarm's settings may differ"
                : "the swarm has other settings";
        warn(differing(SettingFlags.SETTINGS),
                cause + "; change them with ``swarm update`` on a manager");
        warn(differing(MembershipCommands.NETWORK_FLAGS), cause + "; only a new swarm takes these");
        if (hasOtherAddress()) {
            warn(List.of("--advertise-addr"), "this node advertises " + swarm.str("NodeAddr")
                    + "; see NEW ADDRESSES in `man swarm-guide`");
        }
        if (args.has("availability") && !args.text("availability").equals(availability())) {
            warn(List.of("--availability"), "the node keeps its availability; change it with "
                    + "``swarm node update`` on a manager");
        }
    }

    private void warn(List<String> flags, String advice) {
        if (!flags.isEmpty()) {
            context.environment.printError("Warning: " + String.join(", ", flags)
                    + " had no effect, and " + advice + ".\n");
        }
    }

    /// Returns the given flags of a table that are not known to agree with the swarm.
    private List<String> differing(List<Flag> table) {
        Json.Obj wanted = SpecPatch.apply(Json.obj(), args);
        List<String> names = new ArrayList<>();
        for (Flag flag : table) {
            String path = flag.rule().path();
            if (args.has(flag.name())
                    && !agree(SpecPatch.at(wanted, path), SpecPatch.at(knownSettings(), path))) {
                names.add("--" + flag.name());
            }
        }
        return names;
    }

    /// The API omits some values that are false or zero.
    private static boolean agree(Json wanted, Json actual) {
        return actual == Json.NULL ? List.of("false", "0").contains(wanted.text())
                : wanted.text().equals(actual.text());
    }

    /// A worker knows no setting, and a locked manager only one.
    private Json.Obj knownSettings() {
        if (swarm.str("LocalNodeState").equals("locked")) {
            return SpecPatch.put(Json.obj(), "Spec.EncryptionConfig",
                    Json.obj().with("AutoLockManagers", true));
        }
        return swarm.obj("Cluster");
    }

    /// Names and IPv6 addresses are not compared, because the daemon shows them in another form.
    private boolean hasOtherAddress() {
        String wanted = args.text("advertise-addr").replaceFirst(":\\d+$", "");
        String actual = swarm.str("NodeAddr");
        return IpAddress.isV4(wanted) && !actual.isEmpty() && !wanted.equals(actual);
    }

    /// Returns this node's availability; empty text if it cannot read its record.
    private String availability() {
        try {
            return context.get("/nodes/", swarm.str("NodeID")).obj("Spec").str("Availability");
        } catch (CommandException noManager) {
            return "";
        }
    }
}

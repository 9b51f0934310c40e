package swarm.node.membership;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import swarm.io.disk.StateDir;
import swarm.json.JsonException;
import swarm.json.JsonView;
import swarm.json.RecordCodec;
import swarm.json.Since;
import swarm.runtime.HostInterface;

/// Where a state directory was made, so that a copy of it can tell that it is one. A copy has the
/// node's key, and the managers cannot tell it from an original that is switched off.
///
/// Addresses and network cards are no evidence, because they change on one machine.
/// `/etc/machine-id` is none, because it is copied too.
///
/// @param machine the firmware's id, which a cloned virtual machine or SD card does not keep; empty
///                if there is none or the user may not read it
/// @param inode   that of a file which is never replaced; a copy of the files has another
@Since(8)
public record Origin(String machine, long inode, String hostname) {
    private static final List<String> MACHINE_IDS = List.of("/sys/class/dmi/id/product_uuid",
            "/sys/firmware/devicetree/base/serial-number");

    /// Records this directory on this machine as the original.
    public static void claim(NodeContext host) {
        try {
            Origin here = here(host);
            if (!saved(host).equals(Optional.of(here))) {
                host.files().replace(StateDir.ORIGIN, RecordCodec.toBytes(here, JsonView.LOG));
            }
        } catch (IOException full) {
            host.log().warn("cannot save " + StateDir.ORIGIN, full);
        }
    }

    public static boolean isCopy(NodeContext host) throws IOException {
        Origin here = here(host);
        return saved(host).filter(made -> made.inode != here.inode
                || !made.machine.equals(here.machine)).isPresent();
    }

    /// Returns the problem of a copy that has another name or address than the original; empty text
    /// for others. A copy with both has taken the original's place, as a restored one does.
    public static String problem(NodeContext host, NodeState state) throws IOException {
        if (!isCopy(host)) {
            return "";
        }
        String original = saved(host).orElseThrow().hostname;
        boolean inItsPlace = original.equals(host.hostname())
                && HostInterface.anyHas(InetAddress.getByName(state.addr()));
        return inItsPlace ? "" : "the state directory is a copy of that of " + original + " at "
                + state.addr() + "; on a clone, run `swarm leave --force` and join again; to "
                + "replace the original, start the daemon once with --advertise-addr";
    }

    private static Optional<Origin> saved(NodeContext host) throws IOException {
        Optional<byte[]> bytes = host.files().read(StateDir.ORIGIN);
        try {
            return bytes.isEmpty() ? Optional.empty()
                    : Optional.of(RecordCodec.fromBytes(Origin.class, bytes.get()));
        } catch (JsonException damaged) {
            return Optional.empty();
        }
    }

    private static Origin here(NodeContext host) throws IOException {
        return new Origin(machineId(), host.dir().inode(), host.hostname());
    }

    private static String machineId() {
        for (String file : MACHINE_IDS) {
            try {
                return Files.readString(Path.of(file)).trim().toLowerCase(Locale.ROOT);
            } catch (IOException absent) {
                // The machine may have the next one.
            }
        }
        return "";
    }
}

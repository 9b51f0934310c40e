package swarm.node.membership;

import java.io.IOException;
import java.net.InetAddress;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import swarm.core.model.IpAddress;
import swarm.io.disk.StateDir;
import swarm.json.JsonException;
import swarm.json.JsonView;
import swarm.json.RecordCodec;
import swarm.json.Since;
import swarm.runtime.HostInterface;

/// Where a state directory was made, so that a copy of it can tell that it is one. A copy has the
/// node's key, and the managers cannot tell it from an original that is switched off.
///
/// Another address or network card does not show a copy, because they change on one machine.
/// Nor does `/etc/machine-id`, because it is copied too.
///
/// @param machine   the firmware's id, which a cloned virtual machine or SD card does not keep;
///                  empty if there is none or the user may not read it
/// @param inode     that of a file which is never replaced; a copy of the files has another
/// @param addresses the host's IPv4 addresses at the last start
@Since(8)
public record Origin(String machine, long inode, String hostname, List<String> addresses) {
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

    /// Claims the directory at a start, unless it may be a clone's. One that was copied back on its
    /// own machine is the original again.
    public static void refresh(NodeContext host, NodeState state) throws IOException {
        boolean sameMachine =
                saved(host).map(made -> made.machine.equals(machineId())).orElse(true);
        if (sameMachine && problem(host, state).isEmpty()) {
            claim(host);
        }
    }

    public static boolean isSaved(NodeContext host) {
        return !Files.notExists(host.dir().path(StateDir.ORIGIN));
    }

    public static boolean isCopy(NodeContext host) throws IOException {
        Origin here = here(host);
        return saved(host).filter(made -> made.inode != here.inode
                || !made.machine.equals(here.machine)).isPresent();
    }

    /// Returns the problem of a copy that has another name or address than the original; empty text
    /// for others. A copy with both may have taken the original's place, as a restored one does.
    public static String problem(NodeContext host, NodeState state) throws IOException {
        if (!isCopy(host)) {
            return "";
        }
        Origin made = saved(host).orElseThrow();
        String original = made.hostname;
        boolean sameAddress = HostInterface.anyHas(InetAddress.ofLiteral(state.addr()))
                || made.addresses.equals(hostAddresses());
        boolean inItsPlace = sameAddress && original.equals(host.hostname());
        return inItsPlace ? "" : "the state directory is a copy of that of " + original + " at "
                + state.addr();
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
        return new Origin(machineId(), host.dir().inode(), host.hostname(), hostAddresses());
    }

    private static List<String> hostAddresses() {
        try {
            return DataPathAddress.of(HostInterface.readAll(), "", false, false).addresses()
                    .stream().filter(IpAddress::isV4).toList();
        } catch (SocketException noInterface) {
            return List.of();
        }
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

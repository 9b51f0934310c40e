package swarm.net.kernel;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import swarm.core.model.Peer;

/// Lets the kernel tell other nodes, without the daemon, that the containers with data have ended.
/// It then answers ARP for the node's [Peer#endedAddress]. These routes are in the table `local`:
///
/// | route for that address | metric | lasts |
/// |---|---|---|
/// | into the veth of each container | the veth's index | until it ends, or no task has data |
/// | local | the highest | until a task with data begins |
///
/// So the address is local only when all those containers are gone. Every failure leaves it without
/// an answer, and the others then assume that the tasks still write.
final class EndedSignal {
    private static final String LAST_METRIC = "4294967295";

    /// The containers and the tunnel's index of the last write; empty if it has to be repeated.
    private Optional<List<Object>> written = Optional.empty();

    /// Follows the containers of a pass. The tunnel has been written.
    void write(Pass pass) throws IOException {
        Optional<Peer> self = pass.tables().self();
        if (self.isEmpty() || pass.tables().forwarding().isEmpty()) {
            return;
        }
        List<String> writers = pass.tables().forwarding().get().writers();
        Optional<List<Object>> wanted =
                Optional.of(List.of(writers, pass.interfaces().index(PortTunnel.DEVICE)));
        if (!wanted.equals(written)) {
            written = write(self.get().endedAddress(), writers.size()) ? wanted : Optional.empty();
        }
    }

    /// Returns false if a link has gone in between. The veths are not told apart: that would need
    /// the containers' namespaces.
    private static boolean write(String address, int writers) throws IOException {
        String local = "local " + address + " dev " + PortTunnel.DEVICE + " table local metric "
                + LAST_METRIC + "\n";
        if (writers == 0) {
            Command.batch("ip", "route del " + local + "route flush table local " + address + "\n");
            return true;
        }
        Interfaces now = Interfaces.read();
        List<String> veths = now.names().stream()
                .filter(name -> name.startsWith("veth") && !now.value(name, "master").isEmpty())
                .toList();
        String routes = veths.stream().map(veth -> "route replace " + address + " dev " + veth
                + " table local metric " + now.index(veth) + "\n").collect(Collectors.joining());
        boolean isWritten = Command.batch("ip", routes).succeeded();
        boolean coversAll = isWritten && veths.size() >= writers;
        Command.batch("ip", (coversAll ? "route replace " : "route del ") + local);
        return isWritten;
    }
}

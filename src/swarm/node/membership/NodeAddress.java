package swarm.node.membership;

import java.io.IOException;
import java.util.Optional;
import swarm.core.model.HostPort;

/// The three ways in which a member gets another address. Each returns the new state, and leaves it
/// to the caller to save it. [OwnAddress] tells whether the old address is lost.
public final class NodeAddress {
    private NodeAddress() { }

    /// Returns the state with the addresses that the user has given, if any. The advertised port
    /// follows the port that the node listens on, unless they differed before.
    public static NodeState given(NodeState state, String advertise, String listen)
            throws IOException {
        boolean samePort = AdvertiseAddress.parse(state.listen()).port() == state.port();
        String saved = samePort ? state.addr() : state.advertised();
        HostPort addr = AdvertiseAddress.choose(advertise.isEmpty() ? saved : advertise,
                listen.isEmpty() ? state.listen() : listen);
        boolean stays = listen.isEmpty() && addr.text().equals(state.advertised());
        NodeState there = state.withAddress(addr, stays ? state.listen() : AdvertiseAddress.listen(
                listen.isEmpty() ? AdvertiseAddress.everywhere(state.listen()) : listen, addr));
        return advertise.isEmpty() ? there : there.withDataPath("");
    }

    /// Returns the state of a manager at another manager's address, if its host has that one in
    /// place of its own. The swarm dials it already, so the user has nothing to choose.
    public static NodeState exchanged(NodeContext host, NodeState manager) throws IOException {
        Optional<String> other = OwnAddress.open(host, manager)
                .exchangedFor(RemoteManagers.open(host.files(), host.log()).recorded());
        return other.isEmpty() ? manager
                : at(manager, AdvertiseAddress.parse(other.get()), other.get());
    }

    /// Returns the state at the address that a join through `manager` would choose now.
    static NodeState towards(NodeState state, String manager) throws IOException {
        HostPort now = AdvertiseAddress.chooseForJoin("",
                AdvertiseAddress.everywhere(state.listen()), manager);
        return at(state, now, now.text());
    }

    /// A node that has listened only at its advertised address listens at `only` from now on.
    private static NodeState at(NodeState state, HostPort addr, String only) {
        return state.withAddress(addr,
                state.listen().equals(state.advertised()) ? only : state.listen());
    }
}

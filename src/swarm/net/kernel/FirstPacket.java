package swarm.net.kernel;

/// The first packet of a connection, as a chain of the table `filter` sees it.
///
/// @param in              the interface by which it has arrived
/// @param originalAddress the address to which it was sent then; empty if that is unknown
/// @param originalPort    the port to which it was sent then
record FirstPacket(String in, String protocol, String originalAddress, long originalPort,
        Destination to) {
    /// The outgoing interface, the address and the port after the translation. The interface is
    /// empty for a packet to the host itself.
    record Destination(String out, String address, long port) { }

    /// Returns a copy with another translation.
    FirstPacket towards(Destination other) {
        return new FirstPacket(in, protocol, originalAddress, originalPort, other);
    }

    /// Returns the packet as INPUT would see it.
    FirstPacket untranslated() {
        return towards(new Destination("", originalAddress, originalPort));
    }

    boolean isForwarded() {
        return !to.out().isEmpty();
    }
}

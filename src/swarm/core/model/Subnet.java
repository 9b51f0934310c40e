package swarm.core.model;

import java.util.List;
import java.util.Optional;

/// An IPv4 network: its first address as a number, and the length of the prefix that all of its
/// addresses share. Written in CIDR notation, `10.0.1.0/24`. (RFC 4632, section 3.1)
public record Subnet(long first, int bits) {
    /// No network of the swarm can have these addresses: "this network", loopback, multicast, and
    /// those of the devices that carry published ports and relayed packets. (RFC 6890)
    public static final List<Subnet> RESERVED = List.of(new Subnet(0, 8), new Subnet(127L << 24, 8),
            new Subnet(224L << 24, 4), new Subnet(240L << 24, 7));

    private static final int ADDRESS_BITS = 32;
    private static final int BYTE_MAX = 255;
    private static final String CIDR = "[0-9]{1,3}(\\.[0-9]{1,3}){3}/[0-9]{1,2}";

    /// The bits after the prefix are cleared.
    public Subnet {
        first &= -1L << ADDRESS_BITS - bits;
    }

    /// The subnet of an address with a prefix length; empty if the text is malformed.
    public static Optional<Subnet> parse(String text) {
        if (!text.matches(CIDR)) {
            return Optional.empty();
        }
        int slash = text.indexOf('/');
        int bits = Integer.parseInt(text.substring(slash + 1));
        long address = number(text.substring(0, slash));
        return address < 0 || bits > ADDRESS_BITS ? Optional.empty()
                : Optional.of(new Subnet(address, bits));
    }

    /// The number of addresses, including the first and the last, which no host can have.
    public long size() {
        return 1L << ADDRESS_BITS - bits;
    }

    /// Whether the two have an address in common.
    public boolean overlaps(Subnet other) {
        int rest = ADDRESS_BITS - Math.min(bits, other.bits);
        return first >> rest == other.first >> rest;
    }

    /// Returns the reserved subnet that this one overlaps; empty if there is none.
    public Optional<Subnet> reserved() {
        return RESERVED.stream().filter(this::overlaps).findFirst();
    }

    /// The address at this distance from the first.
    public String address(long offset) {
        long address = first + offset;
        return (address >> 24) + "." + (address >> 16 & BYTE_MAX) + "." + (address >> 8 & BYTE_MAX)
                + "." + (address & BYTE_MAX);
    }

    /// The distance of an address from the first; a prefix length behind it is ignored.
    public long offset(String address) {
        return number(address.replaceFirst("/.*", "")) - first;
    }

    /// Whether a host of this subnet can have an address.
    public boolean hasHost(String address) {
        return parse(address + "/" + ADDRESS_BITS).map(host -> host.first - first)
                .filter(offset -> offset > 0 && offset < size() - 1 && address(offset).equals(
                        address)).isPresent();
    }

    /// The part of this subnet with a longer prefix that begins at this distance.
    public Subnet part(long offset, int longer) {
        return new Subnet(first + offset, longer);
    }

    @Override public String toString() {
        return address(0) + "/" + bits;
    }

    /// -1 if a part is more than a byte.
    private static long number(String address) {
        long number = 0;
        for (String part : address.split("\\.")) {
            int value = Integer.parseInt(part);
            if (value > BYTE_MAX) {
                return -1;
            }
            number = number << 8 | value;
        }
        return number;
    }
}

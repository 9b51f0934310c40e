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

    /// The bits after the prefix are cleared.
    public Subnet {
        first &= -1L << ADDRESS_BITS - bits;
    }

    /// The subnet of an address with a prefix length; empty if the text is malformed.
    public static Optional<Subnet> parse(String text) {
        int slash = text.indexOf('/');
        int bits = slash < 0 ? -1 : decimal(text, slash + 1, text.length(), 2);
        long address = slash < 0 ? -1 : number(text, slash);
        return address < 0 || bits < 0 || bits > ADDRESS_BITS ? Optional.empty()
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
        int slash = address.indexOf('/');
        return number(address, slash < 0 ? address.length() : slash) - first;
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

    /// Returns the address that a text has before `end`; -1 if it is malformed. The store's indexes
    /// read addresses at each change of a task, and a regular expression is too slow for that.
    private static long number(String text, int end) {
        long number = 0;
        int from = 0;
        for (int part = 1; part <= Integer.BYTES; part++) {
            int to = part < Integer.BYTES ? text.indexOf('.', from, end) : end;
            int value = decimal(text, from, to, 3);
            if (value < 0 || value > BYTE_MAX) {
                return -1;
            }
            number = number << Byte.SIZE | value;
            from = to + 1;
        }
        return number;
    }

    /// Returns the number in a part of a text; -1 unless the part is 1 to `digitsMax` digits.
    private static int decimal(String text, int from, int to, int digitsMax) {
        int value = from < to && to - from <= digitsMax ? 0 : -1;
        for (int at = from; at < to && value >= 0; at++) {
            char digit = text.charAt(at);
            value = digit >= '0' && digit <= '9' ? value * 10 + digit - '0' : -1;
        }
        return value;
    }
}

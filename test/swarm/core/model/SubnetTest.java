package swarm.core.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// The notation of subnets and addresses.
class SubnetTest {
    @Test
    void subnetIsReadWithoutTheBitsOfAHost() {
        assertEquals("10.1.2.0/24", Subnet.parse("10.001.2.255/24").orElseThrow().toString());
        assertEquals("0.0.0.0/0", Subnet.parse("255.255.255.255/0").orElseThrow().toString());
        assertEquals(258, new Subnet(10 << 24, 16).offset("10.0.1.2/16"));
        assertEquals(258, new Subnet(10 << 24, 16).offset("10.0.1.2"));
    }

    @Test
    void malformedTextIsNotASubnet() {
        for (String text : List.of("", "/", "/8", "1.2.3.4", "1.2.3.4/", "1.2.3/8", "1.2.3/8.9",
                "1.2.3.4.5/8", "1..3.4/8", "1.2.3./8", "1.2.3.256/8", "1.2.3.0004/8", "1.2.3.4/33",
                "1.2.3.4/008", "1.2.3.4/-1", "1.2.3.+4/8", "1.2.3.4/8/8", " 1.2.3.4/8", "::1/64")) {
            assertEquals(Optional.empty(), Subnet.parse(text), text);
        }
    }
}

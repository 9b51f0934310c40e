package swarm.core.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import swarm.core.model.Network;
import swarm.core.model.NodeId;
import swarm.core.scheduler.AddressAllocator;
import swarm.core.store.Change;

/// Addresses of containers that users start on the networks `a` (10.50.0.0/24) and `b`.
class NetworkAttachmentsTest {
    private static final NodeId NODE = new NodeId("ih2hagonksxov2p84svgwv925");

    private final TestSwarm swarm = new TestSwarm();

    @BeforeEach
    void createNetworks() {
        for (String name : List.of("a", "b")) {
            int subnet = name.equals("a") ? 50 : 51;
            assertEquals(201, swarm.ask("POST", "/networks/create", "", "{\"Name\":\"" + name
                    + "\",\"Driver\":\"overlay\",\"Attachable\":true,\"IPAM\":{\"Config\":[{"
                    + "\"Subnet\":\"10." + subnet + ".0.0/24\"}]}}").status());
        }
    }

    private ApiResponse attach(String network, String container, String address) {
        return swarm.write(NetworkAttachments.attach(network,
                new Network.Attachment(container, NODE, address, List.of(container), List.of())));
    }

    private List<String> addresses(String network) {
        return swarm.view().networks().stream().filter(its -> its.name().equals(network))
                .flatMap(its -> its.attachments().stream())
                .map(each -> each.id() + " " + each.address()).toList();
    }

    @Test
    void containerGetsTheAddressThatItsUserHasChosen() {
        assertEquals(200, attach("a", "c1", "10.50.0.77").status());
        assertEquals(200, attach("a", "c1", "10.50.0.77").status(), "a repeated request");
        assertEquals(List.of("c1 10.50.0.77"), addresses("a"));
    }

    @Test
    void successorOnTheSameNodeSharesTheAddressAndHasNoNamesYet() {
        attach("a", "c1", "10.50.0.77");
        assertEquals(200, attach("a", "c2", "10.50.0.77").status());
        assertEquals(List.of(false, true), swarm.view().networkTable().named("a").getFirst()
                .attachments().stream().map(Network.Attachment::stopped).toList());
        swarm.write(NetworkAttachments.detach(NODE, List.of("c1"), ""));
        assertEquals(List.of("c2 10.50.0.77"), addresses("a"));
    }

    @Test
    void containerThatIsConnectedAgainGetsTheAddressThatIsChosenThen() {
        attach("a", "c1", "");
        attach("a", "c1", "10.50.0.77");
        attach("a", "c1", "");
        assertEquals(List.of("c1 10.50.0.77"), addresses("a"));
    }

    @Test
    void addressIsRefusedUnlessItIsFreeAndInTheSubnet() {
        attach("a", "c1", "10.50.0.77");
        for (String taken : List.of("10.50.0.77", "10.50.0.1")) {
            assertEquals("Could not attach to network a: address " + taken + " is in use; choose "
                    + "another --ip", swarm.write(NetworkAttachments.attach("a",
                            new Network.Attachment("c2", new NodeId("other"), taken, List.of("c2"),
                                    List.of()))).message());
        }
        for (String outside : List.of("10.51.0.77", "10.50.0.0", "10.50.0.255", "x", "::1")) {
            assertEquals("Could not attach to network a: its subnet 10.50.0.0/24 has no host "
                    + outside + "; choose another --ip", attach("a", "c2", outside).message());
        }
        assertEquals(1, addresses("a").size());
    }

    private ApiResponse create(String name, String subnet, String range) {
        return swarm.ask("POST", "/networks/create", "", """
                {"Name":"%s","Driver":"overlay","Attachable":true,
                "IPAM":{"Config":[{"Subnet":"%s","IPRange":"%s"}]}}"""
                .formatted(name, subnet, range));
    }

    @Test
    void managersChooseAllAddressesOfTheRangeAndNoOther() {
        for (int first : new int[] {0, 64, 248}) {
            String prefix = "10.60." + first + ".";
            String name = "from" + first;
            assertEquals(201, create(name, prefix + "0/24", prefix + first + "/29").status());
            IntStream.range(0, 10).forEach(i -> attach(name, "c" + i, ""));
            assertEquals(IntStream.range(Math.max(2, first), Math.min(255, first + 8)).boxed()
                    .toList(), addresses(name).stream().map(each ->
                            Integer.parseInt(each.replaceFirst(".*[.]", ""))).sorted().toList());
            assertEquals(200, attach(name, "own", prefix + 100).status());
        }
    }

    @Test
    void reservedSubnetsAndRangesOutsideTheSubnetAreRefused() {
        for (String subnet : List.of("127.1.0.0/24", "224.0.0.0/24", "239.0.0.0/8", "241.0.0.0/24",
                "0.0.0.0/24")) {
            assertTrue(create("c", subnet, "").message().contains("are reserved"), subnet);
        }
        for (String range : List.of("10.61.0.0/25", "10.60.0.0/16", "x")) {
            assertTrue(create("c", "10.60.0.0/24", range).message()
                    .endsWith("the --ip-range " + range + " is not a part of it"), range);
        }
    }

    @Test
    void addressIsFreeAfterTheNodeHasLeft() {
        attach("a", "c1", "10.50.0.77");
        assertEquals(200, swarm.write(NodeAdmission.leave(
                new NodeAdmission.Requester(NODE, Long.MAX_VALUE))).status());
        assertEquals(List.of(), addresses("a"));
    }

    @Test
    void addressIsFreeAfterTheContainerWasDisconnectedOrRemoved() {
        attach("a", "c1", "10.50.0.77");
        attach("b", "c1", "10.51.0.77");
        String a = swarm.view().networkTable().named("a").getFirst().id();
        swarm.write(NetworkAttachments.detach(NODE, List.of("c1"), a));
        assertEquals(200, attach("a", "c2", "10.50.0.77").status());
        assertEquals(List.of("c1 10.51.0.77"), addresses("b"));
        swarm.write(NetworkAttachments.detach(NODE, List.of("c1"), ""));
        assertEquals(List.of(), addresses("b"));
        assertEquals(List.of("c2 10.50.0.77"), addresses("a"));
    }

    @Test
    void containersOfARemovedNodeHoldNothing() {
        attach("a", "c1", "10.50.0.77");
        assertEquals(400, swarm.ask("DELETE", "/networks/a", "", "").status());
        swarm.apply(Change.Delete.of(swarm.view().node(NODE).orElseThrow()));
        assertEquals(Optional.of("10.50.0.77/24"), new AddressAllocator(swarm.view()).chosen(
                swarm.view().networkTable().named("a").getFirst(),
                "10.50.0.77"));
        assertEquals(204, swarm.ask("DELETE", "/networks/a", "", "").status());
    }
}

package swarm.net.dns;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sim.TestObjects;
import swarm.core.model.NetworkEndpoint;
import swarm.core.model.NodeId;
import swarm.core.model.StackName;
import swarm.core.model.TaskId;
import swarm.core.protocol.AgentMessage.VirtualIpUpdate;
import swarm.core.routes.NetworkTable;
import swarm.net.kernel.Tables;

/// DNS replies on the swarm's networks, as bytes.
final class NamesTest {
    private static final int TXT = 16;
    private static final int UDP = DnsMessage.DATAGRAM_BYTES_MAX;
    private static final String CLIENT = "10.0.1.11";
    private static final List<String> HOSTS = List.of("192.0.2.53");

    private final NetworkTable front = Tables.table(TestObjects.network("front", 1, false),
            Tables.web(1, CLIENT, 1, "10.0.1.2"), Tables.web(2, "10.0.1.12", 2, "10.0.1.2"));
    private final NetworkTable back = Tables.table(TestObjects.network("back", 2, true),
            Tables.web(3, "10.0.2.13", 1, ""), Tables.web(4, "10.0.2.14", 2, ""));
    private Names names = new Names(List.of(front, back));

    static byte[] query(String name, int type) {
        ByteBuffer query = ByteBuffer.allocate(UDP).putShort((short) 77).putShort((short) 0x0100)
                .putShort((short) 1).putShort((short) 0).putInt(0);
        for (String label : name.split("\\.")) {
            query.put((byte) label.length()).put(label.getBytes(StandardCharsets.US_ASCII));
        }
        query.put((byte) 0).putShort((short) type).putShort((short) 1);
        byte[] bytes = new byte[query.position()];
        query.flip().get(bytes);
        return bytes;
    }

    private Optional<byte[]> reply(String client, String name, int type, int bytesMax) {
        return names.reply(DnsMessage.parse(query(name, type)).orElseThrow(), client, bytesMax,
                new Random(1));
    }

    /// Returns the addresses in the reply; empty if the name is unknown.
    private TreeSet<String> addresses(String client, String name) {
        TreeSet<String> found = new TreeSet<>();
        reply(client, name, DnsMessage.A, UDP).ifPresent(bytes -> {
            ByteBuffer reply = ByteBuffer.wrap(bytes);
            int end = query(name, DnsMessage.A).length;
            for (int i = 0; i < reply.getShort(6); i++) {
                int at = end + i * 16 + 12;
                found.add((bytes[at] & 255) + "." + (bytes[at + 1] & 255) + "."
                        + (bytes[at + 2] & 255) + "." + (bytes[at + 3] & 255));
            }
        });
        return found;
    }

    @Test void tasksTakeTurnsAtComingFirst() {
        names = new Names(List.of(Tables.table(TestObjects.network("front", 1, false),
                Tables.web(1, CLIENT, 1, ""), Tables.web(2, "10.0.1.12", 1, ""),
                Tables.web(3, "10.0.1.13", 1, ""))));
        TreeSet<Byte> first = new TreeSet<>();
        for (int i = 0; i < 3; i++) {
            first.add(reply(CLIENT, "web", DnsMessage.A, UDP).orElseThrow()[
                    query("web", DnsMessage.A).length + 15]);
            reply(CLIENT, "web", DnsMessage.AAAA, UDP);
        }
        assertEquals(3, first.size());
    }

    @Test void serviceMayHaveTheNameOfItsNetwork() {
        names = new Names(List.of(Tables.table(TestObjects.network("web", 1, false),
                Tables.web(1, CLIENT, 1, "10.0.1.2"))));
        for (String name : List.of("tasks.web", "tasks.web.web")) {
            assertEquals(new TreeSet<>(List.of(CLIENT)), addresses(CLIENT, name), name);
        }
        assertEquals(new TreeSet<>(List.of("10.0.1.2")), addresses(CLIENT, "web.web"));
    }

    @Test void serviceIsItsVirtualAddressAndItsTasksAreListedApart() {
        for (String name : List.of("web", "WWW", "web.front")) {
            assertEquals(new TreeSet<>(List.of("10.0.1.2")), addresses(CLIENT, name), name);
        }
        assertEquals(new TreeSet<>(List.of(CLIENT, "10.0.1.12")), addresses(CLIENT, "tasks.web"));
        assertEquals(new TreeSet<>(List.of("10.0.1.12")), addresses(CLIENT, "web.2.t2"));
        assertEquals(new TreeSet<>(List.of("10.0.1.12")), addresses(CLIENT, "host2"));
        assertEquals(new TreeSet<>(List.of("10.0.2.13", "10.0.2.14")),
                addresses("10.0.2.13", "web"), "without a virtual address, all running tasks");
    }

    @Test void clientFindsOnlyWhatIsOnItsOwnNetworks() {
        assertEquals(new TreeSet<>(), addresses(CLIENT, "web.back"));
        assertEquals(new TreeSet<>(), addresses(CLIENT, "host4"));
        assertEquals(new TreeSet<>(), addresses("10.0.9.9", "web"), "a stranger");
        assertFalse(names.serves("10.0.9.9"));
        assertEquals(HOSTS, names.upstream(CLIENT, HOSTS));
        assertEquals(List.of(), names.upstream("10.0.2.13", HOSTS),
                "an internal network leads nowhere else");
    }

    /// Returns the task of a stack's service, at an address of `front`.
    private static NetworkEndpoint task(String stack, String service, int address) {
        return new NetworkEndpoint(new TaskId("t" + address), "10.0.1." + address, new NodeId("n1"),
                "10.77.0.1", List.of("c" + address), List.of(stack + "_" + service, service), "",
                List.of(), true, false, false);
    }

    @Test void clientsOwnStackComesFirst() {
        NetworkTable shared = Tables.table(front.network(), task("a", "web", 11),
                task("a", "db", 12), task("b", "web", 13), task("b", "db", 14),
                task("a_b", "web", 15));
        names = new Names(List.of(shared));
        for (String name : List.of("db", "tasks.db", "db.front")) {
            assertEquals("[10.0.1.12]", addresses("10.0.1.11", name).toString(), name);
            assertEquals("[10.0.1.14]", addresses("10.0.1.13", name).toString(), name);
            assertEquals(2, addresses("10.0.1.15", name).size(), "its stack has no " + name);
        }
        assertEquals("[10.0.1.14]", addresses(CLIENT, "b_db").toString());
        names = new Names(List.of(
                shared.with(List.of(Tables.stopping(task("a", "db", 12))), List.of())));
        assertEquals("[]", addresses(CLIENT, "db").toString(), "its own does not run yet");
    }

    @Test void ownStackComesFirstOnAnotherNetworkToo() {
        NetworkEndpoint web = task("a", "web", 11);
        for (String own : List.of("a_default", "z_default")) {
            names = new Names(List.of(Tables.table(front.network(), web, task("b", "db", 14)),
                    Tables.table(TestObjects.network(own, 2, false), web, task("a", "db", 12))));
            assertEquals("[10.0.1.12]", addresses(CLIENT, "db").toString(), own);
        }
    }

    /// Returns the table with a service at a virtual address of `front`, whose names always
    /// resolve.
    private static NetworkTable with(NetworkTable table, int address, String... serviceNames) {
        TreeMap<String, List<String>> named = new TreeMap<>();
        named.put("10.0.1." + address, List.of(serviceNames));
        return table.withAllocated(new VirtualIpUpdate("", List.copyOf(named.keySet()), List.of(),
                named, List.of(), List.of()));
    }

    /// Returns the table after the stack `a` has got a service.
    private static NetworkTable reserving(NetworkTable table, String name) {
        return table.withAllocated(new VirtualIpUpdate("", List.of(), List.of(), new TreeMap<>(),
                List.of(new StackName("a_", name).text()), List.of()));
    }

    private void follow(NetworkTable table) {
        names = names.with(List.of(table), List.of());
    }

    @Test void nameOfALabelledServiceResolvesAsLongAsItExists() {
        NetworkTable table = with(front, 3, "Db", "old");
        follow(table);
        for (String name : List.of("db", "OLD", "db.front")) {
            assertEquals("[10.0.1.3]", addresses(CLIENT, name).toString(), name);
        }
        assertEquals("[]", addresses(CLIENT, "tasks.db").toString());
        follow(with(table, 3, "Db", "new"));
        assertEquals("[]", addresses(CLIENT, "old").toString());
        assertEquals("[10.0.1.3]", addresses(CLIENT, "new").toString());
        follow(table.withAllocated(new VirtualIpUpdate("", List.of(), List.of("10.0.1.3"))));
        assertEquals("[]", addresses(CLIENT, "db").toString());
    }

    @Test void nameIsUnknownWhileNoTaskServes() {
        follow(Tables.table(front.network(), task("a", "app", 11),
                Tables.stopping(Tables.web(2, "10.0.1.12", 2, "10.0.1.2"))));
        for (String name : List.of("web", "www", "web.front", "tasks.web")) {
            assertEquals(Optional.empty(), reply(CLIENT, name, DnsMessage.A, UDP), name);
        }
    }

    @ParameterizedTest @CsvSource({"10.0.1.2, 10.0.1.2", "'', 10.0.1.12"})
    void taskFindsItselfUntilOneOfItsServiceServes(String virtualIp, String served) {
        NetworkEndpoint peer = Tables.web(2, "10.0.1.12", 2, virtualIp);
        NetworkTable table = Tables.table(front.network(), Tables.stopping(peer),
                Tables.stopping(Tables.web(1, CLIENT, 1, virtualIp)));
        follow(table);
        for (String name : List.of("web", "WWW", "web.front")) {
            assertEquals(List.of(CLIENT), List.copyOf(addresses(CLIENT, name)), name);
            assertEquals("[10.0.1.12]", addresses("10.0.1.12", name).toString(), name);
        }
        assertEquals("[]", addresses(CLIENT, "tasks.web").toString());
        follow(with(table, 2, "web"));
        assertEquals(List.of(CLIENT), List.copyOf(addresses(CLIENT, "web")), "with the label too");
        follow(table.with(List.of(peer), List.of()));
        assertEquals(List.of(served), List.copyOf(addresses(CLIENT, "web")));
    }

    @Test void taskFindsItselfOnTheNetworkThatItNames() {
        names = new Names(List.of(
                Tables.table(front.network(), Tables.stopping(Tables.web(1, CLIENT, 1, ""))),
                Tables.table(back.network(), Tables.stopping(Tables.web(1, "10.0.2.11", 1, "")))));
        assertEquals("[10.0.2.11]", addresses(CLIENT, "web.back").toString());
        assertEquals("[10.0.1.11]", addresses("10.0.2.11", "web.front").toString());
    }

    @Test void labelledServiceGivesWayToOneThatServesAndToAContainer() {
        follow(with(with(front, 2, "web", "www"), 3, "green", "www", "host2"));
        assertEquals("[10.0.1.2]", addresses(CLIENT, "www").toString());
        assertEquals("[10.0.1.12]", addresses(CLIENT, "host2").toString());
        NetworkEndpoint client = task("a", "app", 11);
        names = new Names(List.of(with(Tables.table(front.network(), client), 3, "web"),
                Tables.table(TestObjects.network("later", 2, false), client,
                        Tables.web(2, "10.0.2.12", 2, "10.0.2.2"))));
        assertEquals("[10.0.2.2]", addresses(CLIENT, "web").toString(), "on another network");
    }

    @Test void labelledServiceOfTheOwnStackGivesWayToOneOutsideAllStacks() {
        follow(with(Tables.table(front.network(), task("a", "app", 11),
                Tables.web(2, "10.0.1.12", 2, "10.0.1.2")), 3, "a_web", "web"));
        assertEquals("[10.0.1.2]", addresses(CLIENT, "web").toString());
    }

    @Test void stoppingTaskKeepsItsNamesWhileItsSuccessorWaitsWithItsAddress() {
        for (int successor : List.of(1, 3)) {
            NetworkEndpoint old = Tables.stopping(Tables.web(2, CLIENT, 1, ""));
            NetworkEndpoint next = new NetworkEndpoint(new TaskId("t" + successor), CLIENT,
                    old.node(), old.host(), List.of(), old.serviceNames(), "", List.of(), false,
                    false, false, false, true);
            names = new Names(List.of(Tables.table(front.network(), old, next),
                    Tables.table(TestObjects.network("former", 2, false),
                            Tables.stopping(Tables.web(2, "10.0.2.11", 1, "")),
                            Tables.web(4, "10.0.2.14", 2, ""))));
            assertEquals("[10.0.2.14]", addresses(CLIENT, "host4").toString());
        }
    }

    @Test void nameInAStackNeverGivesItsClientsAnotherStack() {
        NetworkTable table = reserving(Tables.table(front.network(), task("a", "web", 11),
                task("b", "db", 14), task("c", "web", 15)), "db");
        follow(with(table, 4, "b_db", "db"));
        for (String name : List.of("db", "DB", "tasks.db", "db.front", "tasks.db.front")) {
            assertEquals("[]", addresses(CLIENT, name).toString(), name);
            assertEquals("[10.0.1.14]", addresses("10.0.1.15", name).toString(), name);
        }
        assertEquals("[10.0.1.14]", addresses(CLIENT, "b_db").toString());
        follow(with(table, 3, "a_db", "db"));
        assertEquals("[10.0.1.3]", addresses(CLIENT, "db").toString(), "with the label");
        follow(table.with(List.of(task("a", "db", 12)), List.of()));
        assertEquals("[10.0.1.12]", addresses(CLIENT, "db").toString(), "with a task");
    }

    @Test void serviceOutsideAllStacksMayStandInForOneWithoutATask() {
        follow(reserving(Tables.table(front.network(), task("a", "app", 11), task("b", "web", 14),
                Tables.web(2, "10.0.1.12", 2, "10.0.1.2")), "web"));
        assertEquals("[10.0.1.2]", addresses(CLIENT, "web").toString());
    }

    @Test void furtherAliasOfALabelledServiceWithoutTasksGivesWayToAnotherStack() {
        NetworkTable table = reserving(Tables.table(front.network(), task("a", "web", 11),
                task("b", "db", 14), Tables.web(2, "10.0.1.12", 2, "")), "pg");
        follow(with(with(table, 3, "a_pg", "db", "pg"), 4, "a_host2", "host2"));
        assertEquals("[10.0.1.14]", addresses(CLIENT, "db").toString());
        assertEquals("[10.0.1.12]", addresses(CLIENT, "host2").toString());
    }

    @Test void ownStackComesFirstAmongLabelledServices() {
        NetworkTable table = with(Tables.table(front.network(), task("a", "web", 11)), 4, "b_db",
                "db");
        follow(table);
        assertEquals("[10.0.1.4]", addresses(CLIENT, "db").toString());
        follow(with(table, 3, "a_db", "db"));
        assertEquals("[10.0.1.3]", addresses(CLIENT, "db").toString());
        follow(table.with(List.of(Tables.stopping(task("a", "db", 12))), List.of()));
        assertEquals("[]", addresses(CLIENT, "db").toString(), "its own starts, without the label");
    }

    /// No query leaves the test, because the server's address is malformed.
    @ParameterizedTest
    @CsvSource({"db, 3", "tasks.db, 3", "tasks, 3", "db.example, 2", "tasks.db.example, 2"})
    void shortNameDoesNotExistIfNoServerAnswers(String name, int code) throws InterruptedException {
        DnsMessage query = DnsMessage.parse(query(name, DnsMessage.A)).orElseThrow();
        assertEquals(code, new Resolver(query, true).forward(List.of("nowhere"))[3] & 15);
    }

    @Test void otherTypesOfRecordsAreLeftToTheUpstreamServers() {
        assertTrue(reply(CLIENT, "web", TXT, UDP).isEmpty());
    }

    @Test void eachClientHasAShareOfWhatTheProcessAffords() {
        for (QuerySlots slots : List.of(new QuerySlots(64 << 20, 1 << 20),
                new QuerySlots(1L << 40, 6_144))) {
            List<Long> shares = Stream.of("a", "b", "c").map(client -> IntStream.range(0, 5_000)
                    .filter(_ -> slots.take(client, 1)).count()).toList();
            assertEquals(List.of(128L, 64L, 32L), shares);
            slots.release("a", 128);
            assertTrue(slots.take("a", 1));
        }
    }

    @Test void stoppingTaskIsFoundByItsOwnNameAlone() {
        NetworkEndpoint stopping = Tables.stopping(Tables.web(2, "10.0.1.12", 2, "10.0.1.2"));
        Names now = new Names(List.of(front.with(List.of(stopping), List.of())));
        DnsMessage tasks = DnsMessage.parse(query("tasks.web", DnsMessage.A)).orElseThrow();
        byte[] reply = now.reply(tasks, CLIENT, UDP, new Random(1)).orElseThrow();
        assertEquals(1, ByteBuffer.wrap(reply).getShort(6));
        assertEquals(new TreeSet<>(List.of("10.0.1.12")), addresses(CLIENT, "web.2.t2"));
    }

    @Test void tasksOfLostNodesAreLeftOutUnlessTheyAreTheLast() {
        assertEquals(2, addresses("10.0.2.13", "web").size());
        names = names.with(List.of(front, back), List.of(new NodeId("n2")));
        assertEquals(new TreeSet<>(List.of("10.0.2.13")), addresses("10.0.2.13", "web"));
        assertEquals(new TreeSet<>(List.of(CLIENT)), addresses(CLIENT, "tasks.web"));
        names = names.with(List.of(front, back), List.of(new NodeId("n1"), new NodeId("n2")));
        assertEquals(2, addresses("10.0.2.13", "web").size());
    }

    @Test void sharedHostNameLeadsToTheTaskThatRuns() {
        NetworkEndpoint old = Tables.web(1, CLIENT, 1, "");
        NetworkEndpoint starting = Tables.stopping(new NetworkEndpoint(new TaskId("t2"),
                "10.0.1.12", old.node(), old.host(), List.of("web.1.t2", "host1"),
                old.serviceNames(), "", List.of(), true, false, false));
        Names now = new Names(List.of(Tables.table(front.network(), old, starting)));
        for (String name : List.of("host1", "web.1.t2")) {
            byte[] reply = now.reply(DnsMessage.parse(query(name, DnsMessage.A)).orElseThrow(),
                    CLIENT, UDP, new Random(1)).orElseThrow();
            assertEquals(1, ByteBuffer.wrap(reply).getShort(6), name);
            assertEquals(name.equals("host1") ? 11 : 12, reply[reply.length - 1], name);
        }
    }

    @Test void nameServersOfTheHostAreFoundInEveryNotation() {
        assertEquals(List.of("10.1.1.1", "10.1.1.2", "fe80::1%eth0"), UpstreamServers.parse("""
                # nameserver 10.9.9.9
                search example.com
                nameserver 10.1.1.1
                nameserver\t10.1.1.2   # the second
                nameserver
                nameserver  fe80::1%eth0
                options ndots:2
                """));
    }

    @Test void addressHasANameAndNoneHasAnIpv6Address() {
        byte[] name = reply(CLIENT, "12.1.0.10.in-addr.arpa", DnsMessage.PTR, UDP).orElseThrow();
        assertTrue(new String(name, StandardCharsets.ISO_8859_1)
                .endsWith("\3web\0012\2t2\5front\0"));
        byte[] none = reply(CLIENT, "web", DnsMessage.AAAA, UDP).orElseThrow();
        assertEquals(0, ByteBuffer.wrap(none).getShort(6), "the name exists, without a record");
        assertEquals(0, none[3] & 15);
    }

    @Test void manyTasksAreAskedForAgainOverTcp() {
        List<NetworkEndpoint> tasks = IntStream.range(0, 100).mapToObj(i ->
                Tables.web(i, "10.0.3." + (i + 10), 2, "10.0.3.2")).toList();
        Names many = new Names(List.of(NetworkTable.of(TestObjects.network("n", 3, false), tasks)));
        DnsMessage all = DnsMessage.parse(query("tasks.web", DnsMessage.A)).orElseThrow();
        byte[] cut = many.reply(all, "10.0.3.10", UDP, new Random(1)).orElseThrow();
        assertTrue(cut.length <= UDP && (cut[2] & 2) == 2, "the reply says that it is truncated");
        byte[] whole = many.reply(all, "10.0.3.10", DnsMessage.STREAM_BYTES_MAX, new Random(1))
                .orElseThrow();
        assertEquals(100, ByteBuffer.wrap(whole).getShort(6));
    }

    @Test void malformedQueriesAreIgnored() {
        byte[] query = query("web.front", DnsMessage.A);
        for (int length = 0; length < query.length; length++) {
            assertTrue(DnsMessage.parse(Arrays.copyOf(query, length)).isEmpty());
        }
        Random random = new Random(5);
        List<String> seen = new ArrayList<>();
        for (int i = 0; i < 2_000; i++) {
            byte[] noise = query.clone();
            noise[random.nextInt(noise.length)] = (byte) random.nextInt();
            DnsMessage.parse(noise).ifPresent(parsed -> seen.add(parsed.name()));
        }
        assertFalse(seen.isEmpty());
    }
}

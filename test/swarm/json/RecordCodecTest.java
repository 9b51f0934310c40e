package swarm.json;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Each rule of the codec, on records that are made for it.
class RecordCodecTest {
    private enum Role { WORKER, MANAGER, ON_HOLD, @JsonName("on-failure") FAILURE }

    private enum DesiredState { @JsonName("") NONE, RUN }

    @JsonValue
    private record NodeId(String value) {
        private NodeId {
            if (value.contains(" ")) {
                throw new IllegalArgumentException("an id has no spaces");
            }
        }
    }

    private sealed interface Mode permits Replicated, Global, Once, Many { }

    private record Replicated(Optional<Long> replicas) implements Mode { }

    private record Global() implements Mode { }

    @JsonName("ReplicatedJob")
    private record Once(long total) implements Mode { }

    private record Many(List<Mode> modes) implements Mode { }

    private record Plain(String text, long number, double ratio, boolean flag, byte[] data,
            List<String> items, SortedMap<String, String> labels, DesiredState wish, Instant time,
            NodeId node) { }

    private record Shown(@WriteEmpty String text, @WriteEmpty long number, @WriteEmpty double ratio,
            @WriteEmpty boolean flag, @WriteEmpty byte[] data, @WriteEmpty List<String> items,
            @WriteEmpty SortedMap<String, String> labels, @WriteEmpty DesiredState wish,
            @WriteEmpty Instant time,
            @WriteEmpty NodeId node, @WriteEmpty Optional<String> absent) { }

    private record Maybe(Optional<String> text, Optional<Long> number, Optional<Boolean> flag,
            Optional<List<String>> items, Optional<SortedMap<String, Long>> labels,
            Optional<Role> role, Optional<NodeId> node, Optional<Mode> mode,
            Optional<Instant> time, Optional<Replicated> inner) { }

    private record Outer(Replicated inner, DesiredState wish) { }

    private record Roles(List<Role> roles, Role role) { }

    private record Modes(Mode mode) { }

    private record Batch(List<Mode> modes, SortedMap<String, Replicated> table) { }

    private record Named(@JsonName("ID") String id, @JsonName("DNSConfig") String dns,
            String stopSignal, @Internal String secret) { }

    private record Number(double value) { }

    private record Checked(long from, long to) {
        private Checked {
            if (from > to) {
                throw new IllegalArgumentException("from is after to");
            }
        }
    }

    private record Holder(List<Checked> ranges) { }

    private record Stamp(Instant at) { }

    private record Data(byte[] data) { }

    private static String written(Record value) {
        String text = RecordCodec.toJson(value, JsonView.LOG).text();
        byte[] bytes = RecordCodec.toBytes(value, JsonView.LOG);
        assertEquals(text, new String(bytes, StandardCharsets.UTF_8));
        return text;
    }

    private static <T> T read(Class<T> type, String text) throws JsonException {
        return RecordCodec.fromBytes(type, text.getBytes(StandardCharsets.UTF_8));
    }

    private static JsonException refusal(Class<?> type, String text) {
        return assertThrows(JsonException.class, () -> read(type, text), text);
    }

    private static <T extends Record> void assertBothWays(String text, T value)
            throws JsonException {
        assertEquals(text, written(value));
        assertEquals(value, read(value.getClass(), text));
    }

    @Test
    void emptyPlainComponentsAreLeftOut() throws JsonException {
        Plain empty = read(Plain.class, "{}");
        assertEquals("{}", written(empty));
        assertEquals("", empty.text);
        assertEquals(0, empty.number + empty.data.length);
        assertEquals(List.of(), empty.items);
        assertTrue(empty.labels.isEmpty());
        assertEquals(Instant.parse("0001-01-01T00:00:00Z"), empty.time);
        assertEquals(DesiredState.NONE, empty.wish);
        assertEquals(new NodeId(""), empty.node);
    }

    @Test
    void fullPlainComponentsAreWritten() throws JsonException {
        String text = "{\"Text\":\"a\",\"Number\":-9223372036854775808,\"Ratio\":0.25,"
                + "\"Flag\":true,\"Data\":\"AP8=\",\"Items\":[\"\",\"b\"],"
                + "\"Labels\":{\"a\":\"\",\"b\":\"2\"},\"Wish\":\"run\","
                + "\"Time\":\"1969-12-31T23:59:59.9Z\",\"Node\":\"n1\"}";
        Plain full = read(Plain.class, text);
        assertEquals(text, written(full));
        assertEquals(Long.MIN_VALUE, full.number);
        assertArrayEquals(new byte[] {0, -1}, full.data);
    }

    @Test
    void writeEmptyAppliesToEmptyValues() throws JsonException {
        String text = "{\"Text\":\"\",\"Number\":0,\"Ratio\":0,\"Flag\":false,\"Data\":\"\","
                + "\"Items\":[],\"Labels\":{},\"Wish\":\"\","
                + "\"Time\":\"0001-01-01T00:00:00Z\",\"Node\":\"\",\"Absent\":null}";
        assertEquals(text, written(read(Shown.class, "{}")));
        assertEquals(text, written(read(Shown.class, text)));
    }

    @Test
    void absentOptionalsAreLeftOut() throws JsonException {
        Maybe none = read(Maybe.class, "{}");
        assertEquals("{}", written(none));
        assertEquals(Optional.empty(), none.mode);
        String nulls = "{\"Text\":null,\"Number\":null,\"Items\":null,\"Mode\":null,"
                + "\"Inner\":null}";
        assertEquals(none, read(Maybe.class, nulls));
    }

    @Test
    void presentOptionalsAreWrittenEvenIfEmpty() throws JsonException {
        String text = "{\"Text\":\"\",\"Number\":0,\"Flag\":false,"
                + "\"Items\":[],\"Labels\":{},\"Role\":\"on_hold\","
                + "\"Node\":\"\",\"Mode\":{\"Global\":{}},\"Time\":\"2026-01-02T03:04:05Z\","
                + "\"Inner\":{}}";
        Maybe some = read(Maybe.class, text);
        assertEquals(text, written(some));
        assertEquals(Optional.of(0L), some.number);
        assertEquals(Optional.of(List.of()), some.items);
        assertEquals(Optional.of(new Replicated(Optional.empty())), some.inner);
    }

    @Test
    void recordsAlwaysShow() throws JsonException {
        assertEquals("{\"Inner\":{}}", written(read(Outer.class, "{}")));
        assertEquals("{\"Inner\":{}}", written(read(Outer.class, "{\"Inner\":null}")));
        assertEquals(Optional.empty(),
                read(Maybe.class, "{\"Time\":\"0001-01-01T00:00:00Z\"}").time);
    }

    @Test
    void namesAreCapitalisedOrGiven() throws JsonException {
        assertBothWays("{\"ID\":\"1\",\"DNSConfig\":\"2\",\"StopSignal\":\"3\",\"Secret\":\"4\"}",
                new Named("1", "2", "3", "4"));
    }

    @Test
    void namesMatchInAnyCase() throws JsonException {
        String text = "{\"id\":\"1\",\"dnsconfig\":\"2\",\"STOPSIGNAL\":\"3\",\"sEcret\":\"4\"}";
        assertEquals(new Named("1", "2", "3", "4"), read(Named.class, text));
        assertEquals("b", read(Named.class, "{\"ID\":\"a\",\"Id\":\"b\"}").id);
        assertEquals(new Global(), read(Modes.class, "{\"mode\":{\"global\":{}}}").mode);
    }

    @Test
    void internalComponentsAreOnlyInTheLog() throws JsonException {
        Named named = new Named("1", "", "", "key");
        assertEquals("{\"ID\":\"1\"}", RecordCodec.toJson(named, JsonView.API).text());
        assertEquals("{\"ID\":\"1\",\"Secret\":\"key\"}", written(named));
        assertEquals("key", read(Named.class, "{\"Secret\":\"key\"}").secret);
    }

    @Test
    void constantsAreInLowerCaseOrNamed() throws JsonException {
        assertBothWays("{\"Roles\":[\"worker\",\"on_hold\",\"on-failure\"],\"Role\":\"manager\"}",
                new Roles(List.of(Role.WORKER, Role.ON_HOLD, Role.FAILURE), Role.MANAGER));
        for (String text : List.of("{\"Role\":\"king\"}", "{\"Role\":\"failure\"}",
                "{\"Role\":\"\"}", "{\"Role\":null}", "{}")) {
            assertTrue(refusal(Roles.class, text).getMessage().matches("Role: found \"\\w*\", "
                    + "expected one of manager, on-failure, on_hold, worker"), text);
        }
        assertEquals(Role.FAILURE, read(Roles.class, "{\"Role\":\"On-Failure\"}").role);
        assertEquals(Optional.empty(), read(Maybe.class, "{\"Role\":\"\"}").role);
    }

    @Test
    void sealedTypeIsAnObjectWithOneMember() throws JsonException {
        TreeMap<String, Replicated> table = new TreeMap<>();
        table.put("k", new Replicated(Optional.of(1L)));
        assertBothWays("{\"Modes\":[{\"Replicated\":{\"Replicas\":0}},{\"Global\":{}},"
                + "{\"ReplicatedJob\":{\"Total\":2}}],\"Table\":{\"k\":{\"Replicas\":1}}}",
                new Batch(List.of(new Replicated(Optional.of(0L)), new Global(), new Once(2)),
                table));
        assertEquals(new Global(),
                read(Mode.class, "{\"Replicated\":null,\"Global\":{},\"Other\":{}}"));
        assertEquals("{\"Global\":{}}", new String(
                RecordCodec.toBytes(Mode.class, new Global(), JsonView.LOG),
                StandardCharsets.UTF_8));
    }

    @Test
    void sealedTypeMayContainItself() throws JsonException {
        assertBothWays("{\"Modes\":[{\"Many\":{\"Modes\":[{\"Many\":{}}]}}]}", new Batch(
                List.of(new Many(List.of(new Many(List.of())))), new TreeMap<>()));
    }

    @Test
    void sealedTypeNeedsExactlyOneVariant() throws JsonException {
        assertEquals(Optional.empty(), read(Maybe.class, "{\"Mode\":{}}").mode);
        for (String[] row : new String[][] {{"{}", "null"}, {"{\"Mode\":{}}", "{}"},
                {"{\"Mode\":{\"Global\":null}}", "{\"Global\":null}"},
                {"{\"Mode\":{\"Other\":{\"x\":1}}}", "{\"Other\":{\"x\":1}}"},
                {"{\"Mode\":{\"Global\":{},\"Many\":{}}}", "{\"Global\":{},\"Many\":{}}"}}) {
            assertEquals("Mode: found " + row[1] + ", expected one of Global, Many, Replicated, "
                    + "ReplicatedJob", refusal(Modes.class, row[0]).getMessage());
        }
    }

    @Test
    void unknownFieldsOfTheLogAreRefusedByTheirPath() {
        for (String value : List.of("\"x\"", "1", "true", "[0]", "{\"a\":[null]}")) {
            JsonException wrong = refusal(Batch.class,
                    "{\"Modes\":[{\"Global\":{}},{\"Replicated\":{\"Foo\":" + value + "}}]}");
            assertTrue(wrong.isUnknownField());
            assertEquals("Modes[1].Replicated.Foo", wrong.path());
        }
        assertEquals("Table.k.Foo",
                refusal(Batch.class, "{\"Table\":{\"k\":{\"Foo\":1}}}").path());
    }

    @Test
    void unknownEmptyFieldsAreAccepted() throws JsonException {
        for (String value : List.of("null", "\"\"", "0", "0.0", "false", "[]", "{}",
                "{\"a\":null,\"b\":{\"c\":\"\"}}")) {
            String text = "{\"Inner\":{\"Foo\":" + value + "},\"Bar\":" + value + "}";
            assertEquals(new Replicated(Optional.empty()), read(Outer.class, text).inner);
        }
    }

    @Test
    void wrongTypesAreReportedWithTheirPath() {
        String[][] rows = {
            {"{\"Text\":1}", "Text: found 1, expected a string"},
            {"{\"Number\":\"1\"}", "Number: found \"1\", expected a whole number"},
            {"{\"Number\":9223372036854775808}",
                    "Number: found 9223372036854775808, expected a whole number"},
            {"{\"Number\":1.0}", "Number: found 1.0, expected a whole number"},
            {"{\"Number\":1e3}", "Number: found 1e3, expected a whole number"},
            {"{\"Ratio\":true}", "Ratio: found true, expected a number"},
            {"{\"Flag\":\"true\"}", "Flag: found \"true\", expected true or false"},
            {"{\"Data\":[]}", "Data: found [], expected a string in base 64"},
            {"{\"Items\":{}}", "Items: found {}, expected a list"},
            {"{\"Items\":[\"a\",7]}", "Items[1]: found 7, expected a string"},
            {"{\"Labels\":[]}", "Labels: found [], expected an object"},
            {"{\"Labels\":{\"a.b\":{}}}", "Labels.a.b: found {}, expected a string"},
            {"{\"Node\":{}}", "Node: found {}, expected a string"},
            {"[1]", "found [1], expected an object"},
            {"{\"Text\":" + "7".repeat(100) + "}",
                    "Text: found " + "7".repeat(60) + "..., expected a string"},
        };
        for (String[] row : rows) {
            assertEquals(row[1], refusal(Plain.class, row[0]).getMessage());
        }
        assertEquals("Mode: found \"global\", expected an object",
                refusal(Modes.class, "{\"Mode\":\"global\"}").getMessage());
    }

    @Unsupported({"Colour", "TABLE"})
    private record Port(@Unsigned(max = 80) long number, @Unsigned Optional<Long> count) { }

    private static Port client(String text) throws JsonException {
        return RecordCodec.fromJson(Port.class, Json.parse(text), JsonView.API);
    }

    @Test
    void unknownFieldsAreAcceptedAndUnsupportedOnesRefused() throws JsonException {
        Port port = new Port(8, Optional.of(0L));
        assertEquals(port, client("{\"number\":8,\"count\":0,\"version\":3,\"x\":{\"y\":[1]},"
                + "\"Colour\":{\"Red\":null},\"table\":[]}"));
        for (String lacked : List.of("Colour", "colour", "Table")) {
            JsonException wrong = assertThrows(JsonException.class,
                    () -> client("{\"" + lacked + "\":{\"Red\":[null]}}"));
            assertTrue(wrong.isUnknownField());
            assertEquals(lacked, wrong.path());
        }
    }

    @Test
    void unsignedNumbersHaveAMaximum() throws JsonException {
        assertEquals(80, client("{\"Number\":80}").number);
        for (String number : List.of("81", "-1", "1e30")) {
            assertEquals("Number: found " + number + ", expected 0 to 80",
                    refusal(Port.class, "{\"Number\":" + number + "}").getMessage());
        }
        assertEquals("Count: found -1, expected 0 to 9223372036854775807",
                refusal(Port.class, "{\"Count\":-1}").getMessage());
    }

    @Test
    void validationErrorOfARecordHasItsPath() {
        JsonException wrong =
                refusal(Holder.class, "{\"Ranges\":[{\"To\":1},{\"From\":2,\"To\":1}]}");
        assertEquals("Ranges[1]: from is after to", wrong.getMessage());
        assertEquals("Node: an id has no spaces",
                refusal(Plain.class, "{\"Node\":\"a b\"}").getMessage());
    }

    @Test
    void nullItemsAreEmptyOnes() throws JsonException {
        assertEquals(List.of("", "a"), read(Plain.class, "{\"Items\":[null,\"a\"]}").items);
        assertEquals("", read(Plain.class, "{\"Labels\":{\"a\":null}}").labels.get("a"));
    }

    @Test
    void fractionsAreWrittenWithoutExponent() throws JsonException {
        Object[][] rows = {
            {1.0, "1"}, {-1.5, "-1.5"}, {0.1, "0.1"}, {1e-7, "0.0000001"},
            {1e21, "1000000000000000000000"}, {123456789.125, "123456789.125"},
        };
        for (Object[] row : rows) {
            assertBothWays("{\"Value\":" + row[1] + "}", new Number((Double) row[0]));
        }
        for (double none : new double[] {Double.NaN, Double.POSITIVE_INFINITY}) {
            assertThrows(IllegalArgumentException.class, () -> written(new Number(none)));
        }
    }

    @Test
    void timesAreToTheNanosecondWithoutTrailingZeros() throws JsonException {
        for (String time : List.of("2026-11-22T20:34:00.386084378Z",
                "2026-11-22T20:37:28.55719005Z",
                "2026-11-22T20:34:00.5Z", "2026-11-22T20:34:00.000000001Z", "2026-11-22T20:34:00Z",
                "2026-11-22T20:30:00.00001Z", "1969-12-31T23:59:59.9Z")) {
            assertBothWays("{\"At\":\"" + time + "\"}", new Stamp(Instant.parse(time)));
        }
        assertEquals(Instant.parse("2026-11-22T18:34:00Z"),
                read(Stamp.class, "{\"At\":\"2026-11-22T20:34:00+02:00\"}").at);
        for (String none : List.of("", "now", "2026-11-22", "2026-02-30T00:00:00Z",
                "2026-11-22T20:34:00", "2026-11-22T25:00:00Z", "1700000000",
                "2026-11-22T20:34:60Z", "2026-11-22T20:34:0xZ", "2026-11-22T20:34:00,5Z",
                "2026-11-22T20:34:00.1234567891Z", "2026-13-22T20:34:00Z")) {
            JsonException wrong = refusal(Stamp.class, "{\"At\":\"" + none + "\"}");
            assertEquals("At: found \"" + none + "\", expected a time as in RFC 3339",
                    wrong.getMessage());
        }
    }

    @Test
    void bytesAreBase64WithPadding() throws JsonException {
        assertEquals("{}", written(new Data(new byte[0])));
        for (int length = 0; length < 100; length++) {
            byte[] bytes = new byte[length];
            for (int i = 0; i < length; i++) {
                bytes[i] = (byte) (i * 37 + length);
            }
            assertArrayEquals(bytes, read(Data.class, written(new Data(bytes))).data);
        }
        for (String wrong : List.of("*", "AA*A", "A", "AA=A", "====", "A===", "AAAA=", "=AAA",
                "AAAA\\n", "AA-_", "AA=")) {
            assertTrue(refusal(Data.class, "{\"Data\":\"" + wrong + "\"}").getMessage()
                    .endsWith("expected a string in base 64"), wrong);
        }
    }

    private record Ring(Optional<List<Object>> items) { }

    @Test
    void typeWithoutACodecIsABug() {
        for (Class<?> type : List.of(Ring.class, Object.class)) {
            assertThrows(IllegalArgumentException.class, () -> read(type, "{}"), type.getName());
        }
    }
}

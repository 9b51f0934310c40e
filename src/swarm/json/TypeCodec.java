package swarm.json;

import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/// Converts values of one Java type to JSON and back. `RecordCodec` creates one for each type. Here
/// are the codecs of simple values, and of groups of values of one type. Those of records and
/// sealed families need reflection and are in `RecordCodec`.
///
/// An absent or `null` value is read as `empty`, and a component that would be written as `empty`
/// is left out. For an Optional, `none` means absent too: Go's clients send `""` and `{}` for unset
/// fields, and the year 1 for no time.
///
/// `release` returns the lowest release that can read a value. It is `FIRST` if every release can
/// read all values, so that they need not be checked.
///
/// Source: RFC 3339 §5.6 for times, which are written to the nanosecond and without trailing zeros
/// as Go does; RFC 4648 §4 for bytes, with padding.
record TypeCodec(Json empty, Json none, Writing writing, Reading reading,
        ToIntFunction<Object> release) {
    static final ToIntFunction<Object> FIRST = _ -> 1;
    static final TypeCodec TEXT = leaf(new Json.Str(""), Json.NULL, "a string",
            value -> new Json.Str((String) value), Json::asStr);
    static final TypeCodec LONG = leaf(Json.Num.of(0), Json.NULL, "a whole number",
            value -> Json.Num.of((Long) value), json -> Long.valueOf(spelling(json)));
    static final TypeCodec INT = leaf(Json.Num.of(0), Json.NULL, "a whole number below 2^31",
            value -> Json.Num.of((Integer) value), json -> Integer.valueOf(spelling(json)));
    static final TypeCodec DOUBLE = leaf(Json.Num.of(0), Json.NULL, "a number",
            value -> new Json.Num(new BigDecimal(value.toString()).stripTrailingZeros()
                    .toPlainString()), json -> finite(spelling(json)));
    static final TypeCodec BOOLEAN = leaf(new Json.Bool(false), Json.NULL, "true or false",
            value -> new Json.Bool((Boolean) value), Json::asBool);
    static final TypeCodec CONTENT = leaf(new Json.Str(""), Json.NULL, "a string in base 64",
            value -> new Json.Str(Base64.getEncoder().encodeToString(((Content) value).bytes())),
            json -> new Content.Whole(Base64.getDecoder().decode(json.asStr())));
    static final TypeCodec BYTES = leaf(new Json.Str(""), Json.NULL, "a string in base 64",
            value -> new Json.Str(Base64.getEncoder().encodeToString((byte[]) value)),
            json -> Base64.getDecoder().decode(json.asStr()));
    static final TypeCodec TIME = leaf(new Json.Str("0001-01-01T00:00:00Z"),
            new Json.Str("0001-01-01T00:00:00Z"), "a time as in RFC 3339",
            value -> new Json.Str(Rfc3339.format((Instant) value)),
            json -> Rfc3339.parse(json.asStr()));

    /// Converts a value to JSON. Returns `null` for one that the reader's release does not know.
    interface Writing {
        Json json(Object value, JsonView to);
    }

    /// Converts JSON to a value. Unknown fields may be ignored in the API, but not in the log.
    interface Reading {
        Object value(Json json, JsonView from) throws JsonException;
    }

    /// Returns the codec of a simple value, whose JSON has the same type as `empty`.
    static TypeCodec leaf(Json empty, Json none, String expected, Function<Object, Json> written,
            Function<Json, Object> read) {
        return new TypeCodec(empty, none, (value, _) -> written.apply(value), (json, _) -> {
            try {
                if (json.getClass() == empty.getClass()) {
                    return read.apply(json);
                }
            } catch (IllegalArgumentException | DateTimeException wrong) {
                throw JsonException.wrong(json, expected);
            }
            throw JsonException.wrong(json, expected);
        }, FIRST);
    }

    /// Returns the same codec for a type that got some of its values in later releases.
    TypeCodec since(ToIntFunction<Object> release) {
        return new TypeCodec(empty, none, (value, to) -> to.release() < release.applyAsInt(value)
                ? Json.NULL : writing.json(value, to), reading, release);
    }

    private static String spelling(Json number) {
        return ((Json.Num) number).spelling();
    }

    private static Double finite(String text) {
        double value = Double.parseDouble(text);
        if (Double.isInfinite(value)) {
            throw new NumberFormatException("beyond the range of a double");
        }
        return value;
    }

    static TypeCodec optional(TypeCodec inner) {
        return new TypeCodec(Json.NULL, Json.NULL,
                (value, to) -> ((Optional<?>) value).map(some -> inner.writing.json(some, to))
                .orElse(Json.NULL),
                (json, from) -> json instanceof Json.Null || same(json, inner.none)
                ? Optional.empty() : Optional.of(inner.reading.value(json, from)),
                inner.highest(value -> value instanceof Optional<?> some && some.isPresent()
                        ? List.of(some.get()) : List.of()));
    }

    static TypeCodec list(TypeCodec inner) {
        return new TypeCodec(new Json.Arr(List.of()), Json.NULL, (value, to) -> {
            ArrayList<Json> items = new ArrayList<>();
            for (Object item : (List<?>) value) {
                Json json = inner.writing.json(item, to);
                if (!(json instanceof Json.Null)) {
                    items.add(json);
                }
            }
            return new Json.Arr(items);
        }, (json, from) -> {
            if (!(json instanceof Json.Arr(List<Json> items))) {
                throw JsonException.wrong(json, "a list");
            }
            Object[] values = new Object[items.size()];
            for (int at = 0; at < values.length; at++) {
                try {
                    values[at] = inner.read(items.get(at), from);
                } catch (JsonException wrong) {
                    throw wrong.inside("[" + at + "]");
                }
            }
            return List.of(values);
        }, inner.highest(value -> (List<?>) value));
    }

    /// Returns the codec of a map. The keys are sorted, as by Go's encoder.
    static TypeCodec table(TypeCodec inner) {
        return new TypeCodec(Json.obj(), Json.NULL, (value, to) -> {
            LinkedHashMap<String, Json> members = new NewMembers();
            ((SortedMap<?, ?>) value).forEach(
                    (key, item) -> members.put((String) key, inner.writing.json(item, to)));
            members.values().removeIf(Json.Null.class::isInstance);
            return new Json.Obj(members);
        }, (json, from) -> {
            TreeMap<String, Object> values = new TreeMap<>();
            for (Map.Entry<String, Json> member : members(json).entrySet()) {
                values.put(member.getKey(), inner.read(member.getKey(), member.getValue(), from));
            }
            return values.isEmpty() ? Collections.emptySortedMap()
                    : Collections.unmodifiableSortedMap(values);
        }, inner.highest(value -> ((SortedMap<?, ?>) value).values()));
    }

    /// Returns the release function of a group whose items are of this type.
    private ToIntFunction<Object> highest(Function<Object, Iterable<?>> items) {
        return release == FIRST ? FIRST : group -> {
            int highest = 1;
            for (Object item : items.apply(group)) {
                highest = Math.max(highest, release.applyAsInt(item));
            }
            return highest;
        };
    }

    /// Reads a value. `name` is its position in the paths of errors.
    Object read(String name, Json json, JsonView from) throws JsonException {
        try {
            return read(json, from);
        } catch (JsonException wrong) {
            throw wrong.inside(name);
        }
    }

    private Object read(Json json, JsonView from) throws JsonException {
        return reading.value(json instanceof Json.Null ? empty : json, from);
    }

    /// Like `equals`, which is slow for records until it is compiled. Most values differ in type.
    static boolean same(Json one, Json other) {
        return one == other || one.getClass() == other.getClass() && one.equals(other);
    }

    static Map<String, Json> members(Json json) throws JsonException {
        if (json instanceof Json.Obj || json instanceof Json.Null) {
            return json.asObj().members();
        }
        throw JsonException.wrong(json, "an object");
    }
}

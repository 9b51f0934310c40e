package swarm.json;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;

/// A JSON value. Values are immutable. An object keeps the order of its members. If a name occurs
/// twice the last one counts, as in Go.
///
/// `obj`, `arr`, `str`, `num` and `bool` return an empty value if the member is absent or
/// of another type. They are for printing data that was checked before. To reject bad
/// input use `RecordCodec`.
///
/// Numbers keep their original text, so that reading and writing loses nothing.
///
/// Source: RFC 8259.
public sealed interface Json {
    /// The value `null`.
    Json NULL = new Null();

    /// Parses one value. Only white space may surround it.
    static Json parse(String text) throws JsonException {
        return new JsonReader(text).document();
    }

    /// Parses one value from bytes that must be UTF-8.
    static Json parse(byte[] utf8) throws JsonException {
        return new JsonReader(JsonReader.decoded(utf8)).document();
    }

    /// Parses like `parse`, but returns `NULL` for bytes that are not JSON.
    static Json parseOrNull(byte[] utf8) {
        try {
            return parse(utf8);
        } catch (JsonException notJson) {
            return NULL;
        }
    }

    /// The object without members. Others are built from it with `with`.
    static Obj obj() {
        return Obj.EMPTY;
    }

    /// Returns an object of strings.
    static Obj obj(SortedMap<String, String> texts) {
        LinkedHashMap<String, Json> members = new LinkedHashMap<>();
        for (String name : texts.keySet()) {
            members.put(name, new Str(texts.get(name)));
        }
        return new Obj(members);
    }

    /// Returns an array of strings.
    static Arr arr(List<String> texts) {
        ArrayList<Json> items = new ArrayList<>();
        for (String text : texts) {
            items.add(new Str(text));
        }
        return new Arr(items);
    }

    /// True for `null`, `""`, `0`, `false`, `[]` and `{}`: values that mean
    /// the same as an absent one.
    default boolean isEmpty() {
        return asObj().members().isEmpty() && asArr().isEmpty() && asStr().isEmpty() && !asBool();
    }

    /// Returns this value as text without white space.
    default String text() {
        return new JsonWriter(false).write(this);
    }

    /// Returns this value in the format of `docker inspect`: four spaces per level,
    /// and `<`, `>`, `&` escaped.
    default String pretty() {
        return new JsonWriter(true).write(this);
    }

    /// Returns this value if it is an object, otherwise an empty object.
    default Obj asObj() {
        return Obj.EMPTY;
    }

    /// Returns the items if this is an array, otherwise an empty list.
    default List<Json> asArr() {
        return List.of();
    }

    /// Returns the text if this is a string, otherwise an empty text.
    default String asStr() {
        return "";
    }

    /// Returns the number, truncated to a whole one. 0 if this is not a number.
    default long asNum() {
        return 0;
    }

    /// Returns true only if this is `true`.
    default boolean asBool() {
        return false;
    }

    /// An object. The members are in their original order.
    record Obj(SequencedMap<String, Json> members) implements Json {
        private static final Obj EMPTY = new Obj(new LinkedHashMap<>());

        public Obj {
            members = Collections.unmodifiableSequencedMap(
                    members instanceof NewMembers ? members : new LinkedHashMap<>(members));
        }

        /// Returns the member with exactly this name, even if it is `null`.
        public Optional<Json> find(String name) {
            return Optional.ofNullable(members.get(name));
        }

        public Obj obj(String name) {
            return member(name).asObj();
        }

        public List<Json> arr(String name) {
            return member(name).asArr();
        }

        public String str(String name) {
            return member(name).asStr();
        }

        /// Returns the items of an array of strings.
        public List<String> texts(String name) {
            List<String> texts = new ArrayList<>();
            for (Json item : arr(name)) {
                texts.add(item.asStr());
            }
            return texts;
        }

        /// Returns the members of an object of strings, such as labels.
        public SortedMap<String, String> textsByKey(String name) {
            TreeMap<String, String> texts = new TreeMap<>();
            for (Map.Entry<String, Json> member : obj(name).members.entrySet()) {
                texts.put(member.getKey(), member.getValue().asStr());
            }
            return texts;
        }

        public long num(String name) {
            return member(name).asNum();
        }

        public boolean bool(String name) {
            return member(name).asBool();
        }

        /// Returns a copy with this member added, or replaced at the same position.
        public Obj with(String name, Json value) {
            LinkedHashMap<String, Json> changed = new NewMembers();
            changed.putAll(members);
            changed.put(name, value);
            return new Obj(changed);
        }

        public Obj with(String name, String value) {
            return with(name, new Str(value));
        }

        public Obj with(String name, long value) {
            return with(name, Num.of(value));
        }

        public Obj with(String name, boolean value) {
            return with(name, new Bool(value));
        }

        /// Returns a copy without the member of that name.
        public Obj without(String name) {
            LinkedHashMap<String, Json> changed = new NewMembers();
            changed.putAll(members);
            changed.remove(name);
            return new Obj(changed);
        }

        private Json member(String name) {
            return members.getOrDefault(name, NULL);
        }

        @Override public Obj asObj() {
            return this;
        }
    }

    /// An array.
    record Arr(List<Json> items) implements Json {
        public Arr {
            items = List.copyOf(items);
        }

        @Override public List<Json> asArr() {
            return items;
        }
    }

    /// A string, without escapes.
    record Str(String value) implements Json {
        @Override public String asStr() {
            return value;
        }
    }

    /// A number in its original spelling. Nearly all numbers are plain digits. They are checked
    /// without the regular expression, which would slow down lists on the command line.
    record Num(String spelling) implements Json {
        public Num {
            int first = spelling.startsWith("-") ? 1 : 0;
            boolean plain = spelling.length() > first
                    && (spelling.charAt(first) != '0' || spelling.length() == first + 1);
            for (int at = first; at < spelling.length() && plain; at++) {
                plain = spelling.charAt(at) >= '0' && spelling.charAt(at) <= '9';
            }
            if (!plain
                    && !spelling.matches("-?(0|[1-9][0-9]*+)(\\.[0-9]++)?([eE][-+]?[0-9]++)?")) {
                throw new IllegalArgumentException("not a JSON number: " + spelling);
            }
        }

        public static Num of(long value) {
            return new Num(Long.toString(value));
        }

        @Override public long asNum() {
            try {
                return Long.parseLong(spelling);
            } catch (NumberFormatException notWhole) {
                return (long) Double.parseDouble(spelling);
            }
        }

        @Override public boolean isEmpty() {
            return Double.parseDouble(spelling) == 0;
        }
    }

    /// `true` or `false`.
    record Bool(boolean value) implements Json {
        @Override public boolean asBool() {
            return value;
        }
    }

    /// `null`.
    record Null() implements Json {    }
}

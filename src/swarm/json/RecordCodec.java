package swarm.json;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToIntFunction;

/// Converts records to JSON and back, based on their components.
///
/// | Java | JSON |
/// |---|---|
/// | record | object; component `stopSignal` is `StopSignal`, or the name in `@JsonName` |
/// | record with `@JsonValue` | its one component |
/// | sealed interface | object with one member, named after the variant |
/// | enum | `NAME_X` is `"name_x"`, or the name in `@JsonName` |
/// | `String`, `long`, `double`, `boolean` | string, number, bool |
/// | `byte[]` and `Content`, `Instant` | string: base 64, RFC 3339 |
/// | `List<T>`, `SortedMap<String, T>` | array, object |
///
/// Writing:
/// - A plain component is left out if it is empty, unless it is `@WriteEmpty`. A
///   record is never empty.
/// - An `Optional` is left out if it is absent, and written if it is present, even
///   if its value is empty.
/// - `@Internal` components are written for nodes only.
/// - Anything that is `@Since` a later release than the reader's is left out. If a plain component
///   then has no value, its whole record is left out, and so on outwards.
///
/// Reading:
/// - Names and enum constants match in any case, as in Go. `null` counts as absent.
/// - An absent component gets the empty value of its type. For a record this is a record of such
///   components. If there is no empty value (enums, sealed families), the input is rejected.
/// - Unknown fields that are set are rejected in the log. In the API and in a node's own files they
///   are rejected only if the record lists them as `@Unsupported`, and ignored otherwise.
/// - If a record's constructor throws `IllegalArgumentException`, this becomes a `JsonException`.
///
/// Only this class uses reflection. Each class is analysed once. An unsupported type is a bug, and
/// is reported when it is first used. A record may contain itself only through a sealed family.
public final class RecordCodec {
    private static final ClassValue<TypeCodec> CODECS = new ClassValue<>() {
        @Override protected TypeCodec computeValue(Class<?> type) {
            return type.isRecord() ? type.isAnnotationPresent(JsonValue.class) ? scalar(type)
                    : record(type) : type.isEnum() ? constants(type) : family(type);
        }
    };

    private RecordCodec() {
    }

    public static <T> T fromJson(Class<T> type, Json json, JsonView from) throws JsonException {
        return type.cast(CODECS.get(type).reading().value(json, from));
    }

    public static <T> T fromBytes(Class<T> type, byte[] utf8) throws JsonException {
        return fromJson(type, Json.parse(utf8), JsonView.LOG);
    }

    /// Like [#fromBytes], but ignores unknown fields as the API does. This is for a file that a
    /// later release may have written, and whose known fields are right without the others.
    public static <T> T fromBytesLeniently(Class<T> type, byte[] utf8) throws JsonException {
        return fromJson(type, Json.parse(utf8), JsonView.API);
    }

    public static Json toJson(Record value, JsonView jsonView) {
        return CODECS.get(value.getClass()).writing().json(value, jsonView);
    }

    public static byte[] toBytes(Record value, JsonView jsonView) {
        return toJson(value, jsonView).text().getBytes(StandardCharsets.UTF_8);
    }

    /// Writes a value of a sealed family, including the name of its variant. Returns no bytes if
    /// the reader's release does not know the variant.
    public static <T> byte[] toBytes(Class<T> family, T value, JsonView jsonView) {
        Json json = CODECS.get(family).writing().json(value, jsonView);
        return json.equals(Json.NULL) ? new byte[0]
                : json.text().getBytes(StandardCharsets.UTF_8);
    }

    /// Returns the lowest release that can read this record completely.
    public static int release(Record value) {
        return Math.max(since(value.getClass()),
                CODECS.get(value.getClass()).release().applyAsInt(value));
    }

    private static int since(AnnotatedElement element) {
        return Optional.ofNullable(element.getAnnotation(Since.class)).map(Since::value).orElse(1);
    }

    private static TypeCodec codec(Type type) {
        Type[] inner = type instanceof ParameterizedType group ? group.getActualTypeArguments()
                : new Type[] {type};
        return switch (type.getTypeName().replaceFirst("<.*", "")) {
            case "java.lang.String" -> TypeCodec.TEXT;
            case "long", "java.lang.Long" -> TypeCodec.LONG;
            case "int" -> TypeCodec.INT;
            case "double" -> TypeCodec.DOUBLE;
            case "boolean", "java.lang.Boolean" -> TypeCodec.BOOLEAN;
            case "byte[]" -> TypeCodec.BYTES;
            case "swarm.json.Content" -> TypeCodec.CONTENT;
            case "java.time.Instant" -> TypeCodec.TIME;
            case "java.util.Optional" -> TypeCodec.optional(codec(inner[0]));
            case "java.util.List" -> TypeCodec.list(codec(inner[0]));
            case "java.util.SortedMap" -> TypeCodec.table(codec(inner[1]));
            default -> CODECS.get((Class<?>) type);
        };
    }

    /// Returns the codec of a record that is written as its only component.
    private static TypeCodec scalar(Class<?> type) {
        Field only = fields(type).getFirst();
        Constructor<?> constructor = constructor(type);
        return new TypeCodec(only.codec.empty(), only.codec.none(),
                (value, to) -> only.codec.writing().json(only.of(value), to),
                (json, from) -> construct(constructor, only.codec.reading().value(json, from)),
                release(List.of(only)));
    }

    private static TypeCodec record(Class<?> type) {
        List<Field> fields = fields(type);
        Constructor<?> constructor = constructor(type);
        TreeSet<String> lacked = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        Optional.ofNullable(type.getAnnotation(Unsupported.class))
                .ifPresent(unsupported -> lacked.addAll(List.of(unsupported.value())));
        LinkedHashMap<String, Integer> places = new LinkedHashMap<>();
        fields.forEach(field -> places.put(field.name, places.size()));
        TreeMap<String, Integer> placesInAnyCase = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        placesInAnyCase.putAll(places);
        return new TypeCodec(Json.NULL, Json.NULL, (value, to) -> write(fields, value, to),
                (json, from) -> {
            Json[] given = new Json[fields.size()];
            Arrays.fill(given, Json.NULL);
            TreeMap<String, Json> unknown = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
            TypeCodec.members(json).forEach((name, member) -> {
                int exact = places.getOrDefault(name, -1);
                int place = exact >= 0 ? exact : placesInAnyCase.getOrDefault(name, -1);
                if (place >= 0) {
                    given[place] = member;
                } else if (!from.api() || lacked.contains(name)) {
                    unknown.put(name, member);
                }
            });
            return construct(constructor, read(fields, given, unknown, from));
        }, release(fields));
    }

    private static Json write(List<Field> fields, Object record, JsonView to) {
        LinkedHashMap<String, Json> members = new NewMembers();
        for (Field field : fields) {
            if (to.release() < field.since || to.api() && field.hidden) {
                continue;
            }
            Object value = field.of(record);
            if (!field.always && hasNoItems(value)) {
                continue;
            }
            Json json = field.codec.writing().json(value, to);
            if (json instanceof Json.Null && !field.isOptional()) {
                return Json.NULL;
            }
            if (field.isWritten(json)) {
                members.put(field.name, json);
            }
        }
        return new Json.Obj(members);
    }

    /// Most components are absent or empty lists, and need no conversion to be left out.
    private static boolean hasNoItems(Object value) {
        return value instanceof Optional<?> optional ? optional.isEmpty()
                : value instanceof List<?> list && list.isEmpty();
    }

    /// Returns the components of a record. `given` has the member of each, and `unknown` the other
    /// members that must not be set.
    private static Object[] read(List<Field> fields, Json[] given, TreeMap<String, Json> unknown,
            JsonView from) throws JsonException {
        Object[] values = new Object[given.length];
        for (int place = 0; place < given.length; place++) {
            Field field = fields.get(place);
            values[place] = field.codec.read(field.name, given[place], from);
        }
        for (Map.Entry<String, Json> member : unknown.entrySet()) {
            if (isSet(member.getValue())) {
                throw JsonException.unknown(member.getKey());
            }
        }
        return values;
    }

    private static ToIntFunction<Object> release(List<Field> fields) {
        List<Field> later = fields.stream().filter(field ->
                field.since > 1 || field.codec.release() != TypeCodec.FIRST).toList();
        return later.isEmpty() ? TypeCodec.FIRST : record -> {
            int highest = 1;
            for (Field field : later) {
                highest = Math.max(highest, field.release(record));
            }
            return highest;
        };
    }

    /// Returns whether a value is set, that is, differs from an absent one. An object is
    /// if one of its members is.
    private static boolean isSet(Json json) {
        return json instanceof Json.Obj object
                ? object.members().values().stream().anyMatch(RecordCodec::isSet)
                : !json.isEmpty();
    }

    private static TypeCodec constants(Class<?> type) {
        TreeMap<String, String> names = new TreeMap<>();
        TreeMap<String, Integer> later = new TreeMap<>();
        for (java.lang.reflect.Field field : type.getFields()) {
            names.put(field.getName(), name(field, field.getName().toLowerCase(Locale.ROOT)));
            if (since(field) > 1) {
                later.put(field.getName(), since(field));
            }
        }
        TreeMap<String, Object> constants = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        List<Json> byOrdinal = new ArrayList<>();
        for (Object constant : type.getEnumConstants()) {
            String name = names.get(((Enum<?>) constant).name());
            constants.put(name, constant);
            byOrdinal.add(new Json.Str(name));
        }
        TypeCodec leaf = TypeCodec.leaf(new Json.Str(""), new Json.Str(""),
                "one of " + String.join(", ", constants.keySet()),
                constant -> byOrdinal.get(((Enum<?>) constant).ordinal()),
                json -> Optional.ofNullable(constants.get(json.asStr()))
                .orElseThrow(IllegalArgumentException::new));
        return later.isEmpty() ? leaf : leaf.since(
                constant -> later.getOrDefault(((Enum<?>) constant).name(), 1));
    }

    /// Returns the codec of a sealed family. Its variants are analysed when they are used, so that
    /// one may contain the family.
    private static TypeCodec family(Class<?> type) {
        if (!type.isSealed()) {
            throw new IllegalArgumentException(type.getName() + " has no shape in JSON");
        }
        TreeMap<String, Class<?>> variants = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (Class<?> variant : type.getPermittedSubclasses()) {
            variants.put(name(variant, variant.getSimpleName()), variant);
        }
        return new TypeCodec(Json.NULL, Json.obj(), (value, to) -> {
            Class<?> variant = value.getClass();
            Json json = to.release() < since(variant) ? Json.NULL
                    : CODECS.get(variant).writing().json(value, to);
            return json instanceof Json.Null ? json
                    : Json.obj().with(name(variant, variant.getSimpleName()), json);
        }, (json, from) -> {
            ArrayList<Object> found = new ArrayList<>();
            for (Map.Entry<String, Json> member : TypeCodec.members(json).entrySet()) {
                String name = member.getKey();
                if (variants.containsKey(name) && !(member.getValue() instanceof Json.Null)) {
                    found.add(CODECS.get(variants.get(name)).read(name, member.getValue(), from));
                }
            }
            if (found.size() != 1) {
                throw JsonException.wrong(json, "one of " + String.join(", ", variants.keySet()));
            }
            return found.getFirst();
        }, value -> release((Record) value));
    }

    private static String name(AnnotatedElement element, String derived) {
        return Optional.ofNullable(element.getAnnotation(JsonName.class)).map(JsonName::value)
                .orElse(derived);
    }

    /// One component of a record.
    private record Field(String name, TypeCodec codec, java.lang.reflect.Field stored,
            boolean always, boolean hidden, int since) {
        private boolean isOptional() {
            return stored.getType() == Optional.class;
        }

        private boolean isWritten(Json json) {
            return always || !TypeCodec.same(json, codec.empty());
        }

        /// Returns the lowest release that can read this component of `record`. Earlier ones ignore
        /// an unknown field if nothing in it is set.
        private int release(Object record) {
            Object value = of(record);
            if (hasNoItems(value) && !(always && isOptional())) {
                return 1;
            }
            if (since > 1 && !isOptional() && !(value instanceof List)) {
                Json json = codec.writing().json(value, JsonView.LOG);
                if (!isWritten(json) || !isSet(json)) {
                    return 1;
                }
            }
            return Math.max(since, codec.release().applyAsInt(value));
        }

        private Object of(Object record) {
            try {
                return stored.get(record);
            } catch (ReflectiveOperationException bug) {
                throw new IllegalStateException("cannot read " + stored, bug);
            }
        }
    }

    /// Reading the field is several times as fast as a native call of the accessor, see `Main`.
    private static java.lang.reflect.Field stored(RecordComponent component) {
        try {
            var field = component.getDeclaringRecord().getDeclaredField(component.getName());
            field.setAccessible(true);
            return field;
        } catch (ReflectiveOperationException bug) {
            throw new IllegalStateException("no field for " + component, bug);
        }
    }

    private static List<Field> fields(Class<?> type) {
        ArrayList<Field> fields = new ArrayList<>();
        for (RecordComponent component : type.getRecordComponents()) {
            String name = component.getName();
            TypeCodec codec = codec(component.getGenericType());
            fields.add(new Field(name(component,
                            name.substring(0, 1).toUpperCase(Locale.ROOT) + name.substring(1)),
                    Optional.ofNullable(component.getAnnotation(Unsigned.class))
                    .map(unsigned -> upTo(unsigned.max(), codec)).orElse(codec),
                    stored(component), component.isAnnotationPresent(WriteEmpty.class),
                    component.isAnnotationPresent(Internal.class), since(component)));
        }
        return fields;
    }

    private static TypeCodec upTo(long max, TypeCodec codec) {
        return new TypeCodec(codec.empty(), codec.none(), codec.writing(), (json, from) -> {
            if (json.asNum() < 0 || json.asNum() > max) {
                throw JsonException.wrong(json, "0 to " + max);
            }
            return codec.reading().value(json, from);
        }, codec.release());
    }

    private static Constructor<?> constructor(Class<?> type) {
        try {
            Constructor<?> canonical = type.getDeclaredConstructor(
                    Arrays.stream(type.getRecordComponents()).map(RecordComponent::getType)
                    .toArray(Class[]::new));
            canonical.setAccessible(true);
            return canonical;
        } catch (ReflectiveOperationException bug) {
            throw new IllegalStateException(type + " is no record", bug);
        }
    }

    private static Object construct(Constructor<?> constructor, Object... values)
            throws JsonException {
        try {
            return constructor.newInstance(values);
        } catch (ReflectiveOperationException thrown) {
            if (thrown.getCause() instanceof IllegalArgumentException reason) {
                throw JsonException.refused(String.valueOf(reason.getMessage()));
            }
            throw new IllegalStateException("cannot make " + constructor, thrown);
        }
    }
}

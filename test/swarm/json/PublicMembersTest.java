package swarm.json;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import run.TestPaths;
import swarm.http.Headers;

/// Compares the exported packages with `golden/public-members.txt`. Each type, supertype and public
/// member has one line, without the modifiers that a caller does not depend on. `make accept` does
/// not write that file, because it may only grow.
class PublicMembersTest {
    @Test
    void noPublicMemberIsRemovedAndNewOnesAreRecorded() throws Exception {
        List<String> recorded = Files.readAllLines(TestPaths.dir().resolve(
                "golden/public-members.txt"));
        TreeSet<String> present = members();
        assertEquals(List.of(), recorded.stream()
                .filter(line -> !line.startsWith("#") && !present.contains(line)).toList(),
                "released programs use these members; bring them back");
        recorded.forEach(present::remove);
        assertEquals("", String.join("\n", present), "add these lines to public-members.txt");
    }

    @Test
    void headersAreReadByIndex() {
        Headers headers = Headers.of("A", "1").with("B", "2");
        assertEquals(List.of(2, "B", "2"),
                List.of(headers.size(), headers.nameAt(1), headers.valueAt(1)));
    }

    private static TreeSet<String> members() throws Exception {
        Path root = Path.of(Json.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        ModuleDescriptor module = ModuleFinder.of(root).find("swarm").orElseThrow().descriptor();
        TreeSet<String> lines = new TreeSet<>();
        for (ModuleDescriptor.Exports exported : module.exports()) {
            String name = exported.source();
            try (Stream<Path> files = Files.list(root.resolve(name.replace('.', '/')))) {
                for (Path file : files.toList()) {
                    Class<?> type = Class.forName(
                            name + "." + file.getFileName().toString().replace(".class", ""));
                    if (isPublic(type)) {
                        describe(type).map(PublicMembersTest::shortened).forEach(lines::add);
                    }
                }
            }
        }
        return lines;
    }

    private static boolean isPublic(Class<?> type) {
        return Modifier.isPublic(type.getModifiers())
                && (type.getEnclosingClass() == null || isPublic(type.getEnclosingClass()));
    }

    private static Stream<String> describe(Class<?> type) {
        Stream<String> supertypes = Stream.concat(Stream.ofNullable(type.getSuperclass()),
                Stream.of(type.getInterfaces())).filter(PublicMembersTest::isPublic)
                .filter(above -> above != Object.class).map(above -> "extends " + above.getName());
        Stream<String> methods = Stream.of(type.getDeclaredMethods())
                .filter(method -> Modifier.isPublic(method.getModifiers()) && !method.isBridge())
                .map(Method::toGenericString)
                .filter(text -> !text.matches(".*\\.(toString|hashCode|equals)\\((.*Object)?\\)"));
        return Stream.of(Stream.of(type.isInterface() ? "interface" : "class"), supertypes, methods,
                Stream.of(type.getConstructors()).map(Constructor::toGenericString),
                Stream.of(type.getFields()).filter(field -> field.getDeclaringClass() == type)
                        .map(Field::toGenericString)).flatMap(some -> some)
                .map(text -> type.getName() + ": " + text.replace(type.getName() + ".", ""));
    }

    private static String shortened(String line) {
        return line.replaceAll("\\b(public|final|synchronized) |\\bjava\\.([a-z]+\\.)+", "");
    }
}

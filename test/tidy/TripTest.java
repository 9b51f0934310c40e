package tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.Utf8Entry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import run.TestPaths;

/// The tables of calls in src/README.md match the code. Each line that begins with two links
/// `[B.c](swarm/a/B.java)` and an arrow between them names two existing methods, and the class of
/// the first calls the second, directly or in a lambda. The method `new` is a constructor.
class TripTest {
    private static final String LINK = "\\[(\\w+)\\.(\\w+)]\\(swarm/([\\w/]+)\\.java\\)";
    private static final Pattern LINE = Pattern.compile("\\| " + LINK + " → " + LINK + " \\|.*");
    private static final Path HERE = TestPaths.dir().getParent();

    /// The methods, calls and supertypes of a class and its nested classes.
    private static final class ClassMethods {
        private final TreeSet<String> methods = new TreeSet<>();
        private final TreeSet<String> calls = new TreeSet<>();
        private final TreeSet<String> parents = new TreeSet<>();
    }

    @Test
    void eachLineNamesMethodsOfWhichOneCallsTheOther() throws IOException {
        Map<String, ClassMethods> classes = classes();
        List<String> lines = Files.readAllLines(HERE.resolve("src/README.md")).stream()
                .filter(line -> line.matches("\\|[^|]* → .*")).toList();
        assertEquals(List.of(), lines.stream().filter(line -> !isRight(classes, line)).toList());
        assertTrue(lines.size() >= 30, "lines of the tables: " + lines.size());
    }

    @Test
    void wrongLinesAreFound() throws IOException {
        Map<String, ClassMethods> classes = classes();
        String right = "| [Round.run](swarm/node/manager/Round.java) → "
                + "[Manager.step](swarm/core/manager/Manager.java) | a write |";
        assertTrue(isRight(classes, right));
        for (String[] planted : new String[][] {
            {"Round.run", "Round.nothing"},
            {"Manager.step", "Manager.walk"},
            {"node/manager/Round", "node/agent/Round"},
            {"[Round.", "[Raft."},
            {"Round.run](swarm/node/manager/Round", "Ids.random](swarm/core/model/Ids"},
            {"[Round.run](swarm/node/manager/Round.java)", "`node.manager.Round.run`"}}) {
            assertFalse(isRight(classes, right.replace(planted[0], planted[1])), planted[1]);
        }
    }

    private static boolean isRight(Map<String, ClassMethods> classes, String text) {
        Matcher line = LINE.matcher(text);
        if (!line.matches() || !linksToItsClass(line, 1) || !linksToItsClass(line, 4)) {
            return false;
        }
        String called = outer(line.group(6));
        ClassMethods from = classes.getOrDefault(outer(line.group(3)), new ClassMethods());
        ClassMethods to = classes.getOrDefault(called, new ClassMethods());
        boolean calls = Stream.concat(Stream.of(called), to.parents.stream())
                .anyMatch(owner -> from.calls.contains(owner + "." + line.group(5)));
        return from.methods.contains(line.group(2)) && to.methods.contains(line.group(5)) && calls;
    }

    /// `group` is the first of the link's three groups: class, method and file.
    private static boolean linksToItsClass(Matcher line, int group) {
        return Path.of(line.group(group + 2)).endsWith(line.group(group));
    }

    private static Map<String, ClassMethods> classes() throws IOException {
        Path root = HERE.resolve("build/classes");
        Map<String, ClassMethods> found = new TreeMap<>();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.filter(path -> path.toString().endsWith(".class")).toList()) {
                ClassModel model = ClassFile.of().parse(Files.readAllBytes(file));
                read(model, found.computeIfAbsent(outer(model.thisClass().asInternalName()),
                        _ -> new ClassMethods()));
            }
        }
        return found;
    }

    private static void read(ClassModel model, ClassMethods into) {
        model.methods().forEach(method -> into.methods.add(named(method.methodName())));
        model.superclass().ifPresent(parent -> into.parents.add(outer(parent.asInternalName())));
        model.interfaces().forEach(each -> into.parents.add(outer(each.asInternalName())));
        model.constantPool().forEach(entry -> {
            if (entry instanceof MemberRefEntry member) {
                into.calls.add(outer(member.owner().asInternalName()) + "." + named(member.name()));
            }
        });
    }

    private static String named(Utf8Entry method) {
        return method.stringValue().replace("<init>", "new");
    }

    /// Returns `node.SwarmNode` for swarm/node/SwarmNode and its nested classes.
    private static String outer(String name) {
        return name.replaceFirst("^swarm/", "").replaceFirst("\\$.*", "").replace('/', '.');
    }
}

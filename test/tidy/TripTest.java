package tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.Utf8Entry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import run.TestPaths;

/// The tables of calls in src/README.md match the code. Each
/// line `a.B.c` → `d.E.f` names two existing methods, and the class of the first calls the second,
/// directly or in a lambda. The method `new` is a constructor.
class TripTest {
    private static final Pattern LINE = Pattern.compile(
            "(?m)^\\| `([\\w.]+)\\.(\\w+)` → `([\\w.]+)\\.(\\w+)` \\|");
    private static final Path HERE = TestPaths.dir().getParent();

    /// The methods, calls and supertypes of a class and its nested classes.
    private static final class ClassMethods {
        private final TreeSet<String> methods = new TreeSet<>();
        private final TreeSet<String> calls = new TreeSet<>();
        private final TreeSet<String> parents = new TreeSet<>();
    }

    @Test
    void eachLineNamesMethodsOfWhichOneCallsTheOther() throws IOException {
        List<String> wrong = new ArrayList<>();
        Map<String, ClassMethods> classes = classes();
        List<MatchResult> lines = LINE.matcher(Files.readString(HERE.resolve("src/README.md")))
                .results().toList();
        for (MatchResult line : lines) {
            wrong.addAll(wrong(classes, line));
        }
        assertEquals(List.of(), wrong);
        assertTrue(lines.size() >= 30, "lines of the tables: " + lines.size());
    }

    @Test
    void wrongLinesAreFound() throws IOException {
        Map<String, ClassMethods> classes = classes();
        for (String[] planted : new String[][] {
            {"core.raft.Raft.nothing", "core.raft.Log.append"},
            {"core.raft.Nobody.step", "core.raft.Log.append"},
            {"core.model.Ids.random", "core.raft.Raft.step"},
            {"node.manager.Round.run", "core.manager.Manager.walk"}}) {
            MatchResult line = LINE.matcher("| `" + planted[0] + "` → `" + planted[1] + "` |")
                    .results().findFirst().orElseThrow();
            assertEquals(1, wrong(classes, line).size(), planted[0]);
        }
    }

    private static List<String> wrong(Map<String, ClassMethods> classes, MatchResult line) {
        ClassMethods from = classes.getOrDefault(line.group(1), new ClassMethods());
        ClassMethods to = classes.getOrDefault(line.group(3), new ClassMethods());
        boolean calls = Stream.concat(Stream.of(line.group(3)), to.parents.stream())
                .anyMatch(owner -> from.calls.contains(owner + "." + line.group(4)));
        return from.methods.contains(line.group(2)) && to.methods.contains(line.group(4)) && calls
                ? List.of() : List.of(line.group());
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

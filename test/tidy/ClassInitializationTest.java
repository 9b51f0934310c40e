package tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import run.TestPaths;

/// No two classes need each other to be initialized. Two threads that begin with one each would
/// wait for ever (JLS 12.4.2). Calls through lambdas, overriding and reflection are not followed.
class ClassInitializationTest {
    private static final String INITIALIZER = ".<clinit>()V";

    /// The methods and initializers that each method or initializer may run.
    private final Map<String, Set<String>> calls = new HashMap<>();

    @Test void noClassesCanDeadlock() throws IOException {
        assertEquals(List.of(), cycles(
                TestPaths.dir().resolveSibling("build/classes")));
    }

    @Test void constantOfASubtypeIsFound(@TempDir Path dir) throws IOException {
        assertEquals(List.of("A and A$B"), cycles(PlantedViolation.compile(dir, Map.of("A.java",
                "interface A { A ONE = new B(); record B() implements A { }"
                        + " default A other() { return new B(); } }"))));
    }

    private List<String> cycles(Path classes) throws IOException {
        try (Stream<Path> files = Files.walk(classes)) {
            for (Path file : files.filter(path -> path.toString().endsWith(".class")).toList()) {
                read(ClassFile.of().parse(file));
            }
        }
        Map<String, Set<String>> needs = new TreeMap<>();
        calls.keySet().stream().filter(method -> method.endsWith(INITIALIZER))
                .forEach(method -> needs.put(owner(method), reach(method, new HashSet<>())));
        return needs.keySet().stream().flatMap(one -> needs.get(one).stream()
                .filter(method -> method.endsWith(INITIALIZER)).map(ClassInitializationTest::owner)
                .filter(other -> one.compareTo(other) < 0
                        && needs.getOrDefault(other, Set.of()).contains(one + INITIALIZER)
                        && isUsedWithout(other, one))
                .map(other -> one + " and " + other)).toList();
    }

    /// No thread begins with a class that only another's initializer uses, as an enum's constant.
    private boolean isUsedWithout(String type, String other) {
        return calls.entrySet().stream().anyMatch(method -> !owner(method.getKey()).equals(type)
                && !method.getKey().equals(other + INITIALIZER)
                && method.getValue().contains(type + INITIALIZER));
    }

    private Set<String> reach(String method, Set<String> reached) {
        if (reached.add(method)) {
            calls.getOrDefault(method, Set.of()).forEach(called -> reach(called, reached));
        }
        return reached;
    }

    private void read(ClassModel type) {
        String name = type.thisClass().asInternalName();
        Stream.concat(type.superclass().stream(), type.interfaces().stream())
                .forEach(parent -> add(name + INITIALIZER, parent.asInternalName() + INITIALIZER));
        for (MethodModel method : type.methods()) {
            String caller = name + "." + method.methodName() + method.methodType();
            method.code().ifPresent(code -> code.forEach(element -> read(caller, element)));
        }
    }

    private void read(String caller, CodeElement element) {
        switch (element) {
            case NewObjectInstruction created ->
                add(caller, created.className().asInternalName() + INITIALIZER);
            case FieldInstruction field when field.opcode() == Opcode.GETSTATIC ->
                add(caller, field.owner().asInternalName() + INITIALIZER);
            case InvokeInstruction call -> {
                add(caller, call.owner().asInternalName() + "." + call.name() + call.type());
                if (call.opcode() == Opcode.INVOKESTATIC) {
                    add(caller, call.owner().asInternalName() + INITIALIZER);
                }
            }
            default -> { }
        }
    }

    private void add(String caller, String called) {
        calls.computeIfAbsent(caller, _ -> new HashSet<>()).add(called);
    }

    private static String owner(String method) {
        return method.substring(0, method.indexOf('.'));
    }
}

package tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.reflect.AccessFlag;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import run.TestPaths;

/// Queries do not change a state machine, and only the thread that owns a state machine uses it.
class MachinesTest {
    private static final Path CLASSES = TestPaths.dir().resolveSibling("build/classes/swarm");
    /// The queries: the next call to make, and the time of the next step.
    private static final List<String> QUESTIONS = List.of("nextCall", "deadline");

    private static ClassModel read(Path file) throws IOException {
        return ClassFile.of().parse(Files.readAllBytes(file));
    }

    /// A caller may repeat a query, or find that there is no capacity for the call,
    /// without losing the call.
    @Test
    void queriesChangeNothing() throws IOException {
        List<String> wrong = new ArrayList<>();
        Set<String> asked = new TreeSet<>();
        try (Stream<Path> files = Files.walk(CLASSES)) {
            for (Path file : files.filter(path -> path.toString().endsWith(".class")).toList()) {
                ClassModel model = read(file);
                for (String question : QUESTIONS) {
                    String place = file.getFileName() + " " + question;
                    if (model.methods().stream().anyMatch(each ->
                            each.methodName().equalsString(question))) {
                        asked.add(place);
                    }
                    FieldAccess.of(model, question).written().forEach(field ->
                            wrong.add(place + " writes " + field));
                }
            }
        }
        assertEquals(List.of(), wrong);
        assertTrue(asked.contains("TaskMachine.class nextCall"), asked.toString());
    }

    /// The owning thread publishes a status for other threads, which never use
    /// the state machine itself.
    @ParameterizedTest
    @CsvSource({"manager/ManagerLoop, manager", "manager/ManagerLoop, wal",
            "manager/ManagerLoop, round", "agent/AgentLoop, agent", "agent/AgentLoop, file"})
    void machineIsTouchedByItsThreadAlone(String loop, String machine) throws IOException {
        ClassModel model = read(CLASSES.resolve("node").resolve(loop + ".class"));
        assertTrue(FieldAccess.of(model, "run").read().contains(machine), "the thread uses "
                + machine);
        List<String> others = model.methods().stream()
                .filter(method -> !method.flags().has(AccessFlag.PRIVATE))
                .map(method -> method.methodName().stringValue())
                .filter(name -> !List.of("<init>", "close").contains(name)).toList();
        assertTrue(others.size() > 2, others.toString());
        for (String method : others) {
            assertTrue(!FieldAccess.of(model, method).read().contains(machine), method);
        }
    }
}

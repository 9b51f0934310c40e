package e2e.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import run.TestPaths;

/// Runs the examples in section 1 of the manual.
class ManualSoak {
    private static final Path ROOT = TestPaths.dir().getParent();

    @TestFactory
    Stream<DynamicTest> commandsWorkAsWritten() throws IOException {
        return documents().stream().filter(document -> !document.scripts().isEmpty())
                .map(document -> DynamicTest.dynamicTest(document.name(), () -> type(document)));
    }

    static List<Document> documents() throws IOException {
        List<Document> documents = new ArrayList<>();
        for (Path page : files("man", "*.1.md")) {
            documents.add(Document.manual(page));
        }
        for (Path example : files("examples", "[0-9]*.sh")) {
            documents.add(Document.example(example));
        }
        return documents;
    }

    /// Runs a document's scripts in turn against one daemon of their own.
    private static void type(Document document) throws IOException {
        try (Lab lab = host(document)) {
            lab.start();
            for (String script : document.scripts()) {
                CommandResult result = lab.shell("cd '" + ROOT + "'\n" + script);
                assertEquals(0, result.status(), () -> script + "\n" + result.out() + result.err());
                assertPrinted(Document.expected(script), result);
            }
        }
    }

    private static Lab host(Document document) throws IOException {
        return document.processes() ? Lab.ofProcesses() : Lab.ofContainers(TestEngine.address());
    }

    private static void assertPrinted(List<String> expected, CommandResult result) {
        int at = 0;
        for (String text : expected) {
            while (at < result.lines().size() && !result.lines().get(at).contains(text)) {
                at++;
            }
            assertTrue(at < result.lines().size(), () -> "not printed in its turn: " + text + "\n"
                    + result.out() + result.err());
            at++;
        }
    }

    private static List<Path> files(String folder, String glob) throws IOException {
        List<Path> found = new ArrayList<>();
        if (Files.isDirectory(ROOT.resolve(folder))) {
            try (var files = Files.newDirectoryStream(ROOT.resolve(folder), glob)) {
                files.forEach(found::add);
            }
        }
        found.sort(null);
        return found;
    }
}

package run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import run.SoakQueue.Item;

/// The items of this tree's soak.
class SoakItemsTest {
    private final SoakItems items = new SoakItems(List.of("java"), List.of("java"));

    @Test void firstPartHasAllSoakClassesButThoseOfTheInstallation() throws IOException {
        assertEquals(Run.classes("Soak", "^(?!e2e.install)"), items.classes().stream()
                .map(item -> item.command().getLast()).sorted().toList());
    }

    @Test void classesThatRunAloneAreFirstAndTheLongestFollow() throws IOException {
        List<Item> all = items.classes();
        List<Item> alone = all.stream().filter(Item::alone).toList();
        assertEquals(all.subList(0, SoakItems.ALONE.size()), alone);
        String longest = Files.readAllLines(TestPaths.dir().resolve("run/longest.txt")).get(1);
        assertEquals("class " + longest, all.get(alone.size()).name());
    }

    @Test void onlyANewEngineHasItems() throws IOException {
        String tried = Files.readAllLines(TestPaths.dir().resolve("run/newest.txt")).getLast();
        assertEquals(List.of(), items.onEngine(tried));
        assertTrue(items.onEngine("99.1").stream().map(Item::name).toList()
                .contains("newest 99.1 e2e.net.HostSlow"));
    }

    @Test void randomItemsDifferAndAreFoundAgainByTheirNames() {
        List<Item> drawn = items.random(7).limit(20).toList();
        assertEquals(drawn.size(), drawn.stream().map(Item::command).distinct().count());
        assertEquals(drawn, drawn.stream().map(item -> items.ofSeed(item.name())).toList());
    }

    @Test void pathsThatSelectItemsExist() {
        List<String> paths = new ArrayList<>(SoakChanges.INSTALLATION);
        paths.addAll(SoakChanges.SEARCHED);
        paths.removeIf(path -> Files.exists(TestPaths.dir().resolveSibling(path)));
        assertEquals(List.of(), paths);
    }

    @Test void classesWithEnginesAreFoundThroughTheirHarnesses() throws IOException {
        List<String> found = SoakItems.engineClasses();
        assertTrue(found.containsAll(List.of("e2e.net.ClosedPortSlow", "e2e.net.HostSlow",
                "e2e.cli.SessionsSoak", "e2e.images.ImagesSlow")), found.toString());
        assertFalse(found.contains("e2e.cluster.RolesSlow"), found.toString());
    }

    /// The tests of an abstract class run in its subclasses.
    @Test void everyTestBelongsToARun() throws IOException {
        try (Stream<Path> files = Files.walk(TestPaths.dir())) {
            for (Path file : files.filter(each ->
                    each.toString().matches(".*(?<!Test|Slow|Soak)\\.java")).toList()) {
                String source = Files.readString(file);
                boolean isAbstract = source.contains("\nabstract class ");
                assertFalse(!isAbstract && source.matches("(?s).*@\\w*Test.*"),
                        file + " has tests, so its name must end in Test, Slow or Soak");
            }
        }
    }
}

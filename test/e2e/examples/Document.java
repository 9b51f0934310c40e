package e2e.examples;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import run.TestPaths;

/// A page with commands for its reader to type: a manual page, or an example script.
///
/// A page is a list of scripts: the blocks in the section EXAMPLES of a manual page, or a whole
/// example. If a line of a block begins with `$ `, such lines are the commands and the other lines
/// are their output; otherwise all lines are commands.
///
/// `# expect: TEXT` means that a line of the output, after the line expected before it, contains
/// TEXT. `# engine: process` anywhere in the page selects the process engine.
public record Document(String name, boolean processes, List<String> scripts) {
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```sh\\n(.*?)^```$");
    private static final Pattern EXAMPLE = Pattern.compile("(?ms)^ *```\\w*\\n(.*?)\\n *```$");

    /// The ```sh blocks of a lesson as written: commands after `$ `, each with its whole output.
    static List<String> lesson(Path file) throws IOException {
        return blocks(BLOCK, Files.readString(file));
    }

    static Document manual(Path file) throws IOException {
        String page = Files.readString(file);
        return of(file,
                page.contains("\n## EXAMPLES\n") ? examples(section(page, "EXAMPLES")) : List.of());
    }

    /// Returns the text of a page, by its path from the top of the tree.
    public static String read(String page) throws IOException {
        return Files.readString(TestPaths.dir().resolveSibling(page));
    }

    /// Returns the text below a heading, up to the next heading of the same or a higher level.
    public static String section(String page, String title) {
        Matcher heading = Pattern.compile("\n(###?) " + Pattern.quote(title) + "\n").matcher(page);
        assertTrue(heading.find(), "the page has no heading " + title);
        return page.substring(heading.end()).split("\n(##|" + heading.group(1) + ") ")[0];
    }

    /// Returns the fenced blocks of a text, without the indentation of a list or the last newline.
    public static List<String> examples(String text) {
        return blocks(EXAMPLE, text).stream().map(String::stripIndent).toList();
    }

    /// Returns the first fenced block of a page that begins with these words.
    public static String block(String page, String beginning) throws IOException {
        return examples(read(page)).stream().filter(block -> block.startsWith(beginning))
                .findFirst().orElseThrow(() -> new AssertionError(page + " lacks " + beginning));
    }

    static Document example(Path file) throws IOException {
        return of(file, List.of(Files.readString(file)));
    }

    private static Document of(Path file, List<String> scripts) {
        boolean processes = scripts.stream().anyMatch(s -> s.contains("# engine: process"));
        return new Document(file.getFileName().toString(), processes,
                scripts.stream().map(Document::commands).toList());
    }

    /// The texts that the output of a script must contain, in this order.
    static List<String> expected(String script) {
        return script.lines().map(String::strip).filter(line -> line.startsWith("# expect: "))
                .map(line -> line.substring("# expect: ".length())).toList();
    }

    private static List<String> blocks(Pattern pattern, String text) {
        List<String> found = new ArrayList<>();
        Matcher block = pattern.matcher(text);
        while (block.find()) {
            found.add(block.group(1));
        }
        return found;
    }

    private static String commands(String block) {
        String typed = block;
        if (block.lines().anyMatch(line -> line.startsWith("$ "))) {
            typed = String.join("\n", block.lines()
                    .filter(line -> line.startsWith("$ ") || line.startsWith("# expect: "))
                    .map(line -> line.startsWith("$ ") ? line.substring(2) : line).toList());
        }
        return typed;
    }
}

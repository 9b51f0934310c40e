package roff;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Turns the manual from Markdown into roff, for `man`: `NAME.7.md` becomes `NAME.7`.
///
/// `Page` lists the forms that a page may use. Any other form, and a link that leads nowhere, is
/// refused with its file and line. The output depends on nothing but the pages.
public final class Manual {
    private Manual() {
    }

    /// The arguments are the folder of the pages, and an existing folder for the output.
    public static void main(String[] args) throws IOException {
        SortedMap<String, List<Line>> pages = new TreeMap<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(Path.of(args[0]), "*.md")) {
            for (Path file : files) {
                pages.put(file.getFileName().toString(), Line.of(file, Files.readString(file)));
            }
        }
        try {
            for (String name : pages.keySet()) {
                Files.writeString(Path.of(args[1], name.replaceFirst("\\.md$", "")),
                        Page.roff(name, pages));
            }
        } catch (Line.Refused refused) {
            System.err.println(refused.getMessage());
            System.exit(1);
        }
    }
}

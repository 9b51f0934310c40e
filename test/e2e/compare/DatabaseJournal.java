package e2e.compare;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/// The lines that the containers of one database have written (`program.sh`), and the promises to
/// its user: each container closes before the next one starts, and that one has all rows.
record DatabaseJournal(List<String> lines) {
    /// Returns the containers that have noted an event, in order.
    List<String> containers(String event) {
        return lines.stream().filter(line -> line.startsWith(event + " "))
                .map(line -> line.split(" ")[2]).toList();
    }

    List<String> harms() {
        List<String> harms = new ArrayList<>();
        List<String> rows = new ArrayList<>();
        TreeSet<String> open = new TreeSet<>();
        for (String line : lines) {
            List<String> words = List.of(line.split(" "));
            String container = words.get(2);
            if (words.getFirst().equals("stop")) {
                open.remove(container);
            } else if (words.getFirst().equals("start")) {
                open.forEach(old -> harms.add(old + " was killed or still writes"));
                if (!words.containsAll(rows)) {
                    harms.add(container + " runs on old rows");
                }
                rows = words.subList(3, words.size());
                open = new TreeSet<>(List.of(container));
            }
        }
        return harms;
    }
}

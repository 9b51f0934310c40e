package explore;

import explore.Event.Kind;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import run.Argument;

/// `make explore`: searches the states of one slot, for each setup and in several parts. The
/// parts `releases` search two slots and three versions, with a limit on the faults.
///
/// All kinds of trouble, any number of times, give too many states. So a part either has some kinds
/// without a limit, or all kinds with a limit on the troubles in one story.
public final class Explore {
    /// A part has the names of its `setups`, and returns the number of states in one of them.
    private record Part(String name, List<String> setups, ToIntFunction<String> search) { }

    private static final List<Part> PARTS = List.of(
            ofSlot("any-2", 2, EnumSet.allOf(Kind.class)),
            unlimited("hosts", Kind.GAP, Kind.DRAIN, Kind.PAUSE, Kind.MOVE, Kind.LABEL),
            unlimited("copies", Kind.COPY, Kind.GAP, Kind.DRAIN, Kind.REJECTION),
            unlimited("constraints", Kind.UPDATE, Kind.CONSTRAINT, Kind.REJECTION),
            unlimited("restarts", Kind.EXIT, Kind.REJECTION, Kind.REBOOT, Kind.AGENT, Kind.GAP),
            unlimited("turns", Kind.UPDATE, Kind.REBALANCE, Kind.EXIT, Kind.REJECTION, Kind.ROOM,
                    Kind.HOLD),
            unlimited("scaling", Kind.SCALE, Kind.SLOW_STOP, Kind.GAP, Kind.REBALANCE),
            unlimited("updates", Kind.UPDATE, Kind.EXIT, Kind.GAP),
            ofSlot("any-4", 4, EnumSet.allOf(Kind.class)),
            releases(0), releases(1));

    private Explore() {
    }

    private static Part unlimited(String name, Kind first, Kind... more) {
        return ofSlot(name, Search.UNLIMITED, EnumSet.of(first, more));
    }

    private static Part ofSlot(String name, int troubleMax, Set<Kind> troubles) {
        return new Part(name, setups(),
                setup -> new Search(Setup.of(setup), troubles).run(troubleMax));
    }

    private static Part releases(int troubleMax) {
        return new Part("releases-" + troubleMax, RolloutSearch.SETUPS,
                setup -> new RolloutSearch(setup, troubleMax).run());
    }

    /// Takes the name of a part, and a part of the setups' names. Empty ones select all.
    public static void main(String[] args) {
        List<String> parts = Argument.of("NAME", args, 0).among(names());
        Argument only = Argument.of("ONLY", args, 1);
        if (PARTS.stream().flatMap(part -> part.setups.stream())
                .noneMatch(setup -> setup.contains(only.word()))) {
            only.refuse("a part of a setup's name, such as \"pinned none\"");
        }
        String story = firstStory(parts, only.word(), System.out::println);
        System.out.println(story.isEmpty() ? "all promises hold" : story);
        System.exit(story.isEmpty() ? 0 : 1);
    }

    public static List<String> names() {
        return PARTS.stream().map(Part::name).toList();
    }

    /// Returns the search of each setup of a part. It throws if a promise is broken.
    public static List<Runnable> searches(String name) {
        Part part = PARTS.get(names().indexOf(name));
        return part.setups.stream().<Runnable>map(setup -> () -> part.search.applyAsInt(setup))
                .toList();
    }

    /// Returns the first broken promise, with its story on the following lines; empty if all hold.
    public static String firstStory(List<String> parts, String only, Consumer<String> log) {
        for (String name : parts) {
            try {
                Part part = PARTS.get(names().indexOf(name));
                log.accept(name + ": " + search(part, only) + " states");
            } catch (Promises.Broken broken) {
                return name + ": " + broken.getMessage();
            }
        }
        return "";
    }

    private static long search(Part part, String only) {
        long states = 0;
        for (String setup : part.setups) {
            if (setup.contains(only)) {
                states += part.search.applyAsInt(setup);
            }
        }
        return states;
    }

    private static List<String> setups() {
        List<String> names = new ArrayList<>();
        for (String place : List.of("global", "stateless", "shared", "pinned", "local")) {
            for (String restart : List.of("any", "on-failure 1-attempt", "none")) {
                names.add(place + " " + restart + " stop-first");
                names.add(place + " " + restart + " start-first");
                if (!restart.equals("any")) {
                    names.add(place + " " + restart + " job");
                }
            }
        }
        names.addAll(List.of("stateless any 2-attempts", "stateless on-failure start-first",
                "shared any start-first then none", "stateless start-first then pinned",
                "shared then local", "stateless start-first label=pinned", "local label=pinned",
                "pinned label=local", "pinned label=stateless", "shared 3-nodes",
                "local 3-nodes"));
        return names;
    }
}

package explore;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import swarm.core.planner.Action;

/// Visits every world that a setup can reach with some kinds of trouble, breadth first. So the
/// first story that breaks a promise is a shortest one.
///
/// Recovery is checked for every order of events: without trouble no world can be reached from
/// itself, and each world in which nothing happens keeps the promises of rest.
final class Search {
    /// As the number of troubles in a story: any number.
    static final int UNLIMITED = Integer.MAX_VALUE;

    /// A world, as the numbers of its parts. That takes far less memory than the world itself.
    private record Key(char[] parts) {
        @Override public boolean equals(Object other) {
            return other instanceof Key key && Arrays.equals(parts, key.parts);
        }

        @Override public int hashCode() {
            long hash = 0;
            for (char part : parts) {
                hash = (hash + part) * 0x9E3779B97F4A7C15L;
            }
            return Long.hashCode(hash);
        }
    }

    /// The last event of a story.
    private record Trail(Trail before, Event event) { }

    private record Pending(World world, Key key, State state, Trail trail, int troubleLeft) { }

    private enum Rest { UNKNOWN, SOUGHT, CERTAIN }

    private static final class State {
        private final Trail trail;
        /// The most trouble that was left on an arrival here.
        private int troubleLeft;
        /// The states that follow without trouble.
        private List<State> successors = List.of();
        private Rest rest = Rest.UNKNOWN;

        State(Trail trail) {
            this.trail = trail;
        }
    }

    private final Setup setup;
    private final List<Event> events;
    private final Map<Object, Character> numbers = new HashMap<>();
    private final Map<Key, State> seen = new HashMap<>();
    private final List<State> inOrder = new ArrayList<>();
    private final Deque<Pending> queue = new ArrayDeque<>();

    Search(Setup setup, Set<Event.Kind> troubles) {
        this.setup = setup;
        events = Events.of(setup).stream()
                .filter(event -> !event.isTrouble() || troubles.contains(event.kind())).toList();
    }

    /// Returns the number of worlds, or throws [Promises.Broken] with the story.
    int run(int troubleMax) {
        World first = new World(setup);
        visit(first, key(first, null, null), null, troubleMax);
        while (!queue.isEmpty()) {
            expand(queue.poll());
        }
        inOrder.forEach(this::checkComesToRest);
        return seen.size();
    }

    private void expand(Pending from) {
        Object[] parts = from.world.parts();
        List<State> successors = new ArrayList<>();
        Trail trail = from.trail;
        try {
            if (from.world.action() instanceof Action.Wait wait) {
                new Promises(from.world).whileWaiting(wait);
            }
            for (Event event : events) {
                boolean counts = event.isTrouble() && from.troubleLeft != UNLIMITED;
                int left = counts ? from.troubleLeft - 1 : from.troubleLeft;
                if (left >= 0 && event.possible().test(from.world)) {
                    trail = new Trail(from.trail, event);
                    World next = event.after(from.world);
                    State state = visit(next, key(next, parts, from.key), trail, left);
                    if (!event.isTrouble()) {
                        successors.add(state);
                    }
                    trail = from.trail;
                }
            }
            if (successors.isEmpty()) {
                new Promises(from.world).atRest();
            }
        } catch (RuntimeException e) {
            throw broken(e instanceof Promises.Broken ? e.getMessage() : e.toString(), trail)
                    .causedBy(e);
        }
        from.state.successors = List.copyOf(successors);
    }

    private State visit(World world, Key key, Trail trail, int troubleLeft) {
        State state = seen.get(key);
        if (state == null) {
            state = new State(trail);
            seen.put(key, state);
            inOrder.add(state);
        } else if (state.troubleLeft >= troubleLeft) {
            return state;
        }
        state.troubleLeft = troubleLeft;
        queue.add(new Pending(world, key, state, trail, troubleLeft));
        return state;
    }

    /// Looks up only the parts that are not those of the world before, if there is one.
    private Key key(World world, Object[] partsBefore, Key before) {
        Object[] parts = world.parts();
        char[] key = new char[parts.length];
        for (int i = 0; i < parts.length; i++) {
            boolean same = before != null && parts[i] == partsBefore[i];
            key[i] = same ? before.parts[i]
                    : numbers.computeIfAbsent(parts[i], _ -> (char) numbers.size());
        }
        Promises.check(numbers.size() <= Character.MAX_VALUE, "the slot grows without a limit");
        return new Key(key);
    }

    private void checkComesToRest(State state) {
        if (state.rest == Rest.SOUGHT) {
            throw broken("the slot never comes to rest", state.trail);
        }
        if (state.rest == Rest.UNKNOWN) {
            state.rest = Rest.SOUGHT;
            state.successors.forEach(this::checkComesToRest);
            state.rest = Rest.CERTAIN;
        }
    }

    /// Plays the story again, to name the planner's steps.
    private Promises.Broken broken(String promise, Trail last) {
        Deque<Event> story = new ArrayDeque<>();
        for (Trail trail = last; trail != null; trail = trail.before) {
            story.push(trail.event);
        }
        StringBuilder text = new StringBuilder(promise + " (" + setup.name() + ")");
        World world = new World(setup);
        while (!story.isEmpty()) {
            Event event = story.pop();
            text.append("\n  ").append(event == Events.PLAN ? world.action() : event.name());
            if (!story.isEmpty()) {
                world = event.after(world);
            }
        }
        return new Promises.Broken(text.toString());
    }
}

package explore;

import explore.RolloutEvents.Event;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Visits every state that the releases of a [Rollout] can reach, breadth first, and checks the
/// [RolloutPromises]. Unlike the [Search] of one slot, it runs the leader's own loops and store.
final class RolloutSearch {
    /// The words say where the replicas may run, and how they are restarted and updated.
    static final List<String> SETUPS = List.of("one-per-node", "one-per-node rollback",
            "one-per-node never-worked", "global rollback", "global start-first on-failure",
            "global never-worked", "pinned start-first on-failure", "pinned rollback",
            "anywhere start-first rollback", "anywhere on-failure");

    private static final class State {
        private final String story;
        private final String key;
        /// The promise of rest that the state breaks; empty if none.
        private Optional<String> unrest = Optional.empty();
        /// The state that follows without a fault or command; null before that is known.
        private State next;
        /// The state from which the first walk to this one began; null before that.
        private State reachedFrom;

        State(String story, String key) {
            this.key = key;
            this.story = story;
        }
    }

    private record Pending(Rollout world, State state) { }

    private final String setup;
    private final int troubleMax;
    private final RolloutEvents events;
    private final Map<String, State> seen = new HashMap<>();
    private final List<State> inOrder = new ArrayList<>();
    private final Deque<Pending> queue = new ArrayDeque<>();

    /// With faults there would be too many states, if each step of a node were an event.
    RolloutSearch(String setup, int troubleMax) {
        this.setup = setup;
        this.troubleMax = troubleMax;
        events = new RolloutEvents(setup, troubleMax > 0);
    }

    /// Returns the number of states, or throws [Promises.Broken] with the story.
    int run() {
        visit(events.first(), "");
        while (!queue.isEmpty()) {
            expand(queue.poll());
        }
        inOrder.forEach(this::checkRest);
        return seen.size();
    }

    private void expand(Pending from) {
        for (Event event : events.all) {
            boolean allowed = !event.isTrouble() || from.world.troubles < troubleMax;
            if (allowed && event.possible().test(from.world)) {
                String story = from.state.story + "\n  " + event.name();
                State next = visit(play(event, from.world, story), story);
                if (event.isCalm() && from.state.next == null) {
                    from.state.next = next;
                }
            }
        }
        try {
            RolloutPromises.atRest(from.world);
        } catch (Promises.Broken broken) {
            from.state.unrest = Optional.of(broken.getMessage());
        }
    }

    private Rollout play(Event event, Rollout world, String story) {
        try {
            return events.after(event, world);
        } catch (Promises.Broken e) {
            throw broken(e.getMessage(), story + "\nbefore that: " + world.key());
        } catch (RuntimeException | AssertionError e) {
            throw broken(e.toString(), story).causedBy(e);
        }
    }

    private State visit(Rollout world, String story) {
        return seen.computeIfAbsent(world.key(), key -> {
            State state = new State(story, key);
            inOrder.add(state);
            queue.add(new Pending(world, state));
            return state;
        });
    }

    /// Follows the calm events. A state that this walk meets again recurs for ever.
    private void checkRest(State from) {
        State state = from;
        while (state.reachedFrom == null) {
            state.reachedFrom = from;
            state = state.next;
        }
        if (state.reachedFrom == from && state.unrest.isPresent()) {
            throw broken(state.unrest.get(), state.story + "\n" + state.key);
        }
    }

    private Promises.Broken broken(String promise, String story) {
        return new Promises.Broken(promise + " (" + setup + ")" + story);
    }
}

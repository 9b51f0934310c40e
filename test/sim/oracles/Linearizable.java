package sim.oracles;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/// Checks whether the operations of one register are linearizable: whether they have an order in
/// which every answer is right, and in which each operation takes effect between its call and its
/// return. The search remembers the states that it has tried. (Herlihy and Wing 1990 for the
/// question; Wing and Gong 1993 and Lowe 2017 for the search)
///
/// An operation with an unknown outcome may take effect at any time after its call, so its return
/// comes after all others. If no operation has seen its value, it can be left out.
public final class Linearizable {
    private static final int TRIES_MAX = 3_000_000;

    /// A call or a return, in a list from which operations are removed while they are tried.
    private static final class Node {
        final Operation operation;
        final int number;
        Optional<Node> ofReturn = Optional.empty();
        Node before = this;
        Node after = this;

        Node(Operation operation, int number) {
            this.operation = operation;
            this.number = number;
        }

        void putAfter(Node other) {
            before = other;
            after = other.after;
            other.after.before = this;
            other.after = this;
        }

        void lift() {
            before.after = after;
            after.before = before;
        }

        void unlift() {
            before.after = this;
            after.before = this;
        }
    }

    private record Visited(BitSet done, long value) {}

    private record Step(Node call, long valueBefore) {}

    private record Event(long us, boolean isReturn, Node node) {}

    private Linearizable() {}

    /// Checks a whole history, register by register. A violation names the register by `prefix`
    /// and its key.
    public static void checkRegisters(List<Operation> history, int keys, String prefix) {
        for (int key = 0; key < keys; key++) {
            int register = key;
            Violation.unless(check(history.stream().filter(o -> o.key == register).toList()),
                    "the history of " + prefix + key + " is not linearizable");
        }
    }

    /// Whether the operations are linearizable. They are those of one
    /// register, which begins with 0.
    public static boolean check(List<Operation> all) {
        Node head = eventList(relevant(all));
        ArrayDeque<Step> path = new ArrayDeque<>();
        HashSet<Visited> visited = new HashSet<>();
        BitSet done = new BitSet();
        long value = 0;
        Node current = head.after;
        while (head.after != head) {
            if (current.ofReturn.isPresent()) {
                Operation o = current.operation;
                long next = o.isWrite() ? o.written : value;
                done.set(current.number);
                boolean fits = !o.isKnown() || o.found == value;
                if (fits && visited.add(new Visited((BitSet) done.clone(), next))) {
                    Violation.unless(visited.size() < TRIES_MAX, "a history too long to search");
                    path.push(new Step(current, value));
                    value = next;
                    current.lift();
                    current.ofReturn.get().lift();
                    current = head.after;
                } else {
                    done.clear(current.number);
                    current = current.after;
                }
            } else if (path.isEmpty()) {
                return false;
            } else {
                Step last = path.pop();
                value = last.valueBefore;
                done.clear(last.call.number);
                last.call.ofReturn.orElseThrow().unlift();
                last.call.unlift();
                current = last.call.after;
            }
        }
        return true;
    }

    /// Returns the operations without unknown reads, and without unknown writes
    /// whose value was never found.
    private static List<Operation> relevant(List<Operation> all) {
        TreeSet<Long> found = new TreeSet<>();
        all.stream().filter(Operation::isKnown).forEach(o -> found.add(o.found));
        return all.stream()
                .filter(o -> o.isKnown() || o.isWrite() && found.contains(o.written)).toList();
    }

    private static Node eventList(List<Operation> operations) {
        List<Event> events = new ArrayList<>();
        for (Operation o : operations) {
            Node call = new Node(o, events.size() / 2);
            Node end = new Node(o, call.number);
            call.ofReturn = Optional.of(end);
            events.add(new Event(o.invokedUs, false, call));
            events.add(new Event(o.returnedUs, true, end));
        }
        events.sort(Comparator.comparingLong(Event::us).thenComparing(Event::isReturn));
        Node head = new Node(new Operation(0, 0, 0, 0), -1);
        Node last = head;
        for (Event event : events) {
            event.node.putAfter(last);
            last = event.node;
        }
        return head;
    }
}

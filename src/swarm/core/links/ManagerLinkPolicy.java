package swarm.core.links;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Decides which managers an agent dials, and which link it uses. The agent's session decides when.
/// A dial has a number, and tries one address after the other until a link is open. If several
/// dials succeed, the one requested last wins. Standby links to the other managers stay idle until
/// a dial takes them. When a leader is lost, all its agents can therefore change to the next one
/// without a handshake.
public final class ManagerLinkPolicy {
    /// Maximum of concurrent dials. Only a dial to a named leader cancels the oldest one, which may
    /// hang in a frozen manager's handshake. Under load managers are slow, and every cancelled
    /// handshake is wasted work for them.
    private static final int DIALS_MAX = 4;

    /// The number of a dial to start, and of an older one to cancel.
    public record Start(long number, Optional<Long> cancelled) { }

    private static final class Dial {
        private final Optional<String> to;
        /// The number of attempts so far, and their limit; 0 until the dial turns to the list.
        private int attempts;
        private int attemptsMax;

        Dial(Optional<String> to) {
            this.to = to;
        }
    }

    private record Active(long number, String addr) { }

    /// The dials in progress by number.
    private final TreeMap<Long, Dial> dials = new TreeMap<>();
    /// The number of the last dial started; 0 before the first.
    private long lastNumber;
    /// The address that any dial tried last, so that the next attempt goes to another one.
    private String lastAddr = "";
    /// The number of attempts that have timed out since a link was last opened.
    private int timeouts;
    /// The link in use.
    private Optional<Active> active = Optional.empty();

    /// Starts a dial. Returns empty if one to `to` is in progress, or without `to` too many.
    public Optional<Start> redial(Optional<String> to) {
        boolean underWay = to.isPresent()
                ? dials.values().stream().anyMatch(dial -> dial.to.equals(to))
                : dials.size() >= DIALS_MAX;
        if (underWay) {
            return Optional.empty();
        }
        dials.put(++lastNumber, new Dial(to));
        return Optional.of(new Start(lastNumber, dials.size() > DIALS_MAX
                ? Optional.of(dials.pollFirstEntry().getKey()) : Optional.empty()));
    }

    /// Returns the address that a dial tries next; empty if it is cancelled or has no attempt left.
    /// The named address is first, and the only one while a link is in use. Then each manager
    /// counts for one attempt. One with a standby link is preferred; the others take turns.
    public Optional<String> next(long number, List<String> managers, Predicate<String> hasStandby) {
        Optional<String> addr = Optional.ofNullable(dials.get(number))
                .flatMap(dial -> next(dial, managers, hasStandby));
        lastAddr = addr.orElse(lastAddr);
        return addr;
    }

    private Optional<String> next(Dial dial, List<String> managers, Predicate<String> hasStandby) {
        int named = dial.to.isPresent() ? 1 : 0;
        int attempt = dial.attempts++;
        if (attempt < named) {
            return dial.to;
        }
        if (attempt == named) {
            dial.attemptsMax = named + (named > 0 && active.isPresent() ? 0 : managers.size());
        }
        if (attempt >= dial.attemptsMax || managers.isEmpty()) {
            return Optional.empty();
        }
        return managers.stream().filter(hasStandby).findFirst().or(() ->
                Optional.of(managers.get((managers.indexOf(lastAddr) + 1) % managers.size())));
    }

    public void onOpened() {
        timeouts = 0;
    }

    public void onTimeout() {
        timeouts++;
    }

    public int timeouts() {
        return timeouts;
    }

    /// Ends a dial. Returns false if it has ended or was cancelled before; its link is then closed.
    public boolean endDial(long number) {
        return dials.keySet().remove(number);
    }

    /// Returns whether the link of a dial replaces the one in use. Otherwise it is closed.
    public boolean activate(long number, String addr) {
        if (active.filter(link -> link.number > number).isPresent()) {
            return false;
        }
        active = Optional.of(new Active(number, addr));
        return true;
    }

    /// Handles the end of the link in use.
    public void onLinkDown() {
        active = Optional.empty();
    }

    /// Returns the managers to open standby links to: those that the agent does not use now. The
    /// node's own manager has the empty address, and needs no link.
    public List<String> standbyAddresses(List<String> managers) {
        String used = active.map(Active::addr).orElse("");
        return managers.stream().filter(addr -> !addr.isEmpty() && !addr.equals(used)).toList();
    }
}

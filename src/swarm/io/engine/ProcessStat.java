package swarm.io.engine;

import java.util.List;

/// The kernel's data about a process: the letter of its state and its start time, which
/// distinguishes it from a later process with the same id. (proc(5), /proc/PID/stat)
public record ProcessStat(char state, String startTime) {
    /// There is no such process.
    public static final ProcessStat NONE = new ProcessStat('X', "");

    private static final int STATE = 0;
    private static final int START_TIME = 19;

    /// Parses the line. The program's name, in brackets, may contain anything, so the fields are
    /// counted from the state, which follows it.
    public static ProcessStat parse(String line) {
        List<String> fields = List.of(line.substring(line.lastIndexOf(')') + 1).strip()
                .split(" ", -1));
        return fields.size() <= START_TIME || fields.get(STATE).isEmpty() ? NONE
                : new ProcessStat(fields.get(STATE).charAt(0), fields.get(START_TIME));
    }

    /// Returns whether the process exists, even if it is stopped. A zombie does not count.
    public boolean alive() {
        return state != 'X' && state != 'Z';
    }

    /// Returns whether the process is stopped by a signal.
    public boolean frozen() {
        return state == 'T';
    }
}

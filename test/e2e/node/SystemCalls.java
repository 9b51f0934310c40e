package e2e.node;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads the system calls of a daemon, as `strace -f -y` recorded them, and checks their order:
///
/// 1. Between a writing request and its response the log is written and then synced, and the sync
///    has ended before the response begins.
/// 2. A file that is renamed was synced after its last write.
/// 3. The directory of a renamed file, and the parent of a new directory, are synced before their
///    thread renames another file or responds.
///
/// Calls of several threads overlap, so a call counts only when it has ended. Files of the process
/// engine are not checked, because they are useless after a power failure.
final class SystemCalls {
    /// The command and options of strace whose output this class can read.
    static final List<String> STRACE = List.of("strace", "-D", "-f", "--seccomp-bpf", "-y", "-s",
            "64", "-e", "trace=read,write,writev,pwrite64,pwritev,fdatasync,fsync,rename,renameat,"
            + "renameat2,mkdir,mkdirat,sendto,recvfrom", "-o");

    private static final Pattern LINE = Pattern.compile("(\\d+) +(.*)");
    private static final Pattern CALL = Pattern.compile("(\\w+)\\((.*)");
    private static final Pattern RESUMED = Pattern.compile("<\\.\\.\\. (\\w+) resumed>(.*)");
    private static final Pattern FILE = Pattern.compile("\\d+<([^>]*)>.*");
    private static final Pattern RENAME = Pattern.compile(".*\"([^\"]+)\".*\"([^\"]+)\".*");
    private static final Pattern MADE = Pattern.compile("[^\"]*\"([^\"]+)\".* = 0");
    private static final Pattern WRITING = Pattern.compile(".*\"(POST|DELETE) .*");
    private static final String UNFINISHED = "<unfinished ...>";

    /// One call. `began` and `ended` are line numbers of the trace.
    record Call(long thread, String name, String arguments, int began, int ended) {
        /// The file or socket of the first argument; "" for none.
        String file() {
            Matcher file = FILE.matcher(arguments);
            return file.matches() ? file.group(1) : "";
        }

        boolean writesFile() {
            return name.contains("write") && !file().startsWith("socket:");
        }

        boolean syncs(String path) {
            return (name.equals("fsync") || name.equals("fdatasync")) && file().equals(path);
        }

        boolean renames() {
            return name.startsWith("rename");
        }

        boolean asksToWrite() {
            return (name.equals("read") || name.equals("recvfrom"))
                    && file().startsWith("socket:") && WRITING.matcher(arguments).matches();
        }

        boolean answers() {
            return file().startsWith("socket:") && arguments.contains("\"HTTP/1.1 2");
        }
    }

    private final List<Call> calls;
    private final String state;
    private final List<String> violations = new ArrayList<>();
    /// The number of checked responses to writing requests.
    private int answers;
    /// The number of checked renames.
    private int renames;

    private SystemCalls(List<Call> calls, Path state) {
        this.calls = calls;
        this.state = state.toString();
    }

    /// Checks the trace of a daemon whose clients send one request at a time.
    static SystemCalls check(List<String> trace, Path state) {
        SystemCalls checked = new SystemCalls(parse(trace), state);
        checked.checkAnswers();
        checked.checkRenames();
        checked.checkCreatedFiles();
        return checked;
    }

    List<String> violations() {
        return violations;
    }

    int answers() {
        return answers;
    }

    int renames() {
        return renames;
    }

    private static List<Call> parse(List<String> trace) {
        List<Call> calls = new ArrayList<>();
        TreeMap<Long, Call> open = new TreeMap<>();
        for (int at = 0; at < trace.size(); at++) {
            Matcher line = LINE.matcher(trace.get(at));
            if (!line.matches()) {
                continue;
            }
            long thread = Long.parseLong(line.group(1));
            Matcher resumed = RESUMED.matcher(line.group(2));
            Matcher call = CALL.matcher(line.group(2));
            if (resumed.matches() && open.containsKey(thread)) {
                Call begun = open.remove(thread);
                calls.add(new Call(thread, begun.name(), begun.arguments() + resumed.group(2),
                        begun.began(), at));
            } else if (call.matches()) {
                String arguments = call.group(2);
                Call begun = new Call(thread, call.group(1), arguments.replace(UNFINISHED, ""),
                        at, at);
                if (arguments.endsWith(UNFINISHED)) {
                    open.put(thread, begun);
                } else {
                    calls.add(begun);
                }
            }
        }
        calls.sort((a, b) -> Integer.compare(a.began(), b.began()));
        return calls;
    }

    private void checkAnswers() {
        for (Call request : calls) {
            if (request.asksToWrite()) {
                calls.stream().filter(call -> call.answers() && call.began() > request.ended()
                                && call.file().equals(request.file())).findFirst()
                        .ifPresent(answer -> checkAnswer(request, answer));
            }
        }
    }

    private void checkAnswer(Call request, Call answer) {
        answers++;
        Call written = calls.stream().filter(call -> call.writesFile() && ofLog(call.file())
                        && call.began() > request.ended() && call.ended() < answer.began())
                .findFirst().orElse(request);
        boolean synced = calls.stream().anyMatch(call -> call.syncs(written.file())
                && call.began() > written.ended() && call.ended() < answer.began());
        if (written == request || !synced) {
            violations.add((written == request ? "answered before the log was written: "
                    : "answered before the log was synced: ") + request.arguments());
        }
    }

    private boolean ofLog(String file) {
        return file.startsWith(state + "/raft/log-") && !file.endsWith(".tmp");
    }

    private void checkRenames() {
        for (Call rename : calls) {
            Matcher names = RENAME.matcher(rename.arguments());
            if (rename.renames() && names.matches() && ours(names.group(2))) {
                renames++;
                checkSource(rename, names.group(1));
                checkDirectory(rename, "renamed", names.group(2));
            }
        }
    }

    private void checkCreatedFiles() {
        for (Call call : calls) {
            Matcher made = MADE.matcher(call.arguments());
            if (call.name().startsWith("mkdir") && made.matches() && ours(made.group(1))) {
                checkDirectory(call, "made", made.group(1));
            }
        }
    }

    private boolean ours(String path) {
        return (path + "/").startsWith(state + "/") && !path.startsWith(state + "/tasks");
    }

    private void checkSource(Call rename, String from) {
        boolean synced = calls.stream().filter(call -> call.writesFile()
                        && call.file().equals(from) && call.began() < rename.began())
                .reduce((_, last) -> last)
                .map(last -> calls.stream().anyMatch(call -> call.syncs(from)
                        && call.began() > last.ended() && call.ended() < rename.began()))
                .orElse(true);
        if (!synced) {
            violations.add("renamed before it was synced: " + from);
        }
    }

    private void checkDirectory(Call named, String how, String to) {
        String directory = Path.of(to).getParent().toString();
        for (Call call : calls) {
            boolean next = call.thread() == named.thread() && call.began() > named.ended();
            if (next && call.syncs(directory)) {
                return;
            }
            if (next && (call.renames() || call.answers())) {
                break;
            }
        }
        violations.add(how + ", and its directory not synced: " + to);
    }
}

package swarm.cli;

import static swarm.cli.command.Flag.flag;
import static swarm.cli.command.ValueType.STRING;
import static swarm.cli.command.ValueType.SWITCH;
import static swarm.cli.command.ValueType.UINT;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import swarm.cli.command.Args;
import swarm.cli.command.Command;
import swarm.cli.command.CommandContext;
import swarm.cli.command.CommandException;
import swarm.cli.command.Flag;
import swarm.cli.command.ListFormatter;
import swarm.cli.command.Text;
import swarm.core.replies.RaftReport;
import swarm.http.Headers;
import swarm.json.Json;

/// `swarm raft`: the state and the log of the manager that answers, with or without a leader.
final class RaftCommands {
    private static final List<Flag> LOG_FLAGS = List.of(
            flag('f', "follow", SWITCH, "Go on showing new entries"),
            flag("no-trunc", SWITCH, "Show all changes of a large entry"),
            flag('n', "tail", UINT, "Show only the last entries"));
    private static final List<Flag> STATUS_FLAGS = List.of(
            flag("format", STRING, "Format with a Go template, or \"json\""));
    static final List<Command> COMMANDS = List.of(
            new Command("log", "", "Show the entries of this manager's log", RaftCommands::log,
                    LOG_FLAGS),
            new Command("status", "", "Show this manager's term, role, vote and indexes",
                    RaftCommands::status, STATUS_FLAGS));
    /// The changes of one entry that are shown; an entry may have hundreds.
    private static final int CHANGES_MAX = 3;
    private static final String FOLLOWERS =
            "Node=FOLLOWER,MatchIndex=MATCH,NextIndex=NEXT,Mode=MODE,SilentMs=LAST HEARD";

    private RaftCommands() {
    }

    private static void status(CommandContext context) throws CommandException {
        Json.Obj raft = context.get("/swarm/raft");
        context.print(context.args.has("format")
                ? ListFormatter.of(context.args.text("format"), "Node=NODE", List.of(raft))
                : status(CommandContext.read(RaftReport.class, raft)));
    }

    private static String status(RaftReport raft) throws CommandException {
        List<Json.Obj> followers = raft.followers().stream()
                .sorted(Comparator.comparing(RaftReport.Follower::node, ListFormatter::compare))
                .map(RaftCommands::row).toList();
        return field("Node", raft.node()) + field("Role", raft.role())
                + field("Term", "" + raft.term()) + field("Voted for", raft.votedFor())
                + field("Leader", raft.leader())
                + field("Voters", String.join(", ", raft.voters()))
                + field("Learners", String.join(", ", raft.learners()))
                + field("First index", "" + raft.firstIndex())
                + field("Last index", "" + raft.lastIndex())
                + field("Committed", "" + raft.commitIndex())
                + (followers.isEmpty() ? "" : "\n" + ListFormatter.of("", FOLLOWERS, followers));
    }

    private static Json.Obj row(RaftReport.Follower follower) {
        return Json.obj().with("Node", follower.node()).with("Mode", follower.mode())
                .with("MatchIndex", "" + follower.matchIndex())
                .with("NextIndex", "" + follower.nextIndex())
                .with("SilentMs", follower.silentMs() + " ms ago");
    }

    private static String field(String name, String value) {
        return padded(name + ":", 13) + (value.isEmpty() ? "none" : Text.line(value)) + "\n";
    }

    private static void log(CommandContext context) throws CommandException {
        Args args = context.args;
        String path = "/swarm/raft/log?follow=" + args.isSet("follow")
                + (args.has("tail") ? "&tail=" + args.last("tail").asNum() : "");
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(
                context.ask("GET", path, Json.NULL, Headers.NONE).body(),
                StandardCharsets.UTF_8))) {
            context.print(row("INDEX", "TERM", "TIME", "CHANGES"));
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                context.print(entry(Json.parseOrNull(line.getBytes(StandardCharsets.UTF_8)).asObj(),
                        args.isSet("no-trunc") ? Integer.MAX_VALUE : CHANGES_MAX));
            }
        } catch (IOException broken) {
            throw CommandException.of("connection to the daemon lost: " + broken.getMessage());
        }
    }

    private static String entry(Json.Obj line, int changesMax) throws CommandException {
        if (!line.str("message").isEmpty()) {
            throw CommandException.of("cannot read the log further: " + line.str("message"));
        }
        RaftReport.LogEntry entry = CommandContext.read(RaftReport.LogEntry.class, line);
        List<String> changes = entry.changes();
        int shown = Math.min(changesMax, changes.size());
        String time = entry.time().replaceFirst("(\\.\\d{3})\\d+", "$1");
        String text = changes.isEmpty() ? "nothing" : String.join("; ", changes.subList(0, shown));
        if (shown < changes.size()) {
            text += "; and " + (changes.size() - shown) + " more";
        }
        if (!entry.committed()) {
            text = "uncommitted: " + text;
        }
        return row("" + entry.index(), "" + entry.term(), time.isEmpty() ? "-" : time, text);
    }

    /// The columns have fixed widths, because later entries are not known yet.
    private static String row(String index, String term, String time, String changes) {
        return padded(index, 8) + padded(term, 6) + padded(time, 26) + Text.line(changes) + "\n";
    }

    private static String padded(String cell, int width) {
        return cell + " ".repeat(Math.max(1, width - cell.length()));
    }
}

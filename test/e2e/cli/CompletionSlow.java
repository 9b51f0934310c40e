package e2e.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.Lab;
import e2e.TestEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import run.TestPaths;

/// What a shell that has read `swarm completion` offers for a line.
class CompletionSlow {
    /// Types each line after `swarm` into a terminal, with a tab, and prints what is run.
    private static final String ZSH = """
            zmodload zsh/zpty
            zpty terminal zsh -f -i
            zpty -w terminal "fpath=($0 \\$fpath); autoload -Uz compinit; compinit -u -d $0/dump"
            zpty -w terminal 'swarm() { print -r -- "typed:$*" }'
            for line; do
                zpty -w -n terminal "swarm $line"$'\t\n'
                zpty -r terminal typed "*typed:[^$]*"$'\n'
                print -r -- "${${typed##*typed:}%%$'\r'*}"
            done
            zpty -d terminal
            """;

    @Test
    void bashCompletesCommandsAndFlags() throws IOException {
        assertEquals("service", bash("swarm", "ser"));
        assertEquals("update", bash("swarm", "service", "up"));
        assertEquals("update", bash("swarm", "--host", "unix:///x", "service", "up"));
        assertEquals("--replicas --replicas-max-per-node",
                bash("swarm", "service", "update", "--repl"));
        assertEquals("--follow", bash("swarm", "raft", "log", "--f"));
        assertEquals("join join-token", bash("swarm", "jo"));
        assertEquals("--rotate", bash("swarm", "join-token", "manager", "--ro"));
        assertTrue(bash("swarm", "").contains("service"));
        assertEquals("", bash("swarm", "service", "nonsense"));
    }

    @Test
    void zshCompletesCommandsAndFlags(@TempDir Path dir) throws IOException {
        TestEngine.need(CommandResult.run("sh", "-c", "command -v zsh").status() == 0,
                "this needs zsh");
        Files.writeString(dir.resolve("_swarm"), CommandResult.run(Lab.java(), "-jar",
                TestPaths.jar(), "completion", "zsh").ok().out());
        assertEquals(List.of("service", "service update", "--host unix:///x service update",
                "join-token manager --rotate"), CommandResult.run("zsh", "-c", ZSH,
                dir.toString(), "ser", "service up", "--host unix:///x service up",
                "join-token manager --ro").ok().lines());
    }

    /// Returns the completions of the last word, each once.
    private static String bash(String... line) throws IOException {
        Map<String, String> environment = Map.of("LINE", String.join("\n", line));
        return CommandResult.run(environment, List.of("bash", "-euc", """
                script=$("$0" -jar "$1" completion bash)
                source /dev/stdin <<< "$script"
                mapfile -t COMP_WORDS <<< "$LINE"
                COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
                "$(complete -p swarm | sed 's/.*-F \\([^ ]*\\).*/\\1/')"
                echo "${COMPREPLY[*]}"
                """, Lab.java(), TestPaths.jar())).ok().text();
    }
}

package swarm.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Writes the completion script for a shell.
///
/// The script has a table, made from the tables of commands and flags: for each command path, such
/// as `swarm service update`, the words that may follow. It finds the path by reading the line up
/// to the cursor and ignoring every word that is no command there.
///
/// Source: bash(1), Programmable Completion; zshcompsys(1).
final class Completion {
    private static final String BASH = """
        # bash completion for swarm, written by `swarm completion bash`
        declare -gA _swarm_words=(
        @words)
        _swarm() {
            local path=swarm word
            for word in "${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
                [[ -z ${_swarm_words["$path $word"]+x} ]] || path+=" $word"
            done
            mapfile -t COMPREPLY < <(
                compgen -W "${_swarm_words["$path"]}" -- "${COMP_WORDS[COMP_CWORD]}")
        }
        complete -o default -F _swarm swarm
        """;
    private static final String ZSH = """
        #compdef swarm
        # zsh completion for swarm, written by `swarm completion zsh`
        local -A next=(
        @words)
        local at=swarm word
        for word in ${words[2,CURRENT-1]}; do
            (( ! ${+next[$at $word]} )) || at+=" $word"
        done
        compadd -- ${=next[$at]} || _files
        """;

    private Completion() {
    }

    static String script(String shell) throws CommandException {
        boolean zsh = shell.equals("zsh");
        if (!zsh && !shell.equals("bash")) {
            throw CommandException.of("no completion for " + shell + "; use bash or zsh");
        }
        StringBuilder table = new StringBuilder();
        for (Map.Entry<String, String> line : words().entrySet()) {
            table.append("    ['").append(line.getKey()).append("']='").append(line.getValue())
                    .append("'\n");
        }
        return (zsh ? ZSH : BASH).replace("@words", table);
    }

    /// Returns the words that may follow each command path.
    private static TreeMap<String, String> words() {
        TreeMap<String, String> words = new TreeMap<>();
        add(words, "swarm", SwarmCommands.COMMANDS);
        Cli.COMMANDS.forEach(row -> add(words, "swarm " + row.name(), Cli.commands(row.name())));
        words.put("swarm",
                join(Cli.topLevel(), Flag.concat(Cli.PROGRAM.flags(), GlobalFlags.TABLE)));
        return words;
    }

    private static void add(TreeMap<String, String> words, String path, List<Command> group) {
        if (!group.isEmpty()) {
            words.put(path, join(group, List.of()));
        }
        group.forEach(row -> words.put(path + " " + row.name(), join(List.of(), row.flags())));
    }

    private static String join(List<Command> commands, List<Flag> flags) {
        ArrayList<String> words = new ArrayList<>(commands.stream().map(Command::name).toList());
        words.addAll(Flag.names(flags));
        words.add("--help");
        return String.join(" ", words);
    }
}

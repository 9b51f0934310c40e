package swarm.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.stream.Stream;
import swarm.cli.command.Api;
import swarm.cli.command.Args;
import swarm.cli.command.CommandContext;
import swarm.cli.command.CommandException;
import swarm.cli.command.GlobalFlags;
import swarm.cli.export.Import;
import swarm.json.Json;

/// Runs an export and its import without the sealed file, whose key takes a second to derive.
final class Mover {
    final ScriptedEnvironment world = new ScriptedEnvironment("world.json");

    /// Exports a swarm, and returns the warnings.
    String export(Api swarm) {
        world.input = "word";
        world.daemon = Optional.of(swarm);
        world.err.setLength(0);
        assertEquals(0, world.run("export", "f"), err());
        return err();
    }

    /// Imports the last export, and returns the exit status.
    int into(Api swarm, String... flags) {
        world.err.setLength(0);
        world.daemon = Optional.of(swarm);
        try {
            Args args = new Args(Cli.find(SwarmCommands.COMMANDS, "swarm", "import"),
                    new GlobalFlags(), world);
            args.parse(Stream.concat(Stream.of(flags), Stream.of("f")).toList());
            Import.run(new CommandContext(args, world).newest(swarm),
                    parse(world.files.get("f").substring("word: ".length())).asObj());
            return 0;
        } catch (CommandException failed) {
            world.printError(failed.getMessage());
            return failed.exit;
        }
    }

    String err() {
        return world.err.toString();
    }

    static Json parse(String json) {
        return Json.parseOrNull(json.getBytes(StandardCharsets.UTF_8));
    }
}

package swarm.cli.export;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import swarm.cli.command.CommandContext;
import swarm.cli.command.CommandException;
import swarm.cli.command.Environment;
import swarm.core.api.ApiResponse;
import swarm.core.api.DryRun;
import swarm.core.store.Snapshot;
import swarm.core.store.View;
import swarm.http.Headers;
import swarm.json.Json;
import swarm.json.JsonException;

/// A copy of a swarm's state in the client. It has what the API does not show, and writes can be
/// tried on it.
///
/// An edge: a trial draws ids.
final class SwarmCopy {
    private SwarmCopy() {
    }

    /// Returns the state; empty for Docker's swarm, which has no backups.
    static Optional<View> read(CommandContext context) throws CommandException {
        try {
            return Optional.of(Snapshot.read(List.of(
                    context.ask("GET", "/swarm/backup", Json.NULL, Headers.NONE).bytes())));
        } catch (CommandException refused) {
            if (refused.answered != 404) {
                throw refused;
            }
            return Optional.empty();
        } catch (JsonException unreadable) {
            throw CommandException.of("cannot read the swarm's state: " + unreadable.getMessage());
        }
    }

    /// Returns a context whose requests are answered by the copy.
    static CommandContext trial(CommandContext context, View state) {
        DryRun copy = new DryRun(state, new SplittableRandom());
        return context.newest((method, target, body, _) -> answer(
                copy.answer(method, target, body.text().getBytes(StandardCharsets.UTF_8))));
    }

    /// Returns a context that reads from Docker's swarm, and in which all writes seem to succeed.
    static CommandContext trial(CommandContext context) {
        return context.newest((method, target, body, headers) -> method.equals("GET")
                ? context.environment.ask(method, target, body, headers)
                : answer(ApiResponse.empty(200)));
    }

    private static Environment.Answer answer(ApiResponse response) {
        return new Environment.Answer(response.status(),
                new ByteArrayInputStream(response.body()), "");
    }
}

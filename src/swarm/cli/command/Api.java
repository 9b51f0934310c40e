package swarm.cli.command;

import swarm.http.Headers;
import swarm.json.Json;

/// The receiver of a command's requests: the daemon, or a stand-in for a trial.
public interface Api {
    /// Sends a request. Throws a `CommandException` if no daemon responds. If `body` is JSON's
    /// `null`, no body is sent.
    Environment.Answer ask(String method, String target, Json body, Headers headers)
            throws CommandException;
}

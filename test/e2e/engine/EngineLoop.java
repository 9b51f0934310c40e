package e2e.engine;

import java.io.IOException;
import java.nio.file.Path;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.io.engine.process.ProcessEngine;

/// A process that creates, starts and removes tasks of the process engine in an endless loop, to be
/// killed at any moment. The first argument is the engine's directory. It prints the tasks that it
/// has started to standard output.
final class EngineLoop {
    private EngineLoop() { }

    public static void main(String[] args) throws IOException {
        ProcessEngine engine = ProcessEngine.open(Path.of(args[0]), System.getenv());
        for (int i = 0; ; i++) {
            EngineCall create = new EngineCall.Create(Specs.request("task" + i + "."
                    + ProcessHandle.current().pid(), "sh", "-c",
                    ": " + args[0] + "; while :; do sleep 1; done"));
            if (!(engine.perform(create) instanceof EngineAnswer.Created made)) {
                throw new IOException("no task is made");
            }
            if (engine.perform(new EngineCall.Start(made.containerId()))
                    instanceof EngineAnswer.Done) {
                System.out.println(made.containerId());
            }
            if (i % 3 == 2) {
                engine.perform(new EngineCall.Remove(made.containerId()));
            }
        }
    }
}

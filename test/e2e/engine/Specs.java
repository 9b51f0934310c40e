package e2e.engine;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import sim.TestObjects;
import swarm.core.engine.EngineCall;
import swarm.core.model.ContainerSpec;
import swarm.core.model.HostSettings;
import swarm.core.model.PortConfig;

/// Minimal container specs for engine tests: a program, and little else.
public final class Specs {
    public static final String LABEL = "test.owner";

    private Specs() { }

    static ContainerSpec spec(List<String> env, String dir, String... args) {
        return new TestObjects.Container("busybox:lab", args).dir(dir).build().withEnv(env);
    }

    static ContainerSpec stoppedBy(String signal, String... args) {
        return new TestObjects.Container("busybox:lab", args).stopSignal(signal).build();
    }

    static EngineCall.ContainerRequest request(String name, ContainerSpec spec) {
        SortedMap<String, String> labels = new TreeMap<>();
        labels.put(LABEL, "us");
        return new EngineCall.ContainerRequest(name, spec, labels, Optional.empty(),
                Optional.empty(), List.of(), "", "default", List.of(),
                List.of(), HostSettings.NONE);
    }

    static EngineCall.ContainerRequest request(String name, String... args) {
        return request(name, spec(List.of(), "", args));
    }

    /// The frames in readable form: each stream number and its text.
    static String shown(byte[] frames) {
        StringBuilder shown = new StringBuilder();
        for (int at = 0; at < frames.length; ) {
            int length = (frames[at + 6] & 0xff) << 8 | frames[at + 7] & 0xff;
            shown.append(frames[at]).append(new String(frames, at + 8, length,
                    StandardCharsets.UTF_8));
            at += 8 + length;
        }
        return shown.toString();
    }

    /// Returns a request with these ports and the settings of a service with these labels.
    static EngineCall.ContainerRequest labelled(EngineCall.ContainerRequest plain,
            List<PortConfig> ports, Map<String, String> labels) {
        return new EngineCall.ContainerRequest(plain.name(), plain.spec(), plain.labels(),
                Optional.empty(), Optional.empty(), ports, "127.0.0.7", "default", List.of(),
                List.of(), HostSettings.of(new TreeMap<>(labels)));
    }
}

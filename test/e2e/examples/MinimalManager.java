package e2e.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import sim.SimDisk;
import swarm.core.raft.Configuration;
import swarm.core.raft.Entry;
import swarm.core.raft.HardState;
import swarm.core.raft.MemberId;
import swarm.core.raft.Message;
import swarm.core.raft.Raft;
import swarm.core.raft.RaftConfig;
import swarm.core.raft.RaftInput;
import swarm.core.raft.RecoveredState;
import swarm.core.raft.SnapshotMeta;
import swarm.io.disk.Seal;
import swarm.io.disk.Wal;
import swarm.json.JsonException;
import swarm.json.RecordCodec;
import swarm.runtime.Time;

/// A manager of `examples/Minimal.java` in the test's JVM, with a simulated disk and without a port
/// or a clock. It is one of two voters, in term 1 with one entry. The test plays the other voter.
///
/// The example is in the unnamed package, which only reflection can reach.
final class MinimalManager {
    private static final MemberId SELF = new MemberId(1);
    private static final MemberId OTHER = new MemberId(2);
    private static final int SEGMENT_BYTES = 64 << 10;

    private final SimDisk disk = new SimDisk(1);
    private final List<String> effects = new ArrayList<>();
    private final Object node;

    MinimalManager(Class<?> minimal) throws IOException, ReflectiveOperationException {
        Constructor<?> constructor = minimal.getDeclaredConstructor();
        constructor.setAccessible(true);
        node = constructor.newInstance();
        byte[] voters = new Configuration(List.of(SELF, OTHER), List.of()).encode();
        RecoveredState state = new RecoveredState(new HardState(1, Optional.empty()),
                SnapshotMeta.NONE, List.of(new Entry(1, 1, Entry.Kind.CONFIGURATION, voters)));
        SecureRandom random = new SecureRandom();
        Wal wal = Wal.create(disk, new Seal(new byte[Seal.KEY_BYTES], random), SEGMENT_BYTES);
        wal.saveHardState(state.hardState());
        wal.append(state.entries());
        wal.sync();
        disk.slowSync(1);
        assign("wal", wal);
        assign("raft", new Raft(RaftConfig.STANDARD, SELF, state, random, Time.now()));
        assign("threads", new ThreadPoolExecutor(0, 1, 0, TimeUnit.SECONDS,
                new SynchronousQueue<>()) {
            @Override public void execute(Runnable send) {
                noteSync();
                effects.add("send");
            }
        });
    }

    /// Delivers a message of the other voter. Returns the effects in order: `sync` and `send`.
    List<String> receive(Message message) throws ReflectiveOperationException {
        synchronized (node) {
            effects.clear();
            method("step").invoke(node, new RaftInput.Received(OTHER, message));
            noteSync();
            return List.copyOf(effects);
        }
    }

    /// Calls `commit` for a new service, and returns the answer as text.
    String commit() throws JsonException, ReflectiveOperationException {
        Object call = record("Call", "{'Id':'1','Token':'','Command':{'ListNodes':{}}}");
        Object service = record("Service", "{'Name':'web','Replicas':1,'Image':'a','Args':[]}");
        synchronized (node) {
            return method("commit").invoke(node, call, service).toString();
        }
    }

    private void noteSync() {
        if (disk.tookMs() > 0) {
            effects.add("sync");
        }
    }

    private Object record(String type, String json) throws JsonException, ClassNotFoundException {
        return RecordCodec.fromBytes(node.getClass().getClassLoader().loadClass("Minimal$" + type),
                json.replace('\'', '"').getBytes(UTF_8));
    }

    private Method method(String name) {
        Method method = Stream.of(node.getClass().getDeclaredMethods())
                .filter(each -> each.getName().equals(name)).findFirst().orElseThrow();
        method.setAccessible(true);
        return method;
    }

    private void assign(String name, Object value) throws ReflectiveOperationException {
        Field field = node.getClass().getDeclaredField(name);
        field.setAccessible(true);
        field.set(node, value);
    }
}

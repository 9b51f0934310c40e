package bench;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/// Measures the processor time of a real manager's steps and rounds. It is a Java agent, which adds
/// calls to `Manager.step` and `Round.run`, so the product needs no code for this. Each long one
/// gets a line in the daemon's log, such as `long step 12.5` with the time in ms.
public final class StepTimer implements ClassFileTransformer {
    private static final long LONG_NS = 1_000_000;
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    /// The processor time of the manager's thread when its current step and round began.
    private static long stepNs;
    private static long roundNs;

    private StepTimer() {
    }

    /// Writes the agent's jar, and returns the option that makes a JVM use it.
    static String option(Path jar) throws IOException {
        Manifest manifest = new Manifest();
        Attributes main = manifest.getMainAttributes();
        main.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        main.putValue("Premain-Class", StepTimer.class.getName());
        main.put(Attributes.Name.CLASS_PATH,
                StepTimer.class.getProtectionDomain().getCodeSource().getLocation().toString());
        try (OutputStream file = Files.newOutputStream(jar)) {
            new JarOutputStream(file, manifest).close();
        }
        return "-javaagent:" + jar;
    }

    public static void premain(String options, Instrumentation jvm) {
        jvm.addTransformer(new StepTimer());
    }

    @Override public byte[] transform(ClassLoader loader, String name, Class<?> redefined,
            ProtectionDomain domain, byte[] bytes) {
        return switch (String.valueOf(name)) {
            case "swarm/core/manager/Manager" -> timed(bytes, "step", "Step");
            case "swarm/node/Round" -> timed(bytes, "run", "Round");
            default -> null;
        };
    }

    private static byte[] timed(byte[] bytes, String method, String kind) {
        ClassDesc self = ClassDesc.of(StepTimer.class.getName());
        return ClassFile.of().transformClass(ClassFile.of().parse(bytes),
                ClassTransform.transformingMethodBodies(
                        found -> found.methodName().equalsString(method), new CodeTransform() {
                    @Override public void atStart(CodeBuilder code) {
                        code.invokestatic(self, "begin" + kind, ConstantDescs.MTD_void);
                    }

                    @Override public void accept(CodeBuilder code, CodeElement element) {
                        if (element instanceof ReturnInstruction) {
                            code.invokestatic(self, "end" + kind, ConstantDescs.MTD_void);
                        }
                        code.with(element);
                    }
                }));
    }

    public static void beginStep() {
        if (onRaftThread()) {
            stepNs = THREADS.getCurrentThreadCpuTime();
        }
    }

    public static void endStep() {
        if (onRaftThread()) {
            report("step", stepNs);
        }
    }

    public static void beginRound() {
        roundNs = THREADS.getCurrentThreadCpuTime();
    }

    public static void endRound() {
        report("round", roundNs);
    }

    /// Another thread steps a manager of its own, as a warm-up.
    private static boolean onRaftThread() {
        return Thread.currentThread().getName().equals("manager");
    }

    private static void report(String kind, long begunNs) {
        long ns = THREADS.getCurrentThreadCpuTime() - begunNs;
        if (ns >= LONG_NS) {
            System.err.println("long " + kind + " " + ns / 1e6);
        }
    }
}

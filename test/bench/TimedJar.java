package bench;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;

/// Adds a [StepTimer] to a jar of the program. A Java agent could do that at the start, but the JVM
/// would then ignore the class caches, and early steps would be longer than on a real host.
final class TimedJar {
    private TimedJar() {
    }

    static void patch(Path jar) throws IOException {
        try (FileSystem files = FileSystems.newFileSystem(jar);
                InputStream timer = StepTimer.class.getResourceAsStream("StepTimer.class")) {
            Files.createDirectory(files.getPath("bench"));
            Files.copy(timer, files.getPath("bench/StepTimer.class"));
            time(files.getPath("swarm/core/manager/Manager.class"), "step", "Step");
            time(files.getPath("swarm/node/Round.class"), "run", "Round");
        }
    }

    private static void time(Path file, String method, String kind) throws IOException {
        ClassDesc self = ClassDesc.of(StepTimer.class.getName());
        Files.write(file, ClassFile.of().transformClass(ClassFile.of().parse(file),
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
                })));
    }
}

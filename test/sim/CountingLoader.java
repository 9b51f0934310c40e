package sim;

import static java.lang.constant.ConstantDescs.CD_int;
import static java.lang.constant.ConstantDescs.INIT_NAME;
import static java.lang.constant.ConstantDescs.MTD_void;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.MethodModel;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.function.Consumer;
import java.util.function.Predicate;
import swarm.core.manager.Manager;

/// Loads the product and the simulator once more, with calls of [Reads] at the beginning of every
/// method of a stored object, and of a manager's step. Everything else is unchanged.
public final class CountingLoader extends ClassLoader {
    private static final ClassLoader PLAIN = CountingLoader.class.getClassLoader();
    private static final ClassDesc READS = ClassDesc.of(Reads.class.getName());
    /// The field that is added to each stored object.
    private static final String LAST_READ = "lastRead";

    private CountingLoader() {
        super(getPlatformClassLoader());
    }

    /// Calls a static method of this loader's copy of a class. The arguments and the result must be
    /// of the JDK's types.
    public static Object call(Class<?> owner, String name, Object... arguments) {
        try {
            for (Method method : new CountingLoader().loadClass(owner.getName())
                    .getDeclaredMethods()) {
                if (method.getName().equals(name)) {
                    method.setAccessible(true);
                    return method.invoke(null, arguments);
                }
            }
            throw new NoSuchMethodException(name);
        } catch (InvocationTargetException thrown) {
            throw new AssertionError(thrown.getCause().getMessage(), thrown.getCause());
        } catch (ReflectiveOperationException bug) {
            throw new IllegalStateException("cannot call " + name + " of " + owner, bug);
        }
    }

    @Override protected Class<?> findClass(String name) throws ClassNotFoundException {
        try (InputStream file = PLAIN.getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (file == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] bytes = counting(name, file.readAllBytes());
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException unreadable) {
            throw new ClassNotFoundException(name, unreadable);
        }
    }

    private static byte[] counting(String name, byte[] plain) {
        int kind = Reads.KINDS.indexOf(name.replace("swarm.core.model.", ""));
        if (name.equals(Manager.class.getName())) {
            return changed(plain, prefix(method -> method.methodName().equalsString("step"),
                    code -> code.invokestatic(READS, "beginStep", MTD_void)));
        }
        return kind < 0 ? plain : stored(plain, ClassDesc.of(name), kind);
    }

    private static byte[] stored(byte[] plain, ClassDesc type, int kind) {
        Predicate<MethodModel> constructor = method -> method.methodName().equalsString(INIT_NAME);
        ClassTransform made = prefix(constructor, code -> code.aload(0)
                .invokestatic(READS, "onMade", MethodTypeDesc.of(CD_int))
                .putfield(type, LAST_READ, CD_int));
        ClassTransform read = prefix(
                constructor.negate().and(method -> !method.flags().has(AccessFlag.STATIC)),
                code -> code.aload(0).dup().getfield(type, LAST_READ, CD_int).loadConstant(kind)
                        .invokestatic(READS, "onRead", MethodTypeDesc.of(CD_int, CD_int, CD_int))
                        .putfield(type, LAST_READ, CD_int));
        ClassTransform field = ClassTransform.endHandler(
                added -> added.withField(LAST_READ, CD_int, ClassFile.ACC_PRIVATE));
        // Chained with `andThen`, the first two would change only the methods that both select.
        return changed(changed(changed(plain, made), read), field);
    }

    private static byte[] changed(byte[] bytes, ClassTransform change) {
        return ClassFile.of().transformClass(ClassFile.of().parse(bytes), change);
    }

    /// Returns the change that puts instructions before the code of some methods.
    private static ClassTransform prefix(Predicate<MethodModel> methods,
            Consumer<CodeBuilder> instructions) {
        return ClassTransform.transformingMethodBodies(methods, new CodeTransform() {
            @Override public void atStart(CodeBuilder code) {
                instructions.accept(code);
            }

            @Override public void accept(CodeBuilder code, CodeElement element) {
                code.with(element);
            }
        });
    }
}

package swarm.runtime;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;

/// Calls functions of the C library, for the few things that the JDK has no class for.
public final class CLibrary {
    /// `long`, `size_t` and `nfds_t`, which have the size of an address on Linux, 32 or 64 bits.
    public static final MemoryLayout LONG = Linker.nativeLinker().canonicalLayouts().get("long");

    /// An `invokeExact` of a [#function].
    public interface Call {
        int make() throws Throwable;
    }

    private CLibrary() { }

    /// Returns a function that takes and returns every integer as an `int`, which holds all values
    /// that are used here.
    @SuppressWarnings("restricted")
    public static MethodHandle function(String name, FunctionDescriptor type,
            Linker.Option... how) {
        Linker linker = Linker.nativeLinker();
        MethodHandle function =
                linker.downcallHandle(linker.defaultLookup().findOrThrow(name), type, how);
        return MethodHandles.explicitCastArguments(function, MethodType.methodType(int.class,
                function.type().parameterList().stream()
                        .<Class<?>>map(its -> its == long.class ? int.class : its).toList()));
    }

    public static int call(Call call) {
        try {
            return call.make();
        } catch (Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException("a call of the C library has the wrong type", e);
        }
    }
}

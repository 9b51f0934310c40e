package swarm.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.Instruction;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The classes that the command line loads for one call must not link anything at run time. Each
/// lambda, text template or switch over patterns would load some hundred more classes, and every
/// command would be noticeably slower. The generated methods of records (toString and the like) are
/// exempt, because they are never called.
final class ClientPathTest {
    private static final List<String> RECORDS_OWN = List.of("toString", "hashCode", "equals");

    @Test
    void clientClassesUseNoDynamicLinking() throws IOException {
        List<String> linked = new ArrayList<>();
        for (Class<?> type
                : List.of(HttpConnection.class, SocketStream.class,
                        Endpoint.class, Headers.class, Headers.Field.class, HttpBody.class,
                        ClientResponse.class, HttpClient.class, HttpException.class,
                        HttpReader.class,
                        HttpWriter.class, Request.class, Response.class, Timeouts.class)) {
            for (MethodModel method : read(type).methods()) {
                if (invokesDynamically(method)) {
                    linked.add(type.getSimpleName() + "." + method.methodName().stringValue());
                }
            }
        }
        assertEquals(List.of(), linked);
    }

    private static ClassModel read(Class<?> type) throws IOException {
        String file = "/" + type.getName().replace('.', '/') + ".class";
        try (InputStream in = type.getResourceAsStream(file)) {
            return ClassFile.of().parse(in.readAllBytes());
        }
    }

    private static boolean invokesDynamically(MethodModel method) {
        return !RECORDS_OWN.contains(method.methodName().stringValue())
                && method.code().isPresent() && method.code().get().elementStream()
                .anyMatch(element -> element instanceof Instruction i
                        && i.opcode() == Opcode.INVOKEDYNAMIC);
    }
}

package swarm.io.engine.docker;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32C;
import swarm.core.model.FileQuery;
import swarm.http.ClientResponse;
import swarm.json.Json;
import swarm.json.JsonView;
import swarm.json.RecordCodec;
import swarm.runtime.BlockingCalls;
import swarm.runtime.IoConsumer;

/// Reads a volume or a path of this node for a move, as [VolumeFrames]. It changes nothing there.
///
/// Invariant: END is sent only if all was read. The target asks whether it has changed meanwhile.
public final class VolumeSender {
    private static final int PART_BYTES = 1_000_000;
    /// The zeros that end a tar file.
    private static final byte[] TRAILER = new byte[2 * TarHeader.BLOCK_BYTES];

    private final EngineFiles files;

    VolumeSender(EngineFiles files) {
        this.files = files;
    }

    /// Sends the files or the answer to a query, or the cause for which it cannot.
    ///
    /// @throws IOException if the sink fails
    public void send(String name, Optional<FileQuery> query, IoConsumer<byte[]> sink)
            throws IOException {
        sink.accept(BlockingCalls.run("send-volume", () -> {
            try {
                return new byte[] {sendAllButLast(name, query, sink)};
            } catch (IOException failed) {
                return VolumeFrames.error(failed.getMessage());
            }
        }));
    }

    /// Returns the kind of the last frame.
    private byte sendAllButLast(String name, Optional<FileQuery> query, IoConsumer<byte[]> sink)
            throws IOException {
        if (query.isPresent()) {
            sink.accept(new byte[] {VolumeFrames.ANSWER});
        }
        Optional<VolumeHolder> held = files.hold(name);
        if (held.isEmpty()) {
            return query.isPresent() ? VolumeFrames.END : VolumeFrames.ABSENT;
        }
        try (VolumeHolder holder = held.get()) {
            if (query.filter(FileQuery::early).isEmpty() && !name.startsWith("/")) {
                requireUnused(name);
            }
            if (query.isEmpty()) {
                byte head = holder.isEmpty() ? VolumeFrames.EMPTY : VolumeFrames.FILES;
                sink.accept(new byte[] {head});
                sendFiles(direct(name), holder, sink);
            } else if (query.get().kind() == FileQuery.Kind.SURVEY) {
                sink.accept(part(RecordCodec.toBytes(survey(name, holder), JsonView.LOG)));
            } else if (query.get().kind() == FileQuery.Kind.CHECKSUMS) {
                sendChecksums(holder, sink);
            } else if (!holder.isEmpty()) {
                sink.accept(part(new byte[] {VolumeFrames.FILES}));
            }
            return VolumeFrames.END;
        }
    }

    /// An engine's archive has some ids as its containers see them, and some as the host does.
    private Optional<Path> direct(String name) throws IOException {
        Optional<Path> direct = files.direct(name);
        if (direct.isEmpty() && !files.idMap().isEmpty()) {
            throw new IOException("its engine remaps user ids, so its daemon must run as root, "
                    + "and have GNU tar");
        }
        return direct;
    }

    private static void sendFiles(Optional<Path> direct, VolumeHolder holder,
            IoConsumer<byte[]> sink) throws IOException {
        if (direct.isPresent()) {
            HostTar.pack(direct.get(), tar -> sendParts(tar, sink));
            return;
        }
        try (ClientResponse tar = holder.read()) {
            sendParts(tar.body(), sink);
        }
    }

    /// An engine that fails within a file ends its response as if that were whole.
    private static void sendParts(InputStream tar, IoConsumer<byte[]> sink) throws IOException {
        byte[] tail = {};
        long total = 0;
        byte[] buffer = new byte[1 + PART_BYTES];
        buffer[0] = VolumeFrames.PART;
        for (int count; (count = tar.readNBytes(buffer, 1, PART_BYTES)) > 0; ) {
            sink.accept(Arrays.copyOf(buffer, 1 + count));
            total += count;
            tail = Arrays.copyOfRange(buffer, 1 + Math.max(0, count - TRAILER.length), 1 + count);
        }
        boolean isWhole = total > 0 && total % TarHeader.BLOCK_BYTES == 0
                && Arrays.equals(tail, new byte[tail.length]);
        if (!isWhole) {
            throw new IOException("its engine cannot read all files; see the engine's log");
        }
    }

    private static void sendChecksums(VolumeHolder holder, IoConsumer<byte[]> sink)
            throws IOException {
        try (ClientResponse tar = holder.read()) {
            TarChecksums checksums = new TarChecksums(tar.body());
            for (byte[] next = checksums.next(); next.length > 0; next = checksums.next()) {
                sink.accept(part(next));
            }
        }
    }

    /// Without direct access, the engine's tar file stands for the files.
    private FileSurvey survey(String name, VolumeHolder holder) throws IOException {
        Optional<Path> direct = direct(name);
        if (direct.isPresent()) {
            return HostTar.survey(direct.get()).at(direct.get(), files.idMap());
        }
        CRC32C stamp = new CRC32C();
        long[] size = {0};
        sendFiles(Optional.empty(), holder, part -> {
            stamp.update(part);
            size[0] += part.length;
        });
        return FileSurvey.of(size[0], size[0], stamp.getValue());
    }

    private static byte[] part(byte[] content) {
        return ByteBuffer.allocate(1 + content.length).put(VolumeFrames.PART).put(content).array();
    }

    private void requireUnused(String volume) throws IOException {
        for (Json.Obj container : VolumeHolder.users(files.api, volume, false)) {
            throw new IOException("container " + String.join(" ", container.texts("Names"))
                    .replace("/", "") + " has the volume there; stop it first");
        }
    }
}

package swarm.io.engine.docker;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.List;
import swarm.http.ClientResponse;
import swarm.http.Request;
import swarm.json.Json;
import swarm.runtime.IoConsumer;
import swarm.runtime.Time;
import swarm.runtime.TimeSlice;

/// Reads a volume of this node for a move, as [VolumeFrames]. It changes nothing in the volume.
///
/// Invariant: END is sent only if the tar file is whole, and no other container had the volume
/// while it was read.
public record VolumeSender(DockerApi api) {
    /// Each node pauses for a millisecond after a frame, so this allows 1 GB/s.
    private static final int PART_BYTES = 1_000_000;
    /// The zeros that end a tar file.
    private static final byte[] TRAILER = new byte[2 * TarHeader.BLOCK_BYTES];

    /// Sends the volume, or the cause for which it cannot.
    ///
    /// @throws IOException if the sink fails
    public void send(String volume, IoConsumer<byte[]> sink) throws IOException {
        byte[] last;
        try {
            last = new byte[] {sendFiles(volume, sink)};
        } catch (IOException failed) {
            last = VolumeFrames.error(failed.getMessage());
        }
        sink.accept(last);
    }

    /// Returns the kind of the last frame.
    private byte sendFiles(String volume, IoConsumer<byte[]> sink) throws IOException {
        if (VolumeHolder.volume(api, volume).isEmpty()) {
            return VolumeFrames.ABSENT;
        }
        String begin = engineTime();
        requireUnused(volume);
        VolumeHolder holder = VolumeHolder.of(api, volume);
        try {
            boolean isEmpty = holder.isEmpty();
            sink.accept(new byte[] {isEmpty ? VolumeFrames.EMPTY : VolumeFrames.FILES});
            try (ClientResponse tar = holder.read()) {
                sendParts(tar, sink);
            }
            requireUnused(volume);
            requireNoMountSince(begin, volume, holder);
            return VolumeFrames.END;
        } finally {
            // The thread is interrupted when the leader leaves, and could not call the engine.
            Thread.interrupted();
            holder.close();
        }
    }

    /// An engine that fails within a file ends its response as if that were whole.
    private static void sendParts(ClientResponse tar, IoConsumer<byte[]> sink) throws IOException {
        byte[] tail = {};
        long total = 0;
        TimeSlice slice = new TimeSlice();
        byte[] buffer = new byte[1 + PART_BYTES];
        buffer[0] = VolumeFrames.PART;
        for (int count; (count = tar.body().readNBytes(buffer, 1, PART_BYTES)) > 0; ) {
            sink.accept(Arrays.copyOf(buffer, 1 + count));
            total += count;
            tail = Arrays.copyOfRange(buffer, 1 + Math.max(0, count - TRAILER.length), 1 + count);
            slice.yieldIfOver();
        }
        boolean isWhole = total > 0 && total % TarHeader.BLOCK_BYTES == 0
                && Arrays.equals(tail, new byte[tail.length]);
        if (!isWhole) {
            throw new IOException("its engine cannot read all files; see the engine's log");
        }
    }

    private void requireUnused(String volume) throws IOException {
        for (Json.Obj container : VolumeHolder.users(api, volume, false)) {
            throw new IOException("container " + String.join(" ", container.texts("Names"))
                    .replace("/", "") + " has the volume there; stop it first");
        }
    }

    /// Finds a container that has come and gone, as long as the engine remembers its event.
    private void requireNoMountSince(String begin, String volume, VolumeHolder holder)
            throws IOException {
        String filters = Json.obj().with("type", Json.arr(List.of("volume")))
                .with("event", Json.arr(List.of("mount"))).text();
        byte[] events = api.call(VolumeHolder.SLOW, "GET", "/events?since=" + begin + "&until="
                + engineTime() + "&filters=" + Request.escaped(filters)).expect(200).body();
        for (String line : new String(events, StandardCharsets.UTF_8).split("\n")) {
            Json.Obj actor =
                    Json.parseOrNull(line.getBytes(StandardCharsets.UTF_8)).asObj().obj("Actor");
            if (actor.str("ID").equals(volume)
                    && !actor.obj("Attributes").str("container").equals(holder.id())) {
                throw new IOException("a container has used the volume during the copy");
            }
        }
    }

    /// Returns the time by the engine's clock, as its events take it.
    private String engineTime() throws IOException {
        try {
            Instant now = OffsetDateTime.parse(api.call(VolumeHolder.SLOW, "GET", "/info")
                    .expect(200).object("SystemTime").str("SystemTime")).toInstant();
            return now.getEpochSecond() + "." + Long.toString(1_000_000_000L + now.getNano())
                    .substring(1);
        } catch (DateTimeParseException unreadable) {
            throw new IOException("the time of its engine cannot be read", unreadable);
        }
    }
}

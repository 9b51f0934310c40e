package swarm.node.images;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import swarm.core.model.ImageReference;
import swarm.core.protocol.AgentMessage;
import swarm.io.engine.docker.DockerImages;
import swarm.io.engine.docker.ImageOrigins;
import swarm.io.transport.StreamSender;
import swarm.io.wire.Link;
import swarm.runtime.EventLog;
import swarm.runtime.TimeSlice;

/// Sends an image of this node's engine to the leader, for other nodes. The first frame is the
/// image's id, and the others are the parts of its archive. `images` is empty on a node whose tasks
/// run without images.
public record ImageSender(Optional<DockerImages> images, StreamSender streams, EventLog log) {
    /// Delivers the image on a separate thread. Runs `refuse` if this node does not have it, or
    /// cannot deliver it, so that the leader does not wait.
    public void send(AgentMessage.SendImage request, Runnable refuse) {
        streams.execute(() -> {
            boolean sent = request.idOnly() && images.isPresent() ? sendId(request)
                    : sendImage(request);
            if (!sent) {
                refuse.run();
            }
        });
    }

    private boolean sendImage(AgentMessage.SendImage request) {
        Optional<String> id = find(request.image());
        return id.isPresent() && streams.deliver(request.addr(), request.stream(),
                link -> write(request.image(), id.get(), link));
    }

    private boolean sendId(AgentMessage.SendImage request) {
        try {
            Optional<ImageOrigins.Own> own = images.orElseThrow().origins().own(request.image());
            if (own.isEmpty()) {
                return false;
            }
            String frame = own.get().id() + " " + own.get().namedAt().toEpochMilli();
            return streams.connect(request.addr(), request.stream(),
                    link -> link.send(frame.getBytes(StandardCharsets.US_ASCII)));
        } catch (IOException e) {
            log.warn("cannot ask the engine for image " + request.image(), e);
            return false;
        }
    }

    private Optional<String> find(String image) {
        try {
            return images.isEmpty() ? Optional.empty() : images.get().offer(image);
        } catch (IOException e) {
            log.warn("cannot ask the engine for image " + image, e);
            return Optional.empty();
        }
    }

    private void write(String image, String id, Link link) throws IOException {
        link.send(id.getBytes(StandardCharsets.US_ASCII));
        TimeSlice slice = new TimeSlice();
        images.orElseThrow().save(ImageReference.hasDigest(image) ? image : id, part -> {
            slice.yieldIfOver();
            link.send(part);
        });
    }
}

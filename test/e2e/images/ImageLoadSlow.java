package e2e.images;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.CommandResult;
import e2e.TestEngine;
import e2e.engine.Specs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import swarm.core.engine.EngineAnswer;
import swarm.core.engine.EngineCall;
import swarm.http.Endpoint;
import swarm.http.HttpClient;
import swarm.io.engine.docker.DockerEngine;
import swarm.io.engine.docker.DockerImages;
import swarm.node.images.ImageReceiver;

/// Images that come from another node, with a real dockerd. The other node is this test: it has
/// saved the image before it was removed from the engine.
class ImageLoadSlow {
    private static final String NAME = "only.here:1";

    @TempDir Path dir;
    private String host;
    private DockerEngine engine;
    private DockerImages images;
    private String id;
    private final List<byte[]> saved = new ArrayList<>();

    @BeforeEach
    void saveAndRemove() throws IOException {
        host = TestEngine.address();
        open();
        // The directory's name makes a layer that the engine does not have from another test.
        id = CommandResult.run("sh", "-euc", "tar -c /etc/passwd " + dir + " | docker -H " + host
                + " import - " + NAME).ok().text();
        images.save(id, saved::add);
        docker("rmi", NAME).ok();
    }

    private void open() throws IOException {
        engine = new DockerEngine(Endpoint.parse(host), Specs.LABEL, dir.resolve("tasks"),
                Path.of("s.sock"));
        images = engine.images();
    }

    @AfterEach
    void remove() throws IOException {
        docker("rmi", "-f", id);
        engine.close();
    }

    private CommandResult docker(String... args) throws IOException {
        List<String> command = new ArrayList<>(List.of("docker", "-H", host));
        command.addAll(List.of(args));
        return CommandResult.run(command.toArray(String[]::new));
    }

    private HttpClient.Parts parts() {
        Iterator<byte[]> parts = saved.iterator();
        return () -> parts.hasNext() ? parts.next() : new byte[0];
    }

    private EngineAnswer ensure(String image) {
        return engine.perform(new EngineCall.EnsureImage(image, "", "", false));
    }

    @Test
    void aMissingImageIsReceivedAndItsSourceIsNamed() throws IOException {
        CountDownLatch told = new CountDownLatch(1);
        images.from((image, source) -> {
            source.accept("node2");
            try {
                told.await();
            } catch (InterruptedException e) {
                throw new IOException(e);
            }
            return Optional.of(images.load(image, id, parts()));
        });
        assertEquals(new EngineAnswer.InProgress("image " + NAME + ": receiving from node2"),
                ensure(NAME));
        told.countDown();
        assertEquals(new EngineAnswer.Done(), ensure(NAME));
        assertEquals(id, images.inspect(NAME).orElseThrow().str("Id"));
    }

    @Test
    void onlyAnUpdateNeedsTheLeaderForACopy() throws IOException {
        images.load(NAME, id, parts());
        images.from(new ImageReceiver(() -> null, List::of, images));
        for (int attempt = 0; attempt < 2; attempt++) {
            assertEquals(EngineAnswer.Cause.UNAVAILABLE,
                    assertInstanceOf(EngineAnswer.Failed.class, ensure(NAME)).cause());
        }
        assertEquals(new EngineAnswer.Done(),
                engine.perform(new EngineCall.EnsureImage(NAME, "", "", true)));
    }

    @Test
    void aVersionThatHadItsImageNeedsNoLeaderAfterARestart() throws IOException {
        images.load(NAME, id, parts());
        EngineCall call = new EngineCall.EnsureImage(NAME, "", "web 1", false);
        assertEquals(new EngineAnswer.Done(), engine.perform(call));
        engine.close();
        open();
        images.from(new ImageReceiver(() -> null, List::of, images));
        assertEquals(new EngineAnswer.Done(), engine.perform(call));
    }

    @Test
    void theImageWithTheRecordedIdIsUsed() throws IOException {
        docker("tag", "busybox:lab", NAME).ok();
        images.from((image, _) -> Optional.of(images.load(image, "", parts())));
        String recorded = NAME + "@" + id;
        assertEquals(new EngineAnswer.Done(), ensure(recorded));
        assertEquals(id, images.inspect(recorded).orElseThrow().str("Id"));
        assertEquals(docker("images", "-q", "busybox:lab").text(),
                docker("images", "-q", NAME).text());
        docker("rmi", NAME).ok();
    }

    @Test
    void aTransferThatBreaksOffLeavesNothingAndMayBeRepeated() throws IOException {
        images.from((image, _) -> Optional.of(images.load(image, id, () -> {
            throw new IOException("the link is lost");
        })));
        EngineAnswer.Failed failed = (EngineAnswer.Failed) ensure(NAME);
        assertEquals(EngineAnswer.Cause.UNAVAILABLE, failed.cause());
        assertEquals(Optional.empty(), images.inspect(id));
    }

    @Test
    void anImageOfAnotherArchitectureIsRefusedAndNotFetchedAgain(@TempDir Path dir)
            throws IOException {
        // Older engines ignore the architecture in `import --platform`.
        CommandResult.run("sh", "-euc", """
                cd "$1"; tar -cf layer.tar /etc/group
                printf '{"architecture":"s390x","os":"linux","config":{},"rootfs":{"type":"layers",
                    "diff_ids":["sha256:%.64s"]}}' "$(sha256sum layer.tar)" > image.json
                printf '[{"Config":"image.json","RepoTags":["%s"],"Layers":["layer.tar"]}]' "$3" \\
                    > manifest.json
                tar -c * | docker -H "$2" load
                """, "sh", dir.toString(), host, NAME).ok();
        id = images.inspect(NAME).orElseThrow().str("Id");
        saved.clear();
        images.save(id, saved::add);
        docker("rmi", NAME).ok();
        images.from((image, _) -> Optional.of(images.load(image, id, parts())));
        EngineAnswer.Failed failed = assertInstanceOf(EngineAnswer.Failed.class, ensure(NAME));
        assertTrue(failed.message().contains("it is for s390x, and this node"), failed.message());
        assertEquals(Optional.empty(), images.inspect(id));
        saved.clear();
        assertEquals(failed, ensure(NAME));
    }

    @Test
    void aLayerWithOtherContentIsRefused() throws IOException {
        String tar = new String(saved.getFirst(), StandardCharsets.ISO_8859_1);
        // A compressed layer has the time of its compression after these four bytes.
        String changed = tar.contains("root:x:") ? tar.replace("root:x:", "evil:x:")
                : tar.replace("\u001f\u008b\b\0\0", "\u001f\u008b\b\0\1");
        saved.set(0, changed.getBytes(StandardCharsets.ISO_8859_1));
        images.from((image, _) -> Optional.of(images.load(image, "", parts())));
        EngineAnswer.Failed failed = (EngineAnswer.Failed) ensure(NAME + "@" + id);
        assertEquals(EngineAnswer.Cause.REFUSED, failed.cause());
        assertEquals(Optional.empty(), images.inspect(NAME + "@" + id));
    }

    @Test
    void anotherImageThanThePromisedOneIsRefused() throws IOException {
        String other = "sha256:" + "0".repeat(64);
        images.from((image, _) -> Optional.of(images.load(image, other, parts())));
        EngineAnswer.Failed failed = (EngineAnswer.Failed) ensure(NAME);
        assertEquals(EngineAnswer.Cause.REFUSED, failed.cause());
        assertEquals("cannot load image " + NAME + " from another node: its content is not that of "
                + other, failed.message());
        assertEquals(Optional.empty(), images.inspect(id), "the engine has loaded nothing");
    }
}

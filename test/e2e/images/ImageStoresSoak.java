package e2e.images;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import e2e.TestRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/// The image that a service runs after deletions, deployments of a stack and pushes.
class ImageStoresSoak extends ImageStoreHosts {
    @Test
    void aTaskWhoseBuildNoNodeHasRunsTheTagWithAWarning() throws IOException {
        String image = "127.0.0.1:1/lost:latest";
        String first = buildx(image, "1");
        create(CONTAINERD, "lost", "--constraint node.id==none " + image);
        sh(CONTAINERD, "docker rmi -f " + first);
        buildx(image, "2");
        service(CONTAINERD, "update -d --constraint-rm node.id==none "
                + "--constraint-add node.hostname==node0 lost");
        Lab.await("the tag runs", () -> versions(CONTAINERD, "lost").equals("2"));
        Lab.await("status warns", () -> NODES.get(CONTAINERD).swarm("status", "--format", "json")
                .out().contains("build was deleted"));
        assertTrue(NODES.get(CONTAINERD).swarm("service", "rollback", "-d", "lost").ok().err()
                .contains("the previous build was deleted"));
        service(CONTAINERD, "rm lost");
    }

    /// A site without a registry often has a build on each host, and Docker changes nothing here.
    @Test
    void aStackDoesNotGoBackToTheOlderBuildOfAnotherManager() throws IOException {
        String image = "127.0.0.1:1/shop:latest";
        build(CONTAINERD, image, "1");
        build(CLASSIC, image, "2");
        deploy(CLASSIC, image);
        awaitEverywhere("shop_web", "2");
        String recorded = spec("shop_web", "ContainerSpec.Image");
        String platforms = spec("shop_web", "Placement.Platforms");

        String warning = deploy(CONTAINERD, image);
        assertEquals(recorded, spec("shop_web", "ContainerSpec.Image"));
        assertEquals(platforms, spec("shop_web", "Placement.Platforms"));
        assertTrue(warning.contains("keeps " + recorded), warning);

        build(CONTAINERD, image, "3");
        deploy(CONTAINERD, image);
        awaitEverywhere("shop_web", "3");
        deploy(CLASSIC, image);
        assertNotEquals(recorded, spec("shop_web", "ContainerSpec.Image"));

        sh(CLASSIC, "docker tag " + image + " shop:again");
        deploy(CLASSIC, image);
        awaitEverywhere("shop_web", "2");

        // The warning's remedy. Both clients send the stack's labels with it.
        service(CONTAINERD, "update -d --image " + image + " shop_web");
        assertNotEquals(recorded, spec("shop_web", "ContainerSpec.Image"));
        NODES.get(CLASSIC).docker("service", "update", "-d", "--image", recorded, "shop_web").ok();
        assertEquals(recorded, spec("shop_web", "ContainerSpec.Image"));
        NODES.get(CLASSIC).docker("stack", "rm", "shop").ok();
    }

    private static String deploy(int node, String image) throws IOException {
        Path file = Files.writeString(ENGINES.get(node).resolve("stack.yml"), """
                version: "3.8"
                services:
                  web: {image: "%s", command: sleep 1d, stop_signal: KILL, deploy: {mode: global}}
                """.formatted(image));
        return NODES.get(node).docker("stack", "deploy", "-c", file.toString(), "shop").ok().err();
    }

    @Test
    void anUpdateRunsWhatWasPushedLastAndNeverGoesBack() throws IOException {
        String image;
        try (TestRegistry registry = TestRegistry.open()) {
            image = registry.address() + "/web:latest";
            build(WORKER, image, "1");
            sh(WORKER, "docker push " + image);
            sh(CONTAINERD, "docker pull " + image);
            create(CONTAINERD, "pinned", image);
            create(CONTAINERD, "plain", "--no-resolve-image " + image);
            awaitEverywhere("pinned", "1");
            awaitEverywhere("plain", "1");

            build(WORKER, image, "2");
            sh(WORKER, "docker push " + image);
            service(CONTAINERD, "update -d --force --image " + image + " pinned");
            awaitEverywhere("pinned", "2");
            service(CLASSIC, "update -d --force plain");
            awaitEverywhere("plain", "2");

            build(WORKER, image, "3");
            sh(WORKER, "docker push " + image);
            service(CLASSIC, "update -d --constraint-add node.role==worker --image " + image
                    + " pinned");
        }
        String third = spec("pinned", "ContainerSpec.Image");
        assertTrue(service(CONTAINERD, "update -d --image " + image + " pinned").err()
                .contains("keeps " + third));
        assertEquals(third, spec("pinned", "ContainerSpec.Image"));
        assertTrue(service(CONTAINERD, "create -d --replicas 0 --name idle " + image).err()
                .contains("could not be accessed on a registry"));
        assertFalse(spec("idle", "ContainerSpec.Image").contains("@"), "it was not built here");
        service(CLASSIC, "rm pinned plain idle");
    }
}

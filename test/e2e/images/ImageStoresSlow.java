package e2e.images;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import e2e.Lab;
import e2e.TestEngine;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/// Builds without a registry reach the engines with both kinds of image store.
class ImageStoresSlow extends ImageStoreHosts {
    @Test
    void aBuildRunsOnBothStoresAndAForcedUpdateRunsTheNextOne() throws IOException {
        build(CLASSIC, "app", "1");
        create(CLASSIC, "app", "app");
        awaitEverywhere("app", "1");
        assertTrue(spec("app", "Placement.Platforms").contains("linux"));

        build(CONTAINERD, "app", "2");
        NODES.get(CONTAINERD).docker("service", "update", "-d", "--force", "app").ok();
        awaitEverywhere("app", "2");

        String second = spec("app", "ContainerSpec.Image");
        service(CLASSIC, "update -d --force app");
        assertEquals(second, spec("app", "ContainerSpec.Image"), "the older build is not taken");
        service(CLASSIC, "rm app");
    }

    /// No other node has a copy.
    @Test
    void aRebuildLeavesTheImageOfARestartAndOfARollbackUntilTheServiceIsRemoved()
            throws IOException {
        build(CONTAINERD, "kept", "1");
        String first = idOf(CONTAINERD, "kept");
        create(CONTAINERD, "kept", "--constraint node.hostname==node0 kept");
        build(CONTAINERD, "kept", "2");
        Lab.await("the first build runs", () -> versions(CONTAINERD, "kept").equals("1"));
        sh(CONTAINERD, "docker rm -f $(docker ps -q -f name=^kept[.])");
        Lab.await("it runs again", () -> versions(CONTAINERD, "kept").equals("1"));
        service(CONTAINERD, "update -d --force kept");
        build(CONTAINERD, "kept", "3");
        Lab.await("the second build runs", () -> versions(CONTAINERD, "kept").equals("2"));
        service(CONTAINERD, "rollback -d kept");
        Lab.await("the first build is back", () -> versions(CONTAINERD, "kept").equals("1"));
        service(CONTAINERD, "rm kept");
        // The containerd store may fail a listing while it deletes an image.
        Lab.await("it is released", () -> !sh(CONTAINERD,
                "docker images -q --no-trunc || echo " + first).contains(first));
        assertNotEquals("", idOf(CONTAINERD, "kept"), "the image with the user's tag stays");
    }

    /// The engine drops the published port of a container in the host's network.
    @Test
    void statusWarnsOfAMissedVolumeAndADroppedSettingWithoutFailing() throws IOException {
        sh(CLASSIC, "printf 'FROM busybox:lab\\nVOLUME /data' | " + TestEngine.BUILDKIT
                + " build -t db -");
        create(CLASSIC, "db", "--mount source=rows,target=/date --network host "
                + "--publish mode=host,target=80 db");
        Lab.await("all tasks run", () -> service(CLASSIC, "ls -f name=db").out().contains("3/3"));
        String status =
                NODES.get(CLASSIC).swarm("status", "--check", "--format", "json").ok().out();
        assertTrue(status.contains("(and 2 more): a volume is mounted at /date, but none at the "
                + "image's VOLUME,"), status);
        assertTrue(status.contains("the engine warns: Published ports are discarded"), status);
        service(CLASSIC, "rm db");
    }

    @Test
    void aBuildOfBuildxTravelsAndAnUnchangedOneIsNotAnUpdate() throws IOException {
        String image = "127.0.0.1:1/attested:latest";
        String first = buildx(image, "1");
        create(CONTAINERD, "attested", image);
        awaitEverywhere("attested", "1");
        assertNotEquals(first, buildx(image, "1"));
        service(CONTAINERD, "update -d --image " + image + " attested");
        assertEquals(image + "@" + first, spec("attested", "ContainerSpec.Image"));
        assertEquals(first, idOf(CONTAINERD, image), "the tag is on the image of the tasks");

        service(CONTAINERD, "update -d --constraint-add node.role==worker attested");
        Lab.await("only the worker runs it", () -> versions(CONTAINERD, "attested").isEmpty()
                && service(CONTAINERD, "ls -f name=attested").out().contains("1/1"));
        sh(CONTAINERD, "docker rmi -f " + first);
        String equal = buildx(image, "1");
        assertTrue(service(CONTAINERD, "update -d --image " + image + " attested").err()
                .contains("can no longer send"));
        assertEquals(image + "@" + first, spec("attested", "ContainerSpec.Image"));

        service(CONTAINERD, "update -d --constraint-add node.id==none attested");
        Lab.await("no task runs", () -> !service(CONTAINERD,
                "ps --format {{.CurrentState}} attested").out().contains("Running"));
        service(CONTAINERD, "update -d --image " + image + " attested");
        assertEquals(image + "@" + equal, spec("attested", "ContainerSpec.Image"));

        String second = buildx(image, "2");
        service(CONTAINERD, "update -d --image " + image + " attested");
        assertEquals(image + "@" + second, spec("attested", "ContainerSpec.Image"));
        service(CONTAINERD, "rm attested");
    }

    @Test
    void aWorkerSuppliesABuildThatIsNamedByItsIdToBothStores() throws IOException {
        build(WORKER, "byid", "1");
        create(CLASSIC, "byid", idOf(WORKER, "byid"));
        awaitEverywhere("byid", "1");
        service(CLASSIC, "rm byid");
    }

    @Test
    void aWorkerSuppliesOnlyAnImageWithARecordedDigest() throws IOException {
        build(WORKER, "foreign", "1");
        create(CLASSIC, "foreign", "--restart-condition none --constraint node.role==manager "
                + "foreign");
        Lab.await("both tasks end or run", () -> service(CLASSIC, "ps --format {{.CurrentState}} "
                + "foreign").lines().stream().filter(state -> state.matches("(Rejected|Running).*"))
                .count() == 2);
        assertEquals("", versions(CONTAINERD, "foreign") + versions(CLASSIC, "foreign"));

        build(CONTAINERD, "moved", "1");
        create(CONTAINERD, "moved", "--constraint node.role==worker moved");
        Lab.await("the worker runs it", () -> versions(WORKER, "moved").equals("1"));
        sh(CONTAINERD, "docker rmi -f $(docker images -q moved)");
        service(CLASSIC, "update -d --constraint-rm node.role==worker moved");
        awaitEverywhere("moved", "1");
        service(CLASSIC, "rm foreign moved");
    }
}

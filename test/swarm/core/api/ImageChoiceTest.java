package swarm.core.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import swarm.core.model.Node;
import swarm.core.model.NodeId;
import swarm.core.model.Placement;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.ServiceSpec;
import swarm.core.model.UpdateStatus;
import swarm.core.model.Version;
import swarm.core.scheduler.LeaderFixture;
import swarm.json.Json;
import swarm.json.JsonException;
import swarm.json.RecordCodec;

/// The table of the rule for images. The services have no tasks, and their platform is s390x. The
/// manager's build is `b`, for amd64.
class ImageChoiceTest {
    private static Json.Obj spec(String digest, String architecture) throws JsonException {
        return Json.parse("""
                {"Name":"web","Labels":{"com.docker.stack.image":"app:1"},"TaskTemplate":{
                 "ContainerSpec":{"Image":"app:1%s"},
                 "Placement":{"Platforms":[{"Architecture":"%s","OS":"linux"}]}}}"""
                .formatted(digest.equals("-") ? "" : "@" + digest, architecture)
                .getBytes(StandardCharsets.UTF_8)).asObj();
    }

    private static ServiceSpec stored(String digest) throws JsonException {
        return RecordCodec.fromBytes(ServiceSpec.class,
                spec(digest, "s390x").text().getBytes(StandardCharsets.UTF_8));
    }

    /// Returns a service that has had these digests. `-` is none, and `<` an automatic rollback.
    private static Service service(String history) throws JsonException {
        List<String> steps = List.of(history.split(" "));
        Service service = stored(steps.getFirst(), Optional.empty(), "");
        for (String step : steps.subList(1, steps.size())) {
            service = !step.equals("<") ? service.withSpec(stored(step), Optional.empty())
                    : service.rolledBack(service.previousSpec().orElseThrow(), new UpdateStatus(
                            UpdateStatus.State.ROLLBACK_STARTED, Optional.empty(),
                            Optional.empty(), ""));
        }
        return service;
    }

    private static Service stored(String digest, Optional<ServiceSpec> previous, String former)
            throws JsonException {
        return new Service(new ServiceId("web"), Version.NONE, Instant.EPOCH, Instant.EPOCH,
                stored(digest), previous, Service.Endpoint.NONE, Optional.empty(), Optional.empty(),
                Version.NONE, former, Optional.empty());
    }

    private static Json.Obj sent(String command, String digest) throws JsonException {
        Json.Obj spec = spec(digest, command.equals("force") ? "s390x" : "amd64");
        Json.Obj task = spec.obj("TaskTemplate");
        return spec.with("TaskTemplate", switch (command) {
            case "force" -> task.with("ForceUpdate", 1);
            case "deploy" -> task.with("ContainerSpec",
                    task.obj("ContainerSpec").with("Privileges", Json.obj()));
            default -> task;
        });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # two builds on one manager
            a         | force  | a | BUILT                 | app:1@b amd64
            a         | deploy | b | BUILT                 | app:1@b amd64
            a         | update | a | BUILT                 | app:1@a amd64
            # a build that was rolled back or replaced
            a b <     | force  | a | BUILT                 | app:1@a s390x warned
            a b < c < | force  | a | RECEIVED_BEFORE_BUILD | app:1@a s390x warned
            a b a a a | force  | a | BUILT                 | app:1@a s390x warned
            b c d a   | force  | a | ABSENT                | app:1@a s390x warned
            a b <     | deploy | b | BUILT                 | app:1@b amd64
            a b <     | update | b | BUILT                 | app:1@b amd64
            # another manager, with an older build, a newer one, or one of unknown age
            a         | deploy | b | RECEIVED_AFTER_BUILD  | app:1@a s390x warned
            a         | force  | a | RECEIVED_AFTER_BUILD  | app:1@a s390x warned
            a         | update | b | RECEIVED_AFTER_BUILD  | app:1@b amd64
            a         | deploy | b | RECEIVED_BEFORE_BUILD | app:1@b amd64
            a         | force  | a | RECEIVED_BEFORE_BUILD | app:1@b amd64
            a         | deploy | b | ABSENT                | app:1@a s390x warned
            a         | force  | a | ABSENT                | app:1@b amd64
            # an image of a registry; an empty origin means that there is no build
            a         | force  | a | PULLED                | app:1@a s390x
            a         | deploy | b | PULLED                | app:1@a s390x warned
            a         | deploy | c | PULLED                | app:1@c amd64
            a         | force  | a |                       | app:1@a s390x
            # no digest
            a         | update | - |                       | app:1@a s390x warned
            b a       | deploy | - | ABSENT                | app:1@a s390x warned
            a         | update | - | BUILT                 | app:1 amd64
            -         | force  | - | BUILT                 | app:1 s390x
            """)
    void updateRunsTheImageOfTheTable(String history, String command, String digest,
            LocalImage.Build.Origin origin, String expected) throws JsonException {
        LocalImage local = origin == null ? new LocalImage.None()
                : new LocalImage.Build("b", new Placement.Platform("amd64", "linux"), origin);
        ImageChoice choice = local.choose(new ImageUpdate(service(history), sent(command, digest)));
        Json.Obj task = choice.spec().obj("TaskTemplate");
        assertEquals(expected, task.obj("ContainerSpec").str("Image") + " "
                + task.obj("Placement").arr("Platforms").getFirst().asObj().str("Architecture")
                + (choice.warning().isEmpty() ? "" : " warned"));
    }

    @ParameterizedTest
    @CsvSource({"HERE, app:1@a, false", "ELSEWHERE, app:1@a, true", "DELETED, app:1@b, false"})
    void equalBuildReplacesOnlyAnImageThatIsDeleted(LocalImage.Presence recorded, String image,
            boolean warns) throws JsonException {
        ImageChoice choice = new LocalImage.EqualBuild(recorded)
                .choose(new ImageUpdate(service("a"), sent("deploy", "b")));
        assertEquals(image, choice.spec().obj("TaskTemplate").obj("ContainerSpec").str("Image"));
        assertEquals(warns, !choice.warning().isEmpty());
    }

    /// Version 0.12.0 has recorded an id with itself as the digest.
    @Test
    void imageIdIsTakenAsItWasGiven() throws JsonException {
        String id = "sha256:" + "a".repeat(64);
        String spec = "'TaskTemplate':{'ContainerSpec':{'Image':'%s'}}";
        Service service = service("a").withSpec(
                LeaderFixture.spec("web", spec.formatted(id + "@" + id)), Optional.empty());
        Json.Obj sent = Json.parse(("{" + spec.formatted(id) + "}").replace('\'', '"')
                .getBytes(StandardCharsets.UTF_8)).asObj();
        assertEquals(new ImageChoice(sent, ""),
                new LocalImage.None().choose(new ImageUpdate(service, sent)));
    }

    @Test
    void lastTwentyDigestsAreStored() throws JsonException {
        Service service = service("a b c d e f g h i j k l m n o p q r s t u v v v");
        assertEquals("b c d e f g h i j k l m n o p q r s t u", service.formerDigests());
    }

    @Test
    void serviceOfAnEarlierReleaseKeepsItsPreviousAndItsRolledBackImage() throws JsonException {
        assertEquals("a b c", stored("c", Optional.of(stored("b")), "a")
                .withSpec(stored("d"), Optional.empty()).formerDigests());
    }

    @ParameterizedTest
    @CsvSource({
        "force,  -, MANAGER, DOWN,  true",
        "update, -, MANAGER, DOWN,  false",
        "force,  a, MANAGER, DOWN,  false",
        "force,  -, MANAGER, READY, false",
        "force,  -, WORKER,  DOWN,  false"})
    void warnsIfAManagerCannotOfferItsBuild(String command, String digest, Node.Role role,
            Node.State state, boolean warns) throws JsonException {
        Node node = new Node(new NodeId("n"), Version.NONE, Instant.EPOCH, Instant.EPOCH,
                new Node.Spec("", new TreeMap<>(), role, Node.Availability.ACTIVE),
                Node.Description.EMPTY, new Node.Status(state, "", "10.0.0.1"), Optional.empty());
        ImageUpdate sent = new ImageUpdate(service(digest), sent(command, digest));
        assertEquals(warns, sent.absentBuildWarning(List.of(node)).contains("update --force web"));
    }
}

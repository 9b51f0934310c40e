package swarm.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static swarm.node.LoopbackNode.request;

import e2e.Lab;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import swarm.core.api.ApiResponse;
import swarm.core.api.Route;
import swarm.core.model.Epoch;
import swarm.core.model.NodeId;
import swarm.core.roles.SavedEpoch;
import swarm.io.wire.EpochTracker;
import swarm.io.wire.Protocol;
import swarm.io.wire.RefusedException;
import swarm.json.Json;
import swarm.node.membership.Credentials;
import swarm.node.membership.NodeFiles;

/// Three managers are demoted, promoted and removed while none of them fails.
class RoleChangesSlow {
    @AutoClose private final LoopbackNode first;
    @AutoClose private final LoopbackNode second;
    @AutoClose private final LoopbackNode third;

    RoleChangesSlow(@TempDir Path dir) throws IOException {
        first = new LoopbackNode(dir.resolve("first")).init();
        second = new LoopbackNode(dir.resolve("second")).joinAsManager(first);
        third = new LoopbackNode(dir.resolve("third")).joinAsManager(first);
    }

    /// Docker's client sends these requests, and does not wait between them.
    @Test void eachCommandOfAScriptSeesTheEffectOfTheOneBefore() throws IOException {
        update(second, third, "Availability", "drain");
        update(second, third, "Role", "worker");
        leaveAndRemove(third);
        third.joinAsWorker(first);
        update(second, third, "Role", "manager");
        update(third, second, "Role", "worker");
        update(third, second, "Role", "manager");
        update(second, first, "Availability", "drain");
        update(first, first, "Role", "worker");
        leaveAndRemove(first);
        NodeId last = third.id();
        update(third, third, "Role", "worker");
        second.call("DELETE /nodes/" + last.text() + "?force=1", "");
        assertEquals(1, read(second, "/nodes").asArr().size());
    }

    /// The removed manager still has its certificate, and claims to have started a new epoch.
    @Test void removedManagerEndsNoEpoch() throws IOException {
        Epoch now = third.credentials().epochs().saved().epoch();
        Credentials honest = claiming(now);
        Credentials liar =
                claiming(new Epoch(now.number() + 1, now.lineage(), now.by(), now.since()));
        NodeId removed = third.id();
        update(first, third, "Role", "worker");
        first.call("DELETE /nodes/" + removed.text() + "?force=1", "");
        for (LoopbackNode manager : List.of(first, second)) {
            Lab.await("the node is unknown there", () ->
                    refusal(manager, honest, Protocol.AGENT).contains("is not part of the swarm"));
            assertNotEquals("", refusal(manager, liar, Protocol.ASK));
        }
        for (LoopbackNode manager : List.of(first, second)) {
            assertEquals(Optional.empty(), manager.credentials().epochs().conflict());
            assertEquals(Optional.empty(), manager.member().local().superseded());
        }
        first.call("POST /services/create",
                "{'Name':'after','TaskTemplate':{'ContainerSpec':{'Image':'x'}}}");
    }

    /// Returns why a manager refuses a link; empty text if it accepts one.
    private static String refusal(LoopbackNode manager, Credentials caller, Protocol protocol)
            throws IOException {
        try {
            manager.dialledWith(caller, protocol).close();
            return "";
        } catch (RefusedException refused) {
            return refused.getMessage();
        }
    }

    /// Returns a copy of the third manager's credentials, which greets with this epoch.
    private Credentials claiming(Epoch epoch) throws IOException {
        return new Credentials(third.credentials().identity(),
                NodeFiles.readRoot(third.dir.files()),
                new EpochTracker(new SavedEpoch(epoch, Optional.empty()), _ -> { }),
                third.dir.files(), new SecureRandom());
    }

    private void leaveAndRemove(LoopbackNode node) throws IOException {
        NodeId id = node.id();
        node.perform(new Route.Leave(false));
        second.call("DELETE /nodes/" + id.text(), "");
    }

    /// Changes one field of a node's spec, as `docker node update` does.
    private static void update(LoopbackNode asked, LoopbackNode node, String field, String value)
            throws IOException {
        String path = "/nodes/" + node.id().text();
        Json.Obj record = read(asked, path).asObj();
        asked.call("POST " + path + "/update?version=" + record.obj("Version").num("Index"),
                record.obj("Spec").with(field, value).text());
    }

    private static Json read(LoopbackNode asked, String path) throws IOException {
        ApiResponse response = asked.answer(request("GET " + path, ""));
        assertEquals(200, response.status(), response::message);
        return Json.parseOrNull(response.body());
    }
}

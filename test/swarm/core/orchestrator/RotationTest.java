package swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import swarm.core.api.ApiResponse;
import swarm.core.model.ServiceId;
import swarm.core.model.ServiceSpec;
import swarm.core.model.StoredObject;
import swarm.core.model.Task;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.Change;
import swarm.core.store.Snapshot;
import swarm.json.Json;
import swarm.json.JsonException;
import swarm.json.JsonView;
import swarm.json.RecordCodec;

/// A config with the label `swarm.rotate` takes new content. The requests are a stack deploy's.
final class RotationTest {
    private static final String LABEL = "'swarm.rotate':'true'";
    private final LeaderFixture leader = LeaderFixtures.all();
    private final ServiceId web;
    private final String first;
    private String failureAction = "rollback";

    RotationTest() {
        leader.node("n1");
        LeaderFixtures.ask(leader, "POST", "/configs/create", "{'Name':'conf','Data':'AAAA'}");
        first = get("/configs/conf").asObj().str("ID");
        web = leader.service("web", spec("i"));
        leader.runAgents();
    }

    private Json get(String target) {
        return Json.parseOrNull(LeaderFixtures.ask(leader, "GET", target, "").body());
    }

    private ServiceSpec spec(String image) {
        assertEquals(1, get("/configs").asArr().size());
        return LeaderFixture.replicated("web", 1, "'ContainerSpec':{'Image':'" + image
                + "','Isolation':'default"
                + "','Configs':[{'File':{'Name':'/c','UID':'0','GID':'0','Mode':256},'ConfigName':"
                + "'conf','ConfigID':'" + get("/configs/conf").asObj().str("ID") + "'}]}",
                "'UpdateConfig':{'FailureAction':'" + failureAction + "'}");
    }

    private ApiResponse send(String data, String labels) {
        return LeaderFixtures.ask(leader, "POST", "/configs/conf/update?version="
                + get("/configs/conf").asObj().obj("Version").num("Index"),
                "{'Name':'conf','Data':'" + data + "','Labels':{" + labels + "}}");
    }

    private Task deploy(String data, String image) {
        assertEquals(200, send(data, LABEL).status());
        update("", spec(image));
        leader.runAgents("bad");
        leader.pass(10_000);
        return leader.desired(web).getFirst();
    }

    private void update(String query, ServiceSpec spec) {
        assertEquals(200, LeaderFixtures.ask(leader, "POST", "/services/web/update?version="
                + get("/services/web").asObj().obj("Version").num("Index") + query,
                RecordCodec.toJson(spec, JsonView.API).text()).status());
    }

    private String contentAfterRollback() {
        update("&rollback=previous", spec("i"));
        leader.runAgents();
        return leader.desired(web).getFirst().files().getFirst().id();
    }

    private int stored() {
        return leader.view.dependencies(StoredObject.Kind.CONFIG).size();
    }

    @Test void oldContentLastsAsLongAsARollbackCouldNeedIt() throws JsonException {
        Task task = deploy("BBBB", "i");
        assertNotEquals(first, task.files().getFirst().id());
        leader.view = Snapshot.read(Snapshot.write(leader.view));
        leader.elect();
        assertEquals(2, stored());
        assertEquals(task, deploy("BBBB", "i"));
        deploy("BBBB", "j");
        assertEquals(1, stored());
    }

    @Test void rollbackHasTheOldContentAndGivingThatAgainRestartsNothing() {
        Task task = deploy("BBBB", "bad");
        assertEquals(first, task.files().getFirst().id());
        assertTrue(get("/services?status=true").text().contains("was rolled back"));
        assertEquals(task, deploy("AAAA", "i"));
        assertEquals(1, stored());
    }

    @Test void serviceThatIsNotUpdatedIsNamedAndKeepsItsContent() {
        send("BBBB", LABEL);
        assertTrue(get("/services?status=true").text().contains("--config-rm conf --config-add "
                + "source=conf,target=/c,uid=0,gid=0,mode=0400 web"));
        assertTrue(LeaderFixtures.ask(leader, "DELETE", "/configs/conf", "").message()
                .endsWith("in use by the following service: web"));
        leader.remove(web);
        assertEquals(204, LeaderFixtures.ask(leader, "DELETE", "/configs/conf", "").status());
        assertEquals(0, stored());
    }

    @Test void oldContentWhoseSuccessorWasRemovedIsNamed() {
        send("BBBB", LABEL);
        leader.write(Change.Delete.of(
                leader.view.dependency(get("/configs/conf").asObj().str("ID")).orElseThrow()));
        assertTrue(get("/services?status=true").text().contains("old content of config conf"));
    }

    @Test void repeatedDeploymentKeepsTheWayBack() {
        deploy("BBBB", "i");
        Json status = get("/services/web").asObj().obj("UpdateStatus");
        deploy("BBBB", "i");
        assertEquals(status, get("/services/web").asObj().obj("UpdateStatus"));
        assertEquals(first, contentAfterRollback());
    }

    @Test void failedDeploymentsKeepTheLastGoodContent() {
        failureAction = "pause";
        deploy("BBBB", "bad");
        deploy("BBBB", "bad");
        leader.runAgents("bad");
        deploy("CCCC", "bad");
        assertEquals(first, contentAfterRollback());
    }

    @Test void deploymentDuringAnUpdateKeepsTheLastGoodContent() {
        failureAction = "pause";
        send("BBBB", LABEL);
        update("", spec("bad"));
        deploy("CCCC", "bad");
        assertEquals(first, contentAfterRollback());
    }

    @Test void deploymentThatFixesAFailedOneCompletes() {
        failureAction = "pause";
        deploy("BBBB", "bad");
        deploy("CCCC", "i");
        assertEquals("completed", get("/services/web").asObj().obj("UpdateStatus").str("State"));
        assertEquals(first, contentAfterRollback());
    }

    @Test void emptiedContentIsRefusedAndLabelsChangeWithoutContent() {
        assertEquals(200, send("", LABEL).status());
        assertEquals(400, send("", LABEL).status());
    }

    @Test void refusalWithoutTheLabelNamesIt() {
        assertTrue(send("BBBB", "").message().contains("swarm.rotate=true"));
        assertEquals(1, stored());
    }
}

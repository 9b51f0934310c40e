package swarm.core.routes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import sim.TestObjects;
import swarm.core.dispatcher.DispatcherFixture;
import swarm.core.model.Network;
import swarm.core.model.NetworkEndpoint;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.Task;
import swarm.core.model.TaskId;
import swarm.core.model.TaskNetwork;
import swarm.core.model.TaskState;
import swarm.core.model.TaskStatus;
import swarm.core.model.Version;
import swarm.core.model.VirtualIp;
import swarm.core.protocol.AgentMessage;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.Change;

/// What an agent is sent about networks: all tasks on those of its host, then the changes.
class SessionNetworksTest extends DispatcherFixture {
    private static final Network NET = TestObjects.network("front", 1, false);

    private void start(String task, String node, String address) {
        change(new Change.Create(TestObjects.task(task, node, "run").withNetworks(
                List.of(new TaskNetwork(NET, List.of(address + "/24"))))));
    }

    /// Returns the next message about networks, which must come before any assignment.
    private AgentMessage.Networks next() {
        commit();
        return assertInstanceOf(AgentMessage.Networks.class, nextMessages().stream()
                .filter(message -> !(message instanceof AgentMessage.PortBackends)).findFirst()
                .orElseThrow());
    }

    @Test
    void nodeKnowsRemoteTasksOfItsOwnNetworksOnly() {
        start("t2", "n2", "10.0.1.12");
        register();
        change(new Change.Update(in(task("t2"), TaskState.STARTING)));
        commit();
        assertEquals(List.of(), nextMessages(), "no task here is on that network");

        start("t1", "n1", "10.0.1.11");
        AgentMessage.NetworkUpdate all = next().networks().getFirst();
        assertEquals(Optional.of(NET), all.network());
        assertEquals(List.of("10.0.1.11", "10.0.1.12"),
                all.endpoints().stream().map(NetworkEndpoint::address).toList());

        change(new Change.Update(in(task("t2"), TaskState.FAILED)));
        assertEquals(List.of(new AgentMessage.NetworkUpdate("id-front", Optional.empty(),
                List.of(), List.of(new TaskId("t2")))), next().networks());

        change(new Change.Update(in(task("t1"), TaskState.COMPLETE)));
        AgentMessage.Networks last = next();
        assertTrue(last.networks().getFirst().left() && !last.all(), last.toString());
    }

    @Test
    void othersStopUsingATaskBeforeItStops() {
        change(new Change.Create(new Service(new ServiceId("service"), Version.NONE, WALL, WALL,
                LeaderFixture.spec("service", ""), Optional.empty(), Service.Endpoint.NONE,
                Optional.empty(), Optional.empty(), Version.NONE)));
        start("t1", "n1", "10.0.1.11");
        register();
        change(new Change.Update(in(task("t1"), TaskState.RUNNING)));
        assertTrue(next().networks().getFirst().endpoints().getFirst().running());
        change(new Change.Update(task("t1").withDesired(TaskState.SHUTDOWN)));
        commit();
        List<AgentMessage.ToAgent> messages = nextMessages();
        AgentMessage.Networks first =
                assertInstanceOf(AgentMessage.Networks.class, messages.getFirst());
        assertFalse(first.networks().getFirst().endpoints().getFirst().running());
        assertInstanceOf(AgentMessage.AssignChanges.class, messages.getLast());
    }

    @Test
    void newLeaderKnowsTasksThatStopAfterTheirServiceAndNetworkWereRemoved() {
        start("t1", "n1", "10.0.1.11");
        start("t2", "n2", "10.0.1.12");
        change(new Change.Update(task("t1").withDesired(TaskState.REMOVE)));
        commit();
        startLeader();
        receive(N1, new AgentMessage.Register(DESCRIPTION));
        assertEquals(List.of("10.0.1.11", "10.0.1.12"), settle().stream()
                .filter(AgentMessage.Networks.class::isInstance)
                .map(AgentMessage.Networks.class::cast)
                .flatMap(sent -> sent.networks().stream())
                .flatMap(update -> update.endpoints().stream())
                .map(NetworkEndpoint::address).toList(), "they use the network");
    }

    private void createService(String name, String address) {
        change(new Change.Create(new Service(new ServiceId(name), Version.NONE, WALL, WALL,
                LeaderFixture.spec(name, ""), Optional.empty(), Service.Endpoint.NONE,
                Optional.empty(), Optional.empty(), Version.NONE)
                .withVirtualIps(List.of(new VirtualIp(NET.id(), address + "/24")))));
    }

    @Test
    void nodeKnowsTheVirtualAddressesOfServicesWithoutTasks() {
        createService("first", "10.0.1.2");
        commit();
        startLeader();
        register();
        start("t1", "n1", "10.0.1.11");
        KnownRoutes before = KnownRoutes.NONE.with(next());
        createService("second", "10.0.1.3");
        AgentMessage.Networks change = next();
        assertEquals(List.of(), change.networks(), "an empty update would remove the network");
        KnownRoutes now = before.with(change);
        assertEquals(List.of("10.0.1.2", "10.0.1.3"), now.networks().first().allocated().values());
        assertEquals(before, before.with(now.since(before)), "its saved tasks stay");
    }

    @Test
    void nodeKnowsTheNamesOfAServiceWithoutTasksOnlyWhileItHasTheLabel() {
        createService("first", "10.0.1.2");
        commit();
        startLeader();
        register();
        start("t1", "n1", "10.0.1.11");
        KnownRoutes known = KnownRoutes.NONE.with(next());
        assertEquals("[[]]", names(known));
        known = known.with(updateFirst("www", "'swarm.resolve':'always'"));
        assertEquals("[[first, www]]", names(known));
        known = known.with(updateFirst("www", ""));
        assertEquals("[[]]", names(known));
        known = known.with(updateFirst("www", "'swarm.resolve':'always'"));
        known = known.with(updateFirst("site", "'swarm.resolve':'always'"));
        assertEquals("[[first, site]]", names(known));
        change(Change.Delete.of(latestView.service(new ServiceId("first")).orElseThrow()));
        assertEquals("[[]]", names(known.with(next())));
    }

    /// Returns a service of a stack that has no task, and no virtual address.
    private static Service inStack(String stack, String name, String network) {
        String id = stack + "_" + name;
        return new Service(new ServiceId(id), Version.NONE, WALL, WALL,
                LeaderFixture.replicated(id, 0, "'Networks':[{'Target':'" + network
                        + "','Aliases':['further','" + name + "']}]", ""),
                Optional.empty(), Service.Endpoint.NONE, Optional.empty(), Optional.empty(),
                Version.NONE);
    }

    private void removeService(String id) {
        change(Change.Delete.of(latestView.service(new ServiceId(id)).orElseThrow()));
    }

    @Test
    void nodeKnowsAndSavesAllNamesOfTheStacksOnItsNetworks() {
        change(new Change.Create(inStack("a", "db", "back")));
        change(new Change.Create(inStack("a", "web", NET.id())));
        change(new Change.Create(inStack("b", "db", "back")));
        commit();
        startLeader();
        register();
        start("t1", "n1", "10.0.1.11");
        KnownRoutes first = KnownRoutes.NONE.with(next());
        assertEquals("[a_/db, a_/web]", reserved(first));
        change(new Change.Create(inStack("b", "Web", NET.id())));
        removeService("a_db");
        KnownRoutes known = first.with(next());
        assertEquals("[a_/web, b_/db, b_/web]", reserved(known));
        assertEquals(reserved(known), reserved(KnownRoutes.NONE.with(known.saved())));
        assertEquals(reserved(known), reserved(first.with(known.since(first))));
        removeService("b_Web");
        assertEquals("[a_/web]", reserved(known.with(next())));
    }

    private static String reserved(KnownRoutes known) {
        return known.networks().first().reserved().values().toString();
    }

    private AgentMessage.Networks updateFirst(String alias, String labels) {
        Service first = latestView.service(new ServiceId("first")).orElseThrow();
        change(new Change.Update(first.withSpec(LeaderFixture.replicated("first", 0,
                "'Networks':[{'Target':'" + NET.id() + "','Aliases':['" + alias + "']}]",
                "'Labels':{" + labels + "}"), Optional.empty())
                .withVirtualIps(first.endpoint().virtualIps())));
        return next();
    }

    private static String names(KnownRoutes known) {
        return known.networks().first().services().values().toString();
    }

    private static Task in(Task task, TaskState state) {
        return task.withStatus(TaskStatus.of(WALL, state, "set"));
    }
}

package swarm.core.dispatcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import swarm.core.model.MountTable;
import swarm.core.model.Node;
import swarm.core.model.Service;
import swarm.core.model.ServiceId;
import swarm.core.model.Version;
import swarm.core.protocol.AgentMessage;
import swarm.core.scheduler.LeaderFixture;
import swarm.core.store.Change;

/// What the dispatcher stores of the shares that a node no longer reports.
class LostSharesTest extends DispatcherFixture {
    @Test
    void lostShareIsStoredWhileAServiceNeedsIt() {
        Service service = new Service(new ServiceId("service"), Version.NONE, WALL, WALL,
                LeaderFixture.replicated("service", 1, "'ContainerSpec':{'Image':'i','Mounts':"
                        + "[{'Type':'bind','Source':'/nas/app','Target':'/d'}]}", ""),
                Optional.empty(), Service.Endpoint.NONE, Optional.empty(), Optional.empty(),
                Version.NONE);
        MountTable.Entry mounted = new MountTable.Entry(MountTable.State.MOUNTED);
        Node.Engine engine = DESCRIPTION.engine().withMounts(
                new MountTable(new TreeMap<>(Map.of("/nas", mounted, "/unused", mounted))));
        change(new Change.Create(service));
        change(new Change.Update(node(latestView).withDescription(new Node.Description("host",
                DESCRIPTION.platform(), DESCRIPTION.resources(), engine, DESCRIPTION.tlsInfo()))));
        receive(N1, new AgentMessage.Register(DESCRIPTION));
        round();
        assertEquals(Map.of("/nas", new MountTable.Entry(MountTable.State.MISSING)),
                node(latestView).description().engine().mounts().entries());

        change(Change.Delete.of(latestView.services().getFirst()));
        assertInstanceOf(AgentMessage.Session.class, settle().getFirst());
    }
}

package swarm.core.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import swarm.core.model.TaskState;

/// What users are told when published ports do not use a network as they may expect.
final class PortWarningsTest {
    private final TestSwarm swarm = new TestSwarm();

    private String create(String kind, String body) {
        ApiResponse answer = swarm.ask("POST", "/" + kind + "/create", "", body.replace('\'', '"'));
        String text = new String(answer.body(), StandardCharsets.UTF_8);
        assertEquals(201, answer.status(), text);
        return text;
    }

    private String publish(String mode, String networks) {
        return create("services", """
                {'TaskTemplate':{'ContainerSpec':{'Image':'i'},'Networks':[%s]},
                 'EndpointSpec':{'Ports':[{'TargetPort':80,'PublishMode':'%s'}]}}"""
                .formatted(networks.replaceAll("\\w+", "{'Target':'$0'}"), mode));
    }

    @Test void portsBetweenNodesAreNotEncrypted() {
        create("networks", "{'Name':'safe','Driver':'overlay','Options':{'encrypted':''}}");
        assertTrue(publish("ingress", "safe").contains("in clear"));
        assertFalse(publish("host", "safe").contains("Warnings"));
    }

    @Test void macvlanThatComesFirstByNameTakesTheDefaultRoute() {
        create("networks", "{'Name':'lan','Driver':'macvlan','Scope':'swarm'}");
        create("networks", "{'Name':'front','Driver':'overlay'}");
        create("networks", "{'Name':'web','Driver':'overlay'}");
        assertTrue(publish("ingress", "web,lan").contains("will not work: network lan"));
        assertFalse(publish("ingress", "web,lan,front").contains("Warnings"));
        assertFalse(publish("ingress", "lan").contains("Warnings"));
    }

    @Test void removalOfIngressNamesTheMtuOption() {
        publish("ingress", "");
        swarm.task(swarm.view().services().getFirst().spec().name(), 1,
                swarm.view().nodes().getFirst().id().text(), TaskState.RUNNING);
        assertTrue(new String(swarm.ask("DELETE", "/networks/ingress", "", "").body(),
                StandardCharsets.UTF_8).contains("--opt com.docker.network.driver.mtu=N"));
    }
}

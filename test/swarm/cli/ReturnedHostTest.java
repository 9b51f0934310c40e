package swarm.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static swarm.cli.VolumePlacementTest.READ;
import static swarm.cli.VolumePlacementTest.WRITE;
import static swarm.cli.VolumePlacementTest.withDatabase;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import swarm.core.model.Node;
import swarm.core.model.NodeProblems;
import swarm.core.model.Problem;
import swarm.core.model.Task;

/// Host c, which was the node `idc`, joins as the node `idnew`. `swarm status` tells the two apart,
/// and its commands run as printed.
final class ReturnedHostTest {
    private VolumeSite site = withDatabase();

    private void joinAgain(String... volumes) {
        site.leader.setStatus(site.swarm.id("c"), Node.State.DOWN);
        site.join("new", "c");
        List.of(volumes).forEach(name -> site.createVolume("new", name, Map.of()));
        site.pass(5);
    }

    private String problem(String words) {
        List<String> all = site.problems();
        return all.stream().filter(text -> text.contains(words)).findFirst()
                .orElseThrow(() -> new AssertionError(all));
    }

    /// Types the first command after these words of a problem.
    private void typeAfter(String words) {
        String text = problem(words);
        String command = text.substring(text.indexOf(words)).split("`")[1];
        // The jobs of this swarm never complete, so an update must not wait for them.
        site.type(command.replace("swarm ", "").replace("service update", "service update -d"));
    }

    private void assertRunsOn(String... nodes) {
        assertEquals(List.of(nodes), site.leader.view.tasks().stream().filter(Task::serves)
                .flatMap(task -> site.leader.view.nodeOf(task).stream())
                .filter(node -> !node.down()).map(Node::key).toList());
    }

    @Test void removedHostGetsItsDatabaseByThePrintedCommand() {
        site.type("node rm -f c");
        site.join("new", "c");
        site.createVolume("new", "rows", Map.of());
        problem("Another node named c reports volume rows.");
        assertRunsOn();
        site.follow("To use");
        assertRunsOn("idnew");
    }

    @ParameterizedTest @ValueSource(booleans = {true, false})
    void commandsAfterALostStateWorkInEitherOrder(boolean movesFirst) {
        joinAgain("rows");
        assertFalse(problem("c (idc) is down").contains("Start the daemon there"));
        typeAfter(movesFirst ? "To use" : "has replaced");
        site.follow(movesFirst ? "has replaced" : "To use");
        assertRunsOn("idnew");
    }

    @Test void hostWithABlankInItsNameIsNamedByItsId() {
        site.join("new", "lab 2");
        site.type("service move -d db1.1 idnew");
        site.pass(5);
        site.type("node update --availability drain idnew");
        site.pass(5);
        problem("`swarm node update --availability active idnew`");
        site.leader.setStatus(site.swarm.id("new"), Node.State.DOWN);
        Node lost = site.leader.view.node(site.swarm.id("new")).orElseThrow();
        Problem down = NodeProblems.of(lost).getFirst();
        assertEquals("lab 2", down.subject());
        assertTrue(down.remedy().contains("`swarm node rm idnew`"), down.remedy());
    }

    @Test void cloneGetsNothingWhileTheOriginalIsOff() {
        joinAgain("rows");
        site.pass(300);
        assertTrue(problem("a clone may have old data").contains("start the node idc"));
        assertRunsOn();
        site.leader.setStatus(site.swarm.id("c"), Node.State.READY);
        site.pass(5);
        assertEquals(List.of(), site.problems());
        assertRunsOn("idc");
    }

    @Test void hostWithoutTheVolumeIsNotSaidToHaveIt() {
        joinAgain();
        problem("Another node named c does not report volume rows.");
    }

    @Test void lostLabelsAreMentioned() {
        site.type("node update --label-add db=1 c");
        site.type("service update -d --constraint-add node.labels.db==1 db1");
        joinAgain("rows");
        problem("meet the constraints");
        site.type("node update --label-add db=1 idnew");
        typeAfter("To use");
        assertRunsOn("idnew");
    }

    @Test void slotThatHasGoneToTheCloneCanReturnToTheOriginal() {
        site = withDatabase("-l swarm.data=local " + VolumePlacementTest.WRITE);
        joinAgain("rows");
        site.pass(300);
        assertRunsOn("idnew");
        site.leader.setStatus(site.swarm.id("c"), Node.State.READY);
        typeAfter("To use");
        assertRunsOn("idc");
    }

    @Test void waitForSharedDataEndsByThePrintedDrain() {
        site = new VolumeSite();
        site.createOn("c", "db", "-l swarm.data=shared -l swarm.data-wait=forever " + WRITE);
        joinAgain("rows");
        typeAfter("switched off");
        assertEquals(1, site.problems().size());
    }

    @ParameterizedTest @ValueSource(strings = {WRITE, "--mode replicated-job " + READ})
    void choiceBetweenTwoNodesOfOneNameCanBeTyped(String mount) {
        site = new VolumeSite();
        site.join("new", "c");
        List.of("c", "new").forEach(node -> site.createVolume(node, "rows", Map.of()));
        site.create("db", mount);
        typeAfter("Choose with");
        assertRunsOn("idc");
    }
}

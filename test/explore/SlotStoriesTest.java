package explore;

import static explore.Story.running;

import org.junit.jupiter.api.Test;
import swarm.core.planner.Action.Wait;

/// Stories of one slot, with the outcome that a user expects.
class SlotStoriesTest {
    private static final String NOTHING = "";
    private static final String V1 = "v1 on node1";
    private static final String REJECTED = "the candidate is rejected";
    private static final String CRASH = "the task crashes";
    private static final String DELAY_ENDS = "the restart delay ends";

    @Test
    void finishedWorkIsNotRepeatedAfterAFailedRebalance() {
        running("on-failure").then("rebalance to node2", REJECTED).expect(V1, Wait.NONE)
                .then("the task exits with 0").expect(NOTHING, Wait.COMPLETED).expectStarts(1);
    }

    @Test
    void failedRebalancesUseNoAttempt() {
        running("1-attempt").then("rebalance to node2", REJECTED, "rebalance to node2", REJECTED)
                .then(CRASH, DELAY_ENDS).expect(V1, Wait.NONE)
                .then(CRASH).expect(NOTHING, Wait.NO_ATTEMPT_LEFT);
    }

    @Test
    void replicaRestartsInItsOwnVersionAfterAWrongImage() {
        running("any").then("update", REJECTED).expect(V1, Wait.NONE)
                .then(CRASH, DELAY_ENDS).expect(V1, Wait.NONE).expectStarts(2);
    }

    @Test
    void replicaRestartsAtHomeDuringAnUpdateThatDoesNotFit() {
        running("local").then("update", "no node has room for the candidate")
                .expect(V1, Wait.FOR_HOME)
                .then(CRASH, DELAY_ENDS).expect(V1, Wait.NONE);
    }

    @Test
    void healthyTaskOutlastsTheRestartDelayOfItsSuccessor() {
        running("pinned").then("move to node2", REJECTED).expect(V1, Wait.FOR_RESTART_DELAY)
                .then(DELAY_ENDS).expect("v1 on node2", Wait.NONE);
    }

    @Test
    void secondTryOfAnUpdateHasNoRestartDelay() {
        running("any").then("update", REJECTED, "update").expect("v2 on node1", Wait.NONE);
    }

    @Test
    void rejectionFromBeforeAnUpdateIsNotItsFailure() {
        running("any").then(CRASH, REJECTED).expect(NOTHING, Wait.FOR_RESTART_DELAY)
                .then("update").expect("v2 on node1", Wait.NONE);
    }

    @Test
    void taskThatRunsOnceEndsWithItsHost() {
        running("none").then("node1 is down").expect(V1, Wait.FOR_LOST_NODE)
                .then("node1 stays down").expect(NOTHING, Wait.NOT_REPEATED)
                .then("update").expect("v2 on node2", Wait.NONE);
    }

    @Test
    void drainNamesWhetherAPinnedTaskReturns() {
        running("pinned any").then("node1 is drained").expect(NOTHING, Wait.FOR_HOME)
                .then("node1 is active").expect(V1, Wait.NONE);
        running("pinned none").then("node1 is drained").expect(NOTHING, Wait.NOT_REPEATED)
                .then("node1 is active").expect(NOTHING, Wait.NOT_REPEATED);
    }

    @Test
    void moveReplacesATaskThatRunsOnce() {
        running("pinned none").then("move to node2").expect("v1 on node2", Wait.NONE);
    }

    @Test
    void startFirstKeepsTheOldTaskIfTheOnlyRunOfTheNewOneIsLost() {
        running("none start-first").then("update", "the candidate is placed on node2").untilStart()
                .then("node2 is down", "node2 stays down").expect(V1, Wait.NONE);
    }

    @Test
    void updateThatCompletesDuringAGapIsNotRepeated() {
        running("pinned on-failure start-first").then("update").untilStart()
                .then("node1 is down", "the candidate exits with 0").expect(V1, Wait.FOR_HOME)
                .then("node1 is back").expect(V1, Wait.NONE).expectStarts(2);
    }

    @Test
    void updateThatCompletesBesideALostTaskHasDoneTheWork() {
        running("on-failure start-first").then("update", "the candidate is placed on node2")
                .untilStart().then("node1 is down", "the candidate exits with 0")
                .expect(NOTHING, Wait.COMPLETED).expectStarts(2);
    }

    @Test
    void lostTaskIsReplacedAfterFailedUpdates() {
        running("1-attempt").then("update", REJECTED, "update", REJECTED).expect(V1, Wait.NONE)
                .then("node1 is down").expect("v1 on node2", Wait.NONE);
    }

    @Test
    void pinnedSlotKeepsAFirstStartThatWasNeverReported() {
        new Story("pinned").untilStart()
                .then("node1 is down", "node1 stays down").expect(V1, Wait.FOR_HOME)
                .then("node1 is drained").expect(NOTHING, Wait.FOR_HOME);
    }

    @Test
    void firstStartThatFailsPinsNothing() {
        new Story("pinned").then("the candidate is started, and cannot start", DELAY_ENDS)
                .then("node1 is drained").expect("v1 on node2", Wait.NONE);
    }

    @Test
    void taskThatRunsOnceIsReplacedOnlyBeforeItsStart() {
        new Story("none").then("the candidate is prepared", "node1 is drained")
                .expect("v1 on node2", Wait.NONE);
        new Story("none").untilStart().then("node1 is drained").expect(NOTHING, Wait.NOT_REPEATED);
    }

    @Test
    void restartsOfADisconnectedNodeAreAttempts() {
        running("pinned 1-attempt").then("node1 is down", CRASH, "the agent restarts the task")
                .then(CRASH, "node1 is back").expect(NOTHING, Wait.NO_ATTEMPT_LEFT);
    }

    @Test
    void shortGapReplacesNothing() {
        running("shared").then("node1 is down").expect(V1, Wait.FOR_LOST_NODE)
                .then("node1 is back").expect(V1, Wait.NONE).expectStarts(1);
    }

    @Test
    void nodeThatALabelLetsASlotMoveToIsItsHomeAtOnce() {
        afterTheWait().expect("v1 on node2", Wait.NONE)
                .then("node1 is back", CRASH, DELAY_ENDS).expect("v1 on node2", Wait.NONE);
    }

    @Test
    void startThatFailsElsewhereKeepsTheHome() {
        afterTheWait().then("the candidate is started, and cannot start", "node1 is back")
                .then(DELAY_ENDS).expect(V1, Wait.NONE);
    }

    private static Story afterTheWait() {
        return running("local").then("node1 is down", "node1 stays down").expect(V1, Wait.FOR_HOME)
                .then("the wait for the home ends");
    }

    @Test
    void updateThatExcludesTheHomeMovesOnlyALabelledSlot() {
        running("local").then("the other version excludes node1", "update")
                .expect("v2 on node2", Wait.NONE);
        running("pinned").then("the other version excludes node1", "update")
                .expect(V1, Wait.FOR_HOME);
    }

    @Test
    void jobEndsOnADrainedNodeAndLeavesALostOne() {
        running("on-failure job").then("node1 is drained", "node1 stays drained")
                .expect(V1, Wait.NONE)
                .then("node1 is down").expect(V1, Wait.FOR_LOST_NODE)
                .then("node1 stays down").expect("v1 on node2", Wait.NONE);
    }
}

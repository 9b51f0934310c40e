package swarm.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import swarm.json.Json;
import swarm.json.JsonException;

/// The output of `swarm raft` for prepared replies.
class RaftCommandsTest {
    private static final String LOG = "GET /swarm/raft/log?follow=";
    private static final String HEADER = "INDEX   TERM  TIME                      CHANGES\n";

    private final ScriptedEnvironment world = new ScriptedEnvironment("world.json");

    @Test
    void statusOfALeaderHasItsFollowers() throws JsonException {
        world.respondWith("GET /swarm/raft", 200, Json.parse("""
                {"Node":"a","Role":"leader","Term":3,"VotedFor":"a","Leader":"a","Voters":["a","b"],
                "Learners":[],"FirstIndex":1,"LastIndex":9,"CommitIndex":8,"Followers":
                [{"Node":"b","MatchIndex":0,"NextIndex":9,"Mode":"probe","SilentMs":40}]}"""));
        assertEquals(0, world.run("raft", "status"));
        assertEquals(0, world.run("raft", "status", "--format", "{{.Term}} {{.Voters}}"));
        assertEquals("""
                Node:        a
                Role:        leader
                Term:        3
                Voted for:   a
                Leader:      a
                Voters:      a, b
                Learners:    none
                First index: 1
                Last index:  9
                Committed:   8

                FOLLOWER   MATCH     NEXT      MODE      LAST HEARD
                b          0         9         probe     40 ms ago
                3 [a b]
                """, world.out.toString());
    }

    @Test
    void entryIsOneLineWhateverItHas() {
        Json entry = Json.obj().with("Index", 7).with("Term", 2)
                .with("Time", "2026-01-01T00:00:06.123456789Z")
                .with("Changes", Json.arr(List.of("a\n\u001b", "b", "c", "d", "e")));
        world.respondWith(LOG + "false&tail=1", 200, entry);
        world.respondWith(LOG + "true", 200, entry);
        assertEquals(0, world.run("raft", "log", "-n", "1"));
        assertEquals(0, world.run("raft", "log", "-f", "--no-trunc"));
        String line = HEADER + "7       2     2026-01-01T00:00:06.123Z  uncommitted: a  ; b; c; ";
        assertEquals(line + "and 2 more\n" + line + "d; e\n", world.out.toString());
    }

    @Test
    void logThatEndsEarlyIsAnError() {
        world.respondWith(LOG + "true", 200, Json.obj().with("message", "it stops"));
        assertEquals(1, world.run("raft", "log", "-f"));
        assertEquals("cannot read the log further: it stops\n", world.err.toString());
    }
}

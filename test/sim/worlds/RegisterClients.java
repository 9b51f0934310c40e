package sim.worlds;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import sim.Replica;
import sim.SimNode;
import sim.oracles.Linearizable;
import sim.oracles.Operation;
import swarm.core.raft.MemberId;
import swarm.core.raft.Raft;
import swarm.core.raft.RaftInput;
import swarm.core.raft.Witness;

/// Clients that read and write registers, each one operation at a time. A client calls the node
/// that answered last, follows hints to the leader, and calls any other node after a timeout.
/// During a period of faults it gives up after ten seconds, and the outcome stays unknown; in a
/// calm it does not give up.
public final class RegisterClients {
    private static final long GIVE_UP_US = 10_000_000;

    private final RaftWorld world;
    private final RandomGenerator random;
    private final int keys;
    private final List<Operation> history = new ArrayList<>();

    /// The register of each read, by token.
    private final TreeMap<Long, Integer> keyOfRead = new TreeMap<>();

    /// The number of writes begun by each client.
    private final int[] writes;

    /// The node that each client calls first.
    private final TreeMap<Integer, MemberId> answeredLast = new TreeMap<>();

    /// The number of operations in progress.
    private int pending;

    RegisterClients(RaftWorld world, RandomGenerator random, int clients, int keys) {
        this.world = world;
        this.random = random;
        this.keys = keys;
        this.writes = new int[clients];
    }

    int pending() {
        return pending;
    }

    int operations() {
        return history.size();
    }

    public int keyOfRead(long token) {
        return keyOfRead.get(token);
    }

    void start() {
        for (int client = 0; client < writes.length; client++) {
            idle(client);
        }
    }

    private void idle(int client) {
        world.time.schedule(random.nextLong(world.thinkUs), () -> {
            if (world.calm) {
                idle(client);
            } else {
                startOperation(client);
            }
        });
    }

    private void startOperation(int client) {
        int key = random.nextInt(keys);
        boolean write = random.nextInt(5) < 3;
        long id = write ? new Replica.Command(client + 1, ++writes[client], key).id() : 0;
        Operation operation = new Operation(client + 1, key, id, world.time.nowUs());
        history.add(operation);
        pending++;
        attempt(new Attempts(operation, writes[client]),
                Optional.ofNullable(answeredLast.get(client)).orElse(world.anyNode(random)));
    }

    /// The attempts of one operation.
    private static final class Attempts {
        final Operation operation;
        final int number;
        int count;
        boolean finished;

        Attempts(Operation operation, int number) {
            this.operation = operation;
            this.number = number;
        }
    }

    private void attempt(Attempts a, MemberId node) {
        if (a.finished) {
            return;
        }
        boolean timedOut = world.time.nowUs() - a.operation.invokedUs > GIVE_UP_US;
        if (timedOut && !world.calm) {
            finish(a);
            return;
        }
        int attempt = ++a.count;
        world.time.schedule(world.network.delayUs(), () -> send(a, node, attempt));
        world.time.schedule(400_000 + random.nextLong(1_000_000), () -> retry(a, attempt,
                world.anyNode(random), 0));
    }

    private void send(Attempts a, MemberId node, int attempt) {
        long token = world.nextToken();
        Operation o = a.operation;
        if (o.isWrite()) {
            byte[] command = new Replica.Command(o.client, a.number, o.key).encode();
            ask(a, node, attempt, new RaftInput.Propose(token, command));
            return;
        }
        keyOfRead.put(token, o.key);
        Optional<Raft> follower = world.find(node).filter(SimNode::running).flatMap(SimNode::raft)
                .filter(raft -> !raft.isLeader() && raft.leader().isPresent());
        if (follower.isEmpty()) {
            ask(a, node, attempt, new RaftInput.ReadIndex(token));
            return;
        }
        // The follower forwards the read as its witness.
        world.oracle.beforeRead(token);
        MemberId leader = follower.get().leader().orElseThrow();
        RaftInput.Request read = new RaftInput.ReadIndex(token,
                Optional.of(new Witness(node, follower.get().term())));
        world.time.schedule(world.network.delayUs(), () -> ask(a, leader, attempt, read));
    }

    private void ask(Attempts a, MemberId node, int attempt, RaftInput.Request request) {
        world.find(node).ifPresent(n -> n.ask(request, new SimNode.ReplyHandler() {
            @Override public void done(long value) {
                boolean forwarded = request instanceof RaftInput.ReadIndex read
                        && read.witness().isPresent();
                if (!forwarded) {
                    answeredLast.put(a.operation.client - 1, node);
                }
                world.time.schedule(world.network.delayUs(), () -> onAnswer(a, value));
            }

            @Override public void refused(Optional<MemberId> leader) {
                retry(a, attempt, leader.orElse(world.anyNode(random)),
                        10_000 + random.nextLong(100_000));
            }
        }));
    }

    private void retry(Attempts a, int attempt, MemberId node, long delayUs) {
        if (a.count == attempt) {
            world.time.schedule(delayUs, () -> {
                if (a.count == attempt) {
                    attempt(a, node);
                }
            });
        }
    }

    private void onAnswer(Attempts a, long value) {
        if (!a.finished) {
            a.operation.found = value;
            a.operation.returnedUs = world.time.nowUs();
            world.timeline.mix(value);
            finish(a);
        }
    }

    private void finish(Attempts a) {
        a.finished = true;
        pending--;
        idle(a.operation.client - 1);
    }

    void checkHistories() {
        Linearizable.checkRegisters(history, keys, "register ");
    }
}

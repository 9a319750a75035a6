package io.tidemark.broker.sim;

import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.TopicState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Plays the operator of the cluster and its misfortunes: starts each {@link Strike}, restarts machines, and repairs
 * everything in the end.
 */
final class Operator {
    static final String TOPIC = "t";
    private static final String FLUSH = "flush.messages";
    /** Time after which all brokers act on a new setting. */
    private static final long SETTLED_MICROS = 3_000_000;

    private static final int NODE = 299;

    private final Simulation sim;
    private final Chance chance;
    private final QuorumClient quorum;
    private final FaultAtlas atlas;
    private final Plots plots;
    private final TopicChanges topicChanges;
    private final List<Fault> kinds;
    /** How long a machine stays down when it next goes down, in microseconds. Without an entry that time is drawn. */
    private final Map<Machine, Long> downTimes = new HashMap<>();

    private boolean healing;
    private int faults;
    private long leaderlessSince = -1;
    /** From when on the topic acknowledges only synced records, on all brokers; microseconds. */
    private long topicSyncedFrom = Long.MAX_VALUE;

    Operator(Simulation sim, Chance chance) {
        this.sim = sim;
        this.chance = chance;
        this.quorum = new QuorumClient(sim, NODE, () -> true);
        this.atlas = new FaultAtlas(sim);
        this.plots = new Plots(sim, chance.fork(), quorum);
        this.topicChanges = new TopicChanges(sim, chance.fork(), quorum);
        this.kinds = new ArrayList<>(sim.profile().faults());
    }

    /** True if {@code flush.messages=1} has taken effect everywhere. */
    boolean topicSynced() {
        return sim.queue().now() >= topicSyncedFrom;
    }

    FaultAtlas atlas() {
        return atlas;
    }

    Plots plots() {
        return plots;
    }

    void submit(QuorumCommand command) {
        quorum.submit(command);
    }

    boolean healing() {
        return healing;
    }

    int faults() {
        return faults;
    }

    void createTopic() {
        List<List<Integer>> assignment = new ArrayList<>();
        for (int i = 0; i < sim.profile().partitions(); i++) {
            assignment.add(sim.sites().replicasFrom(i, sim.replicas()));
        }
        Map<String, String> settings = new HashMap<>(sim.copies().minIsr());
        if (sim.trial() != null && sim.trial().topicSynced() || sim.plan().get(Setting.TOPIC_SYNCED) == 1) {
            settings.put(FLUSH, "1");
            topicSyncedFrom = 0;
        }
        List<QuorumCommand.NewTopic> topics = new ArrayList<>();
        topics.add(
                sim.copies().replicasAreUnset()
                        ? new QuorumCommand.NewTopic(TOPIC, assignment.size(), -1, List.of(), settings)
                        : new QuorumCommand.NewTopic(TOPIC, -1, -1, assignment, settings));
        if (sim.transactions() != null) {
            topics.addAll(sim.transactions().topics());
        } else if (sim.unsetTimes() != null) {
            Map<String, String> internal = new HashMap<>(sim.copies().minIsr());
            internal.put("cleanup.policy", "compact");
            topics.add(sim.copies().internal(GroupStandIn.TOPIC, 1, internal));
        }
        quorum.submit(new QuorumCommand.CreateTopics(topics, false, "operator")).whenComplete((answer, failure) -> {
            if (sim.topic() == null) {
                sim.queue().after(300_000, () -> {
                    if (sim.topic() == null) {
                        createTopic();
                    }
                });
            }
        });
    }

    void begin() {
        if (sim.scheduled()) {
            sim.steps().forEach(this::schedule);
        } else if (sim.trial() != null) {
            attempt(sim.trial(), 1);
        } else if (sim.plan().losesWholeIsr()) {
            stopOneAndCutPower();
        } else if (!kinds.isEmpty()) {
            next();
        }
    }

    private void schedule(Step step) {
        sim.queue().at(step.atMs() * 1_000L, () -> {
            faults++;
            new Strike(sim, step, step.chance()).make();
        });
    }

    private void next() {
        sim.queue().after(chance.delay(50_000, 2 * sim.profile().faultMicros()), () -> {
            if (!healing) {
                faults++;
                Fault fault = chance.of(kinds);
                new Strike(sim, Step.of(fault, anyMachine().id()), chance).make();
                next();
            }
        });
    }

    private Machine anyMachine() {
        return sim.machine(chance.between(1, sim.profile().brokers()));
    }

    /** Restarts a machine after a while, whatever brought it down. */
    void machineWentDown(Machine machine) {
        Long planned = downTimes.remove(machine);
        sim.queue()
                .after(
                        healing ? 200_000 : planned != null ? planned : chance.delay(100_000, 5_000_000),
                        machine::start);
    }

    /** Sets how long the machine stays down when it next goes down. */
    void restartsAfter(Machine machine, long micros) {
        downTimes.put(machine, micros);
    }

    /**
     * Cuts the power of that machine if it may lose data. It restarts at once or, if {@code late}, after a random time.
     */
    void loseAndReturn(Machine machine, boolean late) {
        if (atlas.mayCrash(machine.id())) {
            atlas.loses(machine.id());
            if (late) {
                crash(machine, Machine.Crash.POWER);
            } else {
                machine.crash(Machine.Crash.POWER);
                machine.start();
            }
        }
    }

    /** Repeats the trial's crash every few seconds, on one machine or on all, until the repair. */
    private void attempt(Trial trial, int machine) {
        sim.queue().after(chance.delay(6_000_000, 9_000_000), () -> {
            if (!healing) {
                faults++;
                for (int id = 1; id <= sim.profile().brokers(); id++) {
                    if (trial.together() || id == machine) {
                        crash(sim.machine(id), trial.crash());
                    }
                }
                if (trial.durability() == Trial.Durability.CHANGING) {
                    undo(1, SETTLED_MICROS, this::changeFlush);
                }
                attempt(trial, machine % sim.profile().brokers() + 1);
            }
        });
    }

    /** The broker that stops has synced its logs, so it may have the last copy of acknowledged records (R7.73). */
    private void stopOneAndCutPower() {
        undo(6_000_000, 9_000_000, () -> {
            Machine stopping = anyMachine();
            if (stopping.up()) {
                faults++;
                stopping.process()
                        .atExit(() -> undo(1, 1_000, () -> {
                            for (int id = 1; id <= sim.profile().brokers(); id++) {
                                if (id != stopping.id()) {
                                    crash(sim.machine(id), Machine.Crash.POWER);
                                }
                            }
                        }));
                stopping.process().stop();
            }
            stopOneAndCutPower();
        });
    }

    /** Makes the topic acknowledge only synced records, or any that are written, in turns. */
    private void changeFlush() {
        boolean synced = topicSyncedFrom == Long.MAX_VALUE;
        topicSyncedFrom = synced ? sim.queue().now() + SETTLED_MICROS : Long.MAX_VALUE;
        alter(TOPIC, FLUSH, synced ? "1" : "1000");
    }

    /**
     * Ends a fault after a random time, unless the final repair has ended it: a restart after that would be a new
     * fault.
     */
    private void undo(long shortest, long longest, Runnable task) {
        sim.queue().after(chance.delay(shortest, longest), () -> {
            if (!healing) {
                task.run();
            }
        });
    }

    void changeTopic() {
        topicChanges.change();
    }

    void copyOrRestore(Machine machine) {
        if (!machine.hasCopy() || atlas.mayLose(machine.id())) {
            atRest(machine, machine.hasCopy(), machine::copyOrRestore);
        }
    }

    /** Ends the broker's process and changes its files before the next one starts. */
    void atRest(Machine machine, boolean loses, Runnable happens) {
        if (machine.up()) {
            if (loses) {
                atlas.loses(machine.id());
            }
            crash(machine, Machine.Crash.PROCESS);
            happens.run();
        }
    }

    void alter(String topic, String key, String value) {
        quorum.submit(new QuorumCommand.AlterConfigs(
                List.of(new QuorumCommand.ConfigChange(
                        ConfigResource.topic(topic),
                        false,
                        List.of(new QuorumCommand.ConfigEdit(QuorumCommand.ConfigEdit.Kind.SET, key, value)))),
                false,
                "operator"));
    }

    void crash(Machine machine, Machine.Crash kind) {
        if (machine.up() || kind == Machine.Crash.POWER) {
            boolean wasUp = machine.up();
            machine.crash(kind);
            if (wasUp) {
                machineWentDown(machine);
            }
        }
    }

    /** Restarts a machine that has a failed disk. A process that has ended by itself is restarted anyway. */
    void restart(Machine machine) {
        machine.trouble().clear();
        if (machine.up()) {
            atlas.loses(machine.id());
            crash(machine, Machine.Crash.PROCESS);
        }
    }

    void heal(int one, int other) {
        sim.network().heal(one, other);
        sim.network().heal(other, one);
    }

    // ---- the end ----

    /** Ends all faults; from now on nothing fails any more. */
    void heal() {
        healing = true;
        sim.trace().note("heal");
        sim.lossPlots().heal();
        sim.network().heal();
        sim.controllers().resume();
        sim.controllers().slowApply(4_000);
        for (int i = 1; i <= sim.profile().brokers(); i++) {
            Machine machine = sim.machine(i);
            boolean broken = machine.trouble().hasFailed();
            machine.trouble().clear();
            machine.pause(0);
            if (!machine.up()) {
                machine.start();
            } else {
                machine.process().feedLag(0);
                if (broken || machine.process().hosts().stream().anyMatch(PartitionHost::failed)) {
                    restart(machine);
                }
            }
        }
        if (!sim.strict()) {
            watchLeaderless();
        }
    }

    /** Ends the fault that has outlasted {@link #heal}. */
    void endLastingFault() {
        sim.trace().note("the lasting fault ends");
        sim.network().rejoin();
        for (int id = 1; id <= sim.profile().brokers(); id++) {
            sim.machine(id).keptDown = false;
            sim.machine(id).start();
        }
    }

    /**
     * Starts an unclean election for partitions that lost every eligible leader. Only faults that {@link FaultAtlas}
     * does not rule out lead to that.
     */
    private void watchLeaderless() {
        List<PartitionId> stuck = new ArrayList<>();
        for (TopicState topic : sim.topics()) {
            for (PartitionState state : topic.partitions()) {
                if (!state.hasLeader()
                        && state.isr().isEmpty()
                        && state.elr().stream().allMatch(state::waitsForFloor)) {
                    stuck.add(state.id());
                }
            }
        }
        if (stuck.isEmpty()) {
            leaderlessSince = -1;
        } else if (leaderlessSince < 0) {
            leaderlessSince = sim.queue().now();
        } else if (sim.queue().now() - leaderlessSince > 3_000_000) {
            leaderlessSince = -1;
            sim.trace().note("unclean election", stuck.size());
            quorum.submit(new QuorumCommand.ElectLeaders(stuck, true, "operator"));
        }
        sim.queue().after(500_000, this::watchLeaderless);
    }
}

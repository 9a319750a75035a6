package io.tidemark.broker.sim;

import io.tidemark.broker.storage.log.SimDisk;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.TopicState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Carries out one {@link Step}, unless the {@link FaultAtlas} rules it out, and ends its fault when the time is over.
 *
 * @param chance draws what the step leaves open
 */
record Strike(Simulation sim, Step step, Chance chance) {
    private static final List<Integer> CONTROLLERS = IntStream.range(
                    Controllers.FIRST_ID, Controllers.FIRST_ID + Controllers.COUNT)
            .boxed()
            .toList();

    /** How many ISR changes are held up, so that no retry overtakes the first one. */
    private static final int LATE_CHANGES = 12;

    void make() {
        sim.trace().note("fault", step.fault().name(), step.broker());
        Runnable fault = switch (step.fault()) {
            case PROCESS_CRASH, POWER_LOSS, BLACKOUT, STOP, PAUSE, SLOW_MACHINE, DOWN_FOR_GOOD -> this::hitMachine;
            case CRASH_IN_OPERATION, KILL_IN_OPERATION, DISK_ERROR, DISK_FULL -> this::hitDiskOperation;
            case OLDER_COPY, CUT_LOG, LOST_DISK, LOST_FILE, LOST_SEGMENT -> this::hitFiles;
            case CUT, ONE_WAY_CUT, ISOLATION, NO_CONTROLLERS, TROUBLED_LINK, SLOW_LINK, FEED_LAG -> this::hitNetwork;
            case ISOLATED_FOR_GOOD, NO_CONTROLLERS_FOR_GOOD, ONE_WAY_CUT_FOR_GOOD -> this::sever;
            case QUORUM_LEADER, QUORUM_OUTAGE, GHOST_ENTRY, SLOW_APPLY, CLOCK_JUMP -> this::hitControllers;
            case MIN_ISR, PREFERRED_LEADER, REASSIGNMENT, DELETE_RECORDS -> this::operate;
            case LEADER_FLAP -> () -> inAnyPartition(operator().plots()::leaderFlap);
            case LATE_JOIN -> () -> inAnyPartition(operator().plots()::lateJoin);
            case JOIN_OF_THE_GONE -> () -> inAnyPartition(operator().plots()::joinOfTheGone);
            case LOST_TAIL -> () -> inAnyPartition(operator().plots()::lostTail);
            case LATE_ISR_CHANGES -> () -> sim.network().lateChanges(step.broker(), LATE_CHANGES, micros());
            case TOPIC_CHANGE -> operator()::changeTopic;
            case SNAPSHOT -> () -> new Snapshots(sim, chance, atlas()).take(machine(), () -> {});
            case DISK_HANGS, DISK_DIES, BROKEN_MOVE ->
                () -> new DiskFaults(sim, chance, false).hit(step.fault(), machine(), chance.of(machine().volumes));
            case STORE_OUTAGE -> () -> undo(sim.tier().outage(chance));
            case MIRROR_CUT -> () -> sim.mirrors().cutFor(micros());
            case SHARED_EPOCH -> () -> sim.mirrors().operator().planSharedEpoch();
            case LATE_COMPLETION -> () -> sim.mirrors().operator().planLateCompletion();
            case UNAWARE_LEADER -> () -> sim.backups().plots.deposeUnaware(machine(), micros());
            case NO_BACKUPS -> () -> sim.backups().pauseFor(micros());
            case TRANSACTION_PLOT -> () -> sim.transactions().plots().start(Plot.valueOf(step.subject()));
            case TROUBLED_QUEUE_STATES -> () -> sim.queues().states.troubleFor(micros());
            case WORKERS_AWAY -> () -> chance.of(sim.queues().groups).leaveFor(micros());
            case QUEUE_RESET -> () -> chance.of(sim.queues().groups).reset();
            case POWER_OF_THE_ISR, CUT_COPIES, LAGGARD_WINS, TWO_SNAPSHOTS ->
                () -> sim.lossPlots().start(step);
            case SITE_KILLED, SITE_POWER, SITE_DESTROYED, SITE_CUT, SITE_MUTE, HIGHER_MIN_ISR, RACK_CHANGE ->
                () -> sim.sites().hit(step, micros());
            case SITE_DESTROYED_FOR_GOOD -> () -> sim.sites().hit(step, 0);
        };
        fault.run();
    }

    private Operator operator() {
        return sim.operator();
    }

    private FaultAtlas atlas() {
        return operator().atlas();
    }

    private Machine machine() {
        return sim.machine(step.broker());
    }

    private long micros() {
        return step.lastsMs() > 0
                ? step.lastsMs() * 1_000L
                : chance.delay(step.fault().shortestMs * 1_000L, step.fault().longestMs * 1_000L);
    }

    /**
     * Ends the fault after its time, unless the final repair has ended it: a restart after that would be a new fault.
     */
    private void undo(Runnable task) {
        sim.queue().after(micros(), () -> {
            if (!operator().healing()) {
                task.run();
            }
        });
    }

    // ---- machines and disks ----

    private void hitMachine() {
        switch (step.fault()) {
            case PROCESS_CRASH -> operator().crash(goingDown(), Machine.Crash.PROCESS);
            case POWER_LOSS -> operator().loseAndReturn(goingDown(), true);
            case BLACKOUT -> brokers().forEach(id -> operator().loseAndReturn(sim.machine(id), true));
            case STOP -> {
                if (machine().up()) {
                    goingDown().process().stop();
                }
            }
            case PAUSE -> machine().pause(micros());
            case SLOW_MACHINE -> new SlowMachines(sim, chance).slow(machine(), micros(), () -> {});
            default -> {
                machine().keptDown = true;
                operator().crash(machine(), Machine.Crash.PROCESS);
            }
        }
    }

    /** Returns the machine, and has it stay down for the time that the step names. */
    private Machine goingDown() {
        if (machine().up() && step.lastsMs() > 0) {
            operator().restartsAfter(machine(), micros());
        }
        return machine();
    }

    private void hitDiskOperation() {
        Machine machine = machine();
        if (!machine.up()) {
            return;
        }
        if (step.fault() == Fault.KILL_IN_OPERATION) {
            machine.trouble().endAfter(chance.between(1, 30), Machine.Crash.PROCESS);
        } else if (step.fault() == Fault.CRASH_IN_OPERATION) {
            if (atlas().mayCrash(machine.id())) {
                atlas().loses(machine.id());
                machine.trouble()
                        .endAfter(chance.between(1, 30), chance.oneIn(2) ? Machine.Crash.PROCESS : Machine.Crash.POWER);
            }
        } else if (atlas().mayLose(machine.id())) {
            atlas().loses(machine.id());
            if (step.fault() == Fault.DISK_FULL) {
                machine.trouble().full(true);
            } else {
                machine.trouble().failAfter(chance.between(1, 10), chance.of(List.of(SimDisk.Operation.values())));
            }
            undo(() -> operator().restart(machine));
        }
    }

    private void hitFiles() {
        Machine machine = machine();
        if (step.fault() == Fault.OLDER_COPY) {
            operator().copyOrRestore(machine);
        } else if (step.fault() == Fault.CUT_LOG) {
            // If only synced data is acknowledged, a torn log end is normal and no reason to doubt the log, so this
            // loss would go unnoticed.
            if (!sim.profile().log().disk().synced() && atlas().mayLose(machine.id())) {
                operator().atRest(machine, true, machine::cutALog);
            }
        } else if (atlas().mayLose(machine.id())) {
            Runnable loss = switch (step.fault()) {
                case LOST_DISK -> machine::loseDisk;
                case LOST_SEGMENT -> machine.segments.prepare(step.subject(), chance);
                default -> () -> machine.loseFile(chance);
            };
            operator().atRest(goingDown(), true, loss);
        }
    }

    // ---- the network ----

    private List<Integer> brokers() {
        return IntStream.rangeClosed(1, sim.profile().brokers()).boxed().toList();
    }

    private int otherBroker() {
        if (step.other() > 0) {
            return step.other();
        }
        int other = chance.between(1, sim.profile().brokers() - 1);
        return other < step.broker() ? other : other + 1;
    }

    private int otherNode() {
        return step.other() > 0 || chance.oneIn(2) ? otherBroker() : chance.of(CONTROLLERS);
    }

    private List<Integer> allOthers() {
        List<Integer> ids = new ArrayList<>(CONTROLLERS);
        brokers().stream().filter(id -> id != step.broker()).forEach(ids::add);
        return ids;
    }

    private void hitNetwork() {
        int id = step.broker();
        switch (step.fault()) {
            case CUT -> cut(List.of(otherBroker()), true, true);
            case ONE_WAY_CUT -> cut(List.of(otherBroker()), true, false);
            case ISOLATION -> cut(allOthers(), true, true);
            case NO_CONTROLLERS -> cut(CONTROLLERS, chance.oneIn(2), true);
            case TROUBLED_LINK -> {
                int other = otherNode();
                int oneIn = chance.between(2, 20);
                sim.network().trouble(id, other, oneIn);
                sim.network().trouble(other, id, oneIn);
                undo(() -> operator().heal(id, other));
            }
            case SLOW_LINK -> {
                int other = otherNode();
                sim.network().slow(id, other, chance.delay(10_000, 1_500_000));
                sim.network().slow(other, id, chance.delay(10_000, 1_500_000));
                undo(() -> operator().heal(id, other));
            }
            default -> {
                if (machine().up()) {
                    Process process = machine().process();
                    process.feedLag(chance.delay(50_000, 3_000_000));
                    undo(() -> process.feedLag(0));
                }
            }
        }
    }

    private void cut(List<Integer> others, boolean from, boolean to) {
        for (int other : others) {
            if (from) {
                sim.network().cut(step.broker(), other);
            }
            if (to) {
                sim.network().cut(other, step.broker());
            }
        }
        undo(() -> others.forEach(other -> operator().heal(step.broker(), other)));
    }

    private void sever() {
        if (step.fault() == Fault.ONE_WAY_CUT_FOR_GOOD) {
            sim.network().sever(step.broker(), step.other());
            return;
        }
        for (int other : step.fault() == Fault.ISOLATED_FOR_GOOD ? allOthers() : CONTROLLERS) {
            sim.network().sever(step.broker(), other);
            sim.network().sever(other, step.broker());
        }
    }

    // ---- the controllers and the operator ----

    private void hitControllers() {
        Controllers controllers = sim.controllers();
        switch (step.fault()) {
            case QUORUM_LEADER -> controllers.changeLeader();
            case QUORUM_OUTAGE -> {
                controllers.pause();
                undo(controllers::resume);
            }
            case GHOST_ENTRY -> controllers.ghost();
            case SLOW_APPLY -> {
                controllers.slowApply(chance.delay(10_000, 1_000_000));
                undo(() -> controllers.slowApply(4_000));
            }
            default -> {
                int node = chance.of(CONTROLLERS);
                int seconds = chance.between(-600_000, 600_000);
                controllers.clocks.setWrong(node, seconds % 4 == 0 ? 0 : seconds * 1_000L);
            }
        }
    }

    private void operate() {
        switch (step.fault()) {
            case MIN_ISR -> {
                if (sim.topic() != null && atlas().mayChangeMinIsr()) {
                    operator().alter(anyTopic().name(), ClusterImage.MIN_ISR_KEY, String.valueOf(chance.between(1, 3)));
                }
            }
            case PREFERRED_LEADER ->
                inAnyPartition(id -> operator().submit(new QuorumCommand.ElectLeaders(List.of(id), false, "operator")));
            case REASSIGNMENT -> {
                if (atlas().mayReassign()) {
                    inAnyPartition(this::reassign);
                }
            }
            default -> inAnyPartition(new RecordDeletion(sim, chance)::request);
        }
    }

    private TopicState anyTopic() {
        return chance.of(List.copyOf(sim.topics()));
    }

    private void inAnyPartition(Consumer<PartitionId> task) {
        if (sim.topic() != null) {
            TopicState topic = anyTopic();
            task.accept(new PartitionId(
                    topic.id(), chance.between(0, topic.partitions().size() - 1)));
        }
    }

    private void reassign(PartitionId id) {
        List<Integer> shuffled = new ArrayList<>();
        brokers().forEach(broker -> shuffled.add(chance.between(0, shuffled.size()), broker));
        List<Integer> target = chance.oneIn(5) ? null : sim.sites().replicasOf(shuffled, sim.replicas());
        operator()
                .submit(new QuorumCommand.AlterReassignments(
                        List.of(new QuorumCommand.Reassignment(id, target)), false, "operator"));
    }
}

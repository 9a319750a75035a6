package io.tidemark.broker.sim;

import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.BrokerDisks;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.internals.Topic;

/**
 * Carries out one {@link Step} that takes the committed end of a log. It lets its {@link TellingMoment} pass until the
 * files show that the loss is certain. If that takes too long, any acknowledgement will do.
 */
final class LossPlot {
    private static final long SECOND = 1_000_000;
    private static final long INSISTS = 4 * SECOND;
    private static final long WAITS = 6 * SECOND;

    /** An election must still fit in before the faults end. */
    private static final long HURRIES_FROM = 13 * SECOND;

    private static final long LOOK_EVERY = SECOND / 10;

    /** Copies of the disks of two running brokers, from when their log had that end. */
    private record Copies(PartitionId id, long end, List<Process> brokers, List<Runnable> restores) {}

    private final Simulation sim;
    private final Step step;
    private final Chance chance;
    private final Runnable then;
    private final List<Machine> keptDown = new ArrayList<>();

    private long beganAt;
    private boolean over;

    /** Null until the snapshots are taken. */
    private Copies copies;

    // Null until the plot has struck.
    private PartitionHistory history;
    private PartitionHistory.Batch doomed;
    private TellingMoment struckAt;
    private String topic;

    /** @param then runs when the plot is over */
    LossPlot(Simulation sim, Step step, Runnable then) {
        this.sim = sim;
        this.step = step;
        this.chance = step.chance();
        this.then = then;
    }

    boolean hasStruck() {
        return history != null;
    }

    void begin() {
        beganAt = sim.queue().now();
        if (step.fault() == Fault.LAGGARD_WINS) {
            takeDown(sim.machine(step.broker()), true);
        }
        if (TellingMoment.of(step.subject()) == TellingMoment.EPOCH) {
            askForNewEpochs();
        }
        sim.faultAfter(WAITS, () -> {
            if (!hasStruck()) {
                end();
            }
        });
    }

    void passes(TellingMoment moment, PartitionId id, long offset) {
        boolean anyWillDo = moment == TellingMoment.ACKNOWLEDGEMENT
                && sim.queue().now() >= Math.min(beganAt + INSISTS, HURRIES_FROM);
        if (!hasStruck() && (anyWillDo || moment.words.equals(step.subject()))) {
            // The answers and the markers of that moment get the time to arrive, or some of them.
            long micros = step.fault() == Fault.TWO_SNAPSHOTS ? 0 : chance.between(1_000, 15_000);
            sim.faultAfter(micros, () -> attempt(moment, id, offset));
        }
    }

    private void attempt(TellingMoment moment, PartitionId id, long offset) {
        ClusterImage image = sim.controllers().newest();
        PartitionState state = image.partition(id);
        if (over || hasStruck() || state == null || sim.checks().restores().inDoubt()) {
            return;
        }
        PartitionHistory log = sim.checks().history(id);
        PartitionHistory.Batch last = log.lastExposed();
        if (last == null || log.deleted() || log.end() <= Math.max(offset, log.uploadedTo)) {
            return;
        }
        boolean struck = switch (step.fault()) {
            case POWER_OF_THE_ISR -> cutPower(state, offset);
            case CUT_COPIES -> cutCopies(state, offset, image);
            case LAGGARD_WINS -> electLaggard(state, offset);
            default -> restoreTwo(state, log.end(), image);
        };
        if (struck) {
            history = log;
            doomed = last;
            struckAt = moment;
            topic = image.anyTopic(id.topicId()).name();
            sim.trace().note("loss", step.fault().name(), moment.words, topic, id.partition(), offset);
            await(this::isSettled, () -> {
                if (!chance.oneIn(4)) {
                    askForNewEpochs();
                }
                end();
            });
        }
    }

    // ---- the ways to lose an end; each returns false if the loss is not certain at this moment ----

    private boolean cutPower(PartitionState state, long offset) {
        for (int broker : state.replicas()) {
            StoredLog log = files(broker, state);
            if ((state.isr().contains(broker) ? log.syncedEnd() : log.end()) > offset) {
                return false;
            }
        }
        for (int broker : state.isr()) {
            files(broker, state).loseUnsynced();
            crash(sim.machine(broker), Machine.Crash.POWER);
        }
        return true;
    }

    /** The copies end at different offsets, so that the election has a choice. */
    private boolean cutCopies(PartitionState state, long offset, ClusterImage image) {
        // A broker that syncs takes a cut for an unfinished write. A move has a second copy, which no cut shows in.
        if (sim.onlySyncedCounts() || state.replicas().stream().anyMatch(broker -> moves(broker, state, image))) {
            return false;
        }
        for (int broker : state.replicas()) {
            StoredLog log = files(broker, state);
            crash(sim.machine(broker), Machine.Crash.PROCESS);
            log.cutAt(offset - chance.between(0, 7));
        }
        return true;
    }

    private boolean moves(int broker, PartitionState state, ClusterImage image) {
        BrokerDisks disks = image.disks().of(broker);
        return sim.hasDisks() && disks != null && disks.site(state.id()).moving();
    }

    private boolean electLaggard(PartitionState state, long offset) {
        Machine laggard = sim.machine(step.broker());
        if (laggard.up()
                || !state.replicas().contains(laggard.id())
                || state.isr().contains(laggard.id())
                || state.elr().contains(laggard.id())
                || files(laggard.id(), state).end() > offset) {
            return false;
        }
        start(laggard);
        boolean inOrder = chance.oneIn(2);
        state.replicas().stream()
                .filter(broker -> broker != laggard.id())
                .forEach(broker -> takeDown(sim.machine(broker), inOrder));
        Losses losses = sim.checks().history(state.id()).losses();
        long since = sim.queue().now();
        await(
                () -> {
                    PartitionState now = sim.controllers().newest().partition(state.id());
                    if (now != null && !now.hasLeader()) {
                        sim.operator().submit(new QuorumCommand.ElectLeaders(List.of(state.id()), true, "operator"));
                    }
                    return now == null || losses.since(since);
                },
                () -> List.copyOf(keptDown).forEach(this::start));
        return true;
    }

    /** Takes the snapshots at one moment, and restores them at the next. The leader of that time starts first. */
    private boolean restoreTwo(PartitionState state, long end, ClusterImage image) {
        if (!isAllInSync(image)) {
            return false;
        } else if (copies == null || !copies.brokers.stream().allMatch(Process::alive)) {
            List<Integer> brokers = new ArrayList<>(state.replicas());
            brokers.remove(Integer.valueOf(state.leader()));
            List<Machine> two = List.of(sim.machine(state.leader()), sim.machine(brokers.get(0)));
            copies = new Copies(
                    state.id(),
                    end,
                    two.stream().map(Machine::process).toList(),
                    two.stream().map(Machine::copy).toList());
            return false;
        } else if (!copies.id.equals(state.id()) || end <= copies.end) {
            return false;
        }
        state.replicas().forEach(broker -> takeDown(sim.machine(broker), false));
        for (int i = 0; i < copies.brokers.size(); i++) {
            Machine machine = copies.brokers.get(i).machine();
            takeDown(machine, false);
            sim.checks().restores().restored(machine.id());
            copies.restores.get(i).run();
            sim.faultAfter(Snapshots.FENCED + i * SECOND / 2, () -> start(machine));
        }
        sim.faultAfter(step.lastsMs() * 1_000L, () -> List.copyOf(keptDown).forEach(this::start));
        return true;
    }

    private boolean isAllInSync(ClusterImage image) {
        return sim.processes().stream()
                        .allMatch(
                                process -> process != null && process.machine().isRegistered(image))
                && sim.topics().stream()
                        .flatMap(one -> one.partitions().stream())
                        .allMatch(state -> state.hasLeader()
                                && !state.reassigning()
                                && state.isr().containsAll(state.replicas()));
    }

    // ---- means ----

    private StoredLog files(int broker, PartitionState state) {
        return StoredLog.of(sim.machine(broker), state.id());
    }

    private void crash(Machine machine, Machine.Crash kind) {
        if (machine.up()) {
            sim.operator().restartsAfter(machine, chance.delay(SECOND / 10, step.lastsMs() * 1_000L));
        }
        sim.operator().crash(machine, kind);
    }

    private void takeDown(Machine machine, boolean inOrder) {
        machine.keptDown = true;
        keptDown.add(machine);
        if (inOrder && machine.up()) {
            machine.process().stop();
        } else {
            machine.crash(Machine.Crash.PROCESS);
        }
    }

    private void start(Machine machine) {
        keptDown.removeIf(machine::equals);
        machine.keptDown = false;
        machine.start();
    }

    /** The transactions of a producer from before a coordinator's loss are excused, so the applications start anew. */
    private void askForNewEpochs() {
        if (sim.transactions() != null) {
            sim.transactions().applications().forEach(application -> application.plan(Application.Course.NEW_EPOCH));
        }
    }

    private void await(BooleanSupplier condition, Runnable task) {
        sim.faultAfter(LOOK_EVERY, () -> {
            if (condition.getAsBoolean()) {
                task.run();
            } else {
                await(condition, task);
            }
        });
    }

    private boolean isSettled() {
        ClusterImage image = sim.controllers().newest();
        PartitionState state = image.partition(history.id());
        return keptDown.isEmpty()
                && sim.processes().stream()
                        .allMatch(
                                process -> process != null && process.machine().isRegistered(image))
                && (state == null || state.hasLeader());
    }

    void end() {
        if (!over) {
            over = true;
            List.copyOf(keptDown).forEach(this::start);
            then.run();
        }
    }

    /** Returns none unless the plot has taken the batch that it aimed at. */
    List<String> situations() {
        if (!hasStruck() || !history.losses().taken().contains(doomed)) {
            return List.of();
        }
        String way = switch (step.fault()) {
            case POWER_OF_THE_ISR -> "a loss of power";
            case CUT_COPIES -> "cut copies";
            case LAGGARD_WINS -> "a laggard";
            default -> "two snapshots";
        };
        return List.of(
                "loss after " + struckAt.words,
                "loss through " + way,
                "loss in " + (Topic.isInternal(topic) ? topic : "a client's topic"));
    }
}

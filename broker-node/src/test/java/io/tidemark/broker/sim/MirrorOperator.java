package io.tidemark.broker.sim;

import io.tidemark.model.metadata.CopyState;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorOrder;
import io.tidemark.model.metadata.MirrorProgress;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.tool.mirror.ForcedSwitch;
import io.tidemark.tool.mirror.MirrorCluster;
import io.tidemark.tool.mirror.MirrorHandle;
import io.tidemark.tool.mirror.Patience;
import io.tidemark.tool.mirror.Rejoin;
import io.tidemark.tool.mirror.Rewind;
import io.tidemark.tool.mirror.Switch;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;

/**
 * Plays the operator of a mirror. It runs the real procedures of the tool one after the other, chosen by the mirror's
 * phase, and kills some of them. After the faults it applies the documented remedies, which must bring the mirror to rest.
 */
final class MirrorOperator {
    private static final long SECOND = 1_000_000;
    private static final long PATIENCE_MS = 4_000;

    private interface Command {
        void run(MirrorHandle local, MirrorCluster source, Patience patience) throws IOException;
    }

    private final MirrorWork work;
    private final Simulation sim;
    private final Chance chance;
    /** No switch begins before this time, so that some copies live through many faults. */
    private final long switchesFrom;
    /** True from the first attempt at a rejoin until the twins have changed roles. */
    private boolean rejoining;

    /** True once the tool has warned of a topic that stays sealed at the source. */
    private boolean toldToUnseal;

    /** True from the step {@link Fault#SHARED_EPOCH} until the old source's epochs are raised. */
    private boolean sharedEpochPlanned;

    /** True from the step {@link Fault#LATE_COMPLETION} until a late order has completed a switch. */
    private boolean lateCompletionPlanned;

    private boolean hasSwitched;
    private String unfinished = "the mirror has not started";
    private String lastError = "none";

    MirrorOperator(MirrorWork work, Chance chance) {
        this.work = work;
        this.sim = work.first;
        this.chance = chance;
        this.switchesFrom = work.source instanceof KafkaModel
                ? chance.between(6, 20) * SECOND
                : chance.delay(5 * SECOND, 18 * SECOND);
        sim.queue().after(chance.delay(SECOND / 10, 6 * SECOND), this::next);
    }

    /** Returns why the mirror is not at rest; null if it is. */
    String unfinished() {
        return unfinished == null ? null : unfinished + "; last error: " + lastError;
    }

    /** Forces the next switch as soon as the copy has records, and lets the epochs overlap before the rejoin. */
    void planSharedEpoch() {
        sharedEpochPlanned = true;
    }

    /** Switches as soon as the copy has records, and holds up the order that completes the switch. */
    void planLateCompletion() {
        lateCompletionPlanned = true;
    }

    boolean wantsLateCompletion() {
        return lateCompletionPlanned && sim.faultsGoOn();
    }

    void completedLate() {
        lateCompletionPlanned = false;
        work.seen.add("a late order completes a switch");
    }

    private void later() {
        sim.queue().after(sim.faultsGoOn() ? chance.delay(SECOND / 10, 2 * SECOND) : SECOND / 4, this::next);
    }

    private void next() {
        if (work.mirror() == null && rejoining) {
            work.saw("twins change roles");
            Side old = work.source;
            work.source = work.copy;
            work.copy = (TidemarkSide) old;
            rejoining = false;
        }
        Mirror mirror = work.mirror();
        if (mirror == null) {
            start();
        } else if (mirror.phase().switched()) {
            afterSwitch(mirror);
        } else if (mirror.fence().isEmpty()) {
            whileCopying(mirror);
        } else if (mayForce() && chance.oneIn(6)) {
            force();
        } else if (chance.oneIn(3)) {
            undo();
        } else {
            switchOver();
        }
    }

    /** A forced switch gives up the records that are not copied yet, so the strict mode has none. */
    private boolean mayForce() {
        return sim.faultsGoOn() && !sim.strict();
    }

    private void whileCopying(Mirror mirror) {
        for (String name : MirrorWork.TOPICS) {
            TopicState topic = work.copy.image().topic(name);
            if (topic != null && work.copy.image().mirrors().topic(topic.id()) == null) {
                removeOrphan(topic);
                return;
            }
        }
        if (toldToUnseal && work.source instanceof TidemarkSide twin) {
            twin.sim.topics().stream()
                    .filter(topic -> topic.mode() == CopyState.Mode.SEALED)
                    .forEach(topic -> unseal(twin, topic));
        }
        if (sharedEpochPlanned && mayForce()) {
            if (lastPlainEpoch(work.copy) < 0) {
                later();
            } else {
                force();
            }
            return;
        }
        if (wantsLateCompletion() && lastPlainEpoch(work.copy) >= 0) {
            switchOver();
            return;
        }
        boolean due = sim.faultsGoOn()
                && sim.queue().now() >= switchesFrom
                && !work.partitions(work.copy).isEmpty();
        if (due && mayForce() && chance.oneIn(work.source instanceof KafkaModel ? 25 : 8)) {
            disaster();
        } else if (work.copy.progress(Side.CONTROLLERS, mirror.name()).stream().anyMatch(MirrorProgress::stopped)) {
            run(
                    "rewind",
                    (local, source, patience) -> Rewind.plan(local, row -> true).run(local));
        } else if (due && !chance.oneIn(4)) {
            switchOver();
        } else {
            rest();
        }
    }

    /** Returns the leader epoch of the last exposed record in the first partition of m-log; -1 if there is none. */
    private int lastPlainEpoch(Side side) {
        return work.partitions(side).stream()
                .filter(log -> log.topic.equals(MirrorWork.PLAIN))
                .findFirst()
                .map(log -> log.history.lastExposed())
                .map(PartitionHistory.Batch::epoch)
                .orElse(-1);
    }

    /** Deletes a topic that only the old source has, because its twin may create that name (M5). It may be sealed. */
    private void removeOrphan(TopicState topic) {
        if (topic.mode() == CopyState.Mode.SEALED) {
            unseal(work.copy, topic);
        } else {
            work.copy.delete(topic.name());
        }
        later();
    }

    private void unseal(TidemarkSide side, TopicState topic) {
        MetadataRecord.SealOrdered seal = side.image().mirrors().seal(topic.id());
        topic.partitions().forEach(one -> work.checks.of(one.id()).fencedAt = Long.MAX_VALUE);
        MirrorOrder order = new MirrorOrder.Seal(
                seal.by(), seal.version() + 1, List.of(topic.id().toString()), false);
        side.quorum.submit(new QuorumCommand.OrderMirror(order, "operator"));
    }

    private void afterSwitch(Mirror mirror) {
        hasSwitched = true;
        if (mirror.phase() == Mirror.Phase.UNDOING
                || (mirror.phase() == Mirror.Phase.SWITCHED
                        && sim.faultsGoOn()
                        && !rejoining
                        && (work.copyIsSpared || chance.oneIn(8)))) {
            undo();
            return;
        }
        work.copyIsSpared = false;
        if (work.copy.image().mirrors().topicsOf(mirror.name()).stream()
                .anyMatch(tie -> tie.forks().isEmpty())) {
            force();
        } else if (work.source instanceof TidemarkSide) {
            rejoin();
        } else {
            rest();
        }
    }

    /** A mirror that has never switched must do so in the end. */
    private void rest() {
        unfinished = sim.queue().now() < sim.calmFrom() || !work.writersIdle() ? "clients write" : work.checks.unrest();
        if (unfinished == null && !hasSwitched) {
            switchOver();
        } else {
            later();
        }
    }

    // ---- commands ----

    private void start() {
        String name = work.source.clusterId();
        Mirror.Settings settings = new Mirror.Settings(
                name,
                MirrorWork.TOPICS,
                0,
                sim.copies().replicas(),
                sim.copies().minIsr(),
                true);
        run("start", (local, source, patience) -> local.give(new MirrorOrder.Start(name, local.version(), settings)));
    }

    private void switchOver() {
        work.copyIsSpared = chance.oneIn(4);
        run("switch", (local, source, patience) -> new Switch(local, source, this::note).run());
    }

    private void undo() {
        run("undo", (local, source, patience) -> new Switch(local, source, this::note).undo());
    }

    private void force() {
        run("force", (local, source, patience) -> ForcedSwitch.run(local, this::note));
    }

    /** The source is cut off and goes on taking writes, or all its brokers die. */
    private void disaster() {
        work.cutFor(chance.between(500_000, 3_000_000));
        if (work.source instanceof TidemarkSide twin && chance.oneIn(3)) {
            twin.serving().forEach(broker -> twin.sim.operator().crash(broker.machine(), Machine.Crash.PROCESS));
        }
        sim.queue().after(chance.delay(0, SECOND), this::force);
    }

    private void rejoin() {
        TopicState plain = work.copy.image().topic(MirrorWork.PLAIN);
        boolean first = !rejoining;
        rejoining = true;
        if (first
                && plain != null
                && work.mirror().phase() == Mirror.Phase.FORCED
                && (sharedEpochPlanned || chance.oneIn(3))) {
            sharedEpochPlanned = false;
            work.saw("epochs overlap");
            work.source.raiseEpochs(MirrorWork.PLAIN, plain.partition(0).copy().firstOwnEpoch());
            sim.queue().after(SECOND, this::next);
            return;
        }
        int ownEpoch = plain == null ? 0 : plain.partition(0).copy().firstOwnEpoch();
        if (ownEpoch > 0 && lastPlainEpoch(work.source) == ownEpoch && lastPlainEpoch(work.copy) == ownEpoch) {
            work.seen.add("both twins have written in one epoch");
        }
        String back = work.copy.clusterId();
        run("rejoin", (local, source, patience) -> {
            new Rejoin(new MirrorHandle(source, back, patience), local).run();
            local.finish();
        });
    }

    private void run(String name, Command command) {
        unfinished = name + " is repeated";
        sim.trace().note("tool", name, work.copy.clusterId());
        Chance own = chance.fork();
        ToolProcess started = work.start(
                process -> {
                    Patience patience = new Patience(new ToolPorts(sim, process, own), PATIENCE_MS);
                    MirrorHandle local = new MirrorHandle(
                            new SimMirrorCluster(work, work.copy, process, own), work.source.clusterId(), patience);
                    command.run(local, new SimMirrorCluster(work, work.source, process, own), patience);
                },
                error -> {
                    if (error == null) {
                        work.saw(name + " done");
                    } else {
                        lastError = name + ": " + error.getMessage();
                        work.saw(name + (error instanceof InterruptedIOException ? " killed" : " failed"), lastError);
                    }
                    later();
                });
        if (!wantsLateCompletion() && chance.oneIn(3)) {
            sim.faultAfter(chance.delay(30_000, 3 * SECOND), started::kill);
        }
    }

    private void note(String line) {
        toldToUnseal |= line.contains("mirror unseal");
        sim.trace().note("tool says", line);
    }
}

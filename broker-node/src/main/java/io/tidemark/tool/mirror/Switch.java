package io.tidemark.tool.mirror;

import static io.tidemark.common.client.NotYet.expect;
import static io.tidemark.common.client.NotYet.expectNone;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.tidemark.common.client.Environment;
import io.tidemark.common.client.Leaders;
import io.tidemark.common.client.Reasons;
import io.tidemark.common.client.TopicLayout;
import io.tidemark.model.metadata.CopyState;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.Mirror.Phase;
import io.tidemark.model.metadata.MirrorOrder;
import io.tidemark.model.metadata.MirrorOrder.Kind;
import io.tidemark.model.metadata.MirrorProgress;
import io.tidemark.model.metadata.MirrorStatus;
import io.tidemark.model.metadata.MirrorView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * Runs a planned switch (M26), or undoes one (M35). The source is fenced only while the mirror's metadata has a note
 * that describes the fence. The fence is lifted only at a version in which the mirror is copying, so no late order can
 * complete the switch afterwards.
 */
public final class Switch {
    /** If some records can pass the fence, the source's logs must not grow for this long (M29). */
    private static final long STILL_MS = 1_000;

    private final MirrorHandle local;
    private final MirrorCluster source;
    private final Patience patience;
    private final Environment environment;
    private final Consumer<String> steps;
    private final SourceFence fence;

    /** The log end offsets of the fenced source, and when they were first seen. */
    private Map<TopicPartition, Long> ends;

    private long endsSinceMs;

    /** The partitions that had grown at that time. */
    private List<String> grown = List.of();

    /**
     * The partitions whose source has raised its log start offset so recently that the copy has not adopted it (M13).
     */
    private List<String> untrimmed = List.of();

    /** The driver's warnings about the group offsets that it has last copied (M36). */
    private List<String> groupWarnings = List.of();

    /** @param steps receives a line before each step */
    public Switch(MirrorHandle local, MirrorCluster source, Consumer<String> steps) throws IOException {
        this.local = local;
        this.source = source;
        this.steps = steps;
        patience = local.patience;
        environment = patience.environment();
        local.requireSource(source);
        fence = patience.get(() -> source.fence(
                new Seal(source, local.cluster.clusterId()), local.mirror().fence()));
    }

    /**
     * Returns for how many milliseconds this run has kept both clusters from taking writes; nothing if the mirror had
     * switched before.
     */
    public OptionalLong run() throws IOException {
        if (local.mirror().phase() == Phase.SWITCHED) {
            warn(patience.get(local::status).groupWarnings());
            return OptionalLong.empty();
        }
        if (local.mirror().phase() == Phase.COPYING) {
            liftFence();
            awaitReady();
        }
        steps.accept("step 1: no longer copying settings and ACLs");
        Mirror begun = begin();
        long fencedMs = environment.nowMs();
        try {
            handOver(begun, fencedMs);
        } catch (MirrorException e) {
            giveUp(begun, e.getMessage());
        }
        try {
            patience.until(local::progress);
        } catch (MirrorException e) {
            steps.accept("warning: the switch is complete, but " + e.getMessage());
        }
        if (!untrimmed.isEmpty()) {
            steps.accept(
                    "note: records that the source has just deleted stay here until retention or 'tidemark kafka delete-records' removes them: "
                            + Reasons.some(untrimmed));
        }
        warn(groupWarnings);
        return OptionalLong.of(environment.nowMs() - fencedMs);
    }

    private void warn(List<String> warnings) {
        warnings.forEach(line -> steps.accept("warning: " + line));
    }

    /** Finds what would make the switch fail, while producers still write. */
    private void awaitReady() throws IOException {
        try {
            sync(patience);
            patience.until(this::expectSound);
            MirrorStatus status = patience.get(local::status);
            // The warnings about groups come at the end, when their numbers are final.
            Set<String> later = Set.copyOf(status.groupWarnings());
            warn(status.notes().stream().filter(note -> !later.contains(note)).toList());
        } catch (MirrorException e) {
            throw new MirrorException("the switch has not begun: " + e.getMessage());
        }
    }

    private void expectSound() throws IOException {
        Collection<MirrorProgress> rows = local.progress().values();
        refuseStopped(rows);
        expectNone(MirrorHandle.doubts(rows));
    }

    private void sync(Patience limit) throws IOException {
        MirrorStatus.DriverReport driver = local.sync(limit);
        groupWarnings = driver.groupWarnings();
        refuse(driver.problems());
        refuse(Lists.transform(
                driver.busyShareGroups(), group -> "the share group " + group + " has members here, which must stop"));
    }

    /** The driver can add a topic until the switch begins, and a note that lacks it would fence it wrongly. */
    private Mirror begin() throws IOException {
        List<MirrorView.Topic> planned = local.topics();
        Mirror before = local.mirror();
        String note =
                patience.get(() -> before.fence().isEmpty() ? fence.plan(planned) : fence.replan(before, planned));
        local.enter(Phase.SWITCHING, new MirrorOrder.BeginSwitch(local.name, local.version(), note));
        if (local.topics().size() != planned.size()) {
            giveUp(local.mirror(), "the source has a new topic");
        }
        warn(fence.warnings(local.mirror(), planned));
        return local.mirror();
    }

    private void handOver(Mirror begun, long fencedMs) throws IOException {
        steps.accept("step 2: fencing the source");
        patience.until(() -> fence.raise(begun, local.topics()));
        steps.accept("step 3: waiting for open transactions");
        patience.since(fencedMs).until(() -> readEnds(begun));
        steps.accept("step 4: waiting for the last records");
        try {
            expectCopied();
        } catch (KafkaException notYet) {
            // The source's log end offsets may have changed meanwhile.
            patience.since(fencedMs).until(() -> expectArrived(begun));
        }
        steps.accept("step 5: copying group offsets, and making the topics writable");
        sync(patience.since(fencedMs));
        patience.since(fencedMs).until(() -> complete(begun));
    }

    private void complete(Mirror begun) throws IOException {
        if (fence.leaks()) {
            environment.sleep(Math.max(0, endsSinceMs + STILL_MS - environment.nowMs()));
        }
        Map<TopicPartition, Long> before = ends;
        expectArrived(begun);
        expect(ends.equals(before), growth());
        local.offer(new MirrorOrder.Complete(local.name, begun.version(), forks(local.topics(), ends)));
        patience.until(() -> {
            local.refresh();
            expect(local.version() > begun.version(), "no broker shows the switch");
        });
        local.require(local.mirror().phase() == Phase.SWITCHED);
    }

    /** Leaves out the topics that lack the offset of a partition. */
    static List<MirrorOrder.Fork> forks(List<MirrorView.Topic> topics, Map<TopicPartition, Long> offsets) {
        return topics.stream()
                .filter(topic -> offsets.keySet().containsAll(Leaders.partitionsOf(List.of(topic))))
                .map(topic -> new MirrorOrder.Fork(
                        topic.name(),
                        topic.epochSum(),
                        Leaders.partitionsOf(List.of(topic)).stream()
                                .map(offsets::get)
                                .toList()))
                .toList();
    }

    /** Reads {@link #ends}, once the fence holds and no marker is to come. */
    private void readEnds(Mirror begun) throws IOException {
        local.refresh();
        local.require(local.version() == begun.version());
        Map<String, TopicLayout> layout = source.topics();
        for (MirrorView.Topic topic : local.topics()) {
            TopicLayout original = layout.get(topic.name());
            expect(
                    original != null && original.id().equals(topic.sourceId()),
                    "the source no longer has the topic " + topic.name() + ", or this user may not see it");
            expect(
                    original.leaders().size() == topic.leaderEpochs().size(),
                    "the copy lacks partitions of " + topic.name());
        }
        Set<String> names = new TreeSet<>(Lists.transform(local.topics(), MirrorView.Topic::name));
        refuse(layout.keySet().stream()
                .filter(topic -> begun.matches(topic) && !names.contains(topic))
                .sorted()
                .map(topic ->
                        "the source's topic " + topic + " has no copy: it is new, or the mirror's user may not see it")
                .toList());
        expect(fence.shown(begun, local.topics(), layout), "a broker of the source does not show the fence");
        expectNone(Lists.transform(
                source.transactions(names), id -> "the transaction of " + id + " is open at the source"));
        Map<TopicPartition, Long> found =
                new Leaders(source.brokers(), layout).logEnds(Leaders.partitionsOf(local.topics()));
        if (!found.equals(ends)) {
            grown = ends == null
                    ? List.of()
                    : Maps.difference(ends, found).entriesDiffering().keySet().stream()
                            .map(TopicPartition::toString)
                            .sorted()
                            .toList();
            ends = found;
            endsSinceMs = environment.nowMs();
        }
    }

    private String growth() {
        return "records pass the source's fence in " + MirrorStatus.some(grown)
                + "; stop their producers, or leave such a topic out with 'tidemark mirror drop " + local.name
                + " TOPIC'";
    }

    private void expectArrived(Mirror begun) throws IOException {
        readEnds(begun);
        expectCopied();
    }

    /** Compares the local logs with {@link #ends}. */
    private void expectCopied() throws IOException {
        Map<TopicPartition, MirrorProgress> progress = local.progress();
        refuseStopped(progress.values());
        expectNone(MirrorHandle.doubts(progress.values()));
        List<String> waits = new ArrayList<>();
        progress.forEach((partition, row) -> {
            long end = ends.getOrDefault(partition, -1L);
            if (!row.caughtUp() || row.highWatermark() != end || row.logEnd() != end) {
                waits.add(partition
                        + (row.stop() != null
                                ? ": " + row.stop().reason()
                                : " is at offset " + row.highWatermark() + " of " + end));
            } else if (row.stableOffset() < end) {
                waits.add(partition + " has an open transaction at offset " + row.stableOffset());
            } else if (row.source().pendingStart() >= 0 && fence instanceof Seal) {
                waits.add(partition + " has yet to adopt the source's log start");
            }
        });
        if (!waits.isEmpty() && !grown.isEmpty() && fence.leaks() && environment.nowMs() - endsSinceMs < STILL_MS) {
            waits.add(0, growth());
        }
        expectNone(waits);
        untrimmed = progress.values().stream()
                .filter(row -> row.source().pendingStart() >= 0)
                .map(row -> MirrorHandle.partitionOf(row) + " below offset "
                        + row.source().pendingStart())
                .toList();
    }

    private static void refuseStopped(Collection<MirrorProgress> rows) throws MirrorException {
        refuse(rows.stream()
                .filter(MirrorProgress::stopped)
                .map(row -> MirrorHandle.partitionOf(row) + ": " + row.stop().reason())
                .toList());
    }

    private static void refuse(List<String> reasons) throws MirrorException {
        if (!reasons.isEmpty()) {
            throw new MirrorException(Reasons.some(reasons));
        }
    }

    /** Throws, unless the switch turns out to be complete: the answer to its last order may have been lost. */
    private void giveUp(Mirror begun, String reason) throws IOException {
        try {
            local.give(new MirrorOrder.Step(local.name, begun.version(), Kind.GIVE_UP));
            if (local.mirror().phase() == Phase.SWITCHED) {
                return;
            }
            liftFence();
        } catch (MirrorException e) {
            throw new MirrorException("the switch has failed: " + reason + ". The source may still refuse writes ("
                    + e.getMessage() + "); repeat the switch, or run 'tidemark mirror undo'");
        }
        throw new MirrorException("the switch has failed, and the source takes writes again: " + reason);
    }

    private void liftFence() throws IOException {
        Mirror mirror = local.mirror();
        local.require(mirror.phase() == Phase.COPYING);
        if (!mirror.fence().isEmpty()) {
            patience.until(() -> fence.lift(mirror, local.topics()));
            if (fence instanceof Seal seal) {
                for (String topic : patience.get(() -> seal.liftWithoutCopy(mirror, local.view()))) {
                    steps.accept("warning: " + topic
                            + " stays sealed at the source, because this cluster has another topic of that name;"
                            + " to go back, delete that one, and run 'tidemark mirror unseal' at the source");
                }
            }
            local.enter(Phase.COPYING, local.step(Kind.FENCE_LIFTED));
        }
    }

    /** Returns to copying from an unfinished switch, or from a complete one after which nothing was written. */
    public void undo() throws IOException {
        if (local.mirror().phase().switched()) {
            steps.accept("sealing the copy");
            local.enter(Phase.UNDOING, local.step(Kind.BEGIN_UNDO));
            MirrorOrder undo = local.step(Kind.UNDO);
            MirrorOrder keep = local.step(Kind.GIVE_UP);
            try {
                patience.until(this::refuseChanges);
            } catch (MirrorException e) {
                local.enter(Phase.SWITCHED, keep);
                throw new MirrorException("the switch stays, and the topics here take writes again: " + e.getMessage());
            }
            local.enter(Phase.COPYING, undo);
        } else {
            local.enter(Phase.COPYING, local.step(Kind.GIVE_UP));
        }
        steps.accept("lifting the source's fence");
        liftFence();
    }

    private void refuseChanges() throws IOException {
        Collection<MirrorProgress> rows = local.progress().values();
        local.require(local.mirror().phase() == Phase.UNDOING);
        Map<String, MirrorView.Topic> topics = Maps.uniqueIndex(local.topics(), MirrorView.Topic::name);
        refuse(rows.stream()
                .filter(row -> row.logEnd() > topics.get(row.topic()).forks().get(row.partition()))
                .map(row -> MirrorHandle.partitionOf(row) + " has records that the source lacks")
                .toList());
        Mirror mirror = local.mirror();
        Set<String> originals = source.topics().keySet();
        refuse(local.view().topics().stream()
                .map(MirrorView.Topic::name)
                .filter(name -> mirror.matches(name) && originals.contains(name) && !topics.containsKey(name))
                .map(name -> "both clusters would take writes for " + name
                        + ", which was created here after the switch; delete it")
                .toList());
        if (fence instanceof Seal) {
            refuse(source.view().topics().stream()
                    .filter(original -> topics.containsKey(original.name()) && original.mode() == CopyState.Mode.COPIED)
                    .map(original ->
                            "the source now copies " + original.name() + ", so switch its mirror " + original.mirror())
                    .toList());
        }
    }
}

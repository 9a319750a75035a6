package io.tidemark.tool.mirror;

import static io.tidemark.common.client.NotYet.expect;
import static io.tidemark.common.client.NotYet.expectNone;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.tidemark.common.client.Leaders;
import io.tidemark.common.client.TopicLayout;
import io.tidemark.model.metadata.CopyState;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.Mirror.Phase;
import io.tidemark.model.metadata.MirrorOrder;
import io.tidemark.model.metadata.MirrorProgress;
import io.tidemark.model.metadata.MirrorView;
import io.tidemark.model.metadata.MirroredTopic;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/**
 * Makes an old source follow the cluster that has taken over from it (M31). The other cluster is only read.
 *
 * @param local the new mirror, in the old source
 * @param other the mirror that has switched, in the cluster that has taken over
 */
public record Rejoin(MirrorHandle local, MirrorHandle other) {
    /** Returns what this run has set aside or renamed: the records that only the old source has. */
    public Rewind run() throws IOException {
        Mirror switched = other.mirror();
        other.requireSource(local.cluster);
        if (switched.phase() != Phase.SWITCHED && switched.phase() != Phase.FORCED) {
            throw new MirrorException(
                    "the mirror " + other.name + " of the other cluster has not switched; switch it first");
        }
        String otherId = local.patience.get(other.cluster::clusterId);
        Map<String, MirrorView.Topic> own = Maps.uniqueIndex(local.view().topics(), MirrorView.Topic::id);
        List<MirrorView.Topic> successors = other.topics().stream()
                .filter(topic -> own.containsKey(topic.sourceId())
                        && own.get(topic.sourceId()).name().equals(topic.name()))
                .toList();
        if (!local.exists()
                || successors.stream()
                        .anyMatch(topic -> own.get(topic.sourceId()).mode() != CopyState.Mode.COPIED)) {
            requireFreeName(local, otherId);
            follow(switched, otherId, successors);
        }
        local.requireSource(other.cluster);
        local.require(local.patience.get(() -> local.offer(local.step(MirrorOrder.Kind.ADOPT_ACLS))));
        Set<String> kept = new HashSet<>(Lists.transform(local.topics(), MirrorView.Topic::id));
        Set<String> anew = successors.stream()
                .filter(topic -> !kept.contains(topic.sourceId()))
                .map(MirrorView.Topic::name)
                .collect(Collectors.toCollection(TreeSet::new));
        List<MirrorProgress> truncations = new ArrayList<>();
        for (Rewind next = nextRewind(); !next.isEmpty(); next = nextRewind()) {
            next.run(local);
            truncations.addAll(next.truncations());
            anew.addAll(next.anew());
        }
        return new Rewind(local.version(), truncations, List.copyOf(anew));
    }

    /** Fails if the old source has a mirror of this name that a rejoin cannot replace. */
    public static void requireFreeName(MirrorHandle local, String otherId) throws MirrorException {
        if (local.exists()
                && !(local.mirror().phase().switched()
                        && local.mirror().settings().sourceClusterId().equals(otherId))) {
            throw new MirrorException("the old source already has a mirror " + local.name + "; choose another name");
        }
    }

    private void follow(Mirror switched, String otherId, List<MirrorView.Topic> successors) throws IOException {
        if (successors.stream().anyMatch(topic -> topic.forks().isEmpty())) {
            throw new MirrorException("the other cluster has not noted all forks; repeat 'tidemark mirror switch "
                    + other.name + " --force' there");
        }
        Patience patience = local.patience;
        Seal seal = new Seal(local.cluster, otherId);
        Set<String> names = new TreeSet<>(Lists.transform(successors, MirrorView.Topic::name));
        patience.until(() -> seal.raise(switched, successors));
        Map<TopicPartition, Long> ends = patience.get(() -> {
            Map<String, TopicLayout> layout = local.cluster.topics();
            expect(seal.shown(switched, successors, layout), "a broker does not show the sealed topics");
            expectNone(Lists.transform(
                    local.cluster.transactions(names), id -> "the transaction of " + id + " has not ended"));
            return new Leaders(local.cluster.brokers(), layout)
                    .logEnds(Leaders.partitionsOf(successors).stream()
                            .filter(one -> one.partition()
                                    < layout.get(one.topic()).leaders().size())
                            .toList());
        });
        long contactMs = switched.sinceMs();
        if (switched.phase() == Phase.FORCED) {
            contactMs = successors.stream()
                    .mapToLong(MirrorView.Topic::caughtUpMs)
                    .min()
                    .orElse(contactMs);
            // The output for a group's later offsets is about to be set aside, and the driver lowers no offset (M25).
            Map<MirrorCluster.Reader, Long> theirs = patience.get(other.cluster::groupOffsets);
            Rewind.lowerOffsets(
                    local,
                    reader -> names.contains(reader.partition().topic())
                            ? theirs.getOrDefault(reader, Long.MAX_VALUE)
                            : Long.MAX_VALUE);
        }
        Map<TopicPartition, Long> starts = patience.get(
                () -> new Leaders(local.cluster.brokers(), local.cluster.topics()).logStarts(ends.keySet()));
        patience.get(() -> new Leaders(other.cluster.brokers(), other.cluster.topics()).logStarts(ends.keySet()))
                .forEach((partition, start) -> starts.merge(partition, start, Math::max));
        patience.until(other::refresh);
        other.require(other.version() == switched.version());
        Mirror.Settings old = switched.settings();
        local.enter(
                Phase.COPYING,
                new MirrorOrder.Rejoin(
                        local.name,
                        local.version(),
                        new Mirror.Settings(otherId, old.patterns(), old.rate(), -1, Map.of(), old.acls()),
                        successors.stream()
                                .map(topic -> new MirrorOrder.Successor(
                                        topic.sourceId(),
                                        topic.id(),
                                        Collections.max(topic.leaderEpochs()),
                                        hidesFork(topic, ends, starts) ? List.of() : topic.firstOwnEpochs()))
                                .toList(),
                        contactMs));
        noteForks(successors, ends);
    }

    /**
     * Tells the leaders where their logs diverge, because the other cluster may delete the records at that offset
     * before they have reached it.
     */
    private void noteForks(List<MirrorView.Topic> successors, Map<TopicPartition, Long> ends) throws IOException {
        Set<String> kept = new HashSet<>(Lists.transform(local.topics(), MirrorView.Topic::id));
        List<MirrorOrder.Findings> diverged = new ArrayList<>();
        for (MirrorView.Topic topic : successors) {
            List<MirroredTopic.Finding> found = IntStream.range(0, topic.forks().size())
                    .filter(i -> ends.getOrDefault(new TopicPartition(topic.name(), i), 0L)
                            > topic.forks().get(i))
                    .mapToObj(i -> new MirroredTopic.Finding(i, 0, topic.forks().get(i)))
                    .toList();
            if (!found.isEmpty() && kept.contains(topic.sourceId())) {
                diverged.add(new MirrorOrder.Findings(topic.name(), found));
            }
        }
        if (!diverged.isEmpty()) {
            local.require(local.patience.get(
                    () -> local.offer(new MirrorOrder.Found(local.name, local.version(), diverged))));
        }
    }

    /**
     * True if this cluster has written beyond the offset at which the logs diverge, and either log no longer has that
     * offset. No fetch would find it, so the topic must be copied again from its start. The controllers do so if the
     * order names no first own epochs for the topic.
     *
     * @param starts the higher of the two log start offsets
     */
    private static boolean hidesFork(
            MirrorView.Topic topic, Map<TopicPartition, Long> ends, Map<TopicPartition, Long> starts) {
        return Leaders.partitionsOf(List.of(topic)).stream()
                .filter(ends::containsKey)
                .anyMatch(one ->
                        Math.min(ends.get(one), starts.get(one)) > Iterables.get(topic.forks(), one.partition(), 0L));
    }

    /** Waits until every leader has compared its log with the other cluster's. */
    private Rewind nextRewind() throws IOException {
        return local.patience.get(() -> {
            Collection<MirrorProgress> rows = local.progress().values();
            local.require(local.mirror().phase() == Phase.COPYING);
            expectNone(rows.stream()
                    .filter(row -> !row.stopped()
                            && (row.source() == null || row.source().highWatermark() < 0))
                    .map(row -> MirrorHandle.partitionOf(row)
                            + " has not reached the other cluster, so repeat the command later")
                    .toList());
            return Rewind.of(local, rows, row -> row.stop().cause() == MirrorProgress.Cause.DIVERGED);
        });
    }
}

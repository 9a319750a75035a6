package io.tidemark.broker.health.hold;

import com.google.common.collect.Streams;
import io.tidemark.broker.coordinator.group.CommittedOffsets;
import io.tidemark.broker.coordinator.group.Groups;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TrustedTime;
import io.tidemark.model.metadata.ClusterImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Answers each {@link HoldQuery} from the groups that this broker coordinates, and from its replicas. Thread-safe. */
public final class HoldAnswers {
    /** The asker learns of a full disk here even if the groups cannot be read. Below the timeout of a question. */
    private static final long PATIENCE_MS = 8_000;

    private record Selected(Map<Integer, Integer> coordinated, Map<PartitionId, HoldQuery.Reader> readers) {
        static final Selected UNKNOWN = new Selected(Map.of(), Map.of());
    }

    record Read(Map<Integer, Integer> coordinated, List<CommittedOffsets.Group> groups) {}

    private final int brokerId;
    private final Supplier<ClusterImage> image;
    private final Supplier<TrustedTime> trusted;
    private final Partitions partitions;
    private final Supplier<Read> reader;
    private final LongFunction<Set<String>> restingSince;
    private final LongSupplier machineMs;
    private final Executor thread;

    /** The reading that has not begun yet, which all questions until then share; or null. Guarded by this. */
    private CompletableFuture<Read> planned;

    /** @param thread one thread, which may block */
    public HoldAnswers(
            int brokerId,
            Supplier<ClusterImage> image,
            Supplier<TrustedTime> trusted,
            Partitions partitions,
            Groups groups,
            CommittedOffsets offsets,
            Executor thread) {
        this(
                brokerId,
                image,
                trusted,
                partitions,
                () -> read(groups, offsets),
                ms -> groups.room().restingSince(ms),
                System::currentTimeMillis,
                thread);
    }

    /** @param machineMs the clock that dates this machine's files */
    HoldAnswers(
            int brokerId,
            Supplier<ClusterImage> image,
            Supplier<TrustedTime> trusted,
            Partitions partitions,
            Supplier<Read> reader,
            LongFunction<Set<String>> restingSince,
            LongSupplier machineMs,
            Executor thread) {
        this.brokerId = brokerId;
        this.image = image;
        this.trusted = trusted;
        this.partitions = partitions;
        this.reader = reader;
        this.restingSince = restingSince;
        this.machineMs = machineMs;
        this.thread = thread;
    }

    public CompletableFuture<HoldQuery.Answer> answer(HoldQuery query) {
        ClusterImage before = image.get();
        long behindMs = Math.max(0, query.nowMs() - machineMs.getAsLong());
        TrustedTime own = trusted.get();
        List<CompletableFuture<HoldQuery.Copy>> copies = query.rows().stream()
                .map(row -> LocalReplicas.copy(partitions, brokerId, row, behindMs, own))
                .toList();
        return nextReading()
                .thenApplyAsync(read -> select(read, query.nowMs()), thread)
                .exceptionally(failure -> Selected.UNKNOWN)
                .completeOnTimeout(Selected.UNKNOWN, PATIENCE_MS, TimeUnit.MILLISECONDS)
                .thenCombine(
                        CompletableFuture.allOf(copies.toArray(CompletableFuture<?>[]::new)),
                        (selected, looked) -> new HoldQuery.Answer(
                                selected.coordinated,
                                Streams.zip(
                                                query.rows().stream(),
                                                copies.stream(),
                                                (row, copy) -> finding(row.id(), selected, copy.join(), before))
                                        .toList()));
    }

    private HoldQuery.Finding finding(PartitionId id, Selected selected, HoldQuery.Copy copy, ClusterImage before) {
        boolean unlisted = !selected.coordinated.isEmpty() && !Readers.areListed(id.topicId(), before, image.get());
        return new HoldQuery.Finding(selected.readers.get(id), copy, unlisted);
    }

    private Selected select(Read read, long nowMs) {
        ClusterImage now = image.get();
        long restedBeforeMs = nowMs - Readers.LONGEST_REST_MS;
        List<CommittedOffsets.Group> all = new ArrayList<>(read.groups);
        Set<String> listed = all.stream().map(CommittedOffsets.Group::id).collect(Collectors.toSet());
        all.addAll(Readers.onlySaved(
                now, id -> !listed.contains(id) && Groups.coordinatorIn(now, id) == brokerId, restedBeforeMs));
        return new Selected(read.coordinated, Readers.slowest(now, all, restingSince.apply(restedBeforeMs)));
    }

    private synchronized CompletableFuture<Read> nextReading() {
        if (planned == null) {
            planned = CompletableFuture.supplyAsync(this::read, thread);
        }
        return planned;
    }

    private Read read() {
        synchronized (this) {
            planned = null;
        }
        return reader.get();
    }

    private static Read read(Groups groups, CommittedOffsets offsets) {
        Supplier<Map<Integer, Integer>> loaded = groups.hosted().watchLoaded();
        CommittedOffsets.Reading reading =
                offsets.read(any -> true, groups.keptShareStates().undeletedTopics());
        boolean complete = reading.complete() && reading.groups().stream().allMatch(CommittedOffsets.Group::known);
        return new Read(complete ? loaded.get() : Map.of(), reading.groups());
    }
}

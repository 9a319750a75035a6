package io.tidemark.model.metadata;

import io.tidemark.model.TopicId;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Records that a local topic belongs to a mirror, and which topic of the source it copies. Both topics have the same
 * name. The metadata keeps this after the switch, until the mirror is finished or the topic is deleted.
 *
 * @param caughtUpMs the last wall-clock time at which the copy is known to have had all records, or that of its creation (M20)
 * @param caughtUpEnds by partition, the offset that a compacted copy had reached by that time; else empty
 * @param forks by partition, the log end offset at the switch; empty until they are known
 * @param findings one for each partition that has any, in their order
 * @param takeoverEpochs after a rejoin, by partition, the leader epoch in which the source took over from this topic; else empty
 * @param matched how the copy keeps up with the protection of its source
 */
public record MirroredTopic(
        TopicId id,
        String mirror,
        TopicId sourceId,
        long caughtUpMs,
        List<Long> caughtUpEnds,
        List<Long> forks,
        List<Finding> findings,
        List<Integer> takeoverEpochs,
        Matched matched) {
    /**
     * The {@link #caughtUpMs} of a copy that may have missed a tombstone, whatever its delete.retention.ms is (M20).
     */
    public static final long LATE = 0;

    /**
     * The losses that a leader has found in one partition. The next leader could not find them again once the source has
     * deleted those offsets.
     *
     * @param lostOffsets the number of offsets that the source deleted before they were copied (M13)
     * @param divergedAt the offset from which the copy has records that the source lacks, or -1 (M17)
     */
    public record Finding(int partition, long lostOffsets, long divergedAt) {
        public static Finding none(int partition) {
            return new Finding(partition, 0, -1);
        }
    }

    /**
     * The values by which a copy stays as protected as its source (M6). They need {@link MetadataLevel#SOURCE_REPLICAS}.
     *
     * @param replicas the source's replication factor; 0 if it is not known
     * @param minIsr true if the mirror has set the copy's min ISR, and may change it; a user's value stays
     */
    public record Matched(int replicas, boolean minIsr) {
        public static final Matched NONE = new Matched(0, false);
    }

    public MirroredTopic {
        caughtUpEnds = List.copyOf(caughtUpEnds);
        forks = List.copyOf(forks);
        findings = List.copyOf(findings);
        takeoverEpochs = List.copyOf(takeoverEpochs);
    }

    /** Returns the state of a topic that begins to copy its source. */
    public MirroredTopic(TopicId id, String mirror, TopicId sourceId, long caughtUpMs, List<Integer> takeoverEpochs) {
        this(id, mirror, sourceId, caughtUpMs, List.of(), List.of(), List.of(), takeoverEpochs, Matched.NONE);
    }

    public Finding finding(int partition) {
        Finding none = Finding.none(partition);
        int at = Collections.binarySearch(findings, none, Comparator.comparingInt(Finding::partition));
        return at < 0 ? none : findings.get(at);
    }

    /** Replaces the findings of these partitions. A count of lost offsets never falls. */
    public MirroredTopic withFindings(List<Finding> newer) {
        Map<Integer, Finding> all = new TreeMap<>();
        findings.forEach(one -> all.put(one.partition(), one));
        for (Finding one : newer) {
            long lost = Math.max(one.lostOffsets(), finding(one.partition()).lostOffsets());
            all.put(one.partition(), new Finding(one.partition(), lost, one.divergedAt()));
        }
        all.values().removeIf(one -> one.equals(Finding.none(one.partition())));
        return new MirroredTopic(
                id,
                mirror,
                sourceId,
                caughtUpMs,
                caughtUpEnds,
                forks,
                List.copyOf(all.values()),
                takeoverEpochs,
                matched);
    }

    public long caughtUpEnd(int partition) {
        return partition < caughtUpEnds.size() ? caughtUpEnds.get(partition) : 0;
    }

    /** Returns the partition's value in {@link #takeoverEpochs}, or -1. */
    public int takeoverEpoch(int partition) {
        return partition < takeoverEpochs.size() ? takeoverEpochs.get(partition) : -1;
    }

    public MirroredTopic withCaughtUp(long timeMs, List<Long> ends) {
        return new MirroredTopic(id, mirror, sourceId, timeMs, ends, forks, findings, takeoverEpochs, matched);
    }

    public MirroredTopic withForks(List<Long> offsets) {
        return new MirroredTopic(
                id, mirror, sourceId, caughtUpMs, caughtUpEnds, offsets, findings, takeoverEpochs, matched);
    }

    public MirroredTopic withMatched(Matched value) {
        return new MirroredTopic(
                id, mirror, sourceId, caughtUpMs, caughtUpEnds, forks, findings, takeoverEpochs, value);
    }
}

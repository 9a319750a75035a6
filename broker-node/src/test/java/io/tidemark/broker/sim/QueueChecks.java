package io.tidemark.broker.sim;

import io.tidemark.broker.coordinator.share.QueueView;
import io.tidemark.broker.core.share.Acknowledgement.Verdict;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.sim.judge.Delivery;
import io.tidemark.broker.sim.judge.JudgedLog;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * Checks what the workers of one group get from one partition, and tells the judge of it. These checks also hold if the
 * log loses records, because they tell a new record from a lost one at the same offset:
 *
 * <ul>
 *   <li>Q7.1: a job does not come again once a worker was told that it is finished.
 *   <li>Q5.6: no aborted record is delivered.
 *   <li>Q7.4, Q4.16: the workers have finished each record that is in the log in the end.
 * </ul>
 */
final class QueueChecks {
    /**
     * An offset that a worker has acquired.
     *
     * @param record null if the answer has no record at that offset
     * @param epoch the leader epoch of the record's batch
     */
    record Job(long offset, int deliveries, Delivery record, int epoch) {
        static final Comparator<Job> BY_OFFSET = Comparator.comparingLong(Job::offset);

        private Place place() {
            return new Place(offset, epoch);
        }
    }

    /** No two records have the same offset and leader epoch (I9). */
    private record Place(long offset, int epoch) {}

    private final Simulation sim;
    private final String group;
    private final PartitionId id;
    private final String name;
    private final Optional<JudgedLog> judged;

    /** The leader epoch with which each record was last delivered. */
    private final Map<Delivery, Integer> delivered = new HashMap<>();

    /** The records that a worker has tried to accept or to reject. */
    private final Set<Delivery> finished = new HashSet<>();

    /** Their offsets. A reset keeps them, because it may come after a broker has asked for the group's position. */
    private final Set<Long> everFinished = new HashSet<>();

    /** The time at which a worker was told that a job is finished. */
    private final Map<Place, Long> confirmed = new HashMap<>();

    QueueChecks(Simulation sim, String group, String topic, PartitionId id) {
        this.sim = sim;
        this.group = group;
        this.id = id;
        this.name = "the queue " + group + " of " + topic + "-" + id.partition();
        this.judged = sim.witness().log(topic, id);
        judged.ifPresent(log -> log.subscribed(group));
    }

    // ---- what workers do ----

    /** Checks a row of the answer to a fetch that was sent at that time, and returns its jobs. */
    List<Job> received(String member, ShareFetchResponseData.PartitionData row, long sentAt) {
        if (row.errorCode() != Errors.NONE.code()) {
            sim.trace()
                    .note(
                            "no jobs",
                            member,
                            id.partition(),
                            Errors.forCode(row.errorCode()).name());
        }
        if (row.acquiredRecords().isEmpty()) {
            return List.of();
        }
        MemoryRecords records = (MemoryRecords) row.records();
        Map<Long, Delivery> byOffset = new HashMap<>();
        judged.map(log -> log.received(0, records, List.of()))
                .orElseGet(() -> Delivery.of(0, records, List.of()))
                .forEach(record -> byOffset.put(record.offset(), record));
        Map<Long, Integer> epochs = new HashMap<>();
        records.batches()
                .forEach(batch -> batch.forEach(record -> epochs.put(record.offset(), batch.partitionLeaderEpoch())));
        List<Job> jobs = new ArrayList<>();
        for (ShareFetchResponseData.AcquiredRecords range : row.acquiredRecords()) {
            sim.trace()
                    .note(
                            "jobs",
                            member,
                            id.partition(),
                            range.firstOffset(),
                            range.lastOffset(),
                            range.deliveryCount());
            for (long offset = range.firstOffset(); offset <= range.lastOffset(); offset++) {
                jobs.add(new Job(offset, range.deliveryCount(), byOffset.get(offset), epochs.getOrDefault(offset, -1)));
            }
        }
        jobs.stream().filter(job -> job.record() != null).forEach(job -> check(job, sentAt));
        return jobs;
    }

    private void check(Job job, long sentAt) {
        if (delivered.put(job.record(), job.epoch()) != null) {
            seen("a job comes again");
        }
        if (sim.tier() != null && isCold(job.offset())) {
            seen("a job comes from the cold tier");
        }
        if (job.deliveries() > 5) {
            seen("a job outlives five deliveries");
        }
        Long finishedAt = confirmed.get(job.place());
        if (finishedAt != null && finishedAt < sentAt && !history().losses().took(job.offset(), job.epoch())) {
            breach("Q7.1", job.record(), "comes again, but was finished at " + finishedAt / 1000 + " ms");
        }
    }

    private boolean isCold(long offset) {
        return sim.processes().stream()
                .map(process -> process == null ? null : process.host(id))
                .anyMatch(host -> host != null
                        && host.state() != null
                        && offset < host.pointer().localStart());
    }

    /** Notes verdicts that a worker is about to send. */
    void acknowledges(Map<Job, Verdict> verdicts) {
        for (Job job : finishedBy(verdicts)) {
            finished.add(job.record());
            everFinished.add(job.offset());
            judged.ifPresent(log -> log.finishes(group, job.offset()));
        }
    }

    void answered(String member, Map<Job, Verdict> verdicts, Errors error) {
        sim.trace().note("jobs acknowledged", member, id.partition(), verdicts.size(), error.name());
        if (error == Errors.NONE) {
            finishedBy(verdicts)
                    .forEach(job -> confirmed.put(job.place(), sim.queue().now()));
        } else {
            seen("an acknowledgement fails");
        }
    }

    private static List<Job> finishedBy(Map<Job, Verdict> verdicts) {
        return verdicts.entrySet().stream()
                .filter(one -> one.getValue() == Verdict.ACCEPT || one.getValue() == Verdict.REJECT)
                .map(Map.Entry::getKey)
                .toList();
    }

    boolean hasEverFinished(long offset) {
        return everFinished.contains(offset);
    }

    // ---- the stored state ----

    /** Notes that the group must finish all records once more. */
    void reset() {
        finished.clear();
        confirmed.clear();
    }

    // ---- the end ----

    /** Returns why the queue is not drained; null if it is, or if its topic is deleted. The cluster must be at rest. */
    String unfinished() {
        ClusterImage image = sim.controllers().newest();
        if (image.topic(id.topicId()) == null) {
            return null;
        }
        Process leader = sim.machine(image.partition(id).leader()).process();
        PartitionHost host = leader.host(id);
        QueueView view = leader.shares().view(group, id).orElse(null);
        boolean drained = view != null && view.start() >= host.stableOffset();
        return drained ? null : name + " has not reached offset " + host.stableOffset() + ": " + view;
    }

    /** @param log all that a consumer with {@code read_committed} receives after the queue is drained */
    void atRest(List<Delivery> log) {
        Map<ByteBuffer, Long> lastOfKey = Delivery.lastOfEachKey(log);
        for (Delivery record : log) {
            if (record.aborted()) {
                seen("a queue passes over an aborted record");
                Delivery asCommitted = new Delivery(record.offset(), record.content(), false);
                if (delivered.containsKey(asCommitted) && !hasLostItsMarker(record) && !wasLost(asCommitted)) {
                    breach("Q5.6", record, "was delivered, but is aborted");
                }
            } else if (!finished.contains(record) && !hasLostItsMarker(record) && !mayHaveBeenGone(record, lastOfKey)) {
                breach("Q7.4", record, "was never finished");
            }
        }
    }

    /** True if the queue may have seen another outcome of the record's transaction than the log has in the end. */
    private boolean hasLostItsMarker(Delivery record) {
        return history().losses().unmarked().stream()
                .anyMatch(batch ->
                        history().stands(batch) && batch.base() <= record.offset() && record.offset() < batch.next());
    }

    /** True if the delivered record was lost, so that its producer's retry can have the same offset. */
    private boolean wasLost(Delivery record) {
        return history().losses().took(record.offset(), delivered.get(record));
    }

    /** True if an earlier leader may have deleted or compacted the record, perhaps for one that is lost (Q4.13). */
    private boolean mayHaveBeenGone(Delivery record, Map<ByteBuffer, Long> lastOfKey) {
        long sentAt = (record.content().timestampMs() - Simulation.WALL_START_MS) * 1_000;
        return record.offset() < history().deletedBelow()
                || (sim.compacts()
                        && (record.isObsolete(lastOfKey) || history().losses().since(sentAt)));
    }

    private PartitionHistory history() {
        return sim.checks().history(id);
    }

    private void seen(String situation) {
        sim.checks().care.seen.add(situation);
    }

    private void breach(String rule, Delivery record, String what) {
        sim.checks()
                .breached(new Violation(
                        rule, name + " at offset " + record.offset() + ": " + record.content() + " " + what));
    }
}

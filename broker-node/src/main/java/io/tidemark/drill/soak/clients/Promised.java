package io.tidemark.drill.soak.clients;

import io.tidemark.drill.soak.Breach;
import io.tidemark.drill.soak.Lane;
import io.tidemark.drill.soak.Reading;
import io.tidemark.drill.soak.TransactionOutcomes;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * The records, transactions and offsets that the cluster had confirmed at one moment. The cluster must still have them
 * at the end of the soak, and so must one that is restored from a later backup.
 */
public final class Promised {
    private final Workload workload;
    private final Map<Lane, Long> acked;
    private final int committedEnd;
    private final Map<SoakGroup, Map<TopicPartition, Long>> offsets;

    Promised(
            Workload workload,
            Map<Lane, Long> acked,
            int committedEnd,
            Map<SoakGroup, Map<TopicPartition, Long>> offsets) {
        this.workload = workload;
        this.acked = acked;
        this.committedEnd = committedEnd;
        this.offsets = offsets;
    }

    /** Checks the soak's own cluster. */
    void checkOriginal(String bootstrap) {
        check(bootstrap, "the last reader", System::currentTimeMillis);
    }

    /** Checks a cluster that was restored from a backup of this time. Returns the number of records. */
    public long checkRestored(String bootstrap, long backupMs) {
        return check(bootstrap, "the restored cluster's reader", () -> backupMs);
    }

    /**
     * Reads all topics and offsets of a cluster without clients and faults. Returns the number of records.
     *
     * @param clockMs gives the time up to which retention may have acted
     */
    private long check(String bootstrap, String name, LongSupplier clockMs) {
        Stint stint = Workload.single(bootstrap, "drill");
        Reader reader = new Reader(clockMs);
        Map<Lane, Reading> readings = new HashMap<>();
        for (Lane lane : acked.keySet()) {
            readings.put(lane, new Reading(lane, name, workload.breaches));
            reader.add(lane.partition(), readings.get(lane));
        }
        TransactionOutcomes.Seen payments = workload.payments.new Seen(name, workload.breaches);
        reader.add(workload.payments, payments);
        Map<TopicPartition, Long> ends = reader.readAll(stint);
        readings.forEach((lane, reading) -> {
            if (lane.hasNumbersAsOffsets()) {
                reading.skipTo(ends.get(lane.partition()));
                checkEnd(name, lane, ends.get(lane.partition()));
            }
            reading.skipTo(acked.get(lane));
            reading.checkDeletions();
        });
        payments.judgeAll(committedEnd);
        try (Admin admin = Admin.create(stint.settings(Map.of()))) {
            offsets.forEach((group, promised) ->
                    checkGroup(name, group.name(), promised, stored(admin, stint, group.name()), ends));
            checkLoop(name, stored(admin, stint, workload.loop.name()), readings);
            checkQueue(name, admin, stint, ends);
        }
        return readings.values().stream().mapToLong(Reading::count).sum();
    }

    /** Retention may have deleted all records of a log, but never takes its end back. */
    private void checkEnd(String name, Lane lane, long end) {
        if (end < acked.get(lane)) {
            workload.breaches.add(
                    Breach.LOST,
                    name + " finds the end of " + lane.partition() + " at " + end + ", not " + acked.get(lane));
        }
    }

    private static Map<TopicPartition, Long> stored(Admin admin, Stint stint, String group) {
        Map<TopicPartition, OffsetAndMetadata> stored =
                stint.insist(() -> admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata());
        Map<TopicPartition, Long> offsets = new HashMap<>();
        stored.forEach((partition, offset) -> offsets.put(partition, offset == null ? -1 : offset.offset()));
        return offsets;
    }

    private void checkGroup(
            String name,
            String group,
            Map<TopicPartition, Long> promised,
            Map<TopicPartition, Long> stored,
            Map<TopicPartition, Long> ends) {
        promised.forEach((partition, least) ->
                checkOffset(name, group, partition, stored.getOrDefault(partition, -1L), least, ends.get(partition)));
    }

    private void checkOffset(String name, String group, TopicPartition partition, long found, long least, long most) {
        if (found < least || found > most) {
            workload.breaches.add(
                    Breach.REWOUND,
                    name + " finds the group " + group + " at " + found + " of " + partition + ", and not from " + least
                            + " to " + most);
        }
    }

    /** The loop commits its offsets with its results, so it must stand exactly behind the last of them. */
    private void checkLoop(String name, Map<TopicPartition, Long> stored, Map<Lane, Reading> readings) {
        for (Lane input : workload.orders) {
            long offset = stored.getOrDefault(input.partition(), 0L);
            long results = readings.get(workload.invoices.get(input.partition().partition()))
                    .next();
            if (offset != results) {
                workload.breaches.add(
                        Breach.TORN,
                        name + " finds the loop at " + offset + " of " + input.partition() + ", but " + results
                                + " results");
            }
        }
    }

    /** The queue may be behind, because a job can come twice, but it must skip none. */
    private void checkQueue(String name, Admin admin, Stint stint, Map<TopicPartition, Long> ends) {
        String queue = workload.queue.name();
        TopicPartition partition = new TopicPartition(queue, 0);
        SharePartitionOffsetInfo stored = stint.insist(
                        () -> admin.listShareGroupOffsets(Map.of(queue, new ListShareGroupOffsetsSpec()))
                                .partitionsToOffsetInfo(queue))
                .get(partition);
        long most = Math.min(workload.queue.firstOpen(), ends.get(partition));
        checkOffset(name, queue, partition, stored == null ? -1 : stored.startOffset(), 0, most);
    }
}

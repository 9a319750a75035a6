package io.tidemark.quorum.core.balance;

import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.model.metadata.QuorumQuery.DiskLoad;
import io.tidemark.model.metadata.QuorumQuery.ReplicaLoad;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Keeps the brokers' load reports for the {@link Balancer}: the last report of each broker, and the size and average
 * rates of each partition. They are in memory only, so a new active controller starts without any. Not thread-safe.
 */
final class Loads {
    /** Replicas follow a day's rate: a shorter half-life would chase the daily peaks. */
    static final long SLOW_HALF_LIFE_MS = 24 * 3_600_000L;

    private static final long FAST_HALF_LIFE_MS = 15 * 60_000L;
    /** Four reports are missing by then. */
    private static final long STALE_MS = 120_000;

    /**
     * The last complete report of a broker.
     *
     * @param epoch the broker epoch of its sender
     * @param bytes the size of each replica
     * @param logBytes the sum of {@code bytes}
     */
    record OfBroker(
            long epoch,
            long atMs,
            DiskLoad disk,
            long moveRate,
            boolean slow,
            Map<PartitionId, Long> bytes,
            long logBytes,
            List<Volume> volumes) {}

    /** The figures of a partition's leaders. The averages begin at zero, so a new topic gains its weight slowly. */
    static final class OfPartition {
        long bytes;
        long lastWriteRate;
        private long atMs;
        /** The moving average of the bytes written per second; {@link #served} also counts those read. */
        private double written;

        private double served;
    }

    private final Map<Integer, OfBroker> brokers = new HashMap<>();
    /** The rows so far of reports that come in several parts, by broker. */
    private final Map<Integer, List<ReplicaLoad>> unfinished = new HashMap<>();

    private final Map<PartitionId, OfPartition> partitions = new HashMap<>();
    private final long sinceMs;

    Loads(MonoTime now) {
        this.sinceMs = now.ms() - QuorumQuery.Load.EVERY_MS;
    }

    /** Ignores a report with a missing part, and one of another incarnation. */
    void take(ClusterImage image, QuorumQuery.Load part, MonoTime now) {
        BrokerState broker = image.broker(part.brokerId());
        if (broker == null || broker.epoch() != part.brokerEpoch()) {
            return;
        }
        List<ReplicaLoad> earlier = unfinished.remove(broker.id());
        List<ReplicaLoad> rows = part.first() == 0 ? new ArrayList<>() : earlier;
        if (rows == null
                || rows.size() != part.first()
                || rows.size() > 2L * image.partitionsOf(broker.id()).size()) {
            return;
        }
        rows.addAll(part.replicas());
        if (rows.size() < part.total()) {
            unfinished.put(broker.id(), rows);
            return;
        }
        Map<PartitionId, Long> bytes = new HashMap<>();
        long sum = 0;
        for (ReplicaLoad row : rows) {
            PartitionState state = image.partition(row.id());
            bytes.put(row.id(), row.bytes());
            sum += row.bytes();
            if (state != null) {
                note(row, state.leader() == broker.id(), now.ms());
            }
        }
        OfBroker last = of(broker, now);
        List<Volume> volumes =
                Volume.of(image, broker.id(), part.disk(), bytes, last == null ? List.of() : last.volumes(), now.ms());
        brokers.put(
                broker.id(),
                new OfBroker(broker.epoch(), now.ms(), part.disk(), part.moveRate(), part.slow(), bytes, sum, volumes));
    }

    private void note(ReplicaLoad row, boolean leads, long nowMs) {
        OfPartition known = partitions.get(row.id());
        if (known == null) {
            known = new OfPartition();
            known.atMs = nowMs - QuorumQuery.Load.EVERY_MS;
            partitions.put(row.id(), known);
        }
        known.bytes = leads ? row.bytes() : Math.max(known.bytes, row.bytes());
        if (leads) {
            known.written += share(nowMs - known.atMs, SLOW_HALF_LIFE_MS) * (row.writeRate() - known.written);
            known.served +=
                    share(nowMs - known.atMs, FAST_HALF_LIFE_MS) * (row.writeRate() + row.readRate() - known.served);
            known.lastWriteRate = row.writeRate();
            known.atMs = nowMs;
        }
    }

    /** The weight that the last {@code ms} have in an average. */
    private static double share(long ms, long halfLifeMs) {
        return -StrictMath.expm1(-StrictMath.log(2) * ms / halfLifeMs);
    }

    void forgetAllBut(ClusterImage image) {
        partitions.keySet().removeIf(id -> image.partition(id) == null);
        brokers.keySet().removeIf(id -> image.broker(id) == null);
        unfinished.keySet().removeIf(id -> image.broker(id) == null);
    }

    /** Null unless this incarnation has reported lately. */
    OfBroker of(BrokerState broker, MonoTime now) {
        OfBroker known = broker == null ? null : brokers.get(broker.id());
        return known != null && known.epoch() == broker.epoch() && now.ms() - known.atMs() <= STALE_MS ? known : null;
    }

    /** All zero if no broker has reported the partition. */
    OfPartition of(PartitionId id) {
        return Objects.requireNonNullElseGet(partitions.get(id), OfPartition::new);
    }

    double writeRate(OfPartition known) {
        return known.written == 0 ? 0 : known.written / share(known.atMs - sinceMs, SLOW_HALF_LIFE_MS);
    }

    double servedRate(OfPartition known) {
        return known.served == 0 ? 0 : known.served / share(known.atMs - sinceMs, FAST_HALF_LIFE_MS);
    }

    /** True once the reports span a day. Before that, a gap in the write rates may be one peak. */
    boolean coverADay(MonoTime now) {
        return now.ms() - sinceMs >= SLOW_HALF_LIFE_MS;
    }
}

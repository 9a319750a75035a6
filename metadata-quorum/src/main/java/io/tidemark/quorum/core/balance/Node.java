package io.tidemark.quorum.core.balance;

import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.HeapLimit;
import io.tidemark.model.metadata.HeapUse;
import java.util.ArrayList;
import java.util.List;

/**
 * One broker in the balancer's {@link Layout}, with the replicas, loads and disk use that it will have once all running
 * and planned moves have ended. Lives for one pass.
 */
final class Node {
    final int id;
    /** Null if the broker is not registered. */
    final String rack;

    /** True if the broker is registered and active. */
    final boolean present;

    final boolean retiring;
    /** Null if it has not reported. */
    final Loads.OfBroker report;

    final Room room;
    final List<PlannedPartition> parts = new ArrayList<>();
    private final double[] loads = new double[Load.values().length];

    /** True if it writes slowly and most others do not; see {@link SlowTargets}. */
    boolean slow;

    /** Its disk relative to the mean disk. */
    double size = 1;
    /** Bytes in use once all moves have ended. */
    long used;
    /** Bytes of replicas that move away, and take their room until then. */
    long leaving;

    /** The replicas that its heap still has room for (R7.140). One that moves away keeps its room during the pass. */
    long heapRoom;

    Node(int id, ClusterImage image, Loads.OfBroker report) {
        BrokerState state = image.broker(id);
        this.id = id;
        this.rack = state == null ? null : image.racks().counted(id);
        this.present = state != null && state.active();
        this.retiring = image.retiring().contains(id);
        this.report = report;
        this.heapRoom = HeapLimit.mostReplicas(image, id);
        this.room = new Room(image.disks().of(id), report == null ? null : report.disk(), image.timestampMs());
        this.used = report == null ? 0 : capacity() - report.disk().free() - report.logBytes();
    }

    long capacity() {
        return report == null ? 0 : report.disk().capacity();
    }

    /** The fraction of the disk that is in use once all moves have ended; 0 if unknown. */
    double filled() {
        return capacity() <= 0 ? 0 : (double) used / capacity();
    }

    /**
     * True if one of its directories stays below that fraction with the replica. So must the broker as a whole, unless
     * the replica has to leave its own broker: a large full disk must not keep it from a small empty one.
     */
    boolean hasRoom(PlannedPartition part, double limit) {
        return hasHeapFor(part)
                && room.takes(part, limit)
                && (capacity() <= 0
                        || limit >= Evacuation.BRIM
                                && report.disk().directories().size() > 1
                        || !report.disk().lacksReserve() && used + leaving + part.bytes < limit * capacity());
    }

    boolean hasHeapFor(PlannedPartition part) {
        return heapRoom >= HeapUse.weightOfReplica(part.topic.name());
    }

    /** The bytes of that partition which it has reported. */
    long holds(PlannedPartition part) {
        return report == null ? 0 : report.bytes().getOrDefault(part.state.id(), 0L);
    }

    double load(Load load) {
        return loads[load.ordinal()];
    }

    double weight(Load load) {
        return load == Load.BYTES ? size : 1;
    }

    /** Returns the load in a form that compares between brokers: bytes are scaled to a disk of the mean size. */
    double level(Load load) {
        return load(load) / weight(load);
    }

    /** Adds (1) or removes (-1) a partition's loads. A deleted topic is about to go, and does not count. */
    void count(List<Load> which, PlannedPartition part, int sign) {
        if (!part.topic.deleted()) {
            for (Load load : which) {
                loads[load.ordinal()] += sign * load.of(part);
            }
        }
    }
}

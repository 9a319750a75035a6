package io.tidemark.broker.sim;

import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.storage.log.ReadResult;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.function.LongPredicate;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Checks that the log start offset of a replica rises only as far as a client, retention or a mirror's source allows.
 */
record RetentionChecks(Simulation sim) {

    /** Receives each replica after each turn that has changed it. */
    void seen(Machine machine, PartitionHost host, PartitionHistory history) {
        long logStart = host.replica().logStart();
        if (logStart <= history.deletedBelow()) {
            return;
        }
        MirroredRecords source = history.mirrored == null ? null : history.mirrored.source;
        if ((source != null && logStart <= source.floor()) || hasExpired(machine, host, history, logStart)) {
            history.mayDelete(logStart);
        } else {
            throw new Violation(
                    "retention",
                    "broker " + machine.id() + " " + host.name() + " starts at " + logStart + ", not at "
                            + history.deletedBelow() + ", with " + history.bytesWrittenFrom(logStart)
                            + " bytes up to " + host.replica().logEnd() + " and "
                            + sim.profile().log().retention());
        }
    }

    /** R3.17, H11: each record below that offset is too old, or enough bytes were written behind it. */
    private boolean hasExpired(Machine machine, PartitionHost host, PartitionHistory history, long logStart) {
        if (Topic.isInternal(host.name().topic())) {
            return false;
        }
        long bytes = sim.profile().log().retention().bytes();
        LongPredicate surplusBelow = offset -> {
            long known = history.bytesWrittenFrom(offset);
            return bytes >= 0
                    && (history.isCopy()
                            || known >= bytes
                            || known + unsyncedBytes(host) + grownBytes(machine, host, history, offset) >= bytes);
        };
        if (surplusBelow.test(logStart)) {
            saw("retention by size");
            return true;
        } else if (sim.unsetTimes() != null) {
            sim.unsetTimes().expired(machine.id(), history, logStart);
            return true;
        } else if (sim.tier() == null || sim.tier().retentionMs < 0 || history.mirrored != null) {
            return false;
        }
        saw("retention by time");
        long oldMs = sim.wallMs() - sim.tier().retentionMs;
        // Compaction may have removed the records that are not old enough, and the replica may have had lost ones in
        // their place.
        return sim.compacts()
                || !history.isReconciled(host.replica())
                || history.records(history.deletedBelow(), logStart).stream()
                        .allMatch(record -> record.marker() != null
                                || record.timestamp() <= oldMs
                                || surplusBelow.test(record.offset() + 1));
    }

    private void saw(String situation) {
        if (sim.tier() == null) {
            sim.checks().care.seen.add(situation);
        } else {
            sim.tier().saw(situation);
        }
    }

    /** Retention counts the bytes in the files, and a batch can grow when compaction gives it a horizon (G1.11). */
    private long grownBytes(Machine machine, PartitionHost host, PartitionHistory history, long logStart) {
        if (!sim.compacts(host.name().topic())) {
            return 0;
        }
        long grown = 0;
        for (Path file : machine.segments(machine.folder(host))) {
            for (RecordBatch batch :
                    MemoryRecords.readableRecords(machine.file(file)).batches()) {
                if (batch.baseOffset() >= logStart && batch.deleteHorizonMs().isPresent()) {
                    long written =
                            history.bytesWrittenFrom(batch.baseOffset()) - history.bytesWrittenFrom(batch.nextOffset());
                    grown += Math.max(0, batch.sizeInBytes() - written);
                }
            }
        }
        return grown;
    }

    /** A log counts the batches that await their sync, which its replica and the history do not have yet. */
    private static long unsyncedBytes(PartitionHost host) {
        try {
            if (!(host.log().read(host.replica().logEnd(), Long.MAX_VALUE, 1, true)
                    instanceof ReadResult.Slice first)) {
                return 0;
            }
            long bytes = first.slice().length() + host.log().bytesBehind(first.slice());
            first.slice().release();
            return bytes;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

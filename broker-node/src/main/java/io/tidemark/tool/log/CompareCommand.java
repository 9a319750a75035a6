package io.tidemark.tool.log;

import io.tidemark.broker.storage.log.BatchCursor;
import io.tidemark.broker.storage.log.BatchCursor.Batch;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.LogBase;
import io.tidemark.broker.storage.log.LogDigest;
import io.tidemark.broker.storage.log.PartitionFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Compares the replicas of partitions by the digests of their batches, or by their records if they are compacted (G3.11). */
@Command(
        name = "compare",
        header = "whether the replicas of a partition agree",
        mixinStandardHelpOptions = true,
        description = {
            "Compares the replicas of each partition without reading their records: by the offsets, leader epoch,",
            "checksum and size of each batch. Compares the offsets that all replicas have, up to the lowest high",
            "watermark that their brokers have stored. Ends with status 1 if any replicas differ, a journal is damaged,",
            "or a directory or a log was not read. After a crash, the batches that are only in the journal count too.",
            "",
            "Each broker compacts its own replica, so compacted logs are read and compared record by record. A replica",
            "may lack a record only if that was aborted, has no key, or is replaced by a later one of its key. It may",
            "also lack the tombstones and markers that it has removed, and the records that they deleted."
        },
        footer = {"", "Example:", "  tidemark log compare orders"})
final class CompareCommand implements Callable<Integer> {
    @Mixin
    private LogOptions options;

    @Option(
            names = "--to",
            paramLabel = "OFFSET",
            description = "compare up to this offset, exclusive, instead of the high watermark")
    private long to = -1;

    private record Compared(int replicas, Comparison result) {}

    /** Reads one replica, and makes its digest. */
    private static final class Reading {
        final ReplicaFiles replica;
        final BatchCursor cursor;
        final LogDigest digest = new LogDigest();
        final long end;

        Reading(ReplicaFiles replica, long from, long end) throws IOException {
            this.replica = replica;
            this.cursor = replica.files().batches(from);
            this.end = end;
        }

        /** The next batch that ends at or below the end; null if there is none. */
        BatchHeader next() throws IOException {
            Batch batch = cursor.next();
            if (batch == null || batch.header().nextOffset() > end) {
                return null;
            }
            digest.add(batch.header());
            return batch.header();
        }
    }

    @Override
    public Integer call() throws IOException {
        Map<String, List<ReplicaFiles>> partitions = new TreeMap<>();
        for (ReplicaFiles replica : options.selected()) {
            partitions
                    .computeIfAbsent(replica.partition(), name -> new ArrayList<>())
                    .add(replica);
        }
        boolean differ = false;
        boolean any = false;
        for (Map.Entry<String, List<ReplicaFiles>> partition : partitions.entrySet()) {
            if (partition.getValue().size() > 1) {
                any = true;
                Optional<Compared> compared = options.read(
                        partition.getValue(), 2, replicas -> new Compared(replicas.size(), compare(replicas)));
                LogOptions.close(partition.getValue());
                compared.ifPresent(one -> report(partition.getKey(), one.replicas(), one.result()));
                differ |= compared.isPresent() && compared.get().result().difference() != null;
            }
        }
        if (!any && !options.incomplete()) {
            throw options.usage("expected the directories of two brokers that have the same partition");
        }
        return differ || options.incomplete() || options.damagedJournals() > 0 ? 1 : 0;
    }

    private Comparison compare(List<ReplicaFiles> replicas) throws IOException {
        long end = to >= 0 ? to : Long.MAX_VALUE;
        if (to < 0) {
            for (ReplicaFiles replica : replicas) {
                end = Math.min(end, replica.storedHighWatermark().orElse(Long.MAX_VALUE));
            }
        }
        Comparison first = compare(replicas, end);
        return first.difference() == null
                ? first
                : compareAfterLateWrites(replicas, end).orElse(first);
    }

    /** A running broker counts a write before its segment has it (J13). Returns nothing unless a short log was only late. */
    private static Optional<Comparison> compareAfterLateWrites(List<ReplicaFiles> replicas, long end)
            throws IOException {
        List<ReplicaFiles> running = new ArrayList<>();
        for (ReplicaFiles replica : replicas) {
            if (replica.dataDirectory().journalInUse()) {
                running.add(replica);
            }
        }
        if (running.isEmpty()) {
            return Optional.empty();
        }
        long reached = 0;
        for (ReplicaFiles replica : replicas) {
            reached = Math.max(reached, Math.min(end, replica.files().endOffset()));
        }
        boolean grown = false;
        for (ReplicaFiles replica : running) {
            grown |= replica.awaitStored(reached);
        }
        return grown ? Optional.of(compare(replicas, reached)) : Optional.empty();
    }

    private static Comparison compare(List<ReplicaFiles> replicas, long end) throws IOException {
        long from = 0;
        long logStart = 0;
        boolean compacted = false;
        for (ReplicaFiles replica : replicas) {
            from = Math.max(from, first(replica.files()));
            logStart = Math.max(logStart, replica.storedLogStart());
            compacted |= replica.files().compactedTo() > 0;
        }
        if (!compacted) {
            Comparison batches = compareBatches(replicas, from, end);
            if (batches.difference() == null || !hasThinnedBatch(replicas)) {
                return batches;
            }
        }
        return new RecordComparison(replicas, Math.max(from, logStart), end).run();
    }

    /** True for a copy of a compacted log. Two leaders may have copied the same offsets before and after that compaction. */
    private static boolean hasThinnedBatch(List<ReplicaFiles> replicas) throws IOException {
        for (ReplicaFiles replica : replicas) {
            BatchCursor cursor = replica.files().batches(0);
            for (Batch batch = cursor.next(); batch != null; batch = cursor.next()) {
                if (batch.header().isThinned()) {
                    return true;
                }
            }
        }
        return false;
    }

    private static Comparison compareBatches(List<ReplicaFiles> replicas, long from, long end) throws IOException {
        List<Reading> readings = new ArrayList<>();
        for (ReplicaFiles replica : replicas) {
            readings.add(new Reading(replica, from, end));
        }
        String difference = difference(readings);
        Map<String, Object> digests = new LinkedHashMap<>();
        readings.forEach(reading -> digests.put(reading.replica.broker(), reading.digest.value()));
        return new Comparison(from, difference, digests);
    }

    /** The base offset of the first batch; without one, the offset up to which the log is tiered, or 0. */
    private static long first(PartitionFiles files) throws IOException {
        Batch first = files.batches(0).next();
        return first == null
                ? files.base().map(LogBase::offset).orElse(0L)
                : first.header().baseOffset();
    }

    /** Reads all replicas to their end. Returns the first difference in words, or null if there is none. */
    private static String difference(List<Reading> readings) throws IOException {
        String difference = null;
        Reading first = readings.get(0);
        boolean more = true;
        while (more) {
            BatchHeader expected = first.next();
            more = expected != null;
            for (Reading reading : readings.subList(1, readings.size())) {
                BatchHeader found = reading.next();
                more |= found != null;
                if (difference == null && !isSame(expected, found)) {
                    difference = first.replica.broker() + " has " + words(expected) + ", " + reading.replica.broker()
                            + " has " + words(found);
                }
            }
        }
        return difference;
    }

    private static boolean isSame(BatchHeader one, BatchHeader other) {
        return one == null || other == null
                ? one == other
                : one.baseOffset() == other.baseOffset()
                        && one.leaderEpoch() == other.leaderEpoch()
                        && one.crc() == other.crc()
                        && one.sizeInBytes() == other.sizeInBytes();
    }

    private static String words(BatchHeader batch) {
        return batch == null
                ? "no further batch"
                : String.format(
                        "a batch with offsets %d to %d, epoch %d, %d bytes, checksum %08x",
                        batch.baseOffset(), batch.lastOffset(), batch.leaderEpoch(), batch.sizeInBytes(), batch.crc());
    }

    private void report(String partition, int replicas, Comparison result) {
        String difference = result.difference();
        if (options.json()) {
            Map<String, Object> row = new LinkedHashMap<>();
            row.put("partition", partition);
            row.put("from", result.from());
            row.put("same", difference == null);
            row.put("difference", difference);
            row.put("digests", result.digests());
            options.row(row);
            return;
        }
        options.out()
                .println(partition + ": "
                        + (difference == null ? replicas + " replicas agree" : "DIFFERENT: " + difference)
                        + " from offset " + result.from() + " on, " + result.digests());
    }
}

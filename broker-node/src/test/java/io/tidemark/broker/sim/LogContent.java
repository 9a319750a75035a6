package io.tidemark.broker.sim;

import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.LogBase;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.apache.kafka.common.internals.Topic;

/** Reads the batches of one log directly from its files, without the broker's code for logs, and remembers them. */
final class LogContent {
    private static final String SUFFIX = ".log";

    private final Machine machine;
    final PartitionHost host;
    /** The offset at which the reading has begun. */
    final long start;

    private final PartitionHistory history;

    /** True if backups or the cold tier will be compared with the records. */
    private final boolean keepsRecords;

    /** Null unless the log is compacted. */
    private final CompactionChecks compaction;
    /** Null unless the seed has transactions. */
    private final TransactionScan transactions;

    private final TreeMap<Long, PartitionHistory.Batch> batches = new TreeMap<>();
    private Path segment;
    private Object identity;
    private int position;
    private long end;

    LogContent(Simulation sim, Machine machine, PartitionHost host) {
        this.history = sim.checks().history(host.id());
        this.compaction = sim.compacts(host.name().topic()) ? sim.checks().history(host.id()).compaction : null;
        this.transactions = sim.transactions() == null || history.mirrored != null
                ? null
                : sim.transactions().checks().scan(host);
        this.machine = machine;
        this.host = host;
        this.keepsRecords = (sim.backups() != null || sim.tier() != null || sim.unsetTimes() != null)
                && history.mirrored == null
                && !Topic.isInternal(host.name().topic());
        this.start = Math.max(localStart(host), history.copiedTo());
        this.end = start;
    }

    /** Returns the first offset of a replica that is neither deleted nor left to the cold tier. */
    static long localStart(PartitionHost host) {
        return Math.max(
                host.replica().logStart(),
                host.log().base().map(LogBase::offset).orElse(0L));
    }

    long end() {
        return end;
    }

    PartitionHistory.Batch at(long base) {
        return batches.get(base);
    }

    /** Returns the offset itself, or the end of the batch inside which it lies. */
    long boundaryFrom(long offset) {
        var before = batches.lowerEntry(offset);
        return before == null ? offset : Math.max(offset, before.getValue().next());
    }

    /** Continues reading up to {@code target}; returns the new batches. */
    List<PartitionHistory.Batch> readTo(long target) {
        if (end >= target) {
            return List.of();
        }
        List<PartitionHistory.Batch> news = new ArrayList<>();
        if (segment != null && identity != identity()) { // The file was replaced since the last call.
            segment = null;
        }
        while (end < target) {
            if (segment == null) {
                segment = segmentOf(end);
                position = 0;
            }
            ByteBuffer file = machine.segment(host, segment);
            if (file == null || file.limit() - position < BatchHeader.SIZE) {
                Path next = segmentOf(end);
                if (next.equals(segment)) {
                    takeLost(target, news);
                } else {
                    segment = next;
                    position = 0;
                }
                continue;
            }
            BatchHeader header = BatchHeader.read(file, position);
            if (header.nextOffset() > end) {
                if (!BatchHeader.checksumMatches(file, position, header.sizeInBytes())) {
                    throw new Violation("log", "broker " + machine.id() + " " + host.name() + " is damaged at " + end);
                }
                take(file.slice(position, header.sizeInBytes()), news);
            }
            position += header.sizeInBytes();
        }
        identity = segment == null ? null : identity();
        return news;
    }

    /** G3.13: the files may lack a batch only if it was in a lost segment, and the replica knows that. */
    private void takeLost(long target, List<PartitionHistory.Batch> news) {
        boolean known = host.log().damage().lost().stream().anyMatch(range -> range.from() <= end && end < range.to());
        ByteBuffer bytes = known ? machine.segments.batchAt(host.id(), end) : null;
        if (bytes == null) {
            throw new Violation(
                    "log", "broker " + machine.id() + " " + host.name() + " ends at " + end + ", not at " + target);
        }
        take(bytes, news);
    }

    private void take(ByteBuffer bytes, List<PartitionHistory.Batch> news) {
        PartitionHistory.Batch batch = batch(BatchHeader.read(bytes, 0), bytes.getInt(17));
        for (PartitionHistory.Batch original : originals(batch, bytes.slice())) {
            if (original.next() > end) {
                batches.put(original.base(), original);
                news.add(original);
                history.stored(original, bytes.slice(), keepsRecords);
                if (transactions != null) {
                    transactions.stored(machine.id(), original, bytes.slice());
                }
                end = original.next();
            }
        }
    }

    /** Returns the batches that the history has for a stored one. */
    private List<PartitionHistory.Batch> originals(PartitionHistory.Batch stored, ByteBuffer bytes) {
        if (history.mirrored != null) {
            return history.mirrored.originals(stored, bytes, end);
        }
        return compaction == null ? List.of(stored) : compaction.originals(stored, bytes, end);
    }

    /** Called when this log wins an unclean election, with the offset up to which it has the exposed batches. */
    void elected(long common) {
        if (transactions != null && compaction != null) {
            transactions.elected(common, this::isPlain);
        }
    }

    /** True if the files have that offset in an undamaged batch without the transactional flag. */
    private boolean isPlain(long offset) {
        ByteBuffer file = machine.segment(host, segmentOf(offset));
        for (int at = 0; file != null && file.limit() - at >= BatchHeader.SIZE; ) {
            BatchHeader header = BatchHeader.read(file, at);
            int size = header.sizeInBytes();
            if (size < BatchHeader.SIZE || size > file.limit() - at || !BatchHeader.checksumMatches(file, at, size)) {
                return false;
            }
            if (header.nextOffset() > offset) {
                return header.baseOffset() <= offset && !header.isTransactional();
            }
            at += size;
        }
        return false;
    }

    private Object identity() {
        return machine.volume(segment).disk.identity(Machine.ROOT.resolve(segment));
    }

    static PartitionHistory.Batch batch(BatchHeader header, int checksum) {
        return new PartitionHistory.Batch(
                header.baseOffset(),
                header.nextOffset(),
                header.leaderEpoch(),
                checksum,
                header.producerId(),
                header.producerEpoch(),
                header.baseSequence(),
                header.hasProducerId() ? header.lastSequence() : -1);
    }

    /** True if a segment has that base offset. */
    boolean hasSegmentAt(long offset) {
        return segmentOf(offset).endsWith(fileName(offset));
    }

    private Path segmentOf(long offset) {
        Path directory = machine.folder(host);
        Path exact = directory.resolve(fileName(offset));
        if (machine.stored(exact) != null) {
            return exact;
        }
        long best = -1;
        for (String file : machine.names(directory)) {
            if (file.endsWith(SUFFIX)) {
                long base = Long.parseLong(file.substring(0, file.length() - SUFFIX.length()));
                if (base <= offset && base > best) {
                    best = base;
                }
            }
        }
        return directory.resolve(fileName(Math.max(0, best)));
    }

    private static String fileName(long base) {
        String digits = Long.toString(base);
        return "0".repeat(20 - digits.length()) + digits + SUFFIX;
    }
}

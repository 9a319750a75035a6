package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.io.IndexEntry;
import io.tidemark.broker.storage.io.OffsetIndex;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.PartitionId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Serves reads far from the end of a log. A reader thread finds the batches and verifies them, which loads them into
 * the page cache. The partition loop then takes the finding, once. A finding from before a truncation (an older
 * generation) is never used.
 */
final class ColdReads {
    /** The most findings to keep: some are never taken, and must not pile up. */
    private static final int MOST = 256;

    private final PartitionId log;
    private final OffsetIndex index;
    private final Map<Long, Finding> findings = new ConcurrentHashMap<>();

    /** The result of a look-up: the region (null if no batch may be returned), or the failure. */
    record Finding(int generation, Segment segment, BatchRegion.Query query, BatchRegion region, IOException failure) {
        /** True if this finding answers {@code now}, the same read repeated, for which the limits may have changed. */
        boolean answers(BatchRegion.Query now) {
            boolean sameLimits = query.maxBytes() == now.maxBytes()
                    && query.atLeastOne() == now.atLeastOne()
                    && query.skipEmpty() == now.skipEmpty();
            return sameLimits && (region == null ? query.bound() == now.bound() : region.nextOffset() <= now.bound());
        }
    }

    ColdReads(PartitionId log, OffsetIndex index) {
        this.log = log;
        this.index = index;
    }

    /** Returns the finding for this read of this segment, if there is one. Called on the partition loop only. */
    Optional<Finding> take(Segment segment, int generation, BatchRegion.Query query) {
        Finding finding = findings.remove(query.offset());
        return finding != null
                        && finding.segment() == segment
                        && finding.generation() == generation
                        && finding.answers(query)
                ? Optional.of(finding)
                : Optional.empty();
    }

    /**
     * Returns a task that looks up the read on another thread; the task has a copy of all state of the log that it
     * needs. Called on the partition loop only.
     *
     * @param near a batch boundary at or before the offset; null to find one in the stored index
     * @param least the search starts here at the earliest, behind damage
     */
    Runnable lookUp(
            Segment segment,
            int generation,
            BatchRegion.Query query,
            IndexEntry near,
            IndexEntry least,
            EpochHistory epochs) {
        return () -> {
            if (!segment.retain()) {
                return;
            }
            try {
                keep(query.offset(), find(segment, generation, query, near, least, epochs));
            } finally {
                release(segment);
            }
        };
    }

    private Finding find(
            Segment segment,
            int generation,
            BatchRegion.Query query,
            IndexEntry near,
            IndexEntry least,
            EpochHistory epochs) {
        try {
            Disk.File file = new PatientFile(segment.file());
            IndexEntry known = near != null ? near : startFor(file, segment, query);
            IndexEntry from = known.position() > least.position() ? known : least;
            BatchRegion region = BatchRegion.findVerified(segment.path(), file, from, query, epochs);
            return new Finding(generation, segment, query, region, null);
        } catch (IOException e) {
            return new Finding(generation, segment, query, null, e);
        }
    }

    /** Blocking: the nearest entry at or before {@code offset} in the stored index. */
    Optional<IndexEntry> floor(Segment segment, long offset) throws IOException {
        return index.floor(log, segment.base(), offset).filter(entry -> !segment.replaced);
    }

    /** Verifies the entry of the stored index: it may have survived a crash that the data did not. */
    private IndexEntry startFor(Disk.File file, Segment segment, BatchRegion.Query query) throws IOException {
        Optional<IndexEntry> entry = floor(segment, query.offset());
        if (entry.isPresent() && entry.get().position() < query.size()) {
            int position = entry.get().position();
            BatchHeader header = new BatchScanner(file, position, query.size(), BatchScanner.NEAR, false).next();
            if (header != null && header.baseOffset() == entry.get().offset()) {
                return entry.get();
            }
        }
        return new IndexEntry(segment.base(), 0, -1);
    }

    private void keep(long offset, Finding finding) {
        if (findings.size() >= MOST) {
            findings.clear();
        }
        findings.put(offset, finding);
    }

    private static void release(Segment segment) {
        try {
            segment.release();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.io.OffsetIndex;
import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.PartitionId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@value #FILE} of a log that has records in the cold tier (H9). It has the {@link LogBase} at the
 * first segment, and tells recovery that the log may start below that segment. A log that has the file keeps it, and writes
 * it before each change of its first segment. All methods block.
 */
record RemoteBase(PartitionId id, SegmentList segments, OffsetIndex index, CheckpointGuard guard) {
    static final String FILE = "remote-base";

    private static final Logger LOG = LoggerFactory.getLogger(RemoteBase.class);

    /** Returns nothing if the file is missing or damaged. */
    static Optional<LogBase> storedIn(Disk disk, Path directory) throws IOException {
        Path path = directory.resolve(FILE);
        return disk.exists(path) ? LogBase.fromBytes(disk.read(path)) : Optional.empty();
    }

    private Path path() {
        return segments.directory().resolve(FILE);
    }

    /** Durable on return. */
    void store(LogBase base) throws IOException {
        guard.beforeBase();
        // The segment that the base describes may have a new name.
        segments.syncDirectory();
        segments.disk().replace(path(), base.toBytes());
        segments.base = base;
        markFolder();
        if (keepInIndex(base)) {
            index.flush();
        }
    }

    /**
     * Gives the index a snapshot of the base's producers, from which {@link #rebuild} takes them. A replica that starts
     * over has had no roll that stored one. Returns false if there are no producers.
     */
    private boolean keepInIndex(LogBase base) throws IOException {
        if (base.producers().size() == 0) {
            return false;
        }
        if (index.newestSnapshot(id, base.offset())
                .filter(snapshot -> snapshot.offset() == base.offset())
                .isEmpty()) {
            index.putSnapshot(id, base.offset(), base.producers().toBytes());
        }
        return true;
    }

    private void markFolder() throws IOException {
        synchronized (segments.metadataLock) {
            PartitionMetadata.markAsTiered(segments.disk(), segments.directory(), id.topicId());
        }
    }

    /** Returns the producers at the base of a segment. Skips damage, which must not keep a segment from its deletion. */
    ProducerStates producersAt(long offset) throws IOException {
        long first = segments.first().base();
        Optional<OffsetIndex.Snapshot> snapshot =
                index.newestSnapshot(id, offset).filter(at -> at.offset() >= first);
        Optional<ProducerStates> kept = snapshot.flatMap(found -> ProducerStates.fromBytes(found.states()));
        ProducerStates producers = kept.orElseGet(segments::firstProducers);
        long from = kept.isPresent() ? snapshot.get().offset() : first;
        LogScan.headers(id, segments, index, from, offset, true, producers::append);
        return producers;
    }

    // ---- recovery ----

    /** Loads the base, and finishes the deletion or the new start that followed it. Returns false if the log never had one. */
    boolean recover() throws IOException {
        if (!segments.disk().exists(path())) {
            return PartitionMetadata.isTiered(segments.disk(), segments.directory());
        }
        guard.beforeBase();
        markFolder();
        LogBase base = storedIn(segments.disk(), segments.directory()).orElse(null);
        if (base != null && segments.isEmpty()) {
            segments.syncDirectory();
            segments.create(base.offset());
        }
        if (base != null && segments.holding(base.offset()).base() == base.offset()) {
            while (segments.first().base() < base.offset()) {
                segments.expireFirst();
            }
            for (long deleted : segments.deleteExpired(Runnable::run)) {
                index.deleteSegment(id, deleted);
            }
            segments.base = base;
            keepInIndex(base);
        }
        return true;
    }

    /**
     * Writes a file anew that is missing or damaged, or whose segment is gone. If the log began at its first segment instead, this
     * replica would delete all remote records when it leads.
     *
     * @param epochs of the log's checkpoint; empty if that is lost too
     */
    void rebuild(EpochHistory epochs, long logStart) throws IOException {
        LOG.warn(
                "{} is missing or damaged, or its segment is gone: rebuilding it from the checkpoints and the index",
                path());
        Segment first = segments.first();
        BatchHeader batch = first.scanner(0, BatchScanner.NEAR, Long.MAX_VALUE).next();
        EpochHistory known = epochs.isEmpty()
                ? epochs.assign(batch == null ? 0 : Math.max(0, batch.leaderEpoch()), logStart)
                : epochs;
        store(new LogBase(first.base(), known, producersAt(first.base())));
    }

    /** Returns the epochs of the base, followed by those of the segments. */
    EpochHistory epochsWith(EpochHistory local) {
        EpochHistory all = segments.base.epochs();
        for (EpochAndOffset entry : local.entries()) {
            all = all.assign(entry.epoch(), entry.offset());
        }
        return all;
    }
}

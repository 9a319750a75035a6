package io.tidemark.broker.storage.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.storage.directory.Claim;
import io.tidemark.broker.storage.directory.LogStore;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.Batches;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.ReadResult;
import io.tidemark.broker.storage.log.RecentWrites;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.model.PartitionId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/** A log that uses the journal as a partition does, with the batches that it may have and the end that it must have. */
final class TrackedLog {
    /** Makes each batch differ from all earlier ones at its offset. */
    private static final AtomicLong TIMES = new AtomicLong();

    final LogName name;
    final PartitionId id;
    final NavigableMap<Long, ByteBuffer> written = new TreeMap<>();
    SegmentLog log;
    Claim claim;
    long acknowledged;
    int epoch;

    TrackedLog(LogName name, PartitionId id) {
        this.name = name;
        this.id = id;
    }

    void create(LogStore store) throws IOException {
        claim = new Claim(name, id);
        store.whenFree(claim, () -> {});
        log = store.create(claim, store.newLog(claim, JournalRig.LOGS)).log();
    }

    void recovered(SegmentLog found, Claim held) {
        assertThat(found.id()).isEqualTo(id);
        log = found;
        claim = held;
        epoch++;
    }

    void append(int records, RecentWrites ring) throws IOException {
        long base = log.logEndOffset();
        log.announceEpochs(log.epochs().assign(epoch, base));
        if (log.hasUnstoredEpoch()) {
            log.persistEpochs(log.epochs());
        }
        written.put(base, Batches.batch(base, epoch, records, TIMES.incrementAndGet()));
        log.stage(written.get(base), epoch);
        log.write(ring, true);
    }

    /** Returns false if the log must sync its own segment. */
    boolean handOver(Journal journal, JournalWrite.Listener listener, Runnable flushSoon) {
        return log.journal().waitingBytes() <= journal.mostWriteBytes()
                && log.journal().handOver(log.recoveryPoint(), log.logEndOffset(), (track, write) -> {
                    track.whenInTheWay(flushSoon);
                    journal.add(track, write, listener);
                });
    }

    void acknowledge() {
        acknowledged = log.durableEnd();
    }

    void truncate(long offset) throws IOException {
        acknowledged = Math.min(acknowledged, offset);
        log.truncation().to(offset);
        written.tailMap(offset, true).clear();
        epoch++;
    }

    /** Fails unless the log has all acknowledged batches, and only batches that were written and not truncated. */
    void verify() throws IOException {
        long end = log.logEndOffset();
        assertThat(end).as("the end of %s", name).isGreaterThanOrEqualTo(acknowledged);
        for (long offset = log.logStartOffset(); offset < end; ) {
            ByteBuffer batch = read(offset);
            BatchHeader header = BatchHeader.read(batch, 0);
            assertThat(batch).as("offset %d of %s", offset, name).isEqualTo(written.get(header.baseOffset()));
            assertThat(log.epochs().epochAt(offset)).isEqualTo(header.leaderEpoch());
            offset = header.nextOffset();
        }
        written.tailMap(end, true).clear();
        // A replica counts its whole log as durable after a start.
        acknowledged = end;
    }

    private ByteBuffer read(long offset) throws IOException {
        ReadResult result = log.read(offset, Long.MAX_VALUE, 1, true);
        if (result instanceof ReadResult.Cold cold) {
            cold.warm().run();
            result = log.read(offset, Long.MAX_VALUE, 1, true);
        }
        ReadResult.Slice found = (ReadResult.Slice) result;
        ByteBuffer bytes = ByteBuffer.allocate(found.slice().length());
        found.slice().copyTo(bytes);
        found.slice().release();
        return bytes.flip();
    }
}

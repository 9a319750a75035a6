package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.ReadSink;
import io.tidemark.broker.storage.compaction.Cleanable;
import io.tidemark.broker.storage.compaction.Cleaner;
import io.tidemark.broker.storage.compaction.CompactionStatus;
import io.tidemark.broker.storage.directory.DiskRoom;
import io.tidemark.broker.storage.log.CleanedLog;
import io.tidemark.broker.storage.log.FileSlice;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.NewSegment;
import io.tidemark.broker.storage.log.RoundResult;
import io.tidemark.broker.storage.log.SealedLog;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.model.PartitionId;
import io.tidemark.model.Settlement;
import io.tidemark.model.TrustedTime;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.TopicState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.function.Consumer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Drives a partition and the cleaner by hand, to see when a round runs (G1.3, G1.5, G1.61). */
@Tag("core")
class CompactedPartitionTest extends HandDrivenBroker implements Cleaner.Host {
    private static final long WRITTEN_MS = 1_000_000;

    private final Queue<Runnable> cleanerTasks = new ArrayDeque<>();
    private final DiskRoom room = new DiskRoom(1);
    private final Cleaner cleaner = new Cleaner(this, room, new Random(1));
    private long cleanerMs;
    private TopicState topic;

    @Test
    void roundWaitsForTheDirtyRatio() {
        topic = configured(
                "cleanup.policy", "compact", "internal.segment.bytes", "1", "min.cleanable.dirty.ratio", "0.4");
        write("a", "b", "c");
        assertThat(compactedAt(WRITTEN_MS)).isEqualTo(2);
        write("d");
        assertThat(compactedAt(WRITTEN_MS)).isEqualTo(2);
        write("e");
        assertThat(compactedAt(WRITTEN_MS)).isEqualTo(4);
    }

    @Test
    void dirtierLogsThatAreAlwaysDueStarveNoOther() {
        topic = configured(
                "cleanup.policy",
                "compact",
                "internal.segment.bytes",
                "1",
                "min.cleanable.dirty.ratio",
                "0.4",
                "flush.messages",
                "1");
        write("a", "b", "c");
        SealedLog allDirty = host().log().sealed(3);
        assertThat(compactedAt(WRITTEN_MS)).isEqualTo(2);
        write("d", "e");
        List<Long> compactedTo = new ArrayList<>();
        cleaner.offer(new BusyLog(allDirty, compactedTo), allDirty, WRITTEN_MS);

        assertThat(compactedAt(WRITTEN_MS)).isEqualTo(4);
        assertThat(compactedTo).hasSize(BusyLog.ROUNDS).startsWith(2L);
        assertThat(compactedTo.indexOf(4L))
                .as("rounds of dirtier logs before it")
                .isBetween(1, 3);
    }

    /** The deletion of a topic renames its logs, and so does its restore. */
    @Test
    void logThatIsRenamedWhileItIsDueGetsOneRound() {
        topic = configured("cleanup.policy", "compact", "internal.segment.bytes", "1", "flush.messages", "1");
        write("a", "b", "c");
        SealedLog allDirty = host().log().sealed(3);
        List<Long> compactedTo = new ArrayList<>();
        BusyLog renamed = new BusyLog(allDirty, compactedTo);
        cleaner.offer(renamed, allDirty, WRITTEN_MS);
        cleanerTasks.remove().run();

        renamed.name = new LogName("deleted", 0);

        assertThat(compactedAt(WRITTEN_MS)).isEqualTo(2);
        assertThat(renamed.ended).isTrue();
        assertThat(cleaner.busy()).isFalse();
    }

    /** Offers another dirty log whenever its round ends, and notes how far the real partition is compacted by then. */
    private final class BusyLog implements Cleanable {
        static final int ROUNDS = 20;

        private final SealedLog log;
        private final List<Long> compactedTo;
        private LogName name;
        private boolean ended;

        BusyLog(SealedLog log, List<Long> compactedTo) {
            this.log = log;
            this.compactedTo = compactedTo;
            this.name = new LogName("busy", compactedTo.size());
        }

        @Override
        public LogName name() {
            return name;
        }

        @Override
        public CompactionStatus status() {
            return CompactionStatus.UNKNOWN;
        }

        @Override
        public void status(CompactionStatus status) {}

        @Override
        public void swap(NewSegment segment, long cleanedTo, Consumer<Boolean> then) {
            throw new AssertionError("all keys differ");
        }

        @Override
        public void roundEnded(SealedLog began, RoundResult result, Runnable then) {
            assertThat(ended).as("%s has had its round", name).isFalse();
            ended = true;
            compactedTo.add(host().log().cleaned().firstDirty());
            if (compactedTo.size() < ROUNDS) {
                cleaner.offer(new BusyLog(log, compactedTo), log, WRITTEN_MS);
            }
            then.run();
        }

        @Override
        public void damagedAt(long offset) {
            throw new AssertionError("damaged at " + offset);
        }
    }

    @Test
    void youngRecordsWaitForTheMinimumLag() {
        topic = configured("cleanup.policy", "compact", "internal.segment.bytes", "1", "min.compaction.lag.ms", "500");
        write("a", "a", "a");

        assertThat(compactedAt(SegmentLog.NO_CLOCK)).isZero();
        assertThat(compactedAt(WRITTEN_MS + 499)).isZero();
        assertThat(host().compaction().status().backlog().youngUntilMs()).isEqualTo(WRITTEN_MS + 500);
        assertThat(compactedAt(WRITTEN_MS + 500)).isEqualTo(2);
    }

    @Test
    void maximumLagRollsAndCompactsASilentTopic() {
        topic = configured(
                "cleanup.policy", "compact", "max.compaction.lag.ms", "500", "min.cleanable.dirty.ratio", "1");
        write("a", "a");

        assertThat(compactedAt(WRITTEN_MS)).isZero();
        assertThat(compactedAt(WRITTEN_MS + 500)).isZero();
        assertThat(compactedAt(WRITTEN_MS + 501)).isEqualTo(2);
    }

    /** G1.11, G1.32. */
    @Test
    void tombstoneOfASilentTopicGoesAfterItsRetention() {
        deleteAKey();
        assertThat(purgedAt(WRITTEN_MS + 499)).isZero();
        assertThat(purgedAt(SegmentLog.NO_CLOCK)).isZero();
        assertThat(purgedAt(WRITTEN_MS + 500)).isEqualTo(2);
    }

    /** G1.32. */
    @Test
    void tombstoneStaysWhileACoordinatorLoadsTheLog() {
        deleteAKey();
        load(0);
        assertThat(purgedAt(WRITTEN_MS + 500)).isZero();
        load(3);
        assertThat(purgedAt(WRITTEN_MS + 500)).isEqualTo(2);
    }

    private void deleteAKey() {
        topic = configured("cleanup.policy", "compact", "internal.segment.bytes", "1", "delete.retention.ms", "500");
        write("a");
        produce(
                topic,
                MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(WRITTEN_MS, new byte[] {'a'}, null)));
        write("b");
        assertThat(compactedAt(WRITTEN_MS)).isEqualTo(2);
    }

    private void load(long offset) {
        host().coordinator().read(host().state().leaderEpoch(), offset, 1, new ReadSink() {
            @Override
            public void read(FileSlice slice, boolean more, long highWatermark, long stableOffset, long logStart) {
                if (slice != null) {
                    slice.release();
                }
            }

            @Override
            public void diverges(int epoch, long endOffset, long highWatermark, long logStart) {
                throw new AssertionError("diverges");
            }

            @Override
            public void refused(ErrorCode error, long highWatermark, long logStart) {
                throw new AssertionError(error);
            }
        });
    }

    private long purgedAt(long wallMs) {
        compactedAt(wallMs);
        return host().log().cleaned().settlement().purgedTo();
    }

    @Test
    void failedRoundIsRetriedAfterAPauseThatDoubles() {
        topic = configured("cleanup.policy", "compact", "internal.segment.bytes", "1");
        write("a", "a", "a");
        room.update(1_000, 10);
        assertThat(compactedAt(WRITTEN_MS)).isZero();
        cleanerMs = 1_000;
        assertThat(compactedAt(WRITTEN_MS)).isZero();
        assertThat(host().compaction().status().failure().error()).contains("no room");

        room.update(1_000, 1_000);
        cleanerMs = 2_999;
        assertThat(compactedAt(WRITTEN_MS)).isZero();
        cleanerMs = 3_000;
        assertThat(compactedAt(WRITTEN_MS)).isEqualTo(2);
        assertThat(host().compaction().status().failure()).isNull();
    }

    @Test
    void roundRemovesNothingOnceTheTopicIsNoLongerCompacted() {
        topic = configured("cleanup.policy", "compact", "internal.segment.bytes", "1", "flush.messages", "1");
        write("a", "a", "a");
        long size = host().sizeInBytes();
        host().compaction().offerTo(cleaner, TrustedTime.at(WRITTEN_MS));

        configure("cleanup.policy", "delete");

        assertThat(compactedAt(WRITTEN_MS)).isZero();
        assertThat(host().compaction().status().backlog().due())
                .as("the round had begun")
                .isTrue();
        assertThat(host().sizeInBytes()).isEqualTo(size);
    }

    /** G1.33: the settled offset that a copy takes over from its leader may lie in its active segment. */
    @Test
    void copiedLogIsSyncedSoThatItsTombstonesGo() throws IOException {
        topic = configured("cleanup.policy", "compact", "internal.segment.bytes", "1", "delete.retention.ms", "0");
        writeTombstone("a");
        write("b");
        compactedAt(SegmentLog.NO_CLOCK);
        configure("internal.segment.bytes", "1000");
        write("c");
        CleanedLog cleaned = host().log().cleaned();
        cleaned.completeFrom(3, 3);
        cleaned.copies(new Settlement(3, 0));
        assertThat(host().log().recoveryPoint()).isEqualTo(2);

        compactedAt(WRITTEN_MS);
        compactedAt(WRITTEN_MS);

        assertThat(cleaned.settlement()).isEqualTo(new Settlement(3, 1));
    }

    /** G1.32. */
    @Test
    void loadOfALogWithoutRecordsHoldsNoTombstoneBack() {
        topic = configured(
                "cleanup.policy", "compact,delete", "internal.segment.bytes", "1", "delete.retention.ms", "0");
        write("a");
        host().upkeep().applyRetention(TrustedTime.at(Long.MAX_VALUE / 2));
        settle();
        assertThat(host().log().logStartOffset()).isEqualTo(1);
        host().coordinator().read(0, 0, 100, new NothingToRead());
        settle();

        writeTombstone("b");
        write("c");
        compactedAt(WRITTEN_MS);
        compactedAt(WRITTEN_MS);

        assertThat(host().log().cleaned().settlement().purgedTo()).isEqualTo(2);
    }

    private static final class NothingToRead implements ReadSink {
        @Override
        public void read(FileSlice slice, boolean more, long highWatermark, long stableOffset, long logStart) {
            assertThat(slice).isNull();
        }

        @Override
        public void diverges(int epoch, long endOffset, long highWatermark, long logStart) {
            throw new AssertionError("the log diverges");
        }

        @Override
        public void refused(ErrorCode error, long highWatermark, long logStart) {
            throw new AssertionError(error);
        }
    }

    private void writeTombstone(String key) {
        produce(
                topic,
                MemoryRecords.withRecords(
                        Compression.NONE, new SimpleRecord(WRITTEN_MS, key.getBytes(StandardCharsets.UTF_8), null)));
    }

    private void write(String... keys) {
        for (String key : keys) {
            produce(
                    topic,
                    MemoryRecords.withRecords(
                            Compression.NONE,
                            new SimpleRecord(WRITTEN_MS, key.getBytes(StandardCharsets.UTF_8), new byte[1])));
        }
    }

    /** Returns the first dirty offset after two looks of the cleaner: the first may only start a sync. */
    private long compactedAt(long wallMs) {
        for (int look = 0; look < 2; look++) {
            host().compaction().offerTo(cleaner, TrustedTime.at(wallMs));
            for (settle(); !cleanerTasks.isEmpty(); settle()) {
                cleanerTasks.remove().run();
            }
        }
        return host().log().cleaned().firstDirty();
    }

    private PartitionHost host() {
        return loop.host(new PartitionId(topic.id(), 0));
    }

    @Override
    public void after(long nanos, Runnable task) {
        cleanerTasks.add(task);
    }

    @Override
    public long nanoTime() {
        return cleanerMs * 1_000_000;
    }

    @Override
    public long wallMs() {
        return WRITTEN_MS;
    }

    @Override
    public boolean loopsLate() {
        return false;
    }

    @Override
    public Cleaner.Limits limits() {
        return new Cleaner.Limits(100, 1 << 20, Double.MAX_VALUE);
    }
}

package io.tidemark.broker.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.EpochGuesses;
import io.tidemark.model.EpochHistory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * G2.8: the cost of a roll does not grow with the log. It once did with the square of the number of segments, and the
 * partition was paused for a quarter of a second at 10,000. What is counted is how many segments are looked up.
 */
@Tag("core")
class RollCostTest {
    private static final Path DIRECTORY = Path.of("/data/t-0");

    /** Counts the segments that its user can have seen. */
    private static final class Counted extends ConcurrentSkipListMap<Long, Segment> {
        private static final long serialVersionUID = 1L;

        private int seen;

        private Map.Entry<Long, Segment> one(Map.Entry<Long, Segment> entry) {
            seen++;
            return entry;
        }

        private <T> T all(ConcurrentNavigableMap<Long, Segment> part, T result) {
            seen += part.size();
            return result;
        }

        @Override
        public Map.Entry<Long, Segment> firstEntry() {
            return one(super.firstEntry());
        }

        @Override
        public Map.Entry<Long, Segment> lastEntry() {
            return one(super.lastEntry());
        }

        @Override
        public Map.Entry<Long, Segment> floorEntry(Long key) {
            return one(super.floorEntry(key));
        }

        @Override
        public Map.Entry<Long, Segment> ceilingEntry(Long key) {
            return one(super.ceilingEntry(key));
        }

        @Override
        public Map.Entry<Long, Segment> lowerEntry(Long key) {
            return one(super.lowerEntry(key));
        }

        @Override
        public Map.Entry<Long, Segment> higherEntry(Long key) {
            return one(super.higherEntry(key));
        }

        @Override
        public java.util.Collection<Segment> values() {
            return all(super.subMap(0L, Long.MAX_VALUE), super.values());
        }

        @Override
        public ConcurrentNavigableMap<Long, Segment> tailMap(Long from, boolean inclusive) {
            return all(super.tailMap(from, inclusive), super.tailMap(from, inclusive));
        }

        @Override
        public ConcurrentNavigableMap<Long, Segment> descendingMap() {
            return all(super.subMap(0L, Long.MAX_VALUE), super.descendingMap());
        }
    }

    private final SimDisk disk = new SimDisk(new Random(1));
    private final Counted byBase = new Counted();
    private SegmentLog log;

    private void open(LogSettings settings) throws IOException {
        disk.createDirectory(DIRECTORY);
        SegmentList segments = new SegmentList(disk, DIRECTORY, byBase);
        segments.create(0);
        log = new SegmentLog(
                LogRig.ID,
                segments,
                new MemoryOffsetIndex(),
                new StoredEpochs(new EpochCheckpoint(disk, DIRECTORY), EpochHistory.EMPTY, EpochGuesses.NONE, false),
                (recoveryPoint, end) -> {},
                settings,
                new SegmentLog.Bounds(0, 0, 0),
                new Completeness(disk, DIRECTORY, List.of(), 0),
                new SettlementFile(disk, DIRECTORY, List.of(), 0),
                new LogJournal(LogRig.ID, segments, (recoveryPoint, end) -> {}, List.of()));
        log.persistEpochs(EpochHistory.of(0, 0));
    }

    /** Appends one record and rolls; returns how many segments were looked up, with the questions of each batch. */
    private int roll() throws IOException {
        byBase.seen = 0;
        log.needsRoll(100, 0);
        log.retention().due(1, log.logEndOffset());
        log.stage(Batches.batch(log.logEndOffset(), 0, 1, 0), 0);
        log.write();
        log.roll();
        log.sizeInBytes();
        return byBase.seen;
    }

    @Test
    void costsTheSameWithAnyNumberOfSegments() throws IOException {
        // The memory indexes of the last 1 MiB are kept: all of them here, and a few of them there.
        for (long hotBytes : new long[] {1 << 20, 500}) {
            byBase.clear();
            open(LogSettings.DEFAULTS.withHotBytes(hotBytes));
            for (int i = 0; i < 20; i++) {
                roll();
            }
            int before = roll();
            for (int i = 0; i < 1_000; i++) {
                roll();
            }
            assertThat(roll()).as("hot bytes %d", hotBytes).isEqualTo(before).isLessThan(60);
            long indexed = log.segments().all().stream()
                    .filter(segment -> segment.index != null)
                    .count();
            assertThat(indexed).isEqualTo(hotBytes == 500 ? 8 : 1_023);
        }
    }
}

package io.tidemark.broker.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.storage.directory.DataDirectory;
import io.tidemark.broker.storage.directory.NewLog;
import io.tidemark.model.EpochHistory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;

/**
 * After a power loss at any time, a log is a prefix of what it was, with everything that was synced, and without bytes
 * that a truncation had removed.
 */
@Tag("cluster")
class PowerLossTest {
    private static final Path ROOT = Path.of("/sim");
    private static final Path DIRECTORY = ROOT.resolve("t-3");
    private static final LogSettings SETTINGS =
            LogSettings.DEFAULTS.withIndexSpacing(150, 300).withHotBytes(500).withFlushBytes(400);

    /** One log, its stored recovery point, and the batches that it should have. */
    private static final class Course {
        final Random random;
        final SimDisk disk;
        final MemoryOffsetIndex index = new MemoryOffsetIndex();
        final List<ByteBuffer> batches = new ArrayList<>();
        SegmentLog log;
        long checkpoint;
        int epoch;

        Course(long seed) throws IOException {
            random = new Random(seed);
            disk = new SimDisk(random);
            disk.createDirectory(DIRECTORY);
            open(LogRig.NEW);
        }

        OpenedLog open(LogRecovery.Known known) throws IOException {
            OpenedLog opened = LogRecovery.open(
                    disk,
                    index,
                    LogRig.ID,
                    DIRECTORY,
                    SETTINGS,
                    known,
                    (point, end) -> checkpoint = Math.min(checkpoint, point));
            log = opened.log();
            return opened;
        }

        void step() throws IOException {
            switch (random.nextInt(12)) {
                case 0 -> log.roll();
                case 1, 2 -> flush();
                case 3 -> truncate();
                case 4 -> index.flush();
                case 5 -> checkpoint = log.recoveryPoint();
                case 6 -> {
                    log.abandon();
                    if (random.nextBoolean()) {
                        index.crash();
                    }
                    OpenedLog opened = open(new LogRecovery.Known(false, true, 0, 0, checkpoint));
                    assertThat(opened.cut()).isFalse();
                }
                default -> append();
            }
        }

        private void append() throws IOException {
            if (random.nextInt(4) == 0) {
                epoch++;
            }
            log.persistEpochs(log.epochs().assign(epoch, log.logEndOffset()));
            int count = 1 + random.nextInt(4);
            for (int i = 0; i < count; i++) {
                long base = log.stagedEndOffset();
                ByteBuffer batch = Batches.idempotent(
                        base, epoch, 1 + random.nextInt(5), random.nextInt(3), (short) 0, (int) base);
                log.stage(batch, epoch);
                batches.add(batch);
            }
            log.write();
        }

        private void flush() throws IOException {
            FlushTask task = log.flushTask();
            task.run();
            log.completed(task);
        }

        private void truncate() throws IOException {
            long target = (long) (random.nextDouble() * (log.logEndOffset() + 1));
            long end = log.truncation().to(target);
            batches.removeIf(batch -> batch.getLong(0) >= end);
        }

        /** Loses power, recovers the log, and compares it with the expected batches. */
        void losePower() throws IOException {
            long synced = log.recoveryPoint();
            log.abandon();
            disk.losePower();
            if (random.nextBoolean()) {
                index.crash();
            }
            open(new LogRecovery.Known(false, false, 0, 0, checkpoint));

            assertThat(log.logEndOffset()).isGreaterThanOrEqualTo(synced);
            long end = log.logEndOffset();
            batches.removeIf(batch -> batch.getLong(0) >= end);
            holds();
        }

        void holds() throws IOException {
            EpochHistory epochs = EpochHistory.EMPTY;
            ProducerStates producers = new ProducerStates();
            for (ByteBuffer batch : batches) {
                BatchHeader header = BatchHeader.read(batch, 0);
                epochs = epochs.assign(header.leaderEpoch(), header.baseOffset());
                producers.append(header);
            }
            assertThat(log.epochs().truncateFromEnd(log.logEndOffset())).isEqualTo(epochs);
            assertThat(log.producers()).isEqualTo(producers);
            assertThat(bytes()).isEqualTo(Batches.together(batches.toArray(ByteBuffer[]::new)));
        }

        private ByteBuffer bytes() throws IOException {
            List<ByteBuffer> parts = new ArrayList<>();
            long offset = 0;
            while (offset < log.logEndOffset()) {
                ReadResult result = log.read(offset, Long.MAX_VALUE, 700, true);
                if (result instanceof ReadResult.Cold cold) {
                    cold.warm().run();
                    result = log.read(offset, Long.MAX_VALUE, 700, true);
                }
                ReadResult.Slice slice = (ReadResult.Slice) result;
                parts.add(LogRig.bytes(slice));
                slice.slice().release();
                offset = slice.nextOffset();
            }
            return Batches.together(parts.toArray(ByteBuffer[]::new));
        }
    }

    /** A power loss may restore any of the segments that were being deleted, but what remains must have no gap. */
    @Property(tries = 300, shrinking = ShrinkingMode.OFF)
    void interruptedFullTruncationLeavesNoGap(@ForAll long seed) throws IOException {
        deletionCutShort(new Course(seed), log -> log.truncation().fullyAndStartAt(log.logEndOffset() + 100));
    }

    /**
     * The same at the start of the log, where recovery does not look for gaps. A log that loses all its records keeps
     * its log end offset.
     */
    @Property(tries = 300, shrinking = ShrinkingMode.OFF)
    void interruptedRetentionLeavesNoGap(@ForAll long seed) throws IOException {
        Course course = new Course(seed);
        long[] end = {0};
        deletionCutShort(course, log -> {
            end[0] = log.logEndOffset();
            log.raiseLogStart(end[0]);
            LogRig.deleteOldSegments(log, SegmentLog.NO_CLOCK, 0, Runnable::run);
        });
        assertThat(course.log.logEndOffset()).isEqualTo(end[0]);
    }

    /** G2.4: the segments come back, and recovery trusts all that is below the recovery point. */
    @Property(tries = 100, shrinking = ShrinkingMode.OFF)
    void flushCoversExpiredSegmentsThatStillHaveTheirFiles(@ForAll long seed) throws IOException {
        Course course = new Course(seed);
        course.append();
        course.log.roll();
        course.log.raiseLogStart(course.log.logEndOffset());
        course.append();
        course.log.retention().round(SegmentLog.NO_CLOCK, 0);
        course.flush();
        course.checkpoint = course.log.recoveryPoint();
        course.losePower();
    }

    private interface Deletion {
        void of(SegmentLog log) throws IOException;
    }

    /** Loses power during the deletion of eight segments or right after it, recovers, and reads all that is left. */
    private static void deletionCutShort(Course course, Deletion deletion) throws IOException {
        for (int i = 0; i < 8; i++) {
            if (i > 0) {
                course.log.roll();
            }
            course.append();
        }
        course.flush();
        course.checkpoint = course.log.recoveryPoint();
        int[] deletions = {course.random.nextInt(9)};
        course.disk.faults((operation, path, bytes) -> {
            boolean ofName = operation == SimDisk.Operation.DELETE || operation == SimDisk.Operation.RENAME;
            if (ofName && deletions[0]-- == 0) {
                throw new IOException("the power is gone");
            }
        });
        try {
            deletion.of(course.log);
        } catch (IOException e) {
            assertThat(e).hasMessage("the power is gone");
        }
        course.disk.faults((operation, path, bytes) -> {});
        course.disk.losePower();
        course.open(new LogRecovery.Known(false, false, 0, 0, course.checkpoint));

        long offset = course.log.logStartOffset();
        while (offset < course.log.logEndOffset()) {
            ReadResult result = course.log.read(offset, Long.MAX_VALUE, 1, true);
            if (result instanceof ReadResult.Cold cold) {
                cold.warm().run();
                result = course.log.read(offset, Long.MAX_VALUE, 1, true);
            }
            ReadResult.Slice slice = (ReadResult.Slice) result;
            assertThat(BatchHeader.read(LogRig.bytes(slice), 0).baseOffset()).isEqualTo(offset);
            slice.slice().release();
            offset = slice.nextOffset();
        }
    }

    /** A partition whose creation was not flushed may exist or not, and can always be created again. */
    @Property(tries = 300, shrinking = ShrinkingMode.OFF)
    void createdLogSurvivesPowerLossOnceFlushed(@ForAll long seed) throws IOException {
        Random random = new Random(seed);
        SimDisk disk = new SimDisk(random);
        disk.createDirectory(ROOT);
        MemoryOffsetIndex index = new MemoryOffsetIndex();
        LogName name = new LogName("t", 3);
        long flushed = -1;
        for (int boot = 0; boot < 6; boot++) {
            DataDirectory directory = DataDirectory.open(disk, ROOT, index, "boot " + boot, "run");
            directory.startLoading();
            SegmentLog log;
            if (directory.logs().isEmpty()) {
                assertThat(flushed).isNegative();
                log = new NewLog(directory, name, LogRig.ID, SETTINGS).create().log();
            } else {
                log = directory.openLog(directory.logs().get(0), SETTINGS).log();
            }
            directory.allLogsOpened();
            assertThat(log.logEndOffset()).isGreaterThanOrEqualTo(flushed);
            for (int steps = random.nextInt(4); steps > 0; steps--) {
                int epoch = boot;
                log.persistEpochs(log.epochs().assign(epoch, log.logEndOffset()));
                log.stage(Batches.batch(log.stagedEndOffset(), epoch, 3, 0), epoch);
                log.write();
                if (random.nextInt(3) == 0) {
                    FlushTask task = log.flushTask();
                    task.run();
                    log.completed(task);
                    flushed = log.logEndOffset();
                }
            }
            log.abandon();
            disk.losePower();
            if (random.nextBoolean()) {
                index.crash();
            }
        }
    }

    @Property(tries = 300, shrinking = ShrinkingMode.OFF)
    void logSurvivesPowerLossAsAPrefixWithAllSyncedRecords(@ForAll long seed) throws IOException {
        Course course = new Course(seed);
        for (int run = 0; run < 6; run++) {
            int steps = course.random.nextInt(25);
            for (int i = 0; i < steps; i++) {
                course.step();
            }
            course.holds();
            course.losePower();
        }
    }
}

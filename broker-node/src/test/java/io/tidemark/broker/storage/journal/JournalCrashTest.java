package io.tidemark.broker.storage.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.storage.journal.JournalRig.Crash;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.model.PartitionId;
import io.tidemark.model.fuzz.TestSeed;
import io.tidemark.node.DirectoryIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Ends the process before each disk operation of a run that uses the journal, and of its recovery (J1, J2, J7, J10). */
@Tag("core")
class JournalCrashTest {
    private static final long SEED = TestSeed.of("JournalCrashTest");
    private static final int LOGS = 3;
    private static final int STEPS = 60;

    private static void work(JournalRig rig, long seed, int steps) throws IOException {
        Random random = new Random(seed);
        for (int i = 0; i < LOGS; i++) {
            if (!rig.logs.containsKey(new LogName("t", i))) {
                rig.create(i, 1);
            }
        }
        for (int i = 0; i < steps; i++) {
            step(rig, List.copyOf(rig.logs.values()).get(random.nextInt(LOGS)), random);
        }
    }

    private static void step(JournalRig rig, TrackedLog log, Random random) throws IOException {
        switch (random.nextInt(20)) {
            case 0 -> log.log.roll();
            case 1 -> log.epoch++;
            case 2 -> log.log.flushNow();
            case 3 -> rig.ring.storeAll();
            case 4 -> rig.pass(JournalRig.FILE_MS);
            case 5 -> checkpoint(rig);
            case 6 -> truncate(log, random);
            case 7 -> {
                log.log.raiseLogStart(random.nextLong(log.acknowledged + 1));
                rig.directory.files().checkpointLogStarts(() -> {});
            }
            case 8 -> {
                rig.delete(log);
                // A replica that returns has its old topic id, and a new topic of that name has another.
                rig.create(log.name.partition(), 1 + random.nextInt(2));
            }
            default -> {
                rig.append(log, 1 + random.nextInt(3));
                if (random.nextBoolean()) {
                    rig.settle();
                }
            }
        }
    }

    private static void truncate(TrackedLog log, Random random) throws IOException {
        List<Long> bases =
                List.copyOf(log.written.tailMap(log.log.logStartOffset()).keySet());
        if (!bases.isEmpty()) {
            log.truncate(bases.get(random.nextInt(bases.size())));
        }
    }

    private static void checkpoint(JournalRig rig) throws IOException {
        Map<PartitionId, Long> highWatermarks = new HashMap<>();
        rig.logs.values().forEach(log -> highWatermarks.put(log.id, log.acknowledged));
        rig.directory.files().checkpointHighWatermarks(highWatermarks);
        rig.directory.files().checkpointRecoveryPoints();
    }

    private static void stop(JournalRig rig) throws IOException {
        for (TrackedLog log : rig.logs.values()) {
            log.log.close();
        }
        rig.directory.files().closeCleanly(1);
    }

    @ParameterizedTest
    @EnumSource
    void crashAtAnyOperationKeepsTheDurableRecords(Crash kind) throws IOException {
        long seed = SEED + kind.ordinal();
        Random random = new Random(seed);
        for (int operation = 0; ; operation++) {
            JournalRig rig = new JournalRig(random.nextLong());
            try {
                JournalRig.Work life = () -> {
                    work(rig, seed, STEPS);
                    stop(rig);
                };
                boolean cut = rig.cutShort(life, operation, kind);
                if (rig.logs.values().stream().anyMatch(JournalCrashTest::needsEntries)) {
                    assertThat(DirectoryIdentity.hasJournal(rig.disk.read(JournalRig.META)))
                            .isTrue();
                }
                rig.cutShort(rig::start, random.nextInt(40), Crash.values()[random.nextInt(2)]);
                rig.startWhole();
                // A kill may have left a truncation unsynced, which only the next durable record makes final.
                for (TrackedLog log : rig.logs.values()) {
                    rig.append(log, 1);
                }
                rig.settle();
                work(rig, random.nextLong(), 10);
                rig.crash(Crash.POWER);
                rig.startWhole();
                if (!cut) {
                    return;
                }
            } catch (IOException | RuntimeException | AssertionError e) {
                throw new AssertionError("after a crash before operation " + operation, e);
            }
        }
    }

    private static boolean needsEntries(TrackedLog log) {
        return log.acknowledged > 0 && log.acknowledged > log.log.recoveryPoint();
    }

    @ParameterizedTest
    @EnumSource
    void recoveryCanEndAtAnyOperation(Crash kind) throws IOException {
        boolean cut = true;
        for (int operation = 0; cut; operation++) {
            cut = false;
            for (Crash second : Crash.values()) {
                JournalRig rig = new JournalRig(SEED + operation);
                work(rig, SEED, STEPS / 2);
                rig.crash(kind);
                cut |= rig.cutShort(rig::start, operation, second);
                rig.startWhole();
            }
        }
    }

    @Test
    void orderlyStopLeavesTheFormerFormatAndNoJournal() throws IOException {
        JournalRig rig = new JournalRig(SEED);
        work(rig, SEED, STEPS);
        assertThat(rig.directory.journal().figures().frames()).isPositive();

        stop(rig);
        rig.crash(Crash.POWER);

        assertThat(rig.disk.read(JournalRig.META)).isEqualTo(JournalRig.PLAIN_FORMAT);
        assertThat(Journal.exists(rig.disk, JournalRig.ROOT)).isFalse();
    }

    /** The disk decides by chance whether it keeps the checkpoint, and whether it keeps the folder. */
    @Test
    void checkpointNamesNoLogWhoseFolderCanBeLost() throws IOException {
        for (int seed = 0; seed < 40; seed++) {
            boolean cut = true;
            for (int operation = 0; cut; operation++) {
                JournalRig rig = new JournalRig(SEED + seed);
                rig.create(0, 1);
                JournalRig.Work write =
                        seed % 2 == 0 ? () -> checkpoint(rig) : rig.directory.files()::checkpointRecoveryPoints;
                cut = rig.cutShort(write, operation, Crash.POWER);
                rig.startWhole();
            }
        }
    }

    /** The disk decides by chance whether it keeps an unsynced {@code partition.metadata}. */
    @Test
    void newLogThatAKillHasLeftWithoutItsStampKeepsItsTopic() throws IOException {
        for (int seed = 0; seed < 20; seed++) {
            boolean cut = true;
            for (int operation = 0; cut; operation++) {
                JournalRig rig = new JournalRig(SEED + seed);
                cut = rig.cutShort(() -> rig.create(0, 1), operation, Crash.KILL);
                loseStamp(rig, JournalRig.ROOT.resolve("t-0"));
                rig.startWhole();
                for (TrackedLog log : rig.logs.values()) {
                    rig.append(log, 1);
                }
                rig.settle();

                rig.crash(Crash.POWER);
                rig.startWhole();
            }
        }
    }

    private static void loseStamp(JournalRig rig, Path folder) throws IOException {
        for (String file : rig.disk.exists(folder) ? rig.disk.list(folder) : List.<String>of()) {
            if (file.contains(".stamp.")) {
                rig.disk.lose(folder.resolve(file));
            }
        }
    }

    /** The disk decides by chance whether it keeps the name of the first segment. */
    @Test
    void newLogKeepsItsRecordsAboveALogStartInsideABatch() throws IOException {
        for (int seed = 0; seed < 20; seed++) {
            JournalRig rig = new JournalRig(SEED + seed);
            TrackedLog log = rig.create(0, 1);
            rig.append(log, 3);
            rig.append(log, 3);
            rig.settle();
            log.log.raiseLogStart(1);
            rig.directory.files().checkpointLogStarts(() -> {});

            rig.crash(Crash.POWER);
            rig.startWhole();

            assertThat(log.log.logStartOffset()).isEqualTo(1);
        }
    }
}

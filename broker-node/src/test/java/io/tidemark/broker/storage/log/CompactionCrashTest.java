package io.tidemark.broker.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.PartitionId;
import io.tidemark.model.Settlement;
import io.tidemark.model.TopicId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Ends the process before each disk operation of a round, of its swaps, and of the start after that (G1.53, G6.1). */
@Tag("cluster")
class CompactionCrashTest {
    private static final LogName NAME = new LogName("keyed", 0);
    private static final PartitionId ID = new PartitionId(new TopicId(4, 4), 0);
    private static final int SEEDS = 20;

    @ParameterizedTest
    @EnumSource(CrashRig.Crash.class)
    void lastRecordsSurviveAndTheRoundCanBeRepeated(CrashRig.Crash kind) throws IOException {
        CrashRig whole = filled(0);
        List<String> all = seen(whole);
        int operations = whole.operationsOf(CompactionCrashTest::compact);
        List<String> last = seen(whole);
        assertThat(last).hasSizeLessThan(all.size());

        for (int operation = 0; operation <= operations; operation++) {
            for (int seed = 0; seed < SEEDS; seed++) {
                CrashRig rig = filled(seed);
                rig.cutShort(CompactionCrashTest::compact, operation, kind);
                rig.cutShort(CrashRig::start, seed / 2, CrashRig.Crash.values()[seed % 2]);
                rig.start();

                List<String> found = seen(rig);
                assertThat(found)
                        .as("operation %d, seed %d", operation, seed)
                        .containsAll(last)
                        .isSubsetOf(all);
                if (found.size() < all.size()) {
                    assertThat(keyed(rig).log().cleaned().completeFrom())
                            .as("G1.37")
                            .isEqualTo(all.size());
                }
                assertThat(rig.disk.list(Path.of("/sim/keyed-0")))
                        .noneMatch(name -> name.endsWith(".swap") || name.endsWith(".log.cleaned"));
                compact(rig);
                rig.crash(CrashRig.Crash.POWER);
                rig.start();
                assertThat(seen(rig)).isEqualTo(last);
                assertThat(keyed(rig).compact())
                        .as("rounds after the first dirty offset was stored")
                        .isZero();
            }
        }
    }

    /** G1.31, G1.32: whatever the log says of itself after a crash is true, and further rounds finish the work. */
    @ParameterizedTest
    @EnumSource(CrashRig.Crash.class)
    void deletedKeyStaysDeletedAndItsTombstoneGoes(CrashRig.Crash kind) throws IOException {
        CrashRig.Work purge = rig -> {
            keyed(rig).log().settings(CrashRig.SETTINGS.withSegment(300, Long.MAX_VALUE));
            keyed(rig).seal().settle(Long.MAX_VALUE, 0).settle(Long.MAX_VALUE, Long.MAX_VALUE / 2);
        };
        int operations = filled(0).operationsOf(purge);
        List<String> live = List.of("2:c=1", "3:d=1", "5:a=2", "7:e=2", "9:f=2");
        for (int operation = 0; operation <= operations; operation++) {
            for (int seed = 0; seed < SEEDS; seed++) {
                CrashRig rig = filled(seed);
                rig.cutShort(purge, operation, kind);
                rig.start();

                List<String> found = keyed(rig).records();
                Settlement settlement = keyed(rig).log().cleaned().settlement();
                assertThat(found).as("operation %d, seed %d", operation, seed).containsAll(live);
                assertThat(settlement.sound()).isTrue();
                assertThat(found.contains("6:b") || settlement.purgedTo() > 6).isTrue();
                assertThat(found.contains("1:b=1") && settlement.settledTo() > 6)
                        .isFalse();

                purge.run(rig);
                assertThat(keyed(rig).records()).isEqualTo(live);
            }
        }
    }

    private static CrashRig filled(long seed) throws IOException {
        CrashRig rig = new CrashRig(seed);
        rig.create(NAME, ID);
        keyed(rig)
                .write(0, "a=1", "b=1 c=1")
                .seal()
                .write(1, "d=1 e=1", "a=2")
                .seal()
                .write(1, "b", "e=2 f=1", "f=2")
                .seal();
        return rig;
    }

    private static void compact(CrashRig rig) throws IOException {
        KeyedLog keyed = keyed(rig);
        // The first two segments become one, and the third is replaced alone.
        keyed.log().settings(CrashRig.SETTINGS.withSegment(300, Long.MAX_VALUE));
        keyed.seal().compact();
        rig.directory.checkpointRecoveryPoints();
    }

    private static KeyedLog keyed(CrashRig rig) {
        return new KeyedLog(rig.logs.get(NAME).log);
    }

    private static List<String> seen(CrashRig rig) throws IOException {
        return KeyedLog.seen(keyed(rig).batches());
    }
}

package io.tidemark.broker.storage.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.remote.Compacted;
import io.tidemark.broker.storage.remote.RemoteObject;
import io.tidemark.model.Settlement;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("cluster")
class ColdRoundTest {
    private final ColdPartition cold = new ColdPartition();

    @Test
    void onlyObjectsBelowTheLocalStartAreCompacted() throws IOException {
        cold.write("a=1 b=1", "a=2").upload(9);
        cold.write("b=2", "b=3").upload(9);

        cold.compact(4);

        assertThat(cold.read(true)).containsExactly("1:b=1", "2:a=2", "3:b=2", "4:b=3");
        assertThat(cold.manifest.compacted().settlement()).isEqualTo(new Settlement(3, 0));
    }

    @Test
    void tombstoneStaysUntilItsHorizonAndWhileTheLeaderKeepsIt() throws IOException {
        cold.write("a=1 b=1", "a").upload(9);
        cold.compact(3);
        cold.nowMs += 99;
        cold.compact(3);
        cold.nowMs += 1;
        cold.removes = false;
        cold.compact(3);
        assertThat(cold.read(true)).containsExactly("1:b=1", "2:a");

        cold.removes = true;
        cold.compact(3);

        assertThat(cold.read(true)).containsExactly("1:b=1");
        assertThat(cold.manifest.compacted().settlement()).isEqualTo(new Settlement(3, 3));
    }

    @Test
    void recordReplacesOthersOnlyOnceItsMarkerIsInTheStore() throws IOException {
        cold.write("a=1", "7:a=2", "7:commit").upload(2);
        cold.compact(2);
        assertThat(cold.read(true)).containsExactly("0:a=1", "1:a=2");

        cold.upload(1);
        cold.compact(2);

        assertThat(cold.read(true)).containsExactly("1:a=2", "2:marker");
        assertThat(cold.manifest.compacted().completeFrom()).isEqualTo(3);
    }

    /** The table overflows, so some committed records are still transactional when the objects are merged. */
    @ParameterizedTest
    @ValueSource(strings = {"7:abort", "7:commit"})
    void abortWhoseMarkerWasLostTakesNoLaterRecordsOfItsProducer(String newMarker) throws IOException {
        cold.tableBytes = 1;
        cold.write("7:a=1", "b=1 ".repeat(100), "7:abort").upload(1);
        List<String> committed =
                IntStream.range(0, 40).mapToObj(i -> "k" + i + "=1").toList();
        cold.electUncleanly().write(newMarker);
        Lists.partition(committed, 10).forEach(records -> cold.write("7:" + String.join(" ", records), "7:commit"));
        cold.upload(9);

        for (int i = 0; i < 3; i++) {
            cold.compact(cold.manifest.end());
            assertThat(cold.read(false)).map(record -> record.split(":")[1]).containsExactlyElementsOf(committed);
            cold.nowMs += 200;
        }
    }

    @Test
    void objectThatLosesNothingStaysAndSmallOnesAreMerged() throws IOException {
        cold.write("a=" + "x".repeat(500)).upload(1);
        RemoteObject large = cold.objects().get(0);
        IntStream.range(0, 9).forEach(i -> cold.write("k" + i + "=1").upload(1));

        cold.compact(10);

        assertThat(cold.objects()).hasSize(2).startsWith(large);
        assertThat(cold.read(true)).hasSize(10);
    }

    /** Each object is too large to be merged, and loses a record. */
    @ParameterizedTest(name = "{0} objects of {1} bytes")
    @CsvSource({"100, 1000, 4", "25, 900000, 3"})
    void backlogTakesFewCommitsOfBoundedSize(int objects, int bytes, int commits) throws IOException {
        for (int i = 0; i < objects; i++) {
            cold.write("k" + i + "=old", "k" + i + "=" + "x".repeat(bytes)).upload(2);
        }
        ColdRound round = cold.begin(cold.manifest.end());
        List<List<RemoteObject>> written = new ArrayList<>();

        while (!round.done()) {
            List<RemoteObject> before = cold.objects();
            cold.advance(round);
            written.add(cold.objects().stream()
                    .filter(object -> !before.contains(object))
                    .toList());
        }

        assertThat(written).hasSize(commits).allSatisfy(ofCommit -> {
            assertThat(ofCommit).hasSizeLessThanOrEqualTo(32);
            assertThat(ofCommit.stream().skip(1).mapToLong(RemoteObject::bytes).sum())
                    .isLessThan(8 << 20);
        });
        assertThat(cold.read(true)).hasSize(objects).noneMatch(record -> record.endsWith("=old"));
    }

    @Test
    void objectThatWaitsForItsCommitKeepsNoMemoryForRemovedRecords() throws IOException {
        cold.write("a=" + "x".repeat(1_300), "a=1").upload(2);
        cold.write("b=" + "x".repeat(1_400), "b=1").upload(2);
        cold.compact(4);

        assertThat(cold.heapBytes(cold.objects().get(0))).isLessThan(500);
    }

    @Test
    void youngObjectsWaitForTheMinimumLag() throws IOException {
        cold.settings = cold.settings.withCompaction(new LogSettings.Compaction(0, 50, Long.MAX_VALUE, 100, true));
        cold.write("a=1", "a=2").upload(9);
        assertThat(cold.begin(2)).isNull();

        cold.nowMs += 50;

        assertThat(cold.begin(2)).isNotNull();
    }

    @Test
    void storeTakesNoBatchesThatArePurgedFurtherThanItIsSettled() {
        Compacted first = Compacted.NEVER.taking(new Settlement(50, 20), 60, 0, 0);

        assertThat(first.settlement()).isEqualTo(new Settlement(50, 20));
        assertThat(first.completeFrom()).isEqualTo(60);
        assertThat(first.taking(new Settlement(80, 50), 80, 0, 30).settlement()).isEqualTo(new Settlement(50, 50));
        assertThat(first.taking(new Settlement(80, 51), 80, 0, 30)).isNull();
        assertThat(first.taking(Settlement.NONE, 0, 0, 30).settlement()).isEqualTo(new Settlement(30, 20));
    }

    /** Uploads and retention go on during the rounds, some rounds are abandoned, and half of the tables overflow. */
    @Test
    void everyCommitLeavesEachKeyItsLastValue() throws IOException {
        for (int seed = 0; seed < 30; seed++) {
            Random random = new Random(seed);
            String[] history = history(random);
            ColdPartition compacted = new ColdPartition().write(history);
            ColdPartition plain = new ColdPartition().write(history);
            compacted.tableBytes = seed % 2 == 0 ? 1 : 1 << 20;
            compacted.objectsPerCommit = 1 + seed % 5;
            ColdRound round = null;
            for (int size = 1; compacted.upload(size) && plain.upload(size); size = 1 + random.nextInt(14)) {
                compacted.nowMs += random.nextInt(150);
                if (round == null || round.done() || random.nextInt(5) == 0) {
                    round = compacted.begin(compacted.manifest.end());
                }
                if (seed % 3 == 0 && random.nextInt(4) == 0) {
                    plain.dropBelow(random.nextLong(plain.manifest.end()));
                    compacted.dropBelow(plain.manifest.start());
                }
                if (round != null) {
                    compacted.advance(round);
                }
                assertThat(live(compacted)).as("seed %d", seed).isEqualTo(live(plain));
            }
            compacted.compact(compacted.manifest.end());
            compacted.nowMs += 200;
            compacted.compact(compacted.manifest.end());
            assertThat(compacted.read(true)).as("seed %d", seed).containsExactlyInAnyOrderElementsOf(live(plain));
        }
    }

    private static String[] history(Random random) {
        List<String> batches = new ArrayList<>();
        for (int i = 0; i < 150; i++) {
            int producer = random.nextInt(3);
            String records =
                    "k" + random.nextInt(25) + "=" + i + " k" + random.nextInt(25) + (random.nextBoolean() ? "" : "=x");
            List<String> choices = List.of(records, records, records, "commit", "abort");
            batches.add(producer == 0 ? records : producer + ":" + choices.get(random.nextInt(choices.size())));
        }
        batches.addAll(List.of("1:commit", "2:abort"));
        return batches.toArray(String[]::new);
    }

    private static List<String> live(ColdPartition partition) throws IOException {
        Map<String, String> last = new TreeMap<>();
        partition.read(false).forEach(record -> last.put(record.split("[:=]")[1], record));
        return last.values().stream().filter(record -> record.contains("=")).toList();
    }
}

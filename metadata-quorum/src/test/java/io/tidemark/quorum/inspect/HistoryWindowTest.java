package io.tidemark.quorum.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.PartitionId;
import io.tidemark.model.Settlement;
import io.tidemark.model.TopicId;
import io.tidemark.model.fuzz.TestSeed;
import io.tidemark.model.metadata.BackupOrder;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.HiddenName;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorOrder;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.TierPointer;
import io.tidemark.model.metadata.Tiering;
import io.tidemark.quorum.files.DirectorySource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares the past images that {@link HistoryWindow} rebuilds with those that the metadata log had when it was
 * written. The log has keyframes and void entries.
 */
@Tag("cluster")
class HistoryWindowTest {
    private static final int SEGMENTS = 4;
    private static final int ENTRIES = 1_300;
    private static final long BYTES = 450_000;

    private final NavigableMap<Long, ClusterImage> states = new TreeMap<>();
    private final NavigableSet<Long> fences = new TreeSet<>();
    private final Random random = new Random(TestSeed.of("HistoryWindowTest"));

    @TempDir
    private Path directory;

    private record Only(String name) implements Sight {
        @Override
        public boolean topic(String topic) {
            return topic.equals(name);
        }

        @Override
        public boolean settings(ConfigResource resource) {
            return false;
        }
    }

    /** @param missing the segment that the controller does not have */
    private DirectorySource write(int missing) throws IOException {
        try (FixtureLog log = new FixtureLog(directory)) {
            log.bootstrap();
            IntStream.rangeClosed(1, 4).forEach(log::start);
            log.createTopic("salaries", List.of(List.of(1, 2, 3)));
            for (int segment = 0; segment < SEGMENTS; segment++) {
                long first = log.last() + 1;
                for (int i = 0; i < ENTRIES; i++) {
                    append(log.later(10), i);
                    states.put(log.last(), log.image());
                }
                Path file = log.roll();
                log.snapshot();
                if (segment == missing) {
                    Files.delete(file);
                    states.subMap(first, log.last()).replaceAll((index, state) -> null);
                    fences.tailSet(first).clear();
                }
            }
            log.committed();
        }
        return new DirectorySource(directory, finding -> {});
    }

    private void append(FixtureLog log, int i) {
        switch (i % 100) {
            case 0 -> {
                log.fence("trouble with salaries-0", 4);
                fences.add(log.last());
            }
            case 50 -> log.unfence(4);
            case 60 ->
                log.append(new MetadataEntry(
                        1,
                        0,
                        new MetadataEntry.Cause("FenceBrokers", -1, -1, "", "void"),
                        List.of(new MetadataRecord.BrokerFenced(4, log.ref(4).brokerEpoch())),
                        new QuorumReply.Refused(ErrorCode.NONE, "")));
            case 70 -> log.committed();
            default -> log.alterIsr("salaries", 0, i % 2 == 0 ? List.of(1, 2) : List.of(1, 2, 3), "lag");
        }
    }

    @Test
    void restoreFromABackupIsToldOnlyToThoseWhoMaySeeItsTopic() throws IOException {
        try (FixtureLog log = new FixtureLog(directory)) {
            startAtLatestLevel(log);
            BackupOrder.NewCopy topic = new BackupOrder.NewCopy("salaries", 1, 1, Map.of("retention.ms", "5"), 0, 0);
            log.run(new QuorumCommand.BeginRestore(new BackupOrder.Begin("k", List.of(topic), false, false), "me"));
            TopicId id = log.image().hiddenTopics().keySet().iterator().next();
            log.run(new QuorumCommand.NameTopics(Map.of(id, 1_000L), false, 1, "me"));
            log.run(new QuorumCommand.FinishRestore("k", "me"));
            log.run(new QuorumCommand.NoteBackup(new BackupOrder.Note(1, 0, true), "me"));
            log.committed();
        }
        try (DirectorySource source = new DirectorySource(directory, finding -> {})) {
            HistoryWindow window = new HistoryWindow(source, BYTES);
            assertThat(new EventSearch(new Only("salaries"), "salaries", -1, ZoneOffset.UTC)
                            .from(window, 0, true, 99, () -> true)
                            .toString())
                    .contains(
                            "salaries (1 partition) created, still hidden",
                            "salaries (1 partition) restored from a backup");
            assertThat(new EventSearch(new Only("orders"), null, -1, ZoneOffset.UTC)
                            .from(window, 0, true, 99, () -> true)
                            .toString())
                    .doesNotContain("salaries", "Backup");
        }
    }

    @Test
    void toolShowsEveryPointerAndTheConsoleOnlyAdoptions() throws IOException {
        long committed;
        try (FixtureLog log = new FixtureLog(directory)) {
            startAtLatestLevel(log);
            log.run(new QuorumCommand.CreateTopics(
                    List.of(new QuorumCommand.NewTopic("salaries", 2, 1, List.of(), Map.of(Tiering.ENABLE, "true"))),
                    false,
                    "me"));
            PartitionId id = log.image().topic("salaries").partition(1).id();
            committed = log.run(new QuorumCommand.CommitPointers(
                    1,
                    log.ref(1).brokerEpoch(),
                    List.of(new QuorumCommand.PointerCommit(id, 0, TierPointer.NONE.emptied()))));
            TierPointer found = new TierPointer(5, "m", 0, 90, 40, 7, 1, 1, 1, Settlement.NONE, 0);
            log.run(new QuorumCommand.AdoptPointers("s", List.of(new QuorumCommand.Adoption(id, 1, found)), "me"));
            log.committed();
        }
        assertThat(Tool.run("verify", "--dir", directory).status()).isZero();
        assertThat(Tool.run("dump", "--dir", directory, "--topic", "salaries", "--kind", "PointerCommitted")
                        .out())
                .contains("remoteEnd=90");
        assertThat(Tool.run("show", "--dir", directory).out()).containsOnlyOnce("cold tier: commit 5");
        assertThat(Tool.run("show", "--dir", directory, "--json").out())
                .contains("\"pointer\":{\"commit\":5", "\"storeId\":\"s\"");
        assertThat(Tool.run("diff", committed, committed + 1, "--dir", directory)
                        .out())
                .contains("pointer salaries-1", "localStart 0 -> 40");
        assertThat(Tool.run("why", "--dir", directory, "salaries-1").out()).contains("adopted newer records");
        try (DirectorySource source = new DirectorySource(directory, finding -> {})) {
            assertThat(new EventSearch(new Only("orders"), null, -1, ZoneOffset.UTC)
                            .from(new HistoryWindow(source, BYTES), 0, true, 99, () -> true)
                            .toString())
                    .doesNotContain("salaries");
            assertThat(new EventSearch(new Only("salaries"), "salaries", -1, ZoneOffset.UTC)
                            .from(new HistoryWindow(source, BYTES), 0, true, 99, () -> true)
                            .toString())
                    .contains("AdoptPointers")
                    .doesNotContain("CommitPointers");
        }
    }

    @Test
    void causeNamesADeletedTopicOnlyToThoseWhoMaySeeIt() throws IOException {
        try (FixtureLog log = new FixtureLog(directory)) {
            log.bootstrap();
            log.start(1);
            log.createTopic("salaries", List.of(List.of(1)));
            TopicId id = log.image().topic("salaries").id();
            log.append(new MetadataEntry(
                    log.image().tip(),
                    FixtureLog.NOON,
                    new MetadataEntry.Cause("DeleteTopics", -1, -1, "", ""),
                    List.of(new MetadataRecord.TopicHidden(id, 0, "", 1)),
                    new QuorumReply.Done()));
            log.fence("trouble with " + HiddenName.of(id) + "-0", 1);
            log.committed();
        }
        try (DirectorySource source = new DirectorySource(directory, finding -> {})) {
            for (String seen : List.of("orders", "salaries")) {
                String events = new EventSearch(new Only(seen), null, -1, ZoneOffset.UTC)
                        .from(new HistoryWindow(source, BYTES), 0, true, 99, () -> true)
                        .toString();
                assertThat(events).contains(seen.equals("salaries") ? "with ~salaries-0" : "with another partition");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 2})
    void anyOrderOfJumpsFindsTheTrueStatesWithinTheMemory(int missing) throws IOException {
        try (DirectorySource source = write(missing)) {
            HistoryWindow window = new HistoryWindow(source, BYTES);
            for (int i = 0; i < 40; i++) {
                long index = i % 4 == 0
                        ? source.keyframes().get(random.nextInt(SEGMENTS - 1)).index() + random.nextInt(-1, 2)
                        : random.nextLong(states.firstKey(), states.lastKey());
                ClusterImage expected = states.get(index);
                if (expected == null) {
                    assertThat(window.at(index)).isNull();
                    if (missing > 0) {
                        assertThat(window.at(window.indexAt(FixtureLog.NOON + 10 * (index - states.firstKey() + 1))))
                                .isNull();
                    }
                } else {
                    long asked = random.nextBoolean() ? index : window.indexAt(expected.timestampMs());
                    assertThat(window.at(asked))
                            .as("%d as %d", index, asked)
                            .extracting(ClusterImage::digest)
                            .isEqualTo(expected.digest());
                }
                assertThat(window.bytes()).isLessThanOrEqualTo(BYTES);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"-1, true", "0, false", "2, true", "2, false"})
    void searchAndOutlineFindEachFenceOnceAndNoHiddenTopic(int missing, boolean forward) throws IOException {
        try (DirectorySource source = write(missing)) {
            HistoryWindow window = new HistoryWindow(source, BYTES);
            List<HistoryEvent> events = new ArrayList<>();
            for (Long next = forward ? 0 : Long.MAX_VALUE; next != null; ) {
                EventSearch.Found found = new EventSearch(new Only("orders"), null, -1, ZoneOffset.UTC)
                        .from(window, next, forward, 7, () -> false);
                events.addAll(found.events());
                next = found.next();
            }
            assertThat(events)
                    .filteredOn(event -> event.tone().equals("bad"))
                    .map(HistoryEvent::index)
                    .containsExactlyElementsOf(forward ? fences : fences.descendingSet());
            assertThat(events.toString())
                    .contains("trouble with another partition")
                    .doesNotContain("salaries");

            HistoryOutline outline = new HistoryOutline();
            for (double read = 0; read < 1; ) {
                read = outline.advance(source, window, () -> random.nextBoolean());
            }
            assertThat(outline.turns(0, Long.MAX_VALUE))
                    .filteredOn(turn -> turn.state().equals("fenced"))
                    .map(HistoryOutline.Turn::index)
                    .containsExactlyElementsOf(fences);
        }
    }

    @Test
    void ordersOfAMirrorAreToldWithoutTheNamesOfItsTopics() throws IOException {
        try (FixtureLog log = new FixtureLog(directory)) {
            startAtLatestLevel(log);
            Mirror.Settings settings = new Mirror.Settings("east", List.of("salaries"), 0, 1, Map.of(), true);
            log.run(new QuorumCommand.OrderMirror(new MirrorOrder.Start("old", 0, settings), "me"));
            long version = log.image().mirrors().named("old").version();
            MirrorOrder.SourceTopic topic =
                    new MirrorOrder.SourceTopic("salaries", new TopicId(1, 1).toString(), 1, 0, Map.of());
            log.run(new QuorumCommand.OrderMirror(new MirrorOrder.Follow("old", version, List.of(topic)), "me"));
            log.run(new QuorumCommand.OrderMirror(new MirrorOrder.Step("old", version, MirrorOrder.Kind.FORCE), "me"));
            log.committed();
        }
        try (DirectorySource source = new DirectorySource(directory, finding -> {})) {
            HistoryWindow window = new HistoryWindow(source, BYTES);
            assertThat(new EventSearch(new Only("salaries"), "salaries", -1, ZoneOffset.UTC)
                            .from(window, 0, true, 99, () -> true)
                            .toString())
                    .contains("created copies", "made topics writable");
            assertThat(new EventSearch(new Only("orders"), null, -1, ZoneOffset.UTC)
                            .from(window, 0, true, 99, () -> true)
                            .toString())
                    .contains("set the mirror old to forced")
                    .doesNotContain("salaries");
        }
    }

    private static void startAtLatestLevel(FixtureLog log) {
        log.bootstrap();
        log.start(1);
        log.append(new MetadataEntry(
                log.image().tip(),
                FixtureLog.NOON,
                new MetadataEntry.Cause("FinalizeLevel", -1, -1, "", ""),
                List.of(new MetadataRecord.LevelFinalized(MetadataLevel.LATEST)),
                new QuorumReply.Done()));
    }
}

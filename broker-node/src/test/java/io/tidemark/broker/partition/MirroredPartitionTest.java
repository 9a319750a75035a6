package io.tidemark.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.core.mirror.CopyLimits;
import io.tidemark.broker.core.mirror.SourceQuestion;
import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.core.replica.ReplicaSettings;
import io.tidemark.broker.core.transaction.Answer;
import io.tidemark.broker.core.transaction.Marker;
import io.tidemark.broker.core.transaction.Producer;
import io.tidemark.broker.core.transaction.Request;
import io.tidemark.broker.core.transaction.TransactionSettings;
import io.tidemark.broker.partition.loop.LoopSettings;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.storage.compaction.BatchBuilder;
import io.tidemark.broker.storage.directory.DataDirectory;
import io.tidemark.broker.storage.directory.DiskRoom;
import io.tidemark.broker.storage.directory.LogStore;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.MemoryOffsetIndex;
import io.tidemark.broker.storage.log.SetAsideRecords;
import io.tidemark.broker.storage.log.SimDisk;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.TrustedTime;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.CopyState;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.ImageBuilder;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorProgress.Cause;
import io.tidemark.model.metadata.MirroredTopic;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.Protection;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Copies a {@link ModelSource} into a real log on a simulated disk and clock (M9 to M20). */
@Tag("core")
class MirroredPartitionTest {
    private static final Path ROOT = Path.of("/data");
    private static final PartitionId ID = new PartitionId(new TopicId(1, 2), 0);
    private static final long DAY_MS = 86_400_000;

    private final SimDisk disk = new SimDisk(new Random(1));
    private final ModelSource source = new ModelSource();
    private final List<String> answers = new ArrayList<>();
    private final DiskRoom room = new DiskRoom(1_000);
    private TopicSettings settings = TopicSettings.defaults(LogSettings.DEFAULTS);
    private List<Integer> replicas = List.of(1);
    private String fence = Mirror.SEALED;
    private int leaderEpoch = 1_000;
    private Map<String, String> mirrorConfigs = Map.of();
    private PartitionLoop loop;
    private PartitionHost host;
    private List<Long> caughtUpEnds = List.of();

    @BeforeEach
    void emptyCopy() throws IOException {
        disk.createDirectory(ROOT);
        startBroker();
        host = loop.create(ID, new LogName("t", 0), settings, ReplicaSettings.defaults(1));
        configure(Mirror.Phase.COPYING, Map.of());
        elect(1, CopyState.MIRRORED);
    }

    private DataDirectory startBroker() throws IOException {
        DataDirectory directory = DataDirectory.open(disk, ROOT, new MemoryOffsetIndex(), "boot", "run");
        directory.startLoading();
        LogStore logs = new LogStore(directory, ROOT, room, (log, problem) -> {});
        loop = new PartitionLoop(
                0,
                1,
                () -> new MonoTime(source.nowMs),
                new PartitionPorts(Runnable::run, Runnable::run, null, logs, new NotedFailures()),
                LoopSettings.BARE);
        loop.wire(new Partitions(List.of(loop)), new NoFetchers());
        loop.sources(source);
        loop.transactions(new SilentCoordinators());
        return directory;
    }

    private void crashAndRecover() throws IOException {
        waitFor(1_000);
        DataDirectory directory = startBroker();
        loop.recovered(
                ID,
                host.name(),
                settings,
                ReplicaSettings.defaults(1),
                directory.openLog(directory.logs().get(0), settings.log()));
        host = loop.host(ID);
        elect(1, CopyState.MIRRORED);
    }

    @AfterEach
    void partitionRunsAndHoldsNoResponse() {
        assertThat(host.outOfService()).isNull();
        assertThat(source.held).isZero();
    }

    private void configure(Mirror.Phase phase, Map<String, String> configs, MirroredTopic.Finding... findings) {
        ImageBuilder image = new ImageBuilder(ClusterImage.EMPTY, 1);
        image.restore(1, 0, 1, MetadataLevel.LATEST, 0);
        Mirror.Settings choices = new Mirror.Settings("source", List.of("*"), 0, 1, mirrorConfigs, false);
        image.restoreMirrors(new MetadataRecord.MirrorSet(new Mirror("m", 1, 1, choices, phase, 0, fence, List.of())));
        image.restoreMirrors(new MetadataRecord.TopicMirrored(new MirroredTopic(
                ID.topicId(),
                "m",
                new TopicId(3, 4),
                ModelSource.BEGIN_MS,
                caughtUpEnds,
                List.of(),
                List.of(findings),
                List.of(),
                MirroredTopic.Matched.NONE)));
        configs.forEach((key, value) -> image.restore(ConfigResource.topic("t"), key, value));
        source.image = image.build();
        settings = TopicSettings.of(source.image, "t", 1, settings, (key, value) -> {});
        host.settings(settings);
    }

    private void elect(int leader, CopyState copy) {
        PartitionState state =
                PartitionState.created(ID, replicas, replicas, leader).withCopy(copy, ++leaderEpoch);
        host.metadata(new ReplicaEvent.MetadataChanged(state, Map.of(), leaderEpoch), settings);
        turns();
    }

    /** Leaves the log to a leader that knows nothing about the source. */
    private void changeLeader() {
        elect(PartitionState.NO_LEADER, CopyState.MIRRORED);
        assertThat(source.partition).isNull();
        elect(1, CopyState.MIRRORED);
    }

    private void turns() {
        do {
            loop.runOnce(new MonoTime(source.nowMs));
        } while (host.paused());
    }

    private void copyFor(int seconds) {
        for (int second = 0; second < seconds; second++) {
            waitFor(1_000);
            for (int question = 0; question < 6; question++) {
                source.answer();
                turns();
            }
        }
    }

    /** Lets time pass while the source is silent. */
    private void waitFor(long ms) {
        source.nowMs += ms;
        turns();
        source.partition.review();
    }

    /** Copies one batch of ten records in each of these epochs. */
    private void copied(int... epochs) {
        Arrays.stream(epochs).forEach(epoch -> source.append(epoch, 10));
        copyFor(1);
    }

    private ByteBuffer segment(String folder, long base) throws IOException {
        return ByteBuffer.wrap(disk.read(ROOT.resolve(folder).resolve("%020d.log".formatted(base))));
    }

    /** Lists each batch as first offset, leader epoch and number of records. */
    private static List<String> batches(ByteBuffer segment) {
        List<String> all = new ArrayList<>();
        MemoryRecords.readableRecords(segment)
                .batches()
                .forEach(batch ->
                        all.add(batch.baseOffset() + "@" + batch.partitionLeaderEpoch() + "x" + batch.countOrNull()));
        return all;
    }

    private List<String> batches() throws IOException {
        return batches(segment("t-0", 0));
    }

    private void produce(int count) {
        host.writes().produce(new WrittenBatch(count, answers), (short) 1, Long.MAX_VALUE);
        turns();
    }

    @Test
    void batchesKeepTheirBytesAndElectionsAddNoEpoch() throws IOException {
        copied(0, 0, 3);
        changeLeader();
        assertThat(host.progress().caughtUp())
                .as("before the source has answered")
                .isFalse();
        copied(3, 4);
        ByteBuffer all = ByteBuffer.allocate(8_192);
        source.batches.values().forEach(all::put);
        assertThat(segment("t-0", 0)).isEqualTo(all.flip());
        assertThat(host.log().epochs()).isEqualTo(source.epochs);
        assertThat(host.progress().caughtUp()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 100})
    void fillersGetTheEpochsOfTheRemovedRecords(int batchesPerAnswer) throws IOException {
        source.batchesPerAnswer = batchesPerAnswer;
        IntStream.of(1, 2, 2, 4, 7, 7, 7, 7).forEach(epoch -> source.append(epoch, 10));
        source.batches.keySet().retainAll(List.of(19L, 59L, 79L));
        copyFor(3);
        assertThat(batches())
                .containsExactly("0@1x0", "10@2x10", "20@2x0", "30@4x0", "40@7x0", "50@7x10", "60@7x0", "70@7x10");
        assertThat(host.log().thinnedBelow()).isEqualTo(80);
    }

    @Test
    void batchThatOverlapsTheEndIsTrimmed() throws IOException {
        copied(1);
        source.truncate(0);
        source.append(1, 14);
        copied(1);
        assertThat(batches()).containsExactly("0@1x10", "10@1x4", "14@1x10");
    }

    @Test
    void sourceWithoutEpochsIsCopiedInEpochZero() throws IOException {
        copied(-1);
        source.append(-1, 5);
        copyFor(3);
        assertThat(batches()).containsExactly("0@0x10", "10@0x5");
        assertThat(host.progress().caughtUp()).isTrue();
    }

    @Test
    void batchWaitsForAHigherLeaderEpoch() {
        copied(3, leaderEpoch);
        waitFor(700);
        assertThat(host.progress().behind()).isEqualTo(10);
        assertThat(host.progress().source().delayMs()).isEqualTo(700);
        assertThat(host.progress().source().waitsFor()).contains("leader epoch");
        elect(1, CopyState.MIRRORED);
        copyFor(1);
        assertThat(host.highWatermark()).isEqualTo(20);
        assertThat(host.progress().source().delayMs()).isZero();
    }

    @Test
    void leaderWaitsForItsFollowersAfterSomeBytesOrASecond() {
        replicas = List.of(1, 2);
        changeLeader();
        IntStream.range(0, 3).forEach(second -> copied(1));
        assertThat(host.progress().logEnd()).isEqualTo(20);

        source.limits = new CopyLimits(1, 1, 1);
        source.batchesPerAnswer = 1;
        replicas = List.of(1);
        changeLeader();
        replicas = List.of(1, 2);
        elect(1, CopyState.MIRRORED);
        copied(1, 1);
        assertThat(host.progress().logEnd()).isEqualTo(30);
    }

    @Test
    void fullDiskPausesTheCopy() {
        room.update(1 << 30, 0);
        copied(1);
        assertThat(host.progress().logEnd()).isZero();
        assertThat(host.progress().source().waitsFor()).contains("disk");
        room.update(1 << 30, 1 << 30);
        copyFor(1);
        assertThat(host.highWatermark()).isEqualTo(10);
    }

    @Test
    void b46_replicaWhoseHeapIsFullPausesTheCopy() {
        replicas = List.of(1, 2);
        changeLeader();
        ClientHeap heap = loop.ports().producers().heap();
        heap.follow(Heaps.with(false, 0, Heaps.FULL), 1);
        copied(1);
        assertThat(host.progress().logEnd()).isZero();
        assertThat(host.progress().source().waitsFor()).contains("heap of broker 2");
        heap.follow(Heaps.with(false, 0, 0), 1);
        copyFor(1);
        assertThat(host.progress().logEnd()).isEqualTo(10);
    }

    @Test
    void newCopyBeginsAtTheSourcesStartWithAWholeBatch() throws IOException {
        source.start = 15;
        copied(1, 2);
        assertThat(batches()).containsExactly("0@2x0", "10@2x10");
        assertThat(host.progress().logStart()).isEqualTo(15);
        assertThat(host.progress().source().lostOffsets()).isZero();
    }

    @Test
    void emptiedSourceIsFollowedAlsoIfTheLeaderChangesBeforeItsStartRises() {
        replicas = List.of(1, 2);
        changeLeader();
        source.start = 20;
        copied(1, 2);
        replicas = List.of(1);
        changeLeader();
        assertThat(host.progress().logStart()).isZero();
        copied(2);
        assertThat(host.highWatermark()).isEqualTo(30);
    }

    /** redpanda 30785: after a change of leader, the copy trimmed records that the source had. */
    @Test
    void logStartFollowsOnlyWhatTheSourceHasNamedForAMinute() {
        copied(1, 1);
        changeLeader();
        source.start = 20;
        copyFor(30);
        waitFor(600_000);
        assertThat(host.progress().logStart()).isZero();
        source.start = 0;
        copyFor(1);
        source.start = 5;
        copyFor(59);
        assertThat(host.progress().logStart()).isZero();
        assertThat(host.progress().source().pendingStart()).isEqualTo(5);
        copyFor(2);
        assertThat(host.progress().logStart()).isEqualTo(5);
    }

    /** kafka 23117: the source's retention overtook the copy, and nobody was told. */
    @Test
    void overtakenCopySkipsAfterAMinuteAndReportsTheLoss() {
        copied(1);
        source.start = 30;
        copied(1, 2, 2);
        copyFor(55);
        assertThat(host.progress().logEnd()).isEqualTo(10);
        assertThat(host.progress().source().waitsFor()).contains("below offset 30");
        copyFor(10);
        assertThat(host.progress().logStart()).isEqualTo(30);
        assertThat(host.progress().caughtUp()).isTrue();
        assertThat(host.progress().source().lostOffsets()).isEqualTo(20);
    }

    @Test
    void switchFromKafkaDeletesNothingForALogStartThatMayBeWrong() {
        fence = "an ACL";
        configure(Mirror.Phase.SWITCHING, Map.of());
        copied(5);
        source.start = 10;
        copyFor(30);
        assertThat(host.progress().logStart()).isZero();
    }

    @Test
    void recoveryKeepsWhatFollowsAFillerInAnEmptiedLog() throws IOException {
        configure(Mirror.Phase.SWITCHING, Map.of());
        copied(5);
        source.start = 10;
        copyFor(1);
        assertThat(host.progress().logStart())
                .as("a switch between twins believes at once")
                .isEqualTo(10);
        crashAndRecover();
        source.start = 20;
        copied(5);
        copied(5);
        crashAndRecover();
        assertThat(host.progress().logEnd()).isEqualTo(30);
    }

    @Test
    void protectedCopyHasItsOwnRetentionAndDoesNotSkip() {
        configure(Mirror.Phase.COPYING, Map.of("retention.ms", "1"));
        copied(1);
        host.upkeep().applyRetention(TrustedTime.at(source.wallClockMs()));
        configure(Mirror.Phase.COPYING, Map.of(Protection.KEY, "true"));
        source.start = 10;
        copyFor(65);
        assertThat(host.progress().logStart()).isZero();
        host.upkeep().applyRetention(TrustedTime.at(source.wallClockMs()));
        source.start = 20;
        copied(1, 1);
        copyFor(65);
        assertThat(host.progress().logStart()).isEqualTo(10);
        assertThat(host.progress().stop().cause()).isEqualTo(Cause.OVERTAKEN);

        assertThat(host.progress().stop().reason()).contains("set that to false");
        configure(Mirror.Phase.COPYING, Map.of("deletion.protection", "false"));
        copyFor(80);
        assertThat(host.progress().caughtUp()).isTrue();
    }

    @Test
    void copyKeepsWhatTheSourceHasLostUntilARewindSetsExactlyThatAside() throws IOException {
        copied(3, 3, 5, 7);
        source.truncate(10);
        copied(4, 6, 6, 6, 8);
        copyFor(25);
        assertThat(host.progress().stop())
                .extracting("cause", "cutAt", "anew")
                .containsExactly(Cause.DIVERGED, 10L, false);
        assertThat(batches()).containsExactly("0@3x10", "10@3x10", "20@5x10", "30@7x10");

        CopyState rewound = CopyState.MIRRORED.rewound(leaderEpoch + 1, 10);
        elect(1, rewound);
        copyFor(1);
        assertThat(host.progress().logEnd())
                .as("the next leader would cut again")
                .isEqualTo(10);
        elect(1, rewound.rewound(rewound.rewoundEpoch(), CopyState.NO_TRUNCATION));
        copyFor(1);
        assertThat(host.log().epochs()).isEqualTo(source.epochs);
        assertThat(host.progress().caughtUp()).isTrue();
        Path aside = new SetAsideRecords(disk, ROOT).list().get(0).directory();
        assertThat(batches(segment(aside.toString(), 10))).containsExactly("10@3x10", "20@5x10", "30@7x10");
    }

    @ParameterizedTest
    @ValueSource(ints = {15, 20, 30})
    void divergedCopyOutlastsTheSourcesRetention(int start) {
        copied(3, 3);
        source.truncate(10);
        copied(4, 4, 4);
        source.start = start;
        copyFor(130);
        assertThat(host.progress()).extracting("logStart", "logEnd").containsExactly(0L, 20L);
        assertThat(host.progress().stop().cutAt()).isEqualTo(10);
    }

    @ParameterizedTest
    @ValueSource(ints = {15, 20, 30})
    void nextLeaderKnowsADivergenceThatTheSourceHasDeleted(int start) {
        copied(3, 3);
        source.truncate(10);
        copied(4, 4, 4);
        configure(Mirror.Phase.COPYING, Map.of(), new MirroredTopic.Finding(0, 7, 10));
        source.start = start;
        changeLeader();
        copyFor(130);
        assertThat(host.progress())
                .extracting("logStart", "logEnd", "stop.cutAt", "source.lostOffsets")
                .containsExactly(0L, 20L, 10L, 7L);
    }

    @Test
    void rewindKeepsTheRecordsAboveANotedForkThatTheSourceHas() {
        copied(3, 3, 3);
        source.truncate(20);
        configure(Mirror.Phase.COPYING, Map.of(), new MirroredTopic.Finding(0, 0, 10));
        changeLeader();
        copied(4, 4);
        assertThat(host.progress().stop().cutAt()).isEqualTo(20);
    }

    @Test
    void notedDivergenceEndsIfTheSourceHasTheRecords() {
        copied(3, 3);
        configure(Mirror.Phase.COPYING, Map.of(), new MirroredTopic.Finding(0, 0, 10));
        changeLeader();
        copied(3);
        source.start = 30;
        copied(3);
        assertThat(host.highWatermark()).isEqualTo(40);
    }

    @Test
    void emptiedCopyStaysStoppedWhenTheSourceWritesItsOffsetsAgain() {
        source.start = 20;
        copied(3, 3);
        source.start = 0;
        source.truncate(10);
        copyFor(1);
        copied(4, 4);
        copyFor(20);
        assertThat(host.progress().stop().cutAt()).isEqualTo(10);
    }

    @Test
    void gapAtTheSourcesEndGetsTheEpochsOfTheRemovedRecords() throws IOException {
        configure(Mirror.Phase.COPYING, Map.of("cleanup.policy", "compact"));
        IntStream.of(1, 1, 2).forEach(epoch -> source.append(epoch, 10));
        source.epochs = source.epochs.assign(4, 30);
        source.batches.tailMap(10L).clear();
        copyFor(65);
        assertThat(batches()).containsExactly("0@1x10", "10@1x0", "20@2x0");
        copied(4);
        assertThat(host.highWatermark()).isEqualTo(40);
    }

    @Test
    void stopEndsIfTheSourceGetsItsRecordsBack() {
        copied(3, 3);
        source.truncate(10);
        copied(4);
        source.truncate(10);
        copied(3, 5);
        assertThat(host.progress().stopped()).isTrue();
        copyFor(10);
        assertThat(host.highWatermark()).isEqualTo(30);
    }

    @Test
    void cutInTheCompactedRangeNeedsANewCopy() throws IOException {
        copied(3, 3);
        host.log().cleaned().completeFrom(20, 20);
        source.truncate(10);
        copied(4);
        assertThat(host.progress().stop().anew()).isTrue();
    }

    @Test
    void formerSourceFindsTheFork() {
        elect(1, CopyState.NONE);
        source.append(leaderEpoch, 10);
        source.append(leaderEpoch + 1_000, 10);
        produce(10);
        produce(3);
        elect(1, CopyState.NONE.in(CopyState.Mode.SEALED, leaderEpoch + 1));
        produce(1);
        leaderEpoch += 2_000;
        elect(1, CopyState.MIRRORED);
        copyFor(1);
        assertThat(answers).containsExactly("0", "10", "NOT_ENOUGH_REPLICAS");
        assertThat(host.progress().stop().reason()).contains("offsets 10 to 12");
    }

    /** kafka 23091: a re-created source topic was appended to the old copy. */
    @Test
    void replacedSourceTopicNeedsANewCopy() {
        copied(1);
        source.partition.trouble(Cause.SOURCE_REPLACED, "the topic has another id");
        assertThat(host.progress().stop().anew()).isTrue();
        assertThat(host.progress().caughtUp()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"10, 30", "11, 10"})
    void copyThatHasLostRecordsStopsWhereTheSourceHasCompactedThem(long onceReached, long end) throws IOException {
        caughtUpEnds = Collections.nCopies(ID.partition() + 1, onceReached);
        configure(Mirror.Phase.COPYING, Map.of("cleanup.policy", "compact"));
        copied(1);
        source.append(MemoryRecords.readableRecords(BatchBuilder.empty(10, 20, 1)));
        copied(1);
        assertThat(host.highWatermark()).isEqualTo(end);
        assertThat(host.progress().stopped()).isEqualTo(end < source.end);
    }

    private void keepTombstonesBriefly() {
        configure(Mirror.Phase.COPYING, Map.of("cleanup.policy", "compact", "delete.retention.ms", "100"));
    }

    /**
     * Changes the source, word by word. "a" appends a value of that key, "-a" a tombstone, "a,b" one batch with both. A
     * "t" and a colon in front put the batch into a transaction, which "commit" or "abort" ends. "x3" removes the batch
     * that ends at offset 3, and "copy" lets the leader fetch.
     */
    private void play(String words) {
        for (String word : words.split(" ")) {
            if (word.equals("copy")) {
                copyFor(3);
            } else if (word.matches("x[0-9]+")) {
                assertThat(source.batches.remove(Long.parseLong(word.substring(1))))
                        .isNotNull();
            } else if (word.equals("commit") || word.equals("abort")) {
                var marker = new EndTransactionMarker(ControlRecordType.valueOf(word.toUpperCase(Locale.ROOT)), 0);
                source.append(MemoryRecords.withEndTransactionMarker(source.end, 0, 1, 7, (short) 0, marker));
            } else {
                SimpleRecord[] records = Arrays.stream(word.replace("t:", "").split(","))
                        .map(key -> new SimpleRecord(
                                ModelSource.BEGIN_MS,
                                Utils.utf8(key.replace("-", "")),
                                key.startsWith("-") ? null : new byte[1]))
                        .toArray(SimpleRecord[]::new);
                source.append(
                        word.startsWith("t:")
                                ? MemoryRecords.withTransactionalRecords(
                                        source.end, Compression.NONE, 7, (short) 0, (int) source.end, 1, records)
                                : MemoryRecords.withRecords(
                                        source.end, Compression.gzip().build(), 1, records));
            }
        }
    }

    @Test
    void emptyCopyHasMissedNothing() {
        keepTombstonesBriefly();
        play("a -a b b x0 x1 x2 copy");
        assertThat(host.progress().caughtUp()).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a b b c c d x1 x3                              | false
            a copy a a b x0 x1                             | false
            a copy b -b -a c x0 x1 x2                      | false
            -a copy b b x0 x1                              | false
            t:a abort b copy c c x0 x1 x3                  | false
            t:a copy t:b commit b x1                       | false
            t:-a commit copy b b x0 x1 x2                  | false
            a copy b b x1 t:c                              | false
            a copy -a b x0 x1                              | true
            a,b copy -a b x1 x2                            | true
            a copy -a t:a abort b x0 x1                    | true
            a copy -a t:a x0 x1                            | true
            t:a copy abort b x0 x1                         | true
            t:a copy abort t:b commit x0 x1                | true
            t:a copy abort t:a commit x0 x1                | true
            a t:-a copy abort t:b commit x1 x2             | true
            """)
    void lateCopyStopsOnlyIfItHasMissedSomething(String history, boolean missed) {
        source.batchesPerAnswer = 1;
        keepTombstonesBriefly();
        play(history + " copy copy copy");
        assertThat(host.highWatermark()).isEqualTo(source.end);
        assertThat(host.progress().caughtUp()).isEqualTo(!missed);
        assertThat(host.progress().stopped()).isEqualTo(missed);
        assertThat(host.compaction().wanted()).isEqualTo(!missed);

        changeLeader();
        assertThat(host.progress().caughtUp()).isFalse();
        copyFor(15);
        assertThat(host.progress().caughtUp()).isEqualTo(!missed);
        assertThat(host.progress().stop())
                .matches(stop -> missed ? stop.cause() == Cause.LATE && stop.anew() : stop == null);
    }

    /** The source keeps a marker for delete.retention.ms after the last record of its transaction. */
    @ParameterizedTest
    @CsvSource({"0, false", "2, true"})
    void gapInsideATransactionHidesAMarkerOnlyAfterALongPause(int days, boolean missed) {
        configure(
                Mirror.Phase.COPYING,
                Map.of("cleanup.policy", "compact", "delete.retention.ms", String.valueOf(DAY_MS)));
        waitFor(2 * DAY_MS);
        play("z copy t:a copy");
        waitFor(days * DAY_MS);
        play("b b commit a x1 x2 copy copy copy");
        assertThat(host.progress().stopped()).isEqualTo(missed);
        assertThat(host.progress().caughtUp()).isEqualTo(!missed);
    }

    /** The value of {@code --config} says nothing about the time for which the source keeps its tombstones. */
    @ParameterizedTest
    @CsvSource({"a copy a a b x0 x1, false", "a copy -a b x0 x1, true"})
    void longLocalDeleteRetentionLetsASoundCopyGoOnAndHidesNoMiss(String history, boolean missed) {
        mirrorConfigs = Map.of("delete.retention.ms", String.valueOf(DAY_MS));
        configure(
                Mirror.Phase.COPYING,
                Map.of("cleanup.policy", "compact", "delete.retention.ms", String.valueOf(DAY_MS)));
        play(history + " copy copy");
        assertThat(host.progress().caughtUp()).isEqualTo(!missed);
        assertThat(host.progress().stopped()).isEqualTo(missed);
    }

    @ParameterizedTest
    @CsvSource({"a b copy -b x1 x2, true", "a -b copy -b x1 x2, false", "a copy -a x0 x1, true"})
    void secondReadingEndsAlthoughTheSourcesLogEndsInAGap(String history, boolean missed) {
        keepTombstonesBriefly();
        play(history);
        copyFor(200);
        assertThat(host.progress().caughtUp()).isEqualTo(!missed);
        assertThat(host.progress().stopped()).isEqualTo(missed);
    }

    @Test
    void missInAThinnedBatchIsFound() {
        keepTombstonesBriefly();
        play("a,b copy -a c x2");
        MemoryRecordsBuilder rest =
                MemoryRecords.builder(ByteBuffer.allocate(200), Compression.NONE, TimestampType.CREATE_TIME, 0);
        rest.appendWithOffset(1, ModelSource.BEGIN_MS, Utils.utf8("b"), new byte[1]);
        source.batches.put(1L, rest.build().buffer());
        copyFor(3);
        assertThat(host.progress().stop().reason()).contains("has removed a tombstone");
    }

    @Test
    void doubtedCopyHasNotCaughtUpAndGoesOnCopying() {
        source.batchesPerAnswer = 1;
        keepTombstonesBriefly();
        play("a b c d e f g h i j k l m n o p q r s t u v copy copy w w x22");
        copyFor(1);
        assertThat(host.progress().behind()).isZero();
        assertThat(host.progress().caughtUp()).isFalse();
        assertThat(host.progress().source().waitsFor()).contains("second reading");
        play("y");
        copyFor(1);
        assertThat(host.highWatermark()).isEqualTo(source.end);
        copyFor(5);
        assertThat(host.progress().caughtUp()).isTrue();
    }

    @Test
    void secondReadingBeginsAtTheSourcesLogStart() {
        keepTombstonesBriefly();
        play("a b copy c c x2");
        source.start = 1;
        copyFor(5);
        assertThat(host.progress().caughtUp()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keysThatFindNoRoomAreComparedInFurtherPasses(boolean missed) {
        keepTombstonesBriefly();
        String keys = IntStream.range(0, 200).mapToObj(i -> "k" + i).collect(Collectors.joining(","));
        int taken = LeftKeys.SHARED.drainPermits();
        try {
            play(keys + ",last copy -last " + keys + (missed ? "" : ",last") + " x200 x201");
            copyFor(10);
        } finally {
            LeftKeys.SHARED.release(taken);
        }
        assertThat(host.progress().stopped()).isEqualTo(missed);
        assertThat(host.progress().caughtUp()).isEqualTo(!missed);
    }

    @Test
    void copyInUseStopsBeforeAGapInsideATransaction() {
        caughtUpEnds = List.of(1L);
        keepTombstonesBriefly();
        play("t:a copy abort t:b commit x0 x1 copy");
        assertThat(host.progress()).extracting("logEnd", "stop.cause").containsExactly(1L, Cause.LATE);
    }

    /** The bytes belong to the base offset, the length, the leader epoch, the format, and a record. */
    @ParameterizedTest
    @ValueSource(ints = {0, 3, 7, 9, 15, 16, 70})
    void damageAtTheSourceIsNeverSkipped(int position) {
        copied(1);
        source.append(1, 10);
        ByteBuffer batch = source.batches.lastEntry().getValue();
        batch.put(position, (byte) (batch.get(position) ^ 1));
        copied(1);
        assertThat(host.progress().stop().cause()).isEqualTo(Cause.DAMAGED);
        assertThat(host.progress().logEnd()).isEqualTo(10);
        batch.put(position, (byte) (batch.get(position) ^ 1));
        copyFor(10);
        assertThat(host.highWatermark()).isEqualTo(30);
    }

    /** Only the next batch shows that a base offset or a leader epoch is too high. */
    @ParameterizedTest
    @ValueSource(ints = {7, 15})
    void damageInTheLastBatchOfAResponseIsNotStored(int position) {
        source.batchesPerAnswer = 2;
        source.append(1, 10);
        source.append(1, 10);
        source.batches.lastEntry().getValue().put(position, (byte) 14);
        copied(1);
        assertThat(host.progress().logEnd()).isEqualTo(10);
        assertThat(host.progress().stop().cause()).isEqualTo(Cause.DAMAGED);
    }

    @Test
    void batchWithAnAbsurdEpochIsFetchedAgain() {
        source.append(1, 10);
        source.batches.get(9L).put(12, (byte) 1);
        copyFor(1);
        source.batches.get(9L).put(12, (byte) 0);
        copyFor(11);
        assertThat(host.highWatermark()).isEqualTo(10);
    }

    @Test
    void fillersOfOneResponseAreBounded() {
        for (int batch = 0; batch < 4; batch++) {
            source.end += 1L << 45;
            source.append(0, 1);
        }
        copyFor(1);
        assertThat(host.progress().logEnd()).isZero();
        assertThat(host.progress().stop().reason()).contains("impossible offsets");
    }

    @ParameterizedTest
    @ValueSource(longs = {10, Long.MAX_VALUE})
    void absurdLogStartDeletesNothing(long end) {
        copied(1);
        source.start = Long.MAX_VALUE;
        source.end = end;
        copyFor(130);
        assertThat(host.progress()).extracting("logStart", "logEnd").containsExactly(0L, 10L);
        assertThat(host.progress().stop()).isNotNull();
    }

    @Test
    void fetchThatNamesAStartBeyondTheEndDeletesNothing() {
        configure(Mirror.Phase.SWITCHING, Map.of());
        copied(1);
        source.partition.fetched(new SourceQuestion.Records(10, 1), 10, 11, null, () -> {});
        assertThat(host.progress().logStart()).isZero();
    }

    @Test
    void divergenceInAnUnknownEpochIsReported() {
        copied(1);
        source.partition.diverged(new SourceQuestion.Records(10, 1), new EpochAndOffset(2, 5), 0);
        assertThat(host.progress().caughtUp()).isFalse();
    }

    @Test
    void copyDerivesItsLastStableOffset() {
        copied(1);
        copyOpenTransaction();
        copied(1);
        assertThat(host.progress())
                .extracting("stableOffset", "openTransactions")
                .containsExactly(10L, 1);
        source.append(MemoryRecords.withEndTransactionMarker(
                21, 0, 1, 7, (short) 0, new EndTransactionMarker(ControlRecordType.ABORT, 0)));
        copyFor(1);
        assertThat(host.progress())
                .extracting("stableOffset", "openTransactions")
                .containsExactly(22L, 0);
    }

    @Test
    void clientsWriteOnlyAfterTheSwitchAndKeepTheirSequences() {
        copied(1);
        produce(1);
        host.writes().deleteRecords(5, 1_000, (error, low) -> answers.add(error.name()));
        elect(1, CopyState.MIRRORED.in(CopyState.Mode.WRITABLE, leaderEpoch + 1));
        ByteBuffer retry = source.batches.firstEntry().getValue();
        host.writes()
                .produce(
                        new OwnBatch(retry, OwnBatch.ANYWHERE, error -> answers.add(error.name())),
                        (short) 1,
                        Long.MAX_VALUE);
        produce(1);
        assertThat(answers).containsExactly("NOT_ENOUGH_REPLICAS", "POLICY_VIOLATION", "NONE", "10");
        assertThat(host.progress().fork()).isEqualTo(10);
        assertThat(source.partition).isNull();
    }

    @Test
    void localMarkerIsNotWrittenAndTheSwitchAbortsWhatIsOpen() {
        copyOpenTransaction();
        commit(leaderEpoch);
        commit(TransactionWrites.CURRENT_EPOCH);
        assertThat(answers).containsExactly("NONE", "POLICY_VIOLATION");
        assertThat(host.progress()).extracting("logEnd", "openTransactions").containsExactly(1L, 1);
        elect(1, CopyState.MIRRORED.in(CopyState.Mode.WRITABLE, leaderEpoch + 1));
        assertThat(host.progress()).extracting("fork", "stableOffset").containsExactly(1L, 2L);
        assertThat(host.log().transactions().aborted().recentBetween(0, 2)).hasSize(1);
    }

    @Test
    void sealedLeaderWritesMarkers() {
        copyOpenTransaction();
        elect(1, CopyState.NONE.in(CopyState.Mode.SEALED, leaderEpoch + 1));
        commit(leaderEpoch);
        assertThat(answers).containsExactly("NONE");
        assertThat(host.stableOffset()).isEqualTo(2);
    }

    private void copyOpenTransaction() {
        source.append(MemoryRecords.withTransactionalRecords(
                source.end, Compression.NONE, 7, (short) 0, 0, 1, new SimpleRecord(new byte[1])));
        copyFor(1);
    }

    private void commit(int inEpoch) {
        Marker marker = new Marker(new Producer(7, (short) 0), true, 0, false, 1);
        host.transactions().marker(marker, inEpoch, error -> answers.add(error.name()));
        turns();
    }

    /** Coordinators that never answer. */
    private static final class SilentCoordinators implements TransactionLinks {
        @Override
        public TransactionSettings settings() {
            return TransactionSettings.DEFAULTS;
        }

        @Override
        public long wallClockMs() {
            return ModelSource.BEGIN_MS;
        }

        @Override
        public int coordinatorEpoch(long producerId) {
            return 0;
        }

        @Override
        public void ask(Request request, Consumer<Answer> then) {}

        @Override
        public boolean holdsGroups(String topic) {
            return false;
        }

        @Override
        public void endOffsetCommits(int partition, Marker marker, Consumer<ErrorCode> then) {}
    }
}

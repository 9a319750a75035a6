package io.tidemark.broker.net.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import io.tidemark.broker.core.mirror.CopyLimits;
import io.tidemark.broker.core.mirror.SourceQuestion;
import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.core.replica.ReplicaSettings;
import io.tidemark.broker.partition.NoFetchers;
import io.tidemark.broker.partition.NotedFailures;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.PartitionPorts;
import io.tidemark.broker.partition.loop.LoopSettings;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.storage.directory.DataDirectory;
import io.tidemark.broker.storage.directory.DiskRoom;
import io.tidemark.broker.storage.directory.LogStore;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.MemoryOffsetIndex;
import io.tidemark.broker.storage.log.SimDisk;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.Reachable;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.CopyState;
import io.tidemark.model.metadata.ImageBuilder;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorProgress.Cause;
import io.tidemark.model.metadata.MirroredTopic;
import io.tidemark.model.metadata.PartitionState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Executor;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the real fetchers and a real partition against a {@link ScriptedSource}, on a simulated clock (M8, M19). */
@Tag("cluster")
class SourceFetchersTest {
    private static final Path ROOT = Path.of("/data");
    private static final PartitionId ID = new PartitionId(new TopicId(1, 2), 0);

    /** Long enough for a failure to be reported. */
    private static final long REPORTED_MS = 4_000;

    private Executor disks = Runnable::run;
    private List<Integer> takeoverEpochs = List.of();
    private long nowMs;
    private ClusterImage image;
    private PartitionLoop loop;
    private ScriptedSource source;
    private PartitionHost host;

    @BeforeEach
    void emptyCopy() throws IOException {
        SimDisk disk = new SimDisk(new Random(1));
        disk.createDirectory(ROOT);
        DataDirectory directory = DataDirectory.open(disk, ROOT, new MemoryOffsetIndex(), "boot", "run");
        directory.startLoading();
        LogStore logs = new LogStore(directory, ROOT, new DiskRoom(0), (log, problem) -> {});
        loop = new PartitionLoop(
                0,
                1,
                () -> new MonoTime(nowMs),
                new PartitionPorts(task -> disks.execute(task), Runnable::run, null, logs, new NotedFailures()),
                LoopSettings.BARE);
        loop.wire(new Partitions(List.of(loop)), new NoFetchers());
        source = new ScriptedSource(loop);
        loop.sources(new SourceFetchers(
                loop,
                source,
                () -> image,
                new SourceFetchers.Settings(1 << 20, 1 << 20, CopyLimits.USUAL, () -> nowMs)));
        mirror(Mirror.Phase.COPYING, 0);
        host = lead(ID);
    }

    private PartitionHost lead(PartitionId id) {
        TopicSettings settings = TopicSettings.defaults(LogSettings.DEFAULTS);
        PartitionHost created =
                loop.create(id, new LogName("t", id.partition()), settings, ReplicaSettings.defaults(1));
        PartitionState state =
                PartitionState.created(id, List.of(1), List.of(1), 1).withCopy(CopyState.MIRRORED, 1_000);
        created.metadata(new ReplicaEvent.MetadataChanged(state, Map.of(), 1), settings);
        return created;
    }

    @AfterEach
    void haltedMirrorKeepsNoConnectionAndNoFrame() {
        mirror(Mirror.Phase.HALTED, 0);
        run(2_000);
        assertThat(source.open).isEmpty();
        assertThat(source.held).isZero();
    }

    private void mirror(Mirror.Phase phase, long rate) {
        ImageBuilder builder = new ImageBuilder(ClusterImage.EMPTY, 1);
        Mirror.Settings choices = new Mirror.Settings("source", List.of("*"), rate, 1, Map.of(), false);
        builder.restoreMirrors(new MetadataRecord.MirrorSet(new Mirror("m", 1, 1, choices, phase, 0, "", List.of())));
        builder.restoreMirrors(new MetadataRecord.TopicMirrored(
                new MirroredTopic(ID.topicId(), "m", ScriptedSource.TOPIC, 1, takeoverEpochs)));
        image = builder.build();
    }

    private void run(long ms) {
        for (long i = 0; i < ms; i++) {
            loop.runOnce(new MonoTime(++nowMs));
        }
    }

    private void copiesNewRecordsWithin(long ms) {
        source.end += 2;
        run(ms);
        assertThat(host.progress().stop()).isNull();
        assertThat(host.highWatermark()).isEqualTo(source.end);
    }

    private void copiesNothing(Cause cause, String words) {
        long before = source.end;
        source.end += 2;
        run(REPORTED_MS);
        assertThat(host.progress().logEnd()).isEqualTo(before);
        assertThat(host.progress().stop().cause()).isEqualTo(cause);
        assertThat(host.progress().stop().reason()).contains(words);
    }

    @Test
    void idleSessionNamesNoPartitionAndALostOneIsReplaced() {
        copiesNewRecordsWithin(200);
        source.fetches.clear();
        run(2_000);
        assertThat(source.fetches)
                .hasSizeBetween(3, 4)
                .allMatch(fetch -> fetch.data().topics().isEmpty());
        source.open.forEach(link -> link.offset = -1);
        copiesNewRecordsWithin(600);
    }

    /** A copy that took such a response for its own would believe a log start offset that was too high (M13). */
    @Test
    void responseFromBeforeAPartitionEnteredTheSessionIsNoContact() {
        copiesNewRecordsWithin(200);
        SourcePartition partition =
                Iterables.getOnlyElement(Iterables.filter(Reachable.from(loop), SourcePartition.class));
        SourceFetch fetch = partition.fetch;
        source.fetchTakesMs = 300;
        source.fetches.clear();
        fetch.remove(partition);
        fetch.moved(partition);

        for (int ms = 0; ms < 2_000 && fetch.contactMs(partition) == Long.MIN_VALUE; ms++) {
            run(1);
        }

        assertThat(fetch.contactMs(partition))
                .isGreaterThan(source.fetches.get(0).atMs());
    }

    @Test
    void sessionForgetsATopicThatHasLeft() {
        copiesNewRecordsWithin(200);
        SourcePartition partition =
                Iterables.getOnlyElement(Iterables.filter(Reachable.from(loop), SourcePartition.class));
        SourceSession session = new SourceSession();
        session.ask(partition, new SourceQuestion.Records(0, -1));
        session.leave(partition);
        session.request(1);
        assertThat(Reachable.from(session)).doesNotContain(ScriptedSource.TOPIC);
    }

    /** kafka 23091: a re-created source topic was appended to the old copy. Fetch 12 gets no error here. */
    @ParameterizedTest
    @ValueSource(ints = {12, 17})
    void topicWithAnotherIdIsNotFollowed(int fetchVersion) {
        source.newestFetch = fetchVersion;
        copiesNewRecordsWithin(200);
        source.topicId = new TopicId(5, 6);
        copiesNothing(Cause.SOURCE_REPLACED, "another topic named t");
    }

    @Test
    void deletedTopicGoesOnWhenItReturns() {
        copiesNewRecordsWithin(200);
        source.topicId = null;
        run(1_500);
        assertThat(host.progress().stop()).as("the broker's metadata may lag").isNull();
        copiesNothing(Cause.SOURCE_DELETED, "no longer has the topic t");
        source.topicId = ScriptedSource.TOPIC;
        copiesNewRecordsWithin(600);
    }

    @Test
    void otherClusterAtTheSameAddressIsNotCopied() {
        copiesNewRecordsWithin(200);
        source.clusterId = "other";
        source.open.forEach(link -> link.cut = true);
        run(3_000);
        copiesNothing(Cause.SOURCE_FAILS, "belongs to the cluster other");
    }

    @Test
    void kafkaBeforeFetch12IsRefused() {
        source.newestFetch = 11;
        copiesNothing(Cause.SOURCE_FAILS, "Kafka 2.8 or later");
    }

    @Test
    void deniedTopicIsRetriedSlowly() {
        source.rowError = Errors.TOPIC_AUTHORIZATION_FAILED;
        copiesNothing(Cause.SOURCE_FAILS, "to read the topic t");
        assertThat(source.fetches).hasSizeLessThan(15);
        source.rowError = Errors.NONE;
        copiesNewRecordsWithin(600);
    }

    @Test
    void leaderFromBeforeTheLastBatchIsNotAsked() {
        copiesNewRecordsWithin(200);
        source.leaderEpoch--;
        source.rowError = Errors.UNKNOWN_LEADER_EPOCH;
        source.fetches.clear();
        copiesNothing(Cause.SOURCE_FAILS, "leader epoch is lower");
        assertThat(source.fetches).isEmpty();
    }

    /** After a switch that was undone, such a leader has a higher epoch than all batches, and yet lacks the last ones. */
    @Test
    void leaderFromBeforeTheTakeoverIsNotAskedAfterARejoin() {
        takeoverEpochs = List.of(source.leaderEpoch + 1);
        mirror(Mirror.Phase.COPYING, 0);
        copiesNothing(Cause.SOURCE_FAILS, "leader epoch is lower");
        assertThat(source.fetches).isEmpty();

        source.leaderEpoch++;
        copiesNewRecordsWithin(600);
    }

    @Test
    void silentConnectionsAreReplaced() {
        copiesNewRecordsWithin(200);
        source.open.forEach(link -> link.cut = true);
        copiesNewRecordsWithin(3_000);
    }

    @Test
    void silentLeaderIsLeftAlthoughItIsTheBootstrapServer() {
        copiesNewRecordsWithin(200);
        source.silent.add(1);
        source.leader = 2;
        source.leaderEpoch++;
        copiesNewRecordsWithin(3_000);
    }

    @Test
    void replacedLeaderThatStillAnswersIsLeft() {
        copiesNewRecordsWithin(200);
        source.leader = 2;
        source.leaderEpoch++;
        copiesNewRecordsWithin(11_000);
    }

    @Test
    void slowSourceIsHeardInTheEnd() {
        source.fetchTakesMs = 7_000;
        copiesNewRecordsWithin(25_000);
    }

    @Test
    void throttleTimeIsKeptAndIsNoSilence() {
        source.throttleMs = 6_000;
        copiesNewRecordsWithin(7_000);
        assertThat(source.fetches)
                .extracting(fetch -> fetch.data().sessionEpoch())
                .containsExactly(0, 1);
        assertThat(source.fetches.get(1).atMs() - source.fetches.get(0).atMs()).isGreaterThan(6_000);
    }

    @Test
    void rateLimitsTheCopyUntilItIsLifted() {
        mirror(Mirror.Phase.COPYING, 10L * ScriptedSource.RECORD_BYTES);
        source.end = 100;
        run(4_000);
        assertThat(host.highWatermark()).as("with one second that was saved up").isBetween(48L, 51L);
        mirror(Mirror.Phase.COPYING, 0);
        copiesNewRecordsWithin(1_500);
    }

    /** The source takes ten records a second, and at first keeps twenty. */
    @ParameterizedTest
    @CsvSource({"5, 20, true", "50, 20, false", "5, 10000, false"})
    void overtakenCopyLosesNoMoreWithAHigherRateOrRetention(long perSecond, long kept, boolean losesMore) {
        mirror(Mirror.Phase.COPYING, 5L * ScriptedSource.RECORD_BYTES);
        writeForThreeMinutes(20);
        assertThat(host.progress().source().lostOffsets()).isPositive();

        mirror(Mirror.Phase.COPYING, perSecond * ScriptedSource.RECORD_BYTES);
        writeForThreeMinutes(kept);
        long lost = host.progress().source().lostOffsets();
        long reached = host.highWatermark();
        writeForThreeMinutes(kept);
        assertThat(host.progress().source().lostOffsets() > lost).isEqualTo(losesMore);
        assertThat(host.highWatermark()).isGreaterThan(reached);
    }

    private void writeForThreeMinutes(long kept) {
        for (int second = 0; second < 180; second++) {
            source.end += 10;
            source.start = Math.max(source.start, source.end - kept);
            run(1_000);
        }
    }

    @Test
    void sourceWithoutTopicIdsIsCopiedOnceItHasThem() {
        source.topicId = TopicId.ZERO;
        copiesNothing(Cause.SOURCE_FAILS, "inter.broker.protocol.version");
        source.topicId = ScriptedSource.TOPIC;
        copiesNewRecordsWithin(600);
    }

    @Test
    void referralToAFollowerIsReportedUntilTheLeaderAnswers() {
        source.preferredReplica = 2;
        copiesNothing(Cause.SOURCE_FAILS, "replica.selector.class");
        source.preferredReplica = -1;
        copiesNewRecordsWithin(600);
    }

    @Test
    void unusableAnswerDoesNotEndTheFetches() {
        source.garbled = true;
        copiesNothing(Cause.SOURCE_FAILS, "cannot be used");
        source.garbled = false;
        copiesNewRecordsWithin(600);
    }

    @Test
    void impossiblePortIsReported() {
        source.portShift = -2;
        copiesNothing(Cause.SOURCE_FAILS, "port");
        source.portShift = 0;
        copiesNewRecordsWithin(600);
    }

    @Test
    void absurdThrottleTimeEnds() {
        source.throttleMs = Integer.MAX_VALUE;
        run(1_000);
        source.throttleMs = 0;
        copiesNewRecordsWithin(121_000);
    }

    @Test
    void fetchesWaitWhileASlowDiskHoldsMuchMemory() {
        lead(new PartitionId(ID.topicId(), 1));
        run(200);
        List<Runnable> writes = new ArrayList<>();
        disks = writes::add;
        source.frameBytes = 64 << 20;
        source.end = 1;
        run(1_000);
        assertThat(host.paused()).as("to store the first leader epoch").isTrue();
        source.fetches.clear();
        run(2_000);
        assertThat(source.fetches).isEmpty();

        disks = Runnable::run;
        writes.forEach(Runnable::run);
        copiesNewRecordsWithin(600);
    }

    /** A tiered or throttled source also answers without the records that it has. */
    @ParameterizedTest
    @CsvSource({"compact, 0, 7", "compact, 1, 2", "delete, 0, 2"})
    void gapAtTheEndOfACompactedLogIsFilledAfterAMinute(String policy, int throttleMs, long end) {
        ImageBuilder configs = new ImageBuilder(ClusterImage.EMPTY, 1);
        configs.restore(ConfigResource.topic("t"), "cleanup.policy", policy);
        copiesNewRecordsWithin(200);
        host.settings(TopicSettings.of(
                configs.build(), "t", 1, TopicSettings.defaults(LogSettings.DEFAULTS), (key, value) -> {}));
        source.gap = 5;
        source.throttleMs = throttleMs;
        run(59_000);
        assertThat(host.highWatermark()).isEqualTo(2);
        run(4_000);
        assertThat(host.highWatermark()).isEqualTo(end);
    }
}

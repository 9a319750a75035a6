package io.tidemark.quorum.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.TopicId;
import io.tidemark.model.WallTime;
import io.tidemark.model.codec.RecordCodec;
import io.tidemark.model.codec.SnapshotCodec;
import io.tidemark.model.metadata.BackupOrder;
import io.tidemark.model.metadata.BackupOrder.NewCopy;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.CopyState;
import io.tidemark.model.metadata.Deletion;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.LastBackup;
import io.tidemark.model.metadata.LeaderHistory;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.Protection;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.Requester;
import io.tidemark.model.metadata.ScramKeys;
import io.tidemark.model.metadata.ScramUser;
import io.tidemark.model.metadata.Secret;
import io.tidemark.model.metadata.TopicState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The controller creates the topics of a restore hidden and copied, names them at the end, and notes backups (W9, W2). */
@Tag("core")
class BackupDecisionsTest {
    private static final int SOURCE_EPOCH = 7;

    private TestCluster c = TestCluster.baseline(3, 2, false);

    private ErrorCode run(QuorumCommand command) {
        return new QuorumReply.Answer(0, c.run(command)).error();
    }

    private static NewCopy copy(String name, int partitions) {
        return new NewCopy(name, partitions, 3, Map.of("min.insync.replicas", "2"), SOURCE_EPOCH, 0);
    }

    private ErrorCode begin(String key, boolean replace, NewCopy... topics) {
        return run(new QuorumCommand.BeginRestore(new BackupOrder.Begin(key, List.of(topics), replace, false), "me"));
    }

    private List<TopicState> copies() {
        return c.image.hiddenTopics().values().stream()
                .filter(TopicState::copied)
                .toList();
    }

    /** Returns the command that names all copied topics as they are now. */
    private QuorumCommand naming(boolean replace) {
        Map<TopicId, Long> sums = new HashMap<>();
        copies().forEach(topic -> sums.put(
                topic.id(),
                topic.partitions().stream()
                        .mapToLong(PartitionState::leaderEpoch)
                        .sum()));
        return new QuorumCommand.NameTopics(sums, replace, 1, "me");
    }

    @AfterEach
    void snapshotHoldsTheSameState() {
        ClusterImage read = SnapshotCodec.decode(SnapshotCodec.encode(c.image));
        assertThat(read.digest()).isEqualTo(c.image.digest());
        assertThat(read.shares().of(1)).isEqualTo(c.image.shares().of(1));
    }

    @Test
    void m1_m11_m23_topicIsHiddenAndCopiedUntilItIsNamed() {
        begin("k", false, copy("a", 2));
        PartitionState copied = copies().get(0).partition(1);
        assertThat(c.image.topic("a")).isNull();
        assertThat(copied.leaderEpoch()).isEqualTo(SOURCE_EPOCH + CopyState.EPOCH_LEAD);
        assertThat(copied.minIsr()).isEqualTo(2);
        assertThat(c.image.shares().of(1).replicas()).isEqualTo(3);
        snapshotHoldsTheSameState();
        c.wall = new WallTime(50);

        assertThat(run(naming(false))).isEqualTo(ErrorCode.NONE);
        PartitionState own = c.image.topic("a").partition(1);
        assertThat(own.copy().copied()).isFalse();
        assertThat(own.copy().firstOwnEpoch()).isEqualTo(own.leaderEpoch()).isGreaterThan(copied.leaderEpoch());
        assertThat(own.copy().retentionFromMs()).isEqualTo(c.wall.ms() + BackupOrder.REST_MS);
        assertThat(own.hasSameLeaderSince(copied.leaderEpoch())).isFalse();
        assertThat(c.image.topicConfig("a", "min.insync.replicas")).isEqualTo("2");
    }

    @Test
    void everyStepCanBeRepeatedUntilTheRestoreIsFinished() {
        begin("k", false, copy("a", 1));
        run(new QuorumCommand.FinishRestore("k", ""));
        begin("k", false, copy("a", 1), copy("b", 1));
        assertThat(copies()).hasSize(2);
        QuorumCommand naming = naming(false);
        run(naming);
        ClusterImage named = c.image;
        assertThat(List.of(begin("k", false, copy("a", 1)), run(naming))).containsOnly(ErrorCode.NONE);
        assertThat(c.image.hasValuesOf(named)).isTrue();

        run(new QuorumCommand.FinishRestore("k", ""));
        assertThat(begin("k", false, copy("a", 1))).isEqualTo(ErrorCode.TOPIC_ALREADY_EXISTS);
        begin("k", true, copy("a", 1));
        assertThat(copies().get(0).partition(0).leaderEpoch())
                .isGreaterThan(c.image.topic("a").partition(0).leaderEpoch());
    }

    @Test
    void abandonedRestoreBlocksItsNameUntilItIsPurged() {
        begin("first", false, copy("a", 1));
        QuorumCommand late = naming(false);
        Deletion.Ref abandoned = c.image.undo().deletions().get(0).ref();
        assertThat(begin("second", true, copy("a", 1))).isEqualTo(ErrorCode.TOPIC_ALREADY_EXISTS);
        assertThat(run(new QuorumCommand.RestoreTopic(abandoned, "a", false, 1, "")))
                .isEqualTo(ErrorCode.INVALID_REQUEST);
        run(new QuorumCommand.PurgeTopics(List.of(abandoned), "", ""));
        assertThat(begin("second", false, copy("a", 1))).isEqualTo(ErrorCode.NONE);
        assertThat(run(late)).isEqualTo(ErrorCode.UNKNOWN_TOPIC_ID);
    }

    @ParameterizedTest
    @CsvSource({
        "t, 1, 1, 0, 1, TOPIC_ALREADY_EXISTS",
        "a_b, 1, 1, 0, 1, INVALID_TOPIC_EXCEPTION",
        "../x, 1, 1, 0, 1, INVALID_TOPIC_EXCEPTION",
        "__consumer_offsets, 1, 1, 0, 1, INVALID_TOPIC_EXCEPTION",
        "a.b, 1, 1, 0, 1, INVALID_REQUEST",
        "x, -1, 1, 0, 1, INVALID_REQUEST",
        "x, 2147483647, 1, 0, 1, INVALID_REQUEST",
        "x, 1, 1, 2147483647, 1, INVALID_REQUEST",
        "x, 1, 4, 0, 1, INVALID_REPLICATION_FACTOR",
        "x, 1, 1, 0, soon, INVALID_CONFIG"
    })
    void oneBadTopicRefusesAll(
            String name, int partitions, int replicas, int epoch, String retention, ErrorCode error) {
        NewCopy bad = new NewCopy(name, partitions, replicas, Map.of("retention.ms", retention), epoch, 0);
        assertThat(begin("k", false, copy("a.b", 1), bad)).isEqualTo(error);
        assertThat(copies()).isEmpty();
    }

    @Test
    void replacedTopicIsKeptAlsoWithoutAnUndoRetentionAndNeverIfProtected() {
        TopicId old = c.topicId("t");
        begin("k", true, copy("t", 1), copy("a", 1));
        assertThat(run(naming(false))).isEqualTo(ErrorCode.TOPIC_ALREADY_EXISTS);
        c.setTopicConfig("t", Protection.KEY, "true");
        assertThat(run(naming(true))).isEqualTo(ErrorCode.POLICY_VIOLATION);
        assertThat(copies()).hasSize(2);
        c.setTopicConfig("t", Protection.KEY, "false");
        assertThat(run(naming(true))).isEqualTo(ErrorCode.NONE);
        Deletion replaced = c.image.undo().deletion(old);
        assertThat(replaced.untilMs() - replaced.timeMs()).isEqualTo(BackupOrder.REST_MS);

        TopicId restored = c.topicId("t");
        run(new QuorumCommand.RestoreTopic(replaced.ref(), "t", true, 1, ""));
        assertThat(c.image.undo().deletion(restored).fromBackup()).isFalse();
        assertThat(c.image.backups().restores()).doesNotContainKey(restored);
    }

    @Test
    void m10_electionLeavesNoHistoryAndVoidsTheCheckOfTheLogEnds() {
        begin("k", false, copy("a", 1));
        QuorumCommand checked = naming(false);
        c.fence(copies().get(0).partition(0).leader());
        assertThat(run(checked)).isEqualTo(ErrorCode.FENCED_LEADER_EPOCH);
        run(naming(false));
        assertThat(c.image.topic("a").partition(0).history()).isEqualTo(LeaderHistory.NONE);
        c.fence(c.image.topic("a").partition(0).leader());
        assertThat(c.image.topic("a").partition(0).history().elections()).hasSize(2);
    }

    @Test
    void largeRestoreTakesSeveralEntriesAndShowsOnlyWholeTopics() {
        c.settings = new ControllerSettings(TestCluster.CLUSTER_ID, 1, 1, 20, true, false);
        NewCopy[] topics = {copy("a", 45), copy("b", 10)};
        assertThat(List.of(begin("k", false, topics), begin("k", false, topics), begin("k", false, topics)))
                .containsExactly(ErrorCode.UNFINISHED, ErrorCode.UNFINISHED, ErrorCode.NONE);
        assertThat(copies()).map(topic -> topic.partitions().size()).containsExactlyInAnyOrder(45, 10);
        QuorumCommand naming = naming(false);
        assertThat(List.of(run(naming), run(naming))).containsExactly(ErrorCode.UNFINISHED, ErrorCode.NONE);
        assertThat(copies()).isEmpty();
    }

    @Test
    void entriesOfManyTopicsWithTheLongestTextsFitTheLog() {
        List<NewCopy> topics = IntStream.range(1_000, 1_200)
                .mapToObj(i -> new NewCopy("n".repeat(245) + i, 1, 3, Map.of(), 0, 0))
                .toList();
        String client = new Requester("c".repeat(30_000), "127.0.0.1", "User:" + "u".repeat(30_000)).encoded();
        run(new QuorumCommand.BeginRestore(new BackupOrder.Begin("k".repeat(200), topics, false, false), client));
        assertThat(copies()).isNotEmpty();
        assertThat(c.entries).map(entry -> RecordCodec.encode(entry).length).allMatch(bytes -> bytes < (4 << 20));
    }

    @Test
    void m21_onlyTopicsFromAnotherHistoryRefuseOldProducerIds() {
        begin("k", false, copy("foreign", 1), new NewCopy("own", 1, 1, Map.of(), 0, c.image.historyId()));
        run(naming(false));
        CopyState foreign = c.image.topic("foreign").partition(0).copy();
        assertThat(List.of(-1L, 0L, CopyState.FIRST_UNIQUE_PRODUCER_ID))
                .filteredOn(foreign::refusesProducer)
                .containsExactly(0L);
        assertThat(c.image.topic("own").partition(0).copy().refusesProducer(0)).isFalse();
    }

    @Test
    void m21_producerIdsComeFromARangeOfTheClustersOwn() {
        QuorumCommand allocate = new QuorumCommand.AllocateProducerIds(1, c.epoch(1));
        QuorumReply ofATwin = c.decide(allocate).reply();
        assertThat(c.run(allocate)).isNotEqualTo(ofATwin);
        assertThat(c.image.nextProducerId()).isBetween(1L << 40, 1L << 52);
    }

    private ErrorCode note(long timeMs, boolean complete) {
        return run(new QuorumCommand.NoteBackup(new BackupOrder.Note(timeMs, 5, complete), ""));
    }

    @Test
    void noteKeepsTheLastCompleteBackupAndNoTimeFromTheFuture() {
        c.wall = new WallTime(50);
        note(1, true);
        note(Long.MAX_VALUE, false);
        assertThat(c.image.backups().last()).isEqualTo(new LastBackup(c.wall.ms(), 5, false, 1, 0, 0));
    }

    @Test
    void userIsAddedButNeverOverwritten() {
        ScramUser user = new ScramUser("shop", ScramUser.SHA_256);
        byte[] key = new byte[Secret.RANDOM_BYTES];
        assertThat(List.of(1, 4096, 4096, 8192))
                .map(iterations -> run(new QuorumCommand.RestoreUser(
                        BackupOrder.User.of(user, new ScramKeys(key, key, key, iterations))
                                .credential(),
                        new Secret(key),
                        "")))
                .containsExactly(
                        ErrorCode.UNACCEPTABLE_CREDENTIAL,
                        ErrorCode.NONE,
                        ErrorCode.NONE,
                        ErrorCode.DUPLICATE_RESOURCE);
        assertThat(c.image.access().credentials().get(user).iterations()).isEqualTo(4096);
    }
}

package io.tidemark.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.core.replica.BrokerView;
import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.core.replica.ReplicaSettings;
import io.tidemark.broker.net.LogLines;
import io.tidemark.broker.partition.loop.LoopSettings;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.partition.traffic.ReplicationQuotas;
import io.tidemark.broker.storage.directory.DataDirectory;
import io.tidemark.broker.storage.directory.DiskRoom;
import io.tidemark.broker.storage.directory.LogDirectories;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.directory.LogStartStore;
import io.tidemark.broker.storage.directory.LogStore;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.MemoryOffsetIndex;
import io.tidemark.broker.storage.log.OpenedLog;
import io.tidemark.broker.storage.log.SimDisk;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.TrustedTime;
import io.tidemark.model.metadata.CopyState;
import io.tidemark.model.metadata.Floor;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.UnsetTimes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.logging.log4j.Level;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** DeleteRecords and retention on the partitions of one loop, and what remains deleted after a power loss. */
@Tag("core")
class LogUpkeepTest {
    private static final Path ROOT = Path.of("/data");
    private static final String LOG_STARTS = "log-start-offset-checkpoint";
    private static final int PARTITIONS = 5;
    private static final long DAY_MS = 86_400_000;
    private static final long WRITTEN_MS = 1_600_000_000_000L;
    private static final LogSettings SETTINGS = LogSettings.DEFAULTS.withRetention(DAY_MS, -1);

    private final SimDisk disk = new SimDisk(new Random(1));
    private final List<PartitionHost> hosts = new ArrayList<>();
    private final List<String> answers = new ArrayList<>();
    private final List<String> deletions = new ArrayList<>();
    /** The flushes in the background, which the disk has not finished. */
    private final List<Runnable> flushes = new ArrayList<>();

    /** The blocking work that the disk has not begun; it is held back only while {@link #holdsSwaps}. */
    private final List<Runnable> swaps = new ArrayList<>();

    private final DiskRoom room = new DiskRoom(1_000);
    private int checkpoints;
    private int pauses;
    private boolean diskFails;
    private boolean holdsSwaps;
    private PartitionLoop loop;
    private long nowMs = 1_000;

    @BeforeEach
    void partitions() throws IOException {
        disk.createDirectory(ROOT);
        DataDirectory directory = DataDirectory.open(disk, ROOT, new MemoryOffsetIndex(), "boot", "run");
        directory.startLoading();
        disk.faults((operation, path, bytes) -> {
            if (path.endsWith(LOG_STARTS)) {
                checkpoints++;
                if (diskFails) {
                    throw new IOException("injected");
                }
            }
        });
        PartitionPorts ports = new PartitionPorts(
                new LogDirectories(
                        List.of(new LogDirectory(
                                new LogStore(directory, ROOT, room, (log, problem) -> {}),
                                new LogDirectory.Workers(this::pause, flushes::add, Runnable::run, Runnable::run))),
                        false),
                Runnable::run,
                null,
                new NotedFailures(),
                new ReplicationQuotas(),
                new ProducerRoom());
        loop = new PartitionLoop(0, 1, () -> new MonoTime(nowMs), ports, LoopSettings.BARE);
        loop.wire(new Partitions(List.of(loop)), new NoFetchers());
        for (int i = 0; i < PARTITIONS; i++) {
            hosts.add(loop.create(
                    new PartitionId(new TopicId(1, 2), i),
                    new LogName("t", i),
                    TopicSettings.defaults(SETTINGS),
                    ReplicaSettings.defaults(1)));
        }
        turns(1);
    }

    private void pause(Runnable work) {
        pauses++;
        if (holdsSwaps && !hosts.get(0).paused()) {
            swaps.add(work);
        } else {
            work.run();
        }
    }

    /** Makes broker 1 the leader and only replica of all partitions, with ten records each. */
    private void leadsWithRecords() {
        for (PartitionHost host : hosts) {
            learn(host, PartitionState.created(host.id(), List.of(1), List.of(1), 1));
            host.writes().produce(new WrittenBatch(10, WRITTEN_MS, answers), (short) -1, nowMs + 1_000);
        }
        turns(2);
        assertThat(answers).hasSize(PARTITIONS).containsOnly("0");
    }

    /** The state of a partition that broker 2 leads and broker 1 follows. */
    private static PartitionState followed(PartitionId id) {
        List<Integer> both = List.of(1, 2);
        return new PartitionState(
                id, both, both, List.of(), List.of(), 2, 1, 1, false, List.of(), List.of(), Floor.NONE, List.of(), 1);
    }

    private static void learn(PartitionHost host, PartitionState state) {
        host.metadata(
                new ReplicaEvent.MetadataChanged(
                        state, Map.of(1, new BrokerView(1, 1, true), 2, new BrokerView(2, 2, true)), 1),
                TopicSettings.defaults(SETTINGS));
    }

    private long startAfterRetention(PartitionHost host) {
        host.upkeep().applyRetention(TrustedTime.at(WRITTEN_MS + 2 * DAY_MS));
        turns(2);
        return host.log().logStartOffset();
    }

    /** G2.20. The partition has one segment with ten records. */
    @ParameterizedTest
    @CsvSource({"0, 10, 10, 10", "0, 9, 10, 0", "0, 10, 9, 0", "1, 10, 10, 0"})
    void anUnsetRetentionDeletesOnlyWhatASurveyOfThisEpochHasReleased(
            int otherEpoch, long unreadFrom, long youngFrom, long start) {
        leadsWithRecords();
        PartitionHost host = hosts.get(0);
        host.settings(TopicSettings.defaults(SETTINGS).withUnset(new UnsetTimes(true, false)));
        assertThat(startAfterRetention(host)).as("before a survey").isZero();
        LogHold hold = host.upkeep().hold();
        assertThat(hold.needsSurvey(WRITTEN_MS)).isFalse();
        assertThat(hold.needsSurvey(WRITTEN_MS + DAY_MS)).isTrue();

        hold.surveyed(host.state().leaderEpoch() + otherEpoch, 3, unreadFrom, youngFrom);
        assertThat(startAfterRetention(host)).isEqualTo(start);
        assertThat(hold.objectsFrom()).as("whatever the disks allow").isEqualTo(otherEpoch == 0 ? 3 : 0);

        host.settings(TopicSettings.defaults(SETTINGS));
        assertThat(startAfterRetention(host)).as("once it is set").isEqualTo(10);
    }

    /** No survey runs while the time is set, so a group that has begun meanwhile is missing in the last one. */
    @Test
    void aSurveyFromBeforeTheRetentionWasSetReleasesNothing() {
        leadsWithRecords();
        PartitionHost host = hosts.get(0);
        TopicSettings unset = TopicSettings.defaults(SETTINGS).withUnset(new UnsetTimes(true, false));
        LogHold hold = host.upkeep().hold();
        host.settings(unset);
        hold.surveyed(host.state().leaderEpoch(), Long.MAX_VALUE, Long.MAX_VALUE, 0);
        assertThat(hold.objectsFrom()).isEqualTo(Long.MAX_VALUE);

        host.settings(TopicSettings.defaults(SETTINGS.withRetention(-1, -1)));
        assertThat(hold.needsSurvey(WRITTEN_MS + DAY_MS)).isFalse();
        host.settings(unset);
        assertThat(hold.objectsFrom()).isZero();
    }

    @Test
    void aSizeThatIsSetWaitsForNoSurvey() {
        leadsWithRecords();
        PartitionHost host = hosts.get(0);
        host.settings(TopicSettings.defaults(SETTINGS.withRetention(DAY_MS, 0)).withUnset(new UnsetTimes(true, false)));
        assertThat(startAfterRetention(host)).isEqualTo(10);
    }

    private void turns(int count) {
        for (int i = 0; i < count; i++) {
            loop.runOnce(new MonoTime(++nowMs));
        }
    }

    private void deleteEverywhere(long offset) {
        for (PartitionHost host : hosts) {
            host.writes().deleteRecords(offset, 1_000, (error, low) -> deletions.add(error + " " + low));
        }
    }

    @Test
    void deletionsShareAWriteAndAreAnsweredWhenDurable() throws IOException {
        leadsWithRecords();
        deleteEverywhere(4);
        turns(1);
        assertThat(deletions).as("nothing is durable yet").isEmpty();
        turns((int) LogStartStore.GATHER_MS + 2);
        assertThat(deletions).hasSize(PARTITIONS).containsOnly("NONE 4");
        assertThat(checkpoints).isEqualTo(1);

        disk.losePower();
        DataDirectory directory = DataDirectory.open(disk, ROOT, new MemoryOffsetIndex(), "next boot", "next run");
        directory.startLoading();
        for (DataDirectory.FoundLog found : directory.logs()) {
            OpenedLog opened = directory.openLog(found, SETTINGS);
            assertThat(opened.log().logStartOffset()).as("%s", found.name()).isEqualTo(4);
        }
    }

    @Test
    void deletionFailsIfTheDiskFails() {
        leadsWithRecords();
        diskFails = true;
        deleteEverywhere(4);
        turns((int) LogStartStore.GATHER_MS + 2);
        assertThat(deletions).hasSize(PARTITIONS).containsOnly("KAFKA_STORAGE_ERROR -1");
    }

    @Test
    void deletionOfOldSegmentsIsLoggedWithItsReason() {
        leadsWithRecords();
        PartitionHost host = hosts.get(0);
        try (LogLines lines = new LogLines(Level.INFO)) {
            host.upkeep().applyRetention(TrustedTime.at(WRITTEN_MS + DAY_MS));
            turns(1);
            assertThat(host.log().logStartOffset()).isZero();
            host.upkeep().applyRetention(TrustedTime.NONE);
            turns(1);
            assertThat(lines.all()).as("nothing was deleted").isEmpty();
            host.upkeep().applyRetention(TrustedTime.at(WRITTEN_MS + DAY_MS + 1));
            turns(1);
            assertThat(host.replica().logStart()).isEqualTo(10);
            assertThat(lines.all())
                    .singleElement()
                    .asString()
                    .contains("[t-0] deleted offsets 0 to 9 (1 segment, ")
                    .endsWith(" bytes): older than retention.ms=86400000");
        }
    }

    @Test
    void restAfterARestoreHoldsBackRetentionBySizeUntilItEnds() {
        leadsWithRecords();
        PartitionHost host = hosts.get(0);
        PartitionState restored = host.replica().state().withCopy(CopyState.NONE.ended(1, WRITTEN_MS), 1);
        host.metadata(
                new ReplicaEvent.MetadataChanged(restored, Map.of(1, new BrokerView(1, 1, true)), 2),
                TopicSettings.defaults(SETTINGS.withRetention(-1, 0)));

        host.upkeep().applyRetention(TrustedTime.at(WRITTEN_MS - 1));
        turns(3);
        assertThat(host.log().logStartOffset()).isZero();

        host.upkeep().applyRetention(TrustedTime.at(WRITTEN_MS));
        turns(3);
        assertThat(host.log().logStartOffset()).isEqualTo(10);
    }

    /** The clock of the follower is a year ahead. */
    @Test
    void followerDeletesNothingBecauseOfItsAge() {
        leadsWithRecords();
        PartitionHost host = hosts.get(0);
        learn(host, followed(host.id()));
        turns(1);
        host.upkeep().applyRetention(TrustedTime.at(WRITTEN_MS + 365 * DAY_MS));
        turns(1);
        assertThat(host.replica().follows()).isTrue();
        assertThat(host.log().logStartOffset()).isZero();
        host.log().raiseLogStart(10);
        host.upkeep().applyRetention(TrustedTime.NONE);
        turns(1);
        assertThat(host.log().sizeInBytes()).as("the leader has deleted all").isZero();
    }

    @Test
    void timestampInTheFutureIsLoggedOnce() {
        leadsWithRecords();
        PartitionHost host = hosts.get(0);
        try (LogLines lines = new LogLines()) {
            for (int i = 0; i < 3; i++) {
                host.upkeep().applyRetention(TrustedTime.at(WRITTEN_MS - DAY_MS));
                turns(1);
            }
            assertThat(lines.all())
                    .singleElement()
                    .asString()
                    .contains("[t-0] retention.ms deletes no records from offset 0 on, because the record at offset 0"
                            + " has the timestamp 2020-09-13T12:26:40Z, in the future.");
        }
    }

    /** G2.4 */
    @Test
    void partitionIsNotPausedIfThereIsNothingToDelete() {
        leadsWithRecords();
        int before = pauses;
        hosts.forEach(host -> host.upkeep().applyRetention(TrustedTime.at(WRITTEN_MS + DAY_MS)));
        turns(1);
        assertThat(pauses).isEqualTo(before);
    }

    /** G2.4: one round deletes a part of them. */
    @Test
    void rollsAndDeletionsOfOneCheckAreLoggedTogether() {
        leadsWithRecords();
        PartitionHost host = hosts.get(0);
        host.settings(TopicSettings.defaults(SETTINGS.withSegment(1, DAY_MS)));
        for (int i = 0; i < 40; i++) {
            host.writes().produce(new WrittenBatch(10, WRITTEN_MS, answers), (short) -1, nowMs + 1_000);
            turns(1);
        }
        try (LogLines lines = new LogLines(Level.INFO)) {
            host.upkeep().applyRetention(TrustedTime.at(WRITTEN_MS + 2 * DAY_MS));
            turns(5);
            assertThat(lines.all())
                    .singleElement()
                    .asString()
                    .contains("[t-0] deleted offsets 0 to 409 (41 segments, ")
                    .endsWith(" bytes): older than retention.ms=86400000");
        }
    }

    /** G2.3 */
    @Test
    void deletionOfRecordsThatWereJustWrittenIsExplained() {
        leadsWithRecords();
        PartitionHost host = hosts.get(0);
        host.upkeep().applyRetention(TrustedTime.at(WRITTEN_MS));
        turns(1);
        host.writes().produce(new WrittenBatch(10, WRITTEN_MS, answers), (short) -1, nowMs + 1_000);
        turns(1);
        try (LogLines lines = new LogLines(Level.INFO)) {
            host.upkeep().applyRetention(TrustedTime.at(WRITTEN_MS + 2 * DAY_MS));
            turns(1);
            assertThat(lines.all())
                    .singleElement()
                    .asString()
                    .endsWith("older than retention.ms=86400000; those from offset 10 on were written since the last"
                            + " check, with old timestamps");
        }
    }

    enum Interruption {
        ROLL,
        RETENTION,
        NEW_LEADER_EPOCH,
        SEARCH_BY_TIME
    }

    /** G2.8: on a busy disk a flush takes seconds. */
    @ParameterizedTest
    @EnumSource
    void writesDoNotWaitForAFlush(Interruption interruption) {
        PartitionHost host = flushingSecondSegment();
        switch (interruption) {
            case ROLL -> host.settings(TopicSettings.defaults(SETTINGS.withSegment(1, DAY_MS)));
            case RETENTION -> host.upkeep().applyRetention(TrustedTime.at(WRITTEN_MS + DAY_MS + 1));
            case NEW_LEADER_EPOCH -> learn(host, ledInNextEpoch(host.id()));
            case SEARCH_BY_TIME -> host.reads().lookUp(WRITTEN_MS, 20, 0, (found, error) -> {});
        }
        write(host, WRITTEN_MS + 1);
        assertThat(answers).last().isEqualTo("30");
        assertThat(host.replica().logStart()).isEqualTo(interruption == Interruption.RETENTION ? 10 : 0);

        flushes.remove(0).run();
        turns(1);
        assertThat(host.log().recoveryPoint()).isEqualTo(30);
    }

    /** G2.4: the flush would store index entries of a deleted segment. */
    @Test
    void segmentThatIsBeingFlushedIsDeletedAfterTheFlush() {
        PartitionHost host = flushingSecondSegment();
        host.upkeep().applyRetention(TrustedTime.at(WRITTEN_MS + 2 * DAY_MS));
        turns(3);
        assertThat(host.log().logStartOffset()).isEqualTo(10);
        flushes.remove(0).run();
        turns(2);
        assertThat(host.replica().logStart()).isEqualTo(30);
    }

    /** G2.4: each rename of a segment waits for the device. */
    @Test
    void partitionIsNotPausedWhileFilesAreRenamed() {
        leadsWithRecords();
        PartitionHost host = hosts.get(0);
        List<Boolean> pausedAtRename = new ArrayList<>();
        disk.faults((operation, path, bytes) -> {
            if (operation == SimDisk.Operation.RENAME && path.toString().endsWith(".log")) {
                pausedAtRename.add(host.paused());
            }
        });
        host.upkeep().applyRetention(TrustedTime.at(WRITTEN_MS + 2 * DAY_MS));
        turns(2);
        assertThat(pausedAtRename).containsExactly(false);
    }

    /** R3.26: a kill would bring the records back. */
    @Test
    void deletionBehindRetentionIsAnsweredWhenTheFilesAreGone() {
        leadsWithRecords();
        PartitionHost host = hosts.get(0);
        holdsSwaps = true;
        host.upkeep().applyRetention(TrustedTime.at(WRITTEN_MS + 2 * DAY_MS));
        turns(2);
        assertThat(host.replica().logStart()).isEqualTo(10);
        host.writes().deleteRecords(10, 1_000, (error, low) -> deletions.add(error + " " + low));
        turns(2);
        assertThat(deletions).isEmpty();

        swaps.remove(0).run();
        turns(1);
        assertThat(deletions).containsExactly("NONE 10");
    }

    /** Returns a leader whose first segment is synced, and whose second, newer one is being flushed. */
    private PartitionHost flushingSecondSegment() {
        leadsWithRecords();
        PartitionHost host = hosts.get(0);
        host.settings(TopicSettings.defaults(SETTINGS.withSegment(1, DAY_MS).withFlushBytes(1)));
        write(host, WRITTEN_MS + 1);
        flushes.remove(0).run();
        host.settings(TopicSettings.defaults(SETTINGS.withFlushBytes(1)));
        turns(1);
        write(host, WRITTEN_MS + 1);
        assertThat(flushes).hasSize(1);
        return host;
    }

    private static PartitionState ledInNextEpoch(PartitionId id) {
        List<Integer> one = List.of(1);
        return new PartitionState(
                id, one, one, List.of(), List.of(), 1, 1, 1, false, List.of(), List.of(), Floor.NONE, List.of(), 1);
    }

    private void write(PartitionHost host, long timestamp) {
        host.writes().produce(new WrittenBatch(10, timestamp, answers), (short) -1, nowMs + 1_000);
        turns(3);
    }

    /** G2.7: retention goes on. */
    @Test
    void clientsRecordsAreRefusedWhileTheDiskLacksItsReserve() {
        leadsWithRecords();
        PartitionHost host = hosts.get(0);
        room.update(10_000, 999);
        host.writes().produce(new WrittenBatch(10, WRITTEN_MS, answers), (short) -1, nowMs + 1_000);
        turns(1);
        assertThat(answers).last().isEqualTo("KAFKA_STORAGE_ERROR");
        host.upkeep().applyRetention(TrustedTime.at(WRITTEN_MS + 2 * DAY_MS));
        turns(1);
        assertThat(host.replica().logStart()).isEqualTo(10);
        room.update(10_000, 1_100);
        host.writes().produce(new WrittenBatch(10, WRITTEN_MS, answers), (short) -1, nowMs + 1_000);
        turns(1);
        assertThat(answers).last().isEqualTo("10");
    }
}

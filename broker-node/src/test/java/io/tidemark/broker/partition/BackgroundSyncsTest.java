package io.tidemark.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.core.replica.BrokerView;
import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.core.replica.ReplicaSettings;
import io.tidemark.broker.partition.loop.LoopSettings;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.partition.loop.Slices;
import io.tidemark.broker.partition.traffic.ReplicationQuotas;
import io.tidemark.broker.storage.directory.DataDirectory;
import io.tidemark.broker.storage.directory.DiskRoom;
import io.tidemark.broker.storage.directory.LogDirectories;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.MemoryOffsetIndex;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.broker.storage.log.SimDisk;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.Floor;
import io.tidemark.model.metadata.PartitionState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The background syncs of the partitions of one loop, and what a loss of power leaves of their logs (G2.9). */
@Tag("core")
class BackgroundSyncsTest {
    private static final long BOUND_MS = 5_000;
    private static final int RECORDS = 10;

    /** Runs each task at once, unless it hangs. */
    private static final class Threads implements Executor {
        final Deque<Runnable> waiting = new ArrayDeque<>();
        boolean hang;
        int tasks;

        @Override
        public void execute(Runnable task) {
            tasks++;
            if (hang) {
                waiting.add(task);
            } else {
                task.run();
            }
        }

        void resume() {
            hang = false;
            while (!waiting.isEmpty()) {
                waiting.remove().run();
            }
        }
    }

    /** Remembers the partition that has begun to follow. */
    private static final class Fetches extends NoFetchers {
        FollowingPartition following;
        int moves;

        @Override
        public void positionMoved(FollowingPartition partition) {
            moves++;
        }

        @Override
        public void start(FollowingPartition partition, int leader, int leaderEpoch) {
            following = partition;
        }
    }

    private final Fetches fetchers = new Fetches();
    private final Threads blocking = new Threads();
    private final Threads flushes = new Threads();
    private final List<String> answers = new ArrayList<>();
    private TopicSettings settings = TopicSettings.defaults(LogSettings.DEFAULTS);
    private SimDisk disk;
    private LogDirectory directory;
    private PartitionLoop loop;
    private long nowMs;

    @BeforeEach
    void start() throws IOException {
        disk = new SimDisk(new Random(1));
        start("boot", BOUND_MS);
    }

    /** Starts a broker on the disk, and hosts the logs that it finds. */
    private void start(String boot, long boundMs) throws IOException {
        directory = open("data", boot, flushes);
        LogDirectories directories = new LogDirectories(List.of(directory), false);
        loop = new PartitionLoop(
                0,
                1,
                () -> new MonoTime(nowMs),
                new PartitionPorts(
                        directories,
                        Runnable::run,
                        null,
                        new NotedFailures(),
                        new ReplicationQuotas(),
                        new ProducerRoom()),
                new LoopSettings(boundMs, 1, 0, LoopSettings.EPOCHS_PER_TURN));
        loop.wire(new Partitions(List.of(loop)), fetchers);
        for (LogDirectory.Recovered log : directory.waiting()) {
            loop.recovered(log.found().id(), log.found().name(), settings, ReplicaSettings.defaults(1), log.opened());
        }
    }

    private LogDirectory open(String name, String boot, Threads ofFlushes) throws IOException {
        Path root = Path.of("/" + name);
        disk.createDirectory(root);
        DataDirectory files = DataDirectory.open(disk, root, new MemoryOffsetIndex(), boot, "run-" + nowMs);
        files.startLoading();
        List<LogDirectory.Recovered> logs = new ArrayList<>();
        for (DataDirectory.FoundLog found : files.logs()) {
            logs.add(new LogDirectory.Recovered(found, files.openLog(found, settings.log()), true));
        }
        LogDirectory opened = new LogDirectory(
                name,
                files,
                new DiskRoom(0),
                new LogDirectory.Workers(blocking, ofFlushes, Runnable::run, Runnable::run),
                (log, problem) -> {});
        opened.recovered(1, logs, false);
        return opened;
    }

    private static PartitionId id(int partition) {
        return new PartitionId(new TopicId(1, 2), partition);
    }

    private PartitionHost host(PartitionState state) {
        PartitionId id = state.id();
        PartitionHost host = loop.create(id, new LogName("t", id.partition()), settings, ReplicaSettings.defaults(1));
        learn(host, state);
        return host;
    }

    private void learn(PartitionHost host, PartitionState state) {
        Map<Integer, BrokerView> brokers = Map.of(1, new BrokerView(1, 1, true), 2, new BrokerView(2, 2, true));
        host.metadata(new ReplicaEvent.MetadataChanged(state, brokers, 1), settings);
        pass(5);
    }

    private PartitionHost leader(int partition) {
        return host(PartitionState.created(id(partition), List.of(1), List.of(1), 1));
    }

    /** Returns the state of a partition that broker 2 leads. */
    private static PartitionState followed(int leaderEpoch, List<Integer> isr, List<Integer> adding) {
        return new PartitionState(
                id(0),
                List.of(1, 2),
                isr,
                List.of(),
                List.of(),
                2,
                leaderEpoch,
                leaderEpoch,
                false,
                adding,
                List.of(),
                Floor.NONE,
                List.of(),
                1);
    }

    private void produce(PartitionHost host) {
        host.writes().produce(new WrittenBatch(RECORDS, answers), (short) -1, Long.MAX_VALUE);
        pass(3);
    }

    /** Lets the leader answer a fetch with one batch. */
    private void fetch(PartitionHost host, long highWatermark) {
        FollowingPartition following = fetchers.following;
        long offset = following.position(false).offset();
        ByteBuffer bytes = new WrittenBatch(RECORDS, answers).validated(settings, offset, 1);
        List<ReplicaEvent.FetchedBatch> batches =
                List.of(new ReplicaEvent.FetchedBatch(offset, offset + RECORDS - 1, 1, 0, bytes.remaining()));
        following.fetched(
                new ReplicaEvent.FetchAnswered(
                        1, offset, ErrorCode.NONE, EpochAndOffset.UNDEFINED, highWatermark, 0, batches),
                bytes,
                0,
                () -> {});
        pass(5);
        assertThat(host.log().logEndOffset()).isEqualTo(offset + RECORDS);
    }

    private void pass(long ms) {
        for (long i = 0; i < ms; i++) {
            loop.runOnce(new MonoTime(++nowMs));
        }
    }

    /** Cuts the power, and returns the first partition's log as the next start finds it; null if it is gone. */
    private SegmentLog afterLossOfPower() throws IOException {
        disk.losePower();
        start("next boot", BOUND_MS);
        return loop.host(id(0)) == null ? null : loop.host(id(0)).log();
    }

    /** The disk decides by chance which unsynced names and bytes it keeps, so each case has many seeds. */
    @ParameterizedTest
    @CsvSource({"false, 1000000", "false, 100", "true, 1000000", "true, 100"})
    void youngLogSurvivesALossOfPowerAfterTheBound(boolean follows, int segmentBytes) throws IOException {
        settings = TopicSettings.defaults(LogSettings.DEFAULTS.withSegment(segmentBytes, Long.MAX_VALUE));
        for (int seed = 0; seed < 20; seed++) {
            disk = new SimDisk(new Random(seed));
            start("boot", BOUND_MS);
            PartitionHost host = follows ? host(followed(1, List.of(1, 2), List.of())) : leader(0);
            for (int round = 0; round < 1 + seed % 2; round++) {
                for (int i = 0; i < 3; i++) {
                    if (follows) {
                        fetch(host, 0);
                    } else {
                        produce(host);
                    }
                }
                pass(BOUND_MS);
            }
            SegmentLog before = host.log();

            SegmentLog after = afterLossOfPower();

            assertThat(after).as("seed %d", seed).isNotNull();
            assertThat(after.logStartOffset()).isZero();
            assertThat(after.logEndOffset()).as("seed %d", seed).isPositive().isEqualTo(before.logEndOffset());
            assertThat(after.epochs()).isEqualTo(before.epochs());
        }
    }

    /** The first batch of a log waits for a sync (R5.24), and thousands of those syncs may end together (X22). */
    @Test
    void firstWritesOfManyLogsResumeInSlices() {
        List<PartitionHost> hosts =
                IntStream.range(0, 2 * Slices.ROWS + 1).mapToObj(this::leader).toList();
        blocking.hang = true;
        hosts.forEach(this::produce);
        blocking.resume();

        for (int written : List.of(Slices.ROWS, 2 * Slices.ROWS, hosts.size())) {
            pass(1);
            assertThat(hosts).filteredOn(host -> host.log().logEndOffset() > 0).hasSize(written);
        }
    }

    @Test
    void startSyncsTheWritesThatAKilledBrokerHasLeft() throws IOException {
        produce(leader(0));
        start("boot", BOUND_MS);
        assertThat(loop.host(id(0)).log().recoveryPoint()).isZero();

        pass(BOUND_MS);

        assertThat(loop.host(id(0)).log().recoveryPoint()).isEqualTo(RECORDS);
        assertThat(afterLossOfPower().logEndOffset()).isEqualTo(RECORDS);
    }

    @Test
    void busyLogIsSyncedOnceInAPeriodAndAnIdleOneNever() {
        PartitionHost busy = leader(0);
        leader(1);
        for (int i = 0; i < 400; i++) {
            produce(busy);
            pass(97);
            assertThat(busy.unsyncedForMs()).isLessThan(BOUND_MS);
        }
        pass(BOUND_MS);
        assertThat(flushes.tasks).isBetween(10, 11);
        assertThat(busy.unsyncedForMs()).isZero();
        assertThat(loop.backgroundSyncs(directory).nextDeadlineMs()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void loopAsksForATurnWhenASyncIsDue() {
        PartitionHost host = leader(0);
        produce(host);
        for (long endMs = nowMs + BOUND_MS; host.log().recoveryPoint() == 0; pass(2)) {
            nowMs = loop.nextDeadline().ms() - 1;
            assertThat(nowMs).isLessThan(endMs);
        }
    }

    @Test
    void withoutABoundOnlyTheAgeGrows() throws IOException {
        start("boot", 0);
        PartitionHost host = leader(0);
        produce(host);
        pass(3 * BOUND_MS);

        assertThat(flushes.tasks).isZero();
        assertThat(host.unsyncedForMs()).isGreaterThanOrEqualTo(3 * BOUND_MS);
    }

    @Test
    void hangingSyncsDelayNoAppendAndNoOtherDisk() throws IOException {
        List<PartitionHost> hosts = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            hosts.add(leader(i));
        }
        flushes.hang = true;
        for (int round = 0; round < 3; round++) {
            hosts.forEach(this::produce);
            pass(BOUND_MS);
        }
        assertThat(answers).hasSize(30).containsOnly("0", "10", "20");
        assertThat(flushes.waiting).hasSize(4);
        assertThat(hosts).allMatch(host -> host.unsyncedForMs() >= 3 * BOUND_MS);

        PartitionHost moved = leader(10);
        produce(moved);
        LogDirectory other = open("other", "boot", new Threads());
        moved.moveTo(other, "1", () -> {});
        pass(100);
        assertThat(moved.directory()).isSameAs(other);
        produce(moved);
        pass(BOUND_MS);
        assertThat(moved.log().recoveryPoint()).isEqualTo(2 * RECORDS);

        flushes.resume();
        pass(100);
        assertThat(hosts).allMatch(host -> host.log().recoveryPoint() == 3 * RECORDS && host.unsyncedForMs() == 0);
    }

    /** A log that flush.messages has synced is still in the schedule of its disk when it leaves that disk. */
    @Test
    void logThatReturnsToADiskIsSyncedThereAgain() throws IOException {
        settings = TopicSettings.defaults(
                LogSettings.DEFAULTS.withFlush(new LogSettings.Flush(1 << 20, 2 * RECORDS, Long.MAX_VALUE)));
        PartitionHost host = leader(0);
        produce(host);
        produce(host);
        for (LogDirectory target : List.of(open("other", "boot", new Threads()), directory)) {
            host.moveTo(target, "1", () -> {});
            pass(BOUND_MS);
            assertThat(host.directory()).isSameAs(target);
        }

        produce(host);
        pass(BOUND_MS);

        assertThat(host.log().recoveryPoint()).isEqualTo(3 * RECORDS);
    }

    @Test
    void pausedLogIsSyncedWhenItResumes() {
        settings = TopicSettings.defaults(LogSettings.DEFAULTS.withSegment(100, Long.MAX_VALUE));
        PartitionHost host = leader(0);
        produce(host);
        blocking.hang = true;
        produce(host);
        pass(BOUND_MS);
        assertThat(host.paused()).as("for a roll").isTrue();
        assertThat(flushes.tasks).isZero();

        blocking.resume();
        pass(3);
        assertThat(host.log().recoveryPoint()).isEqualTo(2 * RECORDS);
    }

    /** Its next fetch lets the reassignment delete the old replicas, which had synced the records (G2.10). */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void addedReplicaSyncsItsCopyBeforeItCanJoinTheIsr(boolean leaderEpochChanges) throws IOException {
        flushes.hang = true;
        PartitionHost host = host(followed(1, List.of(2), List.of(1)));
        fetch(host, 3 * RECORDS);
        fetch(host, 3 * RECORDS);
        if (leaderEpochChanges) {
            learn(host, followed(2, List.of(2), List.of(1)));
        } else {
            fetch(host, 3 * RECORDS);
        }
        long end = host.log().logEndOffset();
        assertThat(fetchers.following.position(false)).isNull();
        pass(3);
        assertThat(fetchers.following.position(false)).isNull();

        fetchers.moves = 0;
        flushes.resume();
        pass(3);

        assertThat(fetchers.moves).as("the fetcher is notified").isPositive();
        assertThat(fetchers.following.position(false).offset()).isEqualTo(end);
        assertThat(afterLossOfPower().logEndOffset()).isEqualTo(end);
    }

    /** A wait before each fetch would keep it from catching up with a busy leader. */
    @Test
    void addedReplicaWaitsOnlyOnce() {
        PartitionHost host = host(followed(1, List.of(2), List.of(1)));
        fetch(host, RECORDS);
        assertThat(fetchers.following.position(false)).isNull();
        pass(3);

        flushes.hang = true;
        fetch(host, 2 * RECORDS);
        fetch(host, 4 * RECORDS);
        fetch(host, 4 * RECORDS);
        assertThat(fetchers.following.position(false)).isNotNull();
    }

    @ParameterizedTest
    @CsvSource({"10, 9223372036854775807", "9223372036854775807, 50"})
    void flushKeysCoverTheWritesDuringASync(long flushMessages, long flushMs) throws IOException {
        start("boot", 0);
        settings = TopicSettings.defaults(
                LogSettings.DEFAULTS.withFlush(new LogSettings.Flush(1 << 20, flushMessages, flushMs)));
        PartitionHost host = leader(0);
        flushes.hang = true;
        produce(host);
        pass(60);
        assertThat(flushes.waiting).hasSize(1);

        produce(host);
        flushes.resume();
        pass(60);

        assertThat(host.log().recoveryPoint()).isEqualTo(2 * RECORDS);
    }
}

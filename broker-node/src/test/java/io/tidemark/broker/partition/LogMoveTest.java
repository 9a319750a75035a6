package io.tidemark.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import io.tidemark.broker.core.replica.BrokerView;
import io.tidemark.broker.core.replica.Fetch;
import io.tidemark.broker.core.replica.LeaderLease;
import io.tidemark.broker.core.replica.Moves;
import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.core.replica.ReplicaSettings;
import io.tidemark.broker.core.replica.SessionClock;
import io.tidemark.broker.partition.loop.LoopSettings;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.partition.traffic.ReplicationQuotas;
import io.tidemark.broker.storage.directory.DataDirectory;
import io.tidemark.broker.storage.directory.DiskRoom;
import io.tidemark.broker.storage.directory.LogDirectories;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.directory.SpareFolder;
import io.tidemark.broker.storage.io.OffsetIndex;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.MemoryOffsetIndex;
import io.tidemark.broker.storage.log.SimDisk;
import io.tidemark.broker.storage.log.TierSettings;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.Floor;
import io.tidemark.model.metadata.MoveReason;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.PlacementChoice;
import io.tidemark.model.metadata.ThrottledReplicas;
import io.tidemark.model.metadata.UnsetTimes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Moves a log between disks on one event loop: beside a fast producer, and away from a disk that hangs (D9). */
@Tag("cluster")
class LogMoveTest {
    private static final PartitionId ID = new PartitionId(new TopicId(1, 2), 0);

    private final SimDisk disk = new SimDisk(new Random(1));
    private final OffsetIndex targetIndex = new MemoryOffsetIndex();
    private final Deque<Runnable> diskWork = new ArrayDeque<>();
    private final List<String> answers = new ArrayList<>();

    /** Runs while a step that syncs the copy reads the index of the source. */
    private Runnable duringSync = () -> {};

    private LogDirectory source;
    private LogDirectory target;
    private PartitionLoop loop;
    private PartitionHost host;
    private long nowMs;

    @BeforeEach
    void leadOnePartition() throws IOException {
        OffsetIndex index = new MemoryOffsetIndex();
        source = open("source", Reflection.newProxy(OffsetIndex.class, (proxy, method, arguments) -> {
            if (method.getName().equals("entries")) {
                duringSync.run();
            }
            return method.invoke(index, arguments);
        }));
        target = open("target", targetIndex);
        LogDirectories forNewLogs = new LogDirectories(List.of(source), false);
        loop = new PartitionLoop(
                0,
                1,
                () -> new MonoTime(nowMs),
                new PartitionPorts(
                        forNewLogs,
                        Runnable::run,
                        null,
                        new NotedFailures(),
                        new ReplicationQuotas(),
                        new ProducerRoom()),
                LoopSettings.BARE);
        loop.wire(new Partitions(List.of(loop)), new NoFetchers());
        TopicSettings settings = TopicSettings.defaults(LogSettings.DEFAULTS);
        host = loop.create(
                ID, new LogName("t", 0), settings, ReplicaSettings.of(1, 30_000, 100, 1000, LeaderLease.endless()));
        turns(5);
        host.metadata(
                new ReplicaEvent.MetadataChanged(
                        PartitionState.created(ID, List.of(1), List.of(1), 1),
                        Map.of(1, new BrokerView(1, 1, true)),
                        1),
                settings);
        write(1);
    }

    private LogDirectory open(String name, OffsetIndex index) throws IOException {
        Path root = Path.of("/" + name);
        disk.createDirectory(root);
        DataDirectory files = DataDirectory.open(disk, root, index, "boot", "run");
        files.startLoading();
        LogDirectory directory = new LogDirectory(
                name,
                files,
                new DiskRoom(0),
                new LogDirectory.Workers(diskWork::add, Runnable::run, Runnable::run, Runnable::run),
                (log, problem) -> {});
        directory.recovered(1, List.of(), false);
        return directory;
    }

    private void turns(int count) {
        for (int i = 0; i < count; i++) {
            loop.runOnce(new MonoTime(++nowMs));
            if (!diskWork.isEmpty()) {
                diskWork.remove().run();
            }
        }
    }

    /** Writes at least that many bytes. */
    private void write(int bytes) {
        for (long end = host.sizeInBytes() + bytes; host.sizeInBytes() < end; turns(5)) {
            host.writes().produce(new WrittenBatch(1_000, 0, answers), (short) -1, Long.MAX_VALUE);
        }
    }

    @Test
    void moveEndsAlthoughMoreThanAMebibyteArrivesDuringEachSync() {
        duringSync = () -> write(host.paused() ? 0 : 1_100_000);

        host.moveTo(target, "1", () -> {});
        turns(60);

        assertThat(host.directory()).isSameAs(target);
        assertThat(host.log().logEndOffset()).isEqualTo(1_000L * answers.size());
        assertThat(host.sizeInBytes()).isGreaterThan(1_100_000);
    }

    /** No copy uses a disk's reserve (D13). The target has room at first; then the log grows, or other files do. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void moveEndsWhenItsRestNoLongerFits(boolean logGrows) throws IOException {
        write(3_000_000);
        target.room().update(100_000_000, 5_000_000);
        loop.ports().quotas().disks().rate(1_000_000);
        host.moveTo(target, "1", () -> {});
        turns(20);
        assertThat(host.move().copy().bytes()).isPositive();

        if (logGrows) {
            write(2_000_000);
        } else {
            target.room().update(100_000_000, 1_000_000);
        }
        turns(8_000);

        assertThat(host.move()).isNull();
        assertThat(host.directory()).isSameAs(source);
        assertThat(SpareFolder.list(disk, target.path())).isEmpty();
    }

    /** The rebuild of the replica needs the target (D8), and the read may never return. */
    @Test
    void sourceThatHangsDoesNotHoldTheTarget() throws IOException {
        List<Boolean> free = new ArrayList<>();
        duringSync = () -> {
            free.add(target.isFreeFor(ID));
            source.fail(new IOException("a call hangs"));
            loop.dropOffline();
            turns(10);
            free.add(target.isFreeFor(ID));
        };

        host.moveTo(target, "1", () -> {});
        turns(60);

        assertThat(free).containsExactly(false, true);
        assertThat(target.failure()).isNull();
        assertThat(targetIndex.entries(ID, 0)).isEmpty();
        assertThat(SpareFolder.list(disk, target.path())).isEmpty();
    }

    /** The disks answer at once here, and the move has no throttle. */
    @Test
    void moveEndsAlthoughAMebibyteArrivesInEachTurnOfTheLoop() {
        host.moveTo(target, "1", () -> {});
        for (int turn = 0; turn < 40 && host.directory() != target; turn++) {
            host.writes().produce(new WrittenBatch(30_000, 0, answers), (short) -1, Long.MAX_VALUE);
            host.writes().produce(new WrittenBatch(30_000, 0, answers), (short) -1, Long.MAX_VALUE);
            do {
                turns(1);
            } while (!diskWork.isEmpty());
        }

        assertThat(host.directory())
                .as(() -> host.move().copy().leftBytes() + " of " + host.sizeInBytes() + " bytes are left")
                .isSameAs(target);
    }

    /**
     * The balancer's moves have quotas of their own (R7.112). Kafka's tool leaves its throttle behind until somebody
     * runs it with --verify.
     */
    @Test
    void throttleOfKafkaDoesNotHoldTheTargetOfTheBalancer() {
        TopicSettings usual = TopicSettings.defaults(LogSettings.DEFAULTS);
        ThrottledReplicas all = ThrottledReplicas.of("*", 1);
        host.metadata(
                new ReplicaEvent.MetadataChanged(
                        host.state().with(Moves.begun(ID, List.of(2, 1), 1, 2, MoveReason.EVEN)),
                        Map.of(1, new BrokerView(1, 1, true), 2, new BrokerView(2, 2, true)),
                        2),
                new TopicSettings(
                        usual.log(),
                        usual.compression(),
                        usual.levels(),
                        false,
                        usual.timestampBeforeMaxMs(),
                        usual.timestampAfterMaxMs(),
                        usual.maxUnpackedBytes(),
                        usual.cleanupPolicy(),
                        all,
                        all,
                        TierSettings.OFF,
                        UnsetTimes.NONE));
        loop.ports().quotas().leader().rate(1);
        SessionClock session = new SessionClock();
        List<Boolean> served = new ArrayList<>();

        for (int fetch = 0; fetch < 3; fetch++) {
            long offset = host.highWatermark();
            write(1);
            fetch(offset, session, served);
        }

        assertThat(served).containsExactly(true, true, true);
    }

    /** With a min ISR of 2 the writes wait for the new replica, so nothing may slow it down. */
    @ParameterizedTest
    @CsvSource({"1, false", "2, true"})
    void replicaThatTheControllersAddHasTheQuotaOfMovesUnlessWritesWaitForIt(int minIsr, boolean isServed) {
        PartitionState growing = new PartitionState(
                        ID,
                        List.of(1, 2),
                        List.of(1),
                        List.of(),
                        List.of(),
                        1,
                        0,
                        1,
                        false,
                        List.of(2),
                        List.of(),
                        Floor.NONE,
                        List.of(),
                        minIsr)
                .withPlacing(PlacementChoice.GROWING);
        host.metadata(
                new ReplicaEvent.MetadataChanged(
                        growing, Map.of(1, new BrokerView(1, 1, true), 2, new BrokerView(2, 2, true)), 2),
                TopicSettings.defaults(LogSettings.DEFAULTS));
        loop.ports().quotas().moveRate(0);
        List<Boolean> served = new ArrayList<>();

        fetch(0, new SessionClock(), served);

        assertThat(served.contains(true)).isEqualTo(isServed);
    }

    /** Fetches as broker 2, and notes whether the answer has records. */
    private void fetch(long offset, SessionClock session, List<Boolean> served) {
        ReadSink sink = Reflection.newProxy(ReadSink.class, (proxy, method, arguments) -> {
            if (method.getName().equals("read")) {
                served.add(arguments[0] != null);
            }
            return !method.getName().equals("declinesCostlyRead");
        });
        session.fetched(nowMs, 2);
        host.reads().read(new Fetch.OfFollower(2, -1, offset, -1, 0, session, true), 1 << 20, true, sink);
        turns(5);
    }
}

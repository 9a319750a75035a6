package io.tidemark.broker.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.controllers.QuorumPort;
import io.tidemark.broker.core.replica.BrokerView;
import io.tidemark.broker.core.replica.LeaderLease;
import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.core.replica.ReplicaSettings;
import io.tidemark.broker.partition.NoFetchers;
import io.tidemark.broker.partition.NotedFailures;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.PartitionPorts;
import io.tidemark.broker.partition.ProducerRoom;
import io.tidemark.broker.partition.loop.LoopSettings;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.partition.traffic.ReplicationQuotas;
import io.tidemark.broker.storage.directory.BrokenMoves;
import io.tidemark.broker.storage.directory.DataDirectory;
import io.tidemark.broker.storage.directory.DiskRoom;
import io.tidemark.broker.storage.directory.LogDirectories;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.directory.Removal;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.MemoryOffsetIndex;
import io.tidemark.broker.storage.log.SimDisk;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.config.DiskConfig;
import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.Site;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/** A broker with two disks, one loop and the real {@link DiskKeeper}. The controller accepts every report. */
final class KeeperRig implements QuorumPort {
    static final int TIMEOUT_MS = 30_000;
    private static final long EPOCH = 0;

    /** @param looks at a drive, which each round takes */
    record Work(int looks, int reports) {}

    /** The reasons for which the keeper has ended the broker. */
    final List<String> fatal = new ArrayList<>();

    private final LeaderLease lease = LeaderLease.of(DiskKeeper.TICK_MS);
    private final SimDisk disk = new SimDisk(new Random(1));
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private final LogDirectory source;
    private final LogDirectory target;
    private final PartitionLoop loop;
    private final DiskKeeper keeper;
    private ClusterImage image = ClusterImage.EMPTY;
    private long nowMs;
    private int looks;
    private int reports;

    KeeperRig() throws IOException {
        source = open("source");
        target = open("target");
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
        Partitions partitions = new Partitions(List.of(loop));
        loop.wire(partitions, new NoFetchers());
        keeper = new DiskKeeper(
                new DiskKeeper.Ports(
                        1,
                        () -> EPOCH,
                        () -> image,
                        this,
                        lease,
                        partitions,
                        tasks::add,
                        () -> new MonoTime(nowMs),
                        () -> Removal.DELETE,
                        fatal::add),
                new DiskConfig(
                        List.of(source.path(), target.path()),
                        source.path(),
                        TIMEOUT_MS,
                        -1,
                        false,
                        "",
                        Long.MAX_VALUE),
                List.of(new CountingDrive(source), new CountingDrive(target)));
    }

    private LogDirectory open(String name) throws IOException {
        Path root = Path.of("/" + name);
        disk.createDirectory(root);
        DataDirectory files = DataDirectory.open(disk, root, new MemoryOffsetIndex(), "boot", "run");
        files.startLoading();
        LogDirectory directory = new LogDirectory(
                name,
                files,
                new DiskRoom(0),
                new LogDirectory.Workers(tasks::add, Runnable::run, Runnable::run, Runnable::run),
                (log, problem) -> {});
        directory.recovered(1, List.of(), false);
        return directory;
    }

    Work drain(int logs) {
        List<PartitionId> ids = IntStream.range(0, logs)
                .mapToObj(n -> new PartitionId(new TopicId(1, 2), n))
                .toList();
        List<PartitionHost> hosts = ids.stream().map(this::lead).toList();

        apply(List.of(
                new MetadataRecord.LevelFinalized(MetadataLevel.LOWEST),
                new MetadataRecord.BrokerRegistered(
                        1, EPOCH, "run", List.of("source", "target"), List.of(), "", "", 1, 4, false),
                new MetadataRecord.DisksChanged(
                        1,
                        0,
                        "source",
                        List.of(DriveStates.state(source, path -> false), DriveStates.state(target, path -> false))),
                new MetadataRecord.ReplicasPlaced(1, new Site("source", "target", 0), ids, false)));
        turns(100 * logs);

        assertThat(hosts).allMatch(host -> host.directory() == target);
        assertThat(ids).allMatch(id -> image.disks().of(1).site(id).equals(Site.in("target")));
        return new Work(looks, reports);
    }

    /** The metadata has no registration of this broker, so the keeper never gets to report the failure. */
    void failDisk() {
        source.fail(new IOException("Input/output error"));
    }

    /** @param inService true if a controller answers the heartbeats meanwhile */
    void tickFor(long ms, boolean inService) {
        for (long end = nowMs + ms; nowMs < end; ) {
            if (inService) {
                lease.answered(new MonoTime(nowMs));
            }
            keeper.tick();
            turns((int) DiskKeeper.TICK_MS);
        }
    }

    private PartitionHost lead(PartitionId id) {
        TopicSettings settings = TopicSettings.defaults(LogSettings.DEFAULTS);
        PartitionHost host = loop.create(
                id,
                new LogName("t", id.partition()),
                settings,
                ReplicaSettings.of(1, 30_000, 100, 1000, LeaderLease.endless()));
        turns(5);
        host.metadata(
                new ReplicaEvent.MetadataChanged(
                        PartitionState.created(id, List.of(1), List.of(1), 1),
                        Map.of(1, new BrokerView(1, 1, true)),
                        1),
                settings);
        return host;
    }

    private void turns(int count) {
        for (int i = 0; i < count; i++) {
            loop.runOnce(new MonoTime(++nowMs));
            while (!tasks.isEmpty()) {
                tasks.remove().run();
            }
        }
    }

    private void apply(List<MetadataRecord> records) {
        image = image.apply(
                image.index() + 1, new MetadataEntry(image.tip(), 0, null, records, new QuorumReply.Done()));
        keeper.onImage(image);
    }

    @Override
    public CompletionStage<QuorumReply.Answer> submit(QuorumCommand command) {
        reports++;
        apply(new ArrayList<>(
                MetadataRecord.ReplicasPlaced.of(1, ((QuorumCommand.ReportDisks) command).sites(), false)));
        return CompletableFuture.completedFuture(new QuorumReply.Answer(image.index(), new QuorumReply.Done()));
    }

    @Override
    public CompletionStage<QuorumReply.Answer> attempt(QuorumCommand command) {
        return submit(command);
    }

    private final class CountingDrive implements Drive {
        private final LogDirectory directory;

        CountingDrive(LogDirectory directory) {
            this.directory = directory;
        }

        @Override
        public Path path() {
            return directory.path();
        }

        @Override
        public LogDirectory directory() {
            looks++;
            return directory;
        }

        @Override
        public String problem() {
            return "";
        }

        @Override
        public CompletableFuture<Void> reopen(boolean format, BrokenMoves moves, Set<String> taken) {
            throw new AssertionError("no drive fails");
        }
    }
}

package io.tidemark.broker.partition;

import io.tidemark.broker.core.replica.BrokerView;
import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.core.replica.ReplicaSettings;
import io.tidemark.broker.partition.loop.LoopSettings;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.partition.traffic.ReplicationQuotas;
import io.tidemark.broker.storage.directory.DataDirectory;
import io.tidemark.broker.storage.directory.DiskRoom;
import io.tidemark.broker.storage.directory.LogDirectories;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.journal.Journal;
import io.tidemark.broker.storage.journal.JournalSettings;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.MemoryOffsetIndex;
import io.tidemark.broker.storage.log.SimDisk;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.Floor;
import io.tidemark.model.metadata.PartitionState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;

/** One event loop that leads partitions on a simulated disk with a journal, whose times are those of a broker. */
final class JournaledLoop {
    static final Path ROOT = Path.of("/data");
    static final long RESERVE_BYTES = 1 << 20;

    private static final TopicSettings TOPIC = TopicSettings.defaults(LogSettings.DEFAULTS.withSynced(true));

    /** Runs each task at once, unless it hangs. */
    static final class Threads implements Executor {
        private final Queue<Runnable> waiting = new ArrayDeque<>();
        boolean hang;

        @Override
        public void execute(Runnable task) {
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

    final SimDisk disk = new SimDisk(new Random(1));
    final Threads frames = new Threads();
    final Threads flushes = new Threads();
    final List<String> answers = new ArrayList<>();
    /** The files and folders that were synced, and likewise written, once for each time. */
    final List<Path> synced = new ArrayList<>();

    final List<Path> written = new ArrayList<>();
    final LogDirectory directory;
    boolean framesFail;
    long nowMs;

    private final JournalSettings settings;
    private final PartitionLoop loop;

    JournaledLoop(int fileBytes, int files) throws IOException {
        JournalSettings shipped = JournalSettings.of((long) files * fileBytes, 0);
        settings = new JournalSettings(
                shipped.bytes(),
                1,
                new JournalSettings.Sizes(512, fileBytes, fileBytes),
                shipped.checkpoint(),
                shipped.ownSyncs());
        directory = open(ROOT, frames);
        loop = new PartitionLoop(
                0,
                1,
                () -> new MonoTime(nowMs),
                new PartitionPorts(
                        new LogDirectories(List.of(directory), false),
                        Runnable::run,
                        null,
                        new NotedFailures(),
                        new ReplicationQuotas(),
                        new ProducerRoom()),
                new LoopSettings(5_000, 1, 1 << 20, LoopSettings.EPOCHS_PER_TURN));
        loop.wire(new Partitions(List.of(loop)), new NoFetchers());
        disk.faults(new SimDisk.Faults() {
            @Override
            public void before(SimDisk.Operation operation, Path path, int bytes) throws IOException {
                if (framesFail && path.startsWith(ROOT.resolve("journal"))) {
                    throw new IOException("input/output error");
                } else if (operation == SimDisk.Operation.WRITE) {
                    written.add(path);
                } else if (operation == SimDisk.Operation.SYNC || operation == SimDisk.Operation.REPLACE) {
                    synced.add(path);
                }
            }

            @Override
            public void beforeDirectory(Path folder) {
                if (disk.exists(folder)) {
                    synced.add(folder);
                }
            }
        });
    }

    /** Opens a directory whose journal has its first files. */
    LogDirectory open(Path root, Executor ofFrames) throws IOException {
        disk.createDirectory(root);
        DataDirectory files = DataDirectory.open(disk, root, new MemoryOffsetIndex(), "boot", "run");
        files.startLoading();
        LogDirectory opened = new LogDirectory(
                root.toString(),
                files,
                new DiskRoom(RESERVE_BYTES),
                new LogDirectory.Workers(Runnable::run, flushes, Runnable::run, Runnable::run),
                (_, _) -> {});
        opened.recovered(1, List.of(), true);
        opened.logs().startJournal(settings, new Journal.Threads(ofFrames, Runnable::run, () -> 0));
        opened.journal().ownSync(nowMs);
        return opened;
    }

    List<PartitionHost> leaders(int first, int count) {
        List<PartitionHost> hosts = IntStream.range(first, first + count)
                .mapToObj(partition -> loop.create(
                        new PartitionId(new TopicId(1, 2), partition),
                        new LogName("t", partition),
                        TOPIC,
                        ReplicaSettings.defaults(1)))
                .toList();
        hosts.forEach(host -> lead(host, 0));
        turns(2 * count + 5);
        return hosts;
    }

    void lead(PartitionHost host, int epoch) {
        List<Integer> alone = List.of(1);
        List<Integer> none = List.of();
        PartitionState state = new PartitionState(
                host.id(), alone, alone, none, none, 1, epoch, epoch, false, none, none, Floor.NONE, List.of(), 1);
        host.metadata(new ReplicaEvent.MetadataChanged(state, Map.of(1, new BrokerView(1, 1, true)), 1), TOPIC);
    }

    void produce(PartitionHost host) {
        produce(host, 1);
    }

    /** Sends a batch of one record. */
    void produce(PartitionHost host, long timestamp) {
        host.writes().produce(new WrittenBatch(1, timestamp, answers), (short) -1, Long.MAX_VALUE);
    }

    /** Runs turns of one millisecond. */
    void turns(int count) {
        for (int i = 0; i < count; i++) {
            loop.runOnce(new MonoTime(++nowMs));
        }
    }

    /** Runs only the turns for which the loop asks. */
    void pass(long ms) {
        long untilMs = nowMs + ms;
        while (nowMs < untilMs) {
            turns(2);
            nowMs = Math.max(nowMs, Math.min(untilMs, loop.nextDeadline().ms() - 1));
        }
    }
}

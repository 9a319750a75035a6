package io.tidemark.broker.storage.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.storage.directory.DataDirectory;
import io.tidemark.broker.storage.directory.DiskRoom;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.directory.Removal;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.MemoryOffsetIndex;
import io.tidemark.broker.storage.log.RecentWrites;
import io.tidemark.broker.storage.log.SimDisk;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.node.DirectoryIdentity;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/** A data directory with a tiny journal on a simulated disk. Its process ends before the disk operation that a test names. */
final class JournalRig {
    static final Path ROOT = Path.of("/data");
    static final Path META = ROOT.resolve(DirectoryIdentity.FILE);
    static final byte[] PLAIN_FORMAT = "version=1\ntidemark.format.version=1\n".getBytes(StandardCharsets.UTF_8);
    static final LogSettings LOGS =
            LogSettings.DEFAULTS.withIndexSpacing(150, 300).withSynced(true);
    static final int BLOCK = 128;
    static final long FILE_MS = 1_000;

    private static final int FILE_BYTES = 8 * BLOCK;
    private static final JournalSettings SETTINGS = new JournalSettings(
            6 * FILE_BYTES,
            1,
            new JournalSettings.Sizes(BLOCK, FILE_BYTES, FILE_BYTES),
            new JournalSettings.Checkpoint(1 << 20, 30_000, FILE_MS),
            new JournalSettings.OwnSyncs(Integer.MAX_VALUE, 1, 1 << 20));

    enum Crash {
        KILL,
        POWER
    }

    interface Work {
        void run() throws IOException;
    }

    /** Thrown by the disk operation that ends the process, and by all later ones. */
    private static final class Ended extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    final SimDisk disk;
    final Map<LogName, TrackedLog> logs = new TreeMap<>();
    LogDirectory directory;
    RecentWrites ring;
    int operations;

    private final Random random;
    private final MemoryOffsetIndex index = new MemoryOffsetIndex();
    private final Queue<Work> tasks = new ArrayDeque<>();
    private int endBefore = Integer.MAX_VALUE;
    private int boot;
    private int run;
    private long nowMs;

    JournalRig(long seed) throws IOException {
        random = new Random(seed);
        disk = new SimDisk(random);
        disk.createDirectory(ROOT);
        disk.replace(META, PLAIN_FORMAT);
        disk.faults(new SimDisk.Faults() {
            @Override
            public void before(SimDisk.Operation operation, Path path, int bytes) {
                beforeDirectory(path);
            }

            @Override
            public void beforeDirectory(Path path) {
                operations++;
                requireAlive();
            }
        });
        start();
        directory.journal().ownSync(nowMs);
        settle();
    }

    /** The journal and the removals catch all exceptions, so the rig asks again after them. */
    private void requireAlive() {
        if (operations > endBefore) {
            throw new Ended();
        }
    }

    void start() throws IOException {
        tasks.clear();
        ring = new RecentWrites(2_048);
        DataDirectory files = DataDirectory.open(disk, ROOT, index, "boot " + boot, "run " + run++);
        files.startLoading();
        LogDirectory.Workers inline =
                new LogDirectory.Workers(Runnable::run, Runnable::run, Runnable::run, Runnable::run);
        directory = new LogDirectory("", files, new DiskRoom(0), inline, (_, _) -> {});
        Set<LogName> absent = new HashSet<>(logs.keySet());
        for (DataDirectory.FoundLog found : files.logs()) {
            assertThat(absent.remove(found.name()))
                    .as("%s is not deleted", found)
                    .isTrue();
            logs.get(found.name())
                    .recovered(
                            files.openLog(found, LOGS).log(), directory.logs().found(found.name(), found.id()));
        }
        absent.forEach(name -> assertThat(logs.remove(name).acknowledged)
                .as("the records of %s, which is gone", name)
                .isZero());
        files.allLogsOpened(true);
        directory.logs().startJournal(SETTINGS, new Journal.Threads(this::later, this::later, () -> 0));
    }

    private void later(Runnable task) {
        tasks.add(task::run);
    }

    TrackedLog create(int partition, long topic) throws IOException {
        TrackedLog log = new TrackedLog(new LogName("t", partition), new PartitionId(new TopicId(1, topic), partition));
        logs.put(log.name, log);
        log.create(directory.logs());
        return log;
    }

    void delete(TrackedLog log) {
        log.acknowledged = 0;
        directory.logs().remove(log.claim, log.log, Removal.DELETE, Runnable::run, _ -> {});
        requireAlive();
        logs.remove(log.name);
    }

    /** Appends a batch, and hands it to the journal if that can take it. */
    void append(TrackedLog log, int records) throws IOException {
        log.append(records, ring);
        log.handOver(directory.journal(), _ -> {}, () -> tasks.add(() -> flush(log)));
    }

    private void flush(TrackedLog log) throws IOException {
        if (logs.get(log.name) == log) {
            log.log.flushNow();
        }
    }

    /** Lets the journal work until it is idle. The logs that it has not served then sync their segments. */
    void settle() throws IOException {
        directory.journal().begin(nowMs);
        runTasks();
        for (TrackedLog log : logs.values()) {
            if (log.log.durableEnd() < log.log.logEndOffset()) {
                log.log.journal().refused();
                log.log.flushNow();
                log.acknowledge();
                directory.journal().ownSync(nowMs);
            }
        }
        runTasks();
    }

    void pass(long ms) throws IOException {
        nowMs += ms;
        directory.journal().tick(nowMs);
        runTasks();
    }

    private void runTasks() throws IOException {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
            logs.values().forEach(TrackedLog::acknowledge);
            requireAlive();
            assertThat(directory.failure()).isNull();
        }
    }

    /** Ends the process before the disk operation with this number, counted from 0. Returns false if the work has fewer. */
    boolean cutShort(Work work, int operation, Crash kind) throws IOException {
        endBefore = operations + operation;
        try {
            work.run();
        } catch (Ended e) {
            assertThat(operations).isGreaterThan(endBefore);
        }
        boolean cut = operations > endBefore;
        crash(kind);
        return cut;
    }

    void crash(Crash kind) {
        endBefore = Integer.MAX_VALUE;
        if (kind == Crash.POWER) {
            boot++;
            disk.losePower();
        }
        if (random.nextBoolean()) {
            index.crash();
        } else {
            index.flush();
        }
    }

    /** Starts a process. Fails unless all logs are whole and none is doubted (J1, J2, J7), and the journal is gone (J10). */
    void startWhole() throws IOException {
        start();
        for (TrackedLog log : logs.values()) {
            log.verify();
        }
        // Two crashes in a row can leave the name of a deleted log in a checkpoint, and then that log counts as
        // missing.
        assertThat(directory.files().state().doubted()).isEmpty();
        directory.files().judged(1, true);
        assertThat(disk.read(META)).isEqualTo(PLAIN_FORMAT);
        assertThat(disk.exists(ROOT.resolve(JournalState.FOLDER))).isFalse();
    }
}

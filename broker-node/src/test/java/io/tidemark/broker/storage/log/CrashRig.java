package io.tidemark.broker.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.storage.directory.DataDirectory;
import io.tidemark.broker.storage.directory.NewLog;
import io.tidemark.broker.storage.io.OffsetIndex;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/**
 * A data directory on a simulated disk. Its process ends before the disk operation that a test names, and can be
 * started again. The directory has two logs, so that every test also covers a crash between the operations of two logs
 * on the files that they share.
 */
final class CrashRig {
    static final LogName NAME = new LogName("t", 3);
    static final PartitionId ID = new PartitionId(new TopicId(7, 9), 3);
    static final LogName OTHER_NAME = new LogName("other", 0);
    static final PartitionId OTHER_ID = new PartitionId(new TopicId(8, 8), 0);
    static final LogSettings SETTINGS =
            LogSettings.DEFAULTS.withIndexSpacing(150, 300).withHotBytes(500).withFlushBytes(1);

    static final Path ROOT = Path.of("/sim");
    /** The methods of the index that reach the disk at once. */
    private static final Set<String> INDEX_FLUSHES = Set.of("flush", "deleteLog", "deleteLogs", "keepOnly");

    /** How a process ends without a shutdown. */
    enum Crash {
        /** What was written survives. */
        PROCESS,
        /** What was not synced may be lost. */
        POWER
    }

    /** Thrown by the disk operation that ends the process, and by all that the process still tries after it. */
    static final class Ended extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    final SimDisk disk;
    private final Random random;
    private final LogSettings settings;
    final MemoryOffsetIndex index = new MemoryOffsetIndex();
    private final OffsetIndex countedIndex;
    private int operations;
    private int endBefore = Integer.MAX_VALUE;
    private int boot;
    private int run;
    private final Map<PartitionId, LogCourse> known = new TreeMap<>();
    /** The logs of the running process. */
    final Map<LogName, LogCourse> logs = new TreeMap<>();

    DataDirectory directory;
    /** True once the client whose request is part of the test has its answer. */
    boolean answered;

    /** Creates a directory with both logs, which have synced and unsynced batches. */
    CrashRig(long seed) throws IOException {
        this(seed, false);
    }

    /** @param synced true for a broker that acknowledges only synced records */
    CrashRig(long seed, boolean synced) throws IOException {
        settings = SETTINGS.withSynced(synced);
        random = new Random(seed);
        disk = new SimDisk(random);
        disk.createDirectory(ROOT);
        disk.faults(new SimDisk.Faults() {
            @Override
            public void before(SimDisk.Operation operation, Path path, int bytes) {
                count();
            }

            @Override
            public void beforeDirectory(Path changed) {
                count();
            }
        });
        countedIndex = (OffsetIndex) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {OffsetIndex.class}, (proxy, method, arguments) -> {
                    if (INDEX_FLUSHES.contains(method.getName())) {
                        count();
                    }
                    try {
                        return method.invoke(index, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
        start();
        create(OTHER_NAME, OTHER_ID);
        create(NAME, ID).fill();
        LogCourse other = logs.get(OTHER_NAME);
        other.append(0, 2);
        other.flush();
        other.append(1, 3);
        directory.checkpointRecoveryPoints();
        directory.checkpointHighWatermarks(Map.of(ID, log().log.recoveryPoint(), OTHER_ID, 2L));
        log().append(2, 2);
        log().append(2, 1);
    }

    private void count() {
        if (operations >= endBefore) {
            throw new Ended();
        }
        operations++;
    }

    /** The log that tests change. */
    LogCourse log() {
        return logs.get(NAME);
    }

    LogCourse create(LogName name, PartitionId id) throws IOException {
        LogCourse course = known.computeIfAbsent(id, LogCourse::new);
        course.opened(new NewLog(directory, name, id, settings).create());
        logs.put(name, course);
        return course;
    }

    DataDirectory.FoundLog found() {
        return new DataDirectory.FoundLog(NAME, ID, ROOT.resolve(NAME.toString()));
    }

    /** Starts a process on the directory. Afterwards {@link #logs} has the logs that it found. */
    void start() throws IOException {
        directory = DataDirectory.open(disk, ROOT, countedIndex, "boot " + boot, "run " + run++);
        directory.startLoading();
        logs.clear();
        for (DataDirectory.FoundLog found : directory.logs()) {
            LogCourse course = known.get(found.id());
            course.opened(directory.openLog(found, settings));
            logs.put(found.name(), course);
        }
        directory.allLogsOpened(settings.disk().synced());
    }

    /** The number of disk operations that {@code work} takes. */
    int operationsOf(Work work) throws IOException {
        int before = operations;
        work.run(this);
        return operations - before;
    }

    /** What a process does until it ends. */
    interface Work {
        void run(CrashRig rig) throws IOException;
    }

    /**
     * Ends the process before the disk operation with this number, counted from 0, or after all of {@code work} if it
     * takes fewer.
     */
    void cutShort(Work work, int operation, Crash kind) throws IOException {
        endBefore = operations + operation;
        try {
            work.run(this);
        } catch (Ended e) {
            assertThat(operations).isEqualTo(endBefore);
        }
        crash(kind);
    }

    void crash(Crash kind) {
        endBefore = Integer.MAX_VALUE;
        if (kind == Crash.POWER) {
            boot++;
            disk.losePower();
        }
        // The index writes to disk when it likes, and at each flush.
        if (random.nextBoolean()) {
            index.crash();
        } else {
            index.flush();
        }
    }
}

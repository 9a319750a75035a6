package io.tidemark.broker.storage.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.storage.directory.DataDirectory;
import io.tidemark.broker.storage.directory.DiskRoom;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.disk.RealDisk;
import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.io.ForwardingDisk;
import io.tidemark.broker.storage.io.OpenFiles;
import io.tidemark.broker.storage.log.FlushTask;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.MemoryOffsetIndex;
import io.tidemark.broker.storage.log.PartitionMetadata;
import io.tidemark.broker.storage.log.RecentWrites;
import io.tidemark.broker.storage.log.Segment;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The journal on a real disk, with real threads for its frames, its files, the writers and their flushes. */
@Tag("cluster")
@Timeout(120)
class JournalThreadsTest {
    private static final int WRITERS = 3;
    private static final int LOGS_EACH = 3;
    private static final int ROUNDS = 60;
    private static final JournalSettings SETTINGS = new JournalSettings(
            64 << 20,
            1,
            new JournalSettings.Sizes(4_096, 32 << 10, 64 << 10),
            new JournalSettings.Checkpoint(1 << 20, 30_000, 120_000),
            new JournalSettings.OwnSyncs(Integer.MAX_VALUE, 1, 1 << 20));

    @TempDir
    Path root;

    private LogDirectory open(Disk disk, String boot) throws IOException {
        DataDirectory files = DataDirectory.open(disk, root, new MemoryOffsetIndex(), boot, boot);
        files.startLoading();
        return new LogDirectory("", files, new DiskRoom(0), null, (_, _) -> {});
    }

    private static TrackedLog create(LogDirectory directory, int partition) throws IOException {
        TrackedLog log = new TrackedLog(new LogName("t", partition), new PartitionId(new TopicId(1, 1), partition));
        log.create(directory.logs());
        return log;
    }

    /** The rings are small and descriptors are scarce, so the journal reads segments whose writes are held or stored just then. */
    @Test
    void writesOfSeveralThreadsAreReplayed() throws Exception {
        OpenFiles descriptors = new OpenFiles(Runnable::run);
        descriptors.limit(WRITERS * LOGS_EACH - 2);
        LogDirectory directory = open(new RealDisk(descriptors), "first");
        directory.files().allLogsOpened(true);
        List<TrackedLog> logs = new ArrayList<>();
        for (int i = 0; i < WRITERS * LOGS_EACH; i++) {
            logs.add(create(directory, i));
        }
        try (ThreadPoolExecutor threads = (ThreadPoolExecutor) Executors.newCachedThreadPool()) {
            threads.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
            directory.logs().startJournal(SETTINGS, new Journal.Threads(threads, threads, System::nanoTime));
            Journal journal = directory.journal();
            journal.ownSync(0);
            Awaitility.await().until(() -> journal.mostWriteBytes() > 0);
            List<Callable<Void>> writers = new ArrayList<>();
            for (int i = 0; i < logs.size(); i += LOGS_EACH) {
                List<TrackedLog> own = logs.subList(i, i + LOGS_EACH);
                writers.add(() -> write(own, ROUNDS, journal, threads));
            }
            for (Future<Void> writer : threads.invokeAll(writers)) {
                writer.get();
            }
            // The writers may have outrun the growth of the journal. This round fits into a free file.
            Awaitility.await()
                    .until(() ->
                            journal.figures().usedBytes() < journal.figures().bytes());
            write(logs.subList(0, LOGS_EACH), 1, journal, threads);
        }
        assertThat(directory.failure()).isNull();
        assertThat(logs).anyMatch(log -> log.log.recoveryPoint() < log.acknowledged);
        for (TrackedLog log : logs) {
            loseUnsynced(log);
        }
        directory.files().close();

        DataDirectory again = open(new RealDisk(), "second").files();
        assertThat(again.logs()).hasSameSizeAs(logs);
        for (DataDirectory.FoundLog found : again.logs()) {
            TrackedLog log = logs.get(found.id().partition());
            log.recovered(again.openLog(found, JournalRig.LOGS).log(), null);
            log.verify();
            log.log.abandon();
        }
        assertThat(again.state().doubted()).isEmpty();
        again.close();
    }

    private static Void write(List<TrackedLog> logs, int rounds, Journal journal, ExecutorService flushes)
            throws Exception {
        RecentWrites ring = new RecentWrites(1_024);
        Semaphore frames = new Semaphore(0);
        JournalWrite.Listener listener = _ -> frames.release();
        for (int round = 1; round <= rounds; round++) {
            List<JournalWrite> writes = new ArrayList<>();
            TrackedLog flushed = logs.get(round % LOGS_EACH);
            FlushTask task = round % 10 == 5 ? flushed.log.flushTask() : null;
            Future<?> flush = task == null
                    ? null
                    : flushes.submit(() -> {
                        task.run();
                        return null;
                    });
            for (int i = 0; i < 5 * LOGS_EACH; i++) {
                TrackedLog log = logs.get(i % LOGS_EACH);
                log.append(1 + i % 2, ring);
                log.log.journal().handOver(log.log.recoveryPoint(), log.log.logEndOffset(), (track, write) -> {
                    writes.add(write);
                    journal.add(track, write, listener);
                });
                journal.begin(0);
            }
            while (writes.stream().anyMatch(write -> write.outcome() == JournalWrite.Outcome.WAITING)) {
                frames.acquire();
            }
            if (flush != null) {
                flush.get();
                flushed.log.completed(task);
            }
            for (TrackedLog log : logs) {
                if (log.log.durableEnd() < log.log.logEndOffset()) {
                    log.log.journal().refused();
                    log.log.flushNow();
                }
                log.acknowledge();
            }
        }
        return null;
    }

    private void loseUnsynced(TrackedLog log) throws IOException {
        int synced = log.written.headMap(log.log.recoveryPoint()).values().stream()
                .mapToInt(batch -> batch.remaining())
                .sum();
        log.log.abandon();
        Path segment = root.resolve(log.name.toString()).resolve(Segment.fileName(0));
        try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
            file.truncate(synced);
        }
    }

    /** Retention stores the base of a tiered log beside a flush, and both write partition.metadata. */
    @Test
    void firstFlushKeepsTheMarkOfTheColdTier() throws Exception {
        AtomicReference<Thread> beforeNextWrite = new AtomicReference<>();
        Disk disk = new ForwardingDisk(new RealDisk()) {
            @Override
            public void put(Path path, byte[] content) throws IOException {
                Thread other = path.endsWith(PartitionMetadata.NAME) ? beforeNextWrite.getAndSet(null) : null;
                if (other != null) {
                    other.start();
                    Awaitility.await().until(() -> !other.isAlive() || other.getState() == Thread.State.BLOCKED);
                }
                super.put(path, content);
            }
        };
        LogDirectory directory = open(disk, "boot");
        TrackedLog log = create(directory, 0);
        log.append(1, null);
        log.log.retention().takeBase();
        FutureTask<Object> retention = new FutureTask<>(() -> {
            log.log.retention().deleteExpired(Runnable::run);
            return null;
        });
        beforeNextWrite.set(new Thread(retention));

        log.log.flushNow();
        retention.get();

        log.log.abandon();
        assertThat(root.resolve("t-0").resolve(PartitionMetadata.NAME))
                .content()
                .contains("tiered: true");
    }
}

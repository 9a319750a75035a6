package io.tidemark.server;

import io.tidemark.broker.disks.drive.DataDrive;
import io.tidemark.broker.disks.drive.DriveLifecycle;
import io.tidemark.broker.disks.drive.OpenDirectory;
import io.tidemark.server.UpkeepJob.Work;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Collects the periodic jobs of a broker's parts, and schedules them once the broker has its metadata. Jobs share one
 * thread, or that of their disk, and may block. The purpose of a job is for the log, where it completes a sentence that
 * begins with the word cannot.
 */
final class Jobs {
    private record Planned(BrokerThreads threads, long firstMs, long intervalMs, UpkeepJob job) {}

    private final BrokerContext broker;
    private final BrokerThreads threads;
    private final Function<DataDrive, BrokerThreads> diskThreads;
    private final List<Planned> planned = new ArrayList<>();

    Jobs(BrokerContext broker, BrokerThreads threads, Function<DataDrive, BrokerThreads> diskThreads) {
        this.diskThreads = diskThreads;
        this.threads = threads;
        this.broker = broker;
    }

    void every(long intervalMs, String purpose, Work work) {
        every(intervalMs, intervalMs, purpose, work);
    }

    void every(long firstMs, long intervalMs, String purpose, Work work) {
        planned.add(new Planned(threads, firstMs, intervalMs, UpkeepJob.of(purpose, work)));
    }

    /** Adds a job that writes to the data directory. Its IOException ends the broker (R7.23). */
    void writeEvery(long intervalMs, String purpose, Work work) {
        UpkeepJob job = UpkeepJob.writing(broker.config().directory(), broker.fatal(), purpose, work);
        planned.add(new Planned(threads, intervalMs, intervalMs, job));
    }

    /** Adds a job that writes to one directory; see {@link DataDrive#write}. */
    void writeEvery(DataDrive drive, long intervalMs, String purpose, DriveLifecycle.Use<OpenDirectory> work) {
        planned.add(new Planned(
                diskThreads.apply(drive),
                intervalMs,
                intervalMs,
                UpkeepJob.of(purpose, () -> drive.write(purpose, work))));
    }

    /** Adds a job whose failure is not that of its directory. It first runs at the start, and pauses while the drive is offline. */
    void lookEvery(DataDrive drive, long intervalMs, String purpose, Work work) {
        planned.add(new Planned(diskThreads.apply(drive), 0, intervalMs, UpkeepJob.of(purpose, () -> {
            if (drive.serving() != null) {
                drive.open().gate.run(work::run);
            }
        })));
    }

    /** {@link BrokerThreads#stopPeriodicWork} ends the jobs. */
    void start() {
        planned.forEach(one -> one.threads.every(one.firstMs(), one.intervalMs(), one.job()));
    }
}

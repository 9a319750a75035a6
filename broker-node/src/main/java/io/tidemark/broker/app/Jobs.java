package io.tidemark.broker.app;

import io.tidemark.broker.app.UpkeepJob.Work;
import java.util.ArrayList;
import java.util.List;

/**
 * The periodic jobs of a broker. They share one thread, on which they may block, and begin once the broker has its
 * metadata. The purpose of a job completes a sentence that begins with "cannot".
 */
final class Jobs {
    private record Planned(long firstMs, long intervalMs, UpkeepJob job) {}

    private final BrokerContext broker;
    private final List<Planned> planned = new ArrayList<>();

    Jobs(BrokerContext broker) {
        this.broker = broker;
    }

    void every(long intervalMs, String purpose, Work work) {
        every(intervalMs, intervalMs, purpose, work);
    }

    void every(long firstMs, long intervalMs, String purpose, Work work) {
        planned.add(new Planned(firstMs, intervalMs, UpkeepJob.of(purpose, work)));
    }

    /** Adds a job that writes to the data directory. Its IOException ends the broker (R7.23). */
    void writeEvery(long intervalMs, String purpose, Work work) {
        UpkeepJob job = UpkeepJob.writing(broker.config().directory(), broker.fatal(), purpose, work);
        planned.add(new Planned(intervalMs, intervalMs, job));
    }

    /** {@link BrokerThreads#stopPeriodicWork} ends the jobs. */
    void start(BrokerThreads threads) {
        planned.forEach(one -> threads.every(one.firstMs(), one.intervalMs(), one.job()));
    }
}

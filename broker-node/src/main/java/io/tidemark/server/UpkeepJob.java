package io.tidemark.server;

import com.google.common.util.concurrent.RateLimiter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One periodic job of a broker. A failure is logged under the job's purpose, and the job runs again at its next turn.
 * Only a failed write to the data directory ends the broker (R7.23).
 */
final class UpkeepJob implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(UpkeepJob.class);

    @FunctionalInterface
    interface Work {
        void run() throws IOException;
    }

    private final String purpose;
    private final Work work;
    private final BiConsumer<UpkeepJob, IOException> onIoFailure;
    /** Limits the log to one failure a minute. */
    private final RateLimiter lines = RateLimiter.create(1.0 / 60);

    private UpkeepJob(String purpose, Work work, BiConsumer<UpkeepJob, IOException> onIoFailure) {
        this.purpose = purpose;
        this.work = work;
        this.onIoFailure = onIoFailure;
    }

    /** @param purpose completes a sentence that begins with "cannot" */
    static UpkeepJob of(String purpose, Work work) {
        return new UpkeepJob(purpose, work, UpkeepJob::complain);
    }

    /** Like {@link #of}, for work whose IOException means that the data directory has failed. */
    static UpkeepJob writing(Path directory, Consumer<String> fatal, String purpose, Work work) {
        return new UpkeepJob(
                purpose,
                work,
                (job, e) -> fatal.accept("the data directory " + directory + " failed: cannot " + purpose + ": " + e));
    }

    /** Throws nothing: the scheduler would never run the job again, and would not say so. */
    @Override
    public void run() {
        try {
            work.run();
        } catch (IOException e) {
            onIoFailure.accept(this, e);
        } catch (RuntimeException | Error e) {
            complain(e);
        }
    }

    private void complain(Throwable failure) {
        if (lines.tryAcquire()) {
            LOG.error("cannot {}; the broker keeps running and retries", purpose, failure);
        }
    }
}

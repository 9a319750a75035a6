package io.tidemark.broker.partition.loop;

import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.model.MonoTime;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes log lines for events that can affect many partitions at the same time, for example when a broker takes over,
 * stops or returns. At most ten a second are logged at info level, the others at debug level. Called on the partition
 * loop only, except {@link #summarised}.
 */
final class PartitionLines {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionHost.class.getPackageName());
    private static final int PER_SECOND = 10;

    private volatile boolean summarised;
    private long secondEndsMs = Long.MIN_VALUE;
    private int written;

    void write(MonoTime now, LogName partition, Supplier<String> text) {
        boolean quiet = summarised;
        if (quiet || now.ms() >= secondEndsMs) {
            summarised = false;
            written = quiet ? PER_SECOND : 0;
            secondEndsMs = now.ms() + 1_000;
        }
        if (written < PER_SECOND) {
            written++;
            LOG.info("[{}] {}", partition, text.get());
        } else if (LOG.isDebugEnabled()) {
            LOG.debug("[{}] {}", partition, text.get());
        }
    }

    /**
     * Called when one line has summarised a change of many partitions. The next lines would only repeat it, so for one
     * second they are logged at debug level. May be called on any thread.
     */
    void summarised() {
        summarised = true;
    }
}

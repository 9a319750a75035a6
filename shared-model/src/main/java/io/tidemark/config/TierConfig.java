package io.tidemark.config;

import static io.tidemark.config.KeyRow.integer;
import static io.tidemark.config.KeyRow.number;
import static io.tidemark.config.KeyRow.text;

import java.util.List;
import java.util.Optional;

/**
 * A broker's settings for the cold tier. Local retention and the lags are the defaults of topics, as the file has them.
 *
 * @param url the store; empty if this broker has none
 */
public record TierConfig(
        Optional<String> url,
        long cacheBytes,
        long taskIntervalMs,
        long sweepIntervalMs,
        int copierThreads,
        int expirationThreads,
        int readerThreads,
        int readerMaxPendingTasks,
        long copyBytesPerSecond,
        long fetchBytesPerSecond,
        long listOffsetsTimeoutMs,
        long localRetentionMs,
        long localRetentionBytes,
        long copyLagMs,
        long copyLagBytes) {

    public static final String URL = "remote.log.storage.url";
    public static final String COPIERS = "remote.log.manager.copier.thread.pool.size";
    public static final String DELETERS = "remote.log.manager.expiration.thread.pool.size";
    public static final String READERS = "remote.log.reader.threads";
    public static final String COPY_RATE = "remote.log.manager.copy.max.bytes.per.second";
    public static final String CACHE_BYTES = "remote.log.cache.bytes";
    public static final String FETCH_RATE = "remote.log.manager.fetch.max.bytes.per.second";
    public static final String LIST_OFFSETS_TIMEOUT = "remote.list.offsets.request.timeout.ms";

    private static final String SYSTEM = "remote.log.storage.system.enable";
    private static final int MAX_INT = Integer.MAX_VALUE;
    private static final long MAX_LONG = Long.MAX_VALUE;

    static List<KeyRow> rows() {
        return List.of(
                text(URL, null)
                        .says("Store of the cold tier, the same for all brokers: file:///path or s3://bucket/prefix."),
                KeyRow.flag(SYSTEM, false).says("Whether this broker has a store; " + URL + " turns it on."),
                number(CACHE_BYTES, 256 << 20, 1 << 20, MAX_LONG)
                        .says("Most bytes of memory for records that were read from the store."),
                number("remote.log.manager.task.interval.ms", 30_000, 1, MAX_LONG)
                        .says("Milliseconds between two searches for records to upload or to remove from the store."),
                number("remote.log.sweep.interval.ms", 604_800_000, 1, MAX_LONG)
                        .says("Milliseconds between two searches for garbage in the store."),
                integer(COPIERS, 10, 1, MAX_INT)
                        .dynamic()
                        .says("Most uploads at a time; a broker begins with two, and doubles that after every 64"
                                + " uploads and listings."),
                integer(DELETERS, 10, 1, MAX_INT).dynamic().says("Most deletions in the store at a time."),
                integer(READERS, 10, 1, MAX_INT).dynamic().says("Most reads from the store at a time."),
                integer("remote.log.reader.max.pending.tasks", 100, 1, MAX_INT)
                        .says("Most reads from the store that wait for a thread."),
                number(COPY_RATE, MAX_LONG, 1, MAX_LONG).dynamic().says("Most bytes per second that a broker uploads."),
                number(FETCH_RATE, MAX_LONG, 1, MAX_LONG)
                        .dynamic()
                        .says("Most bytes per second that a broker reads from the store for consumers."),
                number(LIST_OFFSETS_TIMEOUT, 30_000, 1, MAX_LONG)
                        .dynamic()
                        .says("Longest time in milliseconds that a search for a timestamp waits for the store."),
                number("log.local.retention.ms", -2, -2, MAX_LONG)
                        .dynamic()
                        .topics("local.retention.ms")
                        .says("Age in milliseconds at which uploaded segments leave the disks; -2 for retention.ms."),
                number("log.local.retention.bytes", -2, -2, MAX_LONG)
                        .dynamic()
                        .topics("local.retention.bytes")
                        .says(
                                "Size of a partition above which uploaded segments leave the disks; -2 for retention.bytes."),
                number("log.remote.copy.lag.ms", 0, -1, MAX_LONG)
                        .dynamic()
                        .topics("remote.copy.lag.ms")
                        .says("Age in milliseconds at which a closed segment is uploaded; -1 for local.retention.ms."),
                number("log.remote.copy.lag.bytes", -1, -1, MAX_LONG)
                        .dynamic()
                        .topics("remote.copy.lag.bytes")
                        .says("Bytes of newer records after which a segment is uploaded at any age; -1 for"
                                + " local.retention.bytes."));
    }

    static TierConfig read(ConfigReader reader) {
        return new TierConfig(
                url(reader),
                reader.number(CACHE_BYTES),
                reader.number("remote.log.manager.task.interval.ms"),
                reader.number("remote.log.sweep.interval.ms"),
                reader.integer(COPIERS),
                reader.integer(DELETERS),
                reader.integer(READERS),
                reader.integer("remote.log.reader.max.pending.tasks"),
                reader.number(COPY_RATE),
                reader.number(FETCH_RATE),
                reader.number(LIST_OFFSETS_TIMEOUT),
                reader.number("log.local.retention.ms"),
                reader.number("log.local.retention.bytes"),
                reader.number("log.remote.copy.lag.ms"),
                reader.number("log.remote.copy.lag.bytes"));
    }

    private static Optional<String> url(ConfigReader reader) {
        String url = reader.text(URL);
        boolean present = !url.isEmpty();
        if (present && !url.matches("(?i)file:(//)?/[^/].*|s3[an]?://[^/@:]+(/.*)?")) {
            // The message leaves out the value, which may hold a password.
            reader.problem(URL + ": write file:///path or s3://bucket/prefix, without credentials");
        }
        if (!reader.text(SYSTEM).isEmpty() && reader.flag(SYSTEM) != present) {
            reader.problem(SYSTEM
                    + (present
                            ? ": false contradicts " + URL + "; remove one of the two"
                            : ": the cold tier is built in, and loads no plug-in; set " + URL
                                    + " to file:///path or s3://bucket/prefix"));
        }
        reader.computed(SYSTEM, present);
        return present ? Optional.of(url) : Optional.empty();
    }
}

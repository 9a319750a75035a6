package io.tidemark.config;

import java.util.Locale;

/**
 * The limits on what clients leave in a broker's heap. Each is a number for a megabyte of heap. Each entry also
 * has a price in bytes, in the budget that all share with the metadata. An entry with much text counts as several.
 */
public enum ClientLimit {
    GROUPS(40, 1_400, "groups", "delete unused groups"),
    OFFSETS(250, 400, "committed offsets", "delete unused groups"),
    MEMBERS(80, 3_400, "members of groups", "stop unused consumers"),
    TRANSACTIONAL_IDS(400, 500, "transactional ids", "reuse ids, lower transactional.id.expiration.ms"),
    /** A producer counts once for each partition to which it has written. */
    PRODUCERS(500, 410, "producers of partitions", "reuse producers, lower producer.id.expiration.ms");

    private static final long STEP_MB = 32;

    /** A broker that leads only a few partitions must still hold a large group. */
    private static final double LEAST_SHARE = 1.0 / 3;

    private final int perMegabyte;
    private final int bytes;
    private final String subject;
    private final String remedy;

    ClientLimit(int perMegabyte, int bytes, String subject, String remedy) {
        this.perMegabyte = perMegabyte;
        this.bytes = bytes;
        this.subject = subject;
        this.remedy = remedy;
    }

    /** Returns the heap of this process. It is rounded up, because Java reports less than -Xmx. */
    public static long heapMegabytes() {
        return ((Runtime.getRuntime().maxMemory() >> 20) + STEP_MB - 1) / STEP_MB * STEP_MB;
    }

    public int bytes() {
        return bytes;
    }

    public long forHeap(long megabytes) {
        return perMegabyte * megabytes;
    }

    /** Returns a limit plus the reserve above it, which only the clients that are already there may use. */
    public static long withReserve(long limit) {
        return limit + limit / 4;
    }

    /**
     * Returns the part of a limit for a broker that leads so many of its replicas of an internal topic. The rest stays free
     * for the partitions that it loads, or follows and may have to take over.
     */
    public static double share(long led, long replicas) {
        return Math.max(LEAST_SHARE, Math.min(1, (double) led / Math.max(1, replicas)));
    }

    /** True if the operator should act before clients are refused. */
    public static boolean isNear(long used, long limit) {
        return used >= limit - limit / 10;
    }

    /** Returns the sentence for a refusal or a warning. */
    public String describe(String holder, long used, long limit) {
        return String.format(
                Locale.ROOT,
                "%s holds %,d %s, and takes no new ones beyond %,d: %s, or give the brokers a larger heap",
                holder,
                used,
                subject,
                limit,
                remedy);
    }
}

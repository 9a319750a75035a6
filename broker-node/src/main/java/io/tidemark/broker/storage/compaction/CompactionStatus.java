package io.tidemark.broker.storage.compaction;

/**
 * The state of the compaction of one log (G1.60). Each part is null if there is nothing to say about it.
 *
 * @param backlog at the last look
 * @param last the last round since this broker started
 * @param failure of the last attempt
 */
public record CompactionStatus(Backlog backlog, Running running, Done last, Failure failure) {
    public static final CompactionStatus UNKNOWN = new CompactionStatus(null, null, null, null);

    /**
     * @param marking true while the round reads keys, false while it removes records
     * @param percent of the offsets, in that phase
     */
    public record Running(boolean marking, int percent) {}

    /**
     * A round that compacted the offsets from {@code from} to {@code to}, exclusive.
     *
     * @param atMs wall clock at its end
     * @param keyless the number of records that were removed because they had no key
     * @param tableUse the share of the table of keys that it used, 0 to 1
     */
    public record Done(
            long atMs,
            long tookMs,
            long from,
            long to,
            long bytesBefore,
            long bytesAfter,
            long keyless,
            double tableUse) {
        public String words() {
            return "compacted offsets " + from + " to " + (to - 1) + " from " + bytesBefore + " to " + bytesAfter
                    + " bytes in " + tookMs + " ms"
                    + (keyless == 0 ? "" : "; removed " + keyless + " records without a key");
        }
    }

    /** @param retryAtMs monotonic time of the next attempt, {@code pauseMs} after the failure */
    public record Failure(String error, long pauseMs, long retryAtMs) {
        private static final long FIRST_RETRY_MS = 1_000;
        private static final long LAST_RETRY_MS = 3_600_000;

        /** The pause doubles with each failure in a row (G1.61). {@code before} is null for the first one. */
        public static Failure after(Failure before, String error, long nowMs) {
            long pauseMs = before == null ? FIRST_RETRY_MS : Math.min(LAST_RETRY_MS, 2 * before.pauseMs);
            return new Failure(error, pauseMs, nowMs + pauseMs);
        }
    }

    public CompactionStatus with(Backlog newer) {
        return new CompactionStatus(newer, running, last, newer.due() ? failure : null);
    }

    public CompactionStatus with(Running newer) {
        return new CompactionStatus(backlog, newer, last, failure);
    }

    public CompactionStatus with(Done newer) {
        return new CompactionStatus(backlog, null, newer, null);
    }

    public CompactionStatus with(Failure newer) {
        return new CompactionStatus(backlog, null, last, newer);
    }
}

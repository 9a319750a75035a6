package io.tidemark.quorum.inspect;

import io.tidemark.model.metadata.FenceReasons;
import io.tidemark.quorum.files.RawEntry;
import io.tidemark.quorum.ratis.QuorumSettings;
import java.time.ZoneId;
import java.util.Optional;

/**
 * A time in which no controller was active, so that the log knows nothing about the brokers. An active controller writes
 * an entry every few seconds, and an outage is a longer silence that ends with an election.
 *
 * @param fromMs the time of the last entry before it, so it may have begun a few seconds later
 * @param toMs the time of the first entry after it
 */
public record Outage(long fromMs, long toMs) {
    /** The pause between the entries of an idle cluster, and the time of a usual election. */
    private static final long SILENCE_MS = QuorumSettings.NO_OP_INTERVAL_MS + 2_000;

    /** A session that runs out within this time after an outage has not been renewed since, with any usual timeout. */
    private static final long FIRST_SESSION_MS = 20_000;

    /** Finds the outages in consecutive entries. */
    static final class Watch {
        /** True if Ratis has written the first entry of a term since the clock of the log last moved. */
        private boolean elected;

        /**
         * Returns the outage that this entry ends. The times are those of the state before and after it, so they are
         * equal for a void entry, which ends none.
         */
        Optional<Outage> meet(RawEntry raw, long beforeMs, long afterMs) {
            boolean found = elected && beforeMs > 0 && afterMs - beforeMs > SILENCE_MS;
            elected = raw.kind() == RawEntry.Kind.CONFIGURATION || elected && afterMs == beforeMs;
            return found ? Optional.of(new Outage(beforeMs, afterMs)) : Optional.empty();
        }

        Optional<Outage> meet(Timeline.Step step) {
            return step.before() == null
                    ? meet(step.raw(), 0, 0)
                    : meet(step.raw(), step.before().timestampMs(), step.after().timestampMs());
        }
    }

    boolean covers(long timeMs) {
        return fromMs < timeMs && timeMs < toMs;
    }

    public String words(ZoneId zone) {
        Moments moments = new Moments(zone);
        return "the cluster was stopped, or no controller was active, from about " + moments.dayAndTime(fromMs) + " to "
                + moments.dayAndTime(toMs);
    }

    /** Returns the sentence about an event of that time, without blaming heartbeats that this outage has kept away. */
    String explain(String sentence, long timeMs) {
        return timeMs >= toMs && timeMs - toMs < FIRST_SESSION_MS
                ? sentence.replace(FenceReasons.SESSION_RAN_OUT, "not back in time after the controllers had returned")
                : sentence;
    }
}

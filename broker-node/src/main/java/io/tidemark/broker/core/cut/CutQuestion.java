package io.tidemark.broker.core.cut;

/**
 * Asks a broker for one step of a cut. A step begins when all brokers have ended the one before.
 *
 * @param cut identifies one attempt
 */
public record CutQuestion(long cut, Step step) {
    public enum Step {
        /**
         * Tries the other steps without holding commits back, and answers with their {@link Notes}, apart from offsets.
         * This warms the code and opens the connections. Also notes the offsets of share groups, which are slow to read
         * and take no part in transactions.
         */
        REHEARSE,
        /** Holds new commits back, and waits for the markers of decided ones. */
        HOLD,
        /** Notes the offsets of groups. */
        OFFSETS,
        /** Notes the high watermarks. */
        ENDS,
        /** Releases the commits, and only then answers with the {@link Notes}, which may be large. */
        RELEASE
    }
}

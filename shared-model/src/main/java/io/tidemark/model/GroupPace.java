package io.tidemark.model;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Comparator;
import java.util.Locale;

/**
 * Says how a group advances in one partition, since a {@link Lag} looks the same for a stuck consumer and a slow one.
 * The group's coordinator decides it; {@code tidemark group lag} and the console print its {@link #words}.
 *
 * @param offset the committed offset, or the start offset of a share group
 * @param stillMs for how long records have waited without any progress
 * @param atLeast true if the coordinator has not seen the beginning of that time
 * @param read and {@code written}: offsets a second; null unless the state is SLOW or READING
 */
public record GroupPace(State state, long offset, long stillMs, boolean atLeast, Double read, Double written) {
    /** See {@link State#WORST_FIRST}. */
    public static final Comparator<GroupPace> WORST_FIRST =
            Comparator.comparing(pace -> pace == null ? null : pace.state, State.WORST_FIRST);

    /** The verdicts, the worst first. */
    public enum State {
        /** The group has members and records to read, and does not advance. */
        STUCK,
        /** The group does not advance, and its next record lies at or behind an open transaction. */
        HELD,
        /** The group does not advance, and has no members. */
        STOPPED,
        /** The group advances, but falls further behind. */
        SLOW,
        /** Records wait, but it is too early for a verdict. */
        WAITING,
        READING,
        CAUGHT_UP;

        /** Orders the states that need attention. All others, and null, come last and are equal. */
        public static final Comparator<State> WORST_FIRST =
                Comparator.comparing(state -> state != null && state.needsAttention() ? state : WAITING);

        public boolean needsAttention() {
            return compareTo(WAITING) < 0;
        }
    }

    /** False if a newer reading of the group's offset and lag contradicts this verdict. */
    public boolean fits(long committed, long records) {
        return (records == 0) == (state == State.CAUGHT_UP) && (records == 0 || read != null || committed == offset);
    }

    /** Returns a text such as "no progress for 11 min at offset 52"; empty if there is nothing to say. */
    public String words() {
        String time = (atLeast ? "at least " : "") + Quantities.time(stillMs);
        return switch (state) {
            case STUCK, HELD, STOPPED -> "no progress for " + time + " at offset " + offset;
            case SLOW, READING ->
                "reads " + rate(read) + (written > 0 ? " of " + rate(written) : ", nothing is written");
            case WAITING -> stillMs < 10_000 ? "" : "at offset " + offset + " for " + time;
            case CAUGHT_UP -> "";
        };
    }

    private static String rate(double perSecond) {
        return perSecond >= 10
                ? String.format(Locale.ROOT, "%,.0f/s", perSecond)
                : new BigDecimal(perSecond, new MathContext(2))
                                .stripTrailingZeros()
                                .toPlainString() + "/s";
    }
}

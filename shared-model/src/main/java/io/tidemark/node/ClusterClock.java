package io.tidemark.node;

import io.tidemark.model.ClockReading;
import io.tidemark.model.Quantities;
import io.tidemark.model.TrustedTime;
import io.tidemark.model.TrustedTime.Gap;
import io.tidemark.node.HeardClocks.Camp;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Gives a node the cluster's time, which no single machine's clock can move (R3.18). {@link #wallMs} dates what is
 * stored, and {@link #trusted} says what has expired. Both matter: a date that is too early deletes as surely as a
 * present that is too late. Between two calls of {@link #judge}, the time runs on the monotonic clock. Thread-safe, and
 * reading takes no lock.
 *
 * <pre>
 * what the node hears                            the time                      may delete
 * two or more machines agree, and outnumber      theirs                        yes
 *   every other camp
 * no such majority, but there was one            runs on                       yes
 * no such majority since the start               that of the latest clock      no
 * no other machine, for a day or ever            that of this machine          yes, but jumps and downtime are gaps
 * </pre>
 */
public final class ClusterClock {
    /** Clocks agree if they differ by at most this, and a smaller jump is believed. */
    public static final long TOLERANCE_MS = 60_000;

    /** The time between two comparisons of a broker's clock with the controllers'. */
    public static final long COMPARE_MS = 3_000;

    /** Shorter gaps are those of usual restarts, and get no warning. */
    private static final long NOTABLE_GAP_MS = TimeUnit.MINUTES.toMillis(30);

    /**
     * The state that outlives the process.
     *
     * @param time the last time that was certain, with its gaps
     * @param companyMs for how much longer the node waits for other machines before it trusts its own clock
     */
    public record Memory(TrustedTime time, long companyMs) {}

    /** The offsets are wall time less monotonic time. Nothing may be deleted unless the time is {@code trusted}. */
    private record Line(long offsetMs, long earliestOffsetMs, List<Gap> gaps, boolean trusted) {}

    private final int node;
    private final String machine;
    private final LongSupplier wall;
    private final MonoClock mono;
    private final HeardClocks others = new HeardClocks();
    private final long startedMs;

    private volatile Line line;
    /** The offset of the last time that was certain; after a start, of the time of the stop. */
    private long certainOffsetMs;
    /** The monotonic time until which the node counts as one of several machines. */
    private long companyUntilMs;
    /** True once a majority has confirmed the time, until the node is alone. */
    private boolean confirmed;

    /** @param machine see {@link ClockReading#machine} */
    public ClusterClock(int node, String machine, LongSupplier wall, MonoClock mono) {
        this.node = node;
        this.machine = machine;
        this.wall = wall;
        this.mono = mono;
        this.startedMs = mono.now().ms();
        this.companyUntilMs = startedMs;
        this.certainOffsetMs = wall.getAsLong() - startedMs;
        this.line = new Line(certainOffsetMs, certainOffsetMs, List.of(), false);
    }

    /** Continues from an earlier process. Must be called before {@link #judge}. */
    public synchronized void recall(Memory memory) {
        ClockReading own = own();
        certainOffsetMs = memory.time().nowMs() - own.monoMs();
        companyUntilMs = own.monoMs() + memory.companyMs();
        doubt(
                own.wallMs() - own.monoMs(),
                own.wallMs() - own.monoMs(),
                memory.time().gaps());
    }

    /**
     * Replaces {@link #recall} if the memory is lost or was never stored. The node has run at least until it last wrote a
     * file.
     *
     * @param writtenMs the times of its files; those that this process has written do not count
     */
    public synchronized void recallWrites(LongStream writtenMs) {
        long startMs = certainOffsetMs + startedMs;
        writtenMs.filter(ms -> ms < startMs).max().ifPresent(ms -> recall(new Memory(TrustedTime.at(ms), 0)));
    }

    public synchronized Memory memory() {
        long monoMs = mono.now().ms();
        return new Memory(new TrustedTime(monoMs + certainOffsetMs, line.gaps), Math.max(0, companyUntilMs - monoMs));
    }

    /** Returns the time with which to date things. That is this machine's wall clock as long as it is right. */
    public long wallMs() {
        return at(line.offsetMs);
    }

    /** Like {@link #wallMs}, but too early rather than too late while in doubt: for dates that can never go back. */
    public long earliestMs() {
        return at(line.earliestOffsetMs);
    }

    /** Returns the time by which things may be deleted. */
    public TrustedTime trusted() {
        Line now = line;
        return now.trusted ? new TrustedTime(at(now.offsetMs), now.gaps) : TrustedTime.NONE;
    }

    private long at(long offsetMs) {
        long ownMs = wall.getAsLong();
        long expectedMs = mono.now().ms() + offsetMs;
        return Math.abs(ownMs - expectedMs) <= TOLERANCE_MS ? ownMs : expectedMs;
    }

    /** Returns the readings for a message to that node. */
    public synchronized List<ClockReading> tell(int receiver) {
        return others.toTell(receiver, own());
    }

    /** Takes the readings of another node's message. They count from the next {@link #judge} on. */
    public synchronized void hear(List<ClockReading> readings) {
        others.add(readings, own());
    }

    private ClockReading own() {
        return new ClockReading(node, machine, wall.getAsLong(), mono.now().ms(), 0);
    }

    /** Sets the time by the table in the comment of this class. Must be called every few seconds. */
    public synchronized void judge() {
        ClockReading own = own();
        long monoMs = own.monoMs();
        List<Camp> camps = others.camps(own);
        if (camps.stream().flatMap(camp -> camp.clocks().stream()).anyMatch(one -> !machine.equals(one.machine()))) {
            companyUntilMs = monoMs + TrustedTime.DOUBT_MS;
        }
        long certainMs = monoMs + certainOffsetMs;
        // The nodes of one machine differ until all have told of a jump, or if a process has a clock of its own.
        Camp best = Collections.max(
                camps,
                Comparator.comparingLong(Camp::machines)
                        .thenComparingInt(camp -> camp.clocks().size())
                        .thenComparingLong(camp -> -Math.abs(camp.wallMs() - certainMs)));
        TrustedTime time = new TrustedTime(certainMs, line.gaps);
        boolean jumps = Math.abs(best.wallMs() - certainMs) > TOLERANCE_MS;
        if (monoMs >= companyUntilMs) {
            confirmed = false;
            trust(best.wallMs() - monoMs, jumps ? time.jumpedTo(best.wallMs()) : time);
        } else if (camps.stream()
                                .filter(camp -> camp.machines() == best.machines())
                                .count()
                        == 1
                && best.machines() > 1) {
            confirmed = true;
            trust(best.wallMs() - monoMs, jumps && best.wallMs() < certainMs ? time.jumpedTo(best.wallMs()) : time);
        } else if (!confirmed) {
            doubt(camps.get(0).wallMs() - monoMs, camps.getLast().wallMs() - monoMs, line.gaps);
        }
    }

    private void trust(long offsetMs, TrustedTime time) {
        certainOffsetMs = offsetMs;
        line = new Line(offsetMs, offsetMs, time.gaps(), true);
    }

    private void doubt(long earliestOffsetMs, long latestOffsetMs, List<Gap> gaps) {
        line = new Line(
                Math.max(certainOffsetMs, latestOffsetMs), Math.min(certainOffsetMs, earliestOffsetMs), gaps, false);
    }

    /** Says what is wrong with the clock of this node. A node whose clock a majority confirms says nothing. */
    public synchronized Optional<String> warning() {
        ClockReading own = own();
        if (!line.trusted) {
            return whyInDoubt(own).map(why -> why + ", node " + node + " deletes nothing for its age");
        }
        long aheadMs = own.wallMs() - own.monoMs() - line.offsetMs;
        if (Math.abs(aheadMs) > TOLERANCE_MS) {
            return Optional.of("the clock of node " + node + " is " + Quantities.time(Math.abs(aheadMs))
                    + (aheadMs > 0 ? " ahead of" : " behind") + " the cluster's time, which the node uses in its"
                    + " place. Correct the clock of its machine");
        }
        long uncountedMs = line.gaps.stream()
                .filter(gap -> !confirmed && own.wallMs() - gap.toMs() < TrustedTime.DOUBT_MS)
                .mapToLong(Gap::ms)
                .max()
                .orElse(0);
        return uncountedMs < NOTABLE_GAP_MS
                ? Optional.empty()
                : Optional.of("the clock of node " + node + " has jumped ahead by " + Quantities.time(uncountedMs)
                        + ", or the node did not run for so long. No other machine can confirm that time, so it adds"
                        + " to no age. Correct the clock if it is wrong; this warning ends after a day");
    }

    private Optional<String> whyInDoubt(ClockReading own) {
        List<Camp> camps = others.camps(own);
        if (camps.size() > 1) {
            Camp latest = camps.getLast();
            return Optional.of("the clock of " + nodes(latest) + " is "
                    + Quantities.time(latest.wallMs() - camps.get(0).wallMs()) + " ahead of that of "
                    + nodes(camps.get(0)) + ", and no majority of machines says which is right. Until you correct the"
                    + " wrong one");
        }
        return own.monoMs() - startedMs > TOLERANCE_MS
                ? Optional.of("no other machine has confirmed the time. Until you start or upgrade the other nodes")
                : Optional.empty();
    }

    private static String nodes(Camp camp) {
        return camp.clocks().stream()
                .map(ClockReading::node)
                .sorted()
                .map(String::valueOf)
                .collect(Collectors.joining(", ", camp.clocks().size() == 1 ? "node " : "the nodes ", ""));
    }
}

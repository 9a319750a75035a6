package io.tidemark.broker.sim;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Records the events of a simulation: the last ones as text, and a digest of all for comparison. */
final class Trace {
    private static final int KEPT = 4_000;

    private record Line(long micros, String what, Object[] details) {
        @Override
        public String toString() {
            StringBuilder text = new StringBuilder(String.format("%12.6f  %s", micros / 1e6, what));
            for (Object detail : details) {
                text.append(' ').append(detail);
            }
            return text.toString();
        }
    }

    private final EventQueue queue;
    /** The trace that keeps the events: this one, or that of the first cluster. */
    private final Trace whole;

    private final String prefix;
    private final Line[] lines = new Line[KEPT];
    private long count;
    private long digest;

    Trace(EventQueue queue) {
        this(queue, null, "");
    }

    private Trace(EventQueue queue, Trace whole, String prefix) {
        this.queue = queue;
        this.whole = whole == null ? this : whole;
        this.prefix = prefix;
    }

    /** Returns a trace for a second cluster, whose events appear in this one with that prefix. */
    Trace of(String cluster) {
        return new Trace(queue, this, cluster);
    }

    /** Records an event. The details must be immutable, and their hashes may depend only on their values. */
    void note(String what, Object... details) {
        whole.add(prefix.isEmpty() ? what : prefix + what, details);
    }

    private void add(String what, Object[] details) {
        lines[(int) (count++ % KEPT)] = new Line(queue.now(), what, details);
        digest = digest * 1_000_003 + queue.now() * 31 + what.hashCode() * 17L + Arrays.hashCode(details);
    }

    long digest() {
        return digest;
    }

    /** Returns the last {@code wanted} events, oldest first. */
    List<String> last(int wanted) {
        List<String> texts = new ArrayList<>();
        for (long i = Math.max(0, count - Math.min(wanted, KEPT)); i < count; i++) {
            texts.add(lines[(int) (i % KEPT)].toString());
        }
        return texts;
    }
}

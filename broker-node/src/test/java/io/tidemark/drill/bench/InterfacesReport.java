package io.tidemark.drill.bench;

import io.tidemark.drill.bench.InterfaceRow.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Turns the costs of {@link InterfacesMain} into lines, and names the targets that each misses. Sizes come in rising order. */
final class InterfacesReport {
    static final String HEADING = String.format(
            "%8s %8s %6s %8s %9s %8s %8s  %s",
            "s", "CPU s", "MB", "nodes' s", "requests", "beside s", "its CPU", "row");

    /** Ten times the input may cost twelve times as much. */
    private static final double MOST_GROWTH = 1.2;

    /** Large answers come in pages, so their requests may grow with one for so many items. */
    private static final int ITEMS_OF_A_REQUEST = 100;

    /** The smallest clusters show the start of a command. */
    private static final int SMALL = 100;

    /** Below this, the growth of CPU time is that of its rounding. */
    private static final double LEAST_CPU_SECONDS = 0.1;

    private record Earlier(int size, Cost cost) {}

    private final Map<InterfaceRow, Earlier> earlier = new HashMap<>();

    /** @param beside null if no other tool was measured */
    String line(InterfaceRow row, int size, Cost own, Cost beside) {
        List<String> missed = own.failure() == null ? missed(row, size, own, beside) : List.of();
        if (own.failure() == null) {
            earlier.put(row, new Earlier(size, own));
        }
        return String.format(
                        Locale.ROOT,
                        "%8.3f %8.2f %6.0f %8.2f %9d %17s  %s",
                        own.seconds(),
                        own.cpuSeconds(),
                        own.megabytes(),
                        own.serverCpuSeconds(),
                        own.requests(),
                        beside == null
                                ? ""
                                : String.format(Locale.ROOT, "%8.3f %8.2f", beside.seconds(), beside.cpuSeconds()),
                        row.name())
                + (missed.isEmpty() ? "" : "  MISSED: " + String.join("; ", missed))
                + (own.failure() == null ? "" : "  FAILED: " + own.failure())
                + (beside == null || beside.failure() == null ? "" : "  (the other tool: " + beside.failure() + ")");
    }

    private List<String> missed(InterfaceRow row, int size, Cost own, Cost beside) {
        List<String> missed = new ArrayList<>();
        if (own.seconds() > row.kind().mostSeconds) {
            missed.add("over " + (int) row.kind().mostSeconds + " s");
        }
        if (beside != null && beside.failure() == null) {
            if (row.kind() == Kind.STREAM && size > SMALL && own.cpuSeconds() > 2 * beside.cpuSeconds()) {
                missed.add("over twice the other tool's CPU");
            } else if (row.kind() == Kind.START && size <= SMALL && own.seconds() > beside.seconds() / 3) {
                missed.add("over a third of the other tool's time");
            } else if (row.kind() == Kind.COMMAND && own.seconds() > beside.seconds()) {
                missed.add("slower than the other tool");
            }
        }
        Earlier before = earlier.get(row);
        if (before != null) {
            double most = MOST_GROWTH * size / before.size;
            if (own.cpuSeconds() > most * Math.max(LEAST_CPU_SECONDS, before.cost.cpuSeconds())) {
                missed.add("CPU grows faster than the input");
            }
            if (before.cost.megabytes() > 0 && own.megabytes() > most * before.cost.megabytes()) {
                missed.add("memory grows faster than the input");
            }
            if (row.kind() != Kind.STREAM
                    && own.requests() - before.cost.requests()
                            > Math.max(SMALL, (size - before.size) / ITEMS_OF_A_REQUEST)) {
                missed.add("requests grow with the items");
            }
        }
        return missed;
    }
}

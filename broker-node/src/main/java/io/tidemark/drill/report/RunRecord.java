package io.tidemark.drill.report;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Tells a later reader of a report which run it describes. Times are wall clock, in ms.
 *
 * @param file path of the drill's file
 * @param source text of that file
 * @param version product and version of the nodes
 * @param cluster says whether the drill started the cluster, or which running one it used
 * @param beganMs when the runner began, before the cluster started
 * @param journal everything that the runner did, in order
 */
public record RunRecord(String file, String source, String version, String cluster, long beganMs, List<Entry> journal) {
    /** One thing that the runner did or noticed. */
    public record Entry(long timeMs, String words) {}

    public RunRecord {
        journal = List.copyOf(journal);
    }

    /** Returns the beginning in UTC, as in 2026-11-30T12:03:04Z. */
    String date() {
        return Instant.ofEpochSecond(beganMs / 1000).toString();
    }

    /** Returns the time from the beginning to the last entry of the journal. */
    long durationMs() {
        return journal.isEmpty() ? 0 : journal.getLast().timeMs - beganMs;
    }

    /** Returns the head of a report: values by their labels. */
    Map<String, String> head() {
        Map<String, String> head = new LinkedHashMap<>();
        head.put("date", date());
        head.put("duration", String.format(Locale.ROOT, "%.1f s", durationMs() / 1000.0));
        head.put("version", version);
        head.put("cluster", cluster);
        head.put("file", file);
        return head;
    }
}

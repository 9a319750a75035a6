package io.tidemark.broker.health;

import io.tidemark.broker.partition.LogScrub;
import io.tidemark.broker.storage.log.Gap;
import io.tidemark.broker.storage.scrub.Scrubbable;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Explains how far one replica was searched for damage, and what was found (G3.1, G3.9). */
final class ScrubText {
    private ScrubText() {}

    static List<String> lines(LogScrub.Status status) {
        List<String> lines = new ArrayList<>();
        Scrubbable.Progress progress = status.progress();
        if (progress != null && progress.segments() > 0) {
            lines.add("scrub: " + progress.checked() + " of " + progress.segments() + " closed segments checked"
                    + (progress.checked() == 0 ? "" : " since " + Instant.ofEpochMilli(progress.oldestCheckMs()))
                    + " (log.scrub.interval.ms)");
        }
        if (status.repairs() > 0) {
            lines.add("segments repaired since this broker started: " + status.repairs());
        }
        if (!status.gaps().isEmpty()) {
            lines.add("damaged: " + Gap.words(status.gaps()));
        }
        return lines;
    }

    static Map<String, Object> json(LogScrub.Status status) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put(
                "oldestCheckMs",
                status.progress() == null ? -1 : status.progress().oldestCheckMs());
        row.put("repairs", status.repairs());
        row.put("order", status.order());
        row.put("damaged", Gap.words(status.gaps()));
        return row;
    }
}

package io.tidemark.broker.health;

import io.tidemark.model.Quantities;
import io.tidemark.model.metadata.CopyState;
import io.tidemark.model.metadata.MirrorProgress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Formats the mode of a mirrored or sealed partition, its delay and the cause of a stop, for {@code why}. */
final class MirrorText {
    private MirrorText() {}

    /** Returns no line for a partition without a mirror. The progress is null on a follower. */
    static List<String> words(MirrorProgress progress) {
        List<String> lines = new ArrayList<>();
        if (progress == null) {
            return lines;
        }
        MirrorProgress.Source source = progress.source();
        if (source != null) {
            lines.add("a mirror copies it, so it refuses writes; " + distance(progress));
            if (source.waitsFor() != null) {
                lines.add("the copy waits for " + source.waitsFor());
            }
            if (source.lostOffsets() > 0) {
                lines.add("the source deleted " + Quantities.count(source.lostOffsets(), "offset")
                        + " before they were copied");
            }
        } else if (progress.mode() == CopyState.Mode.SEALED) {
            lines.add("a switch of a mirror has sealed it, so it refuses writes");
        }
        if (progress.stop() != null) {
            lines.add("the copy has stopped: " + progress.stop().reason());
        }
        return lines;
    }

    private static String distance(MirrorProgress progress) {
        MirrorProgress.Source source = progress.source();
        return source.contactAgoMs() < 0
                ? "the source has not answered this leader yet"
                : "it is " + Quantities.count(progress.behind(), "offset") + " and " + Quantities.time(source.delayMs())
                        + " behind the source, which answered " + Quantities.time(source.contactAgoMs()) + " ago";
    }

    /** Returns null where {@link #words} has no line. */
    static Map<String, Object> json(MirrorProgress progress) {
        if (words(progress).isEmpty()) {
            return null;
        }
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("mode", progress.mode().name());
        facts.put("recordsBehind", progress.behind());
        facts.put(
                "delayMs", progress.source() == null ? null : progress.source().delayMs());
        facts.put(
                "stop", progress.stop() == null ? null : progress.stop().cause().name());
        facts.put("lines", words(progress));
        return facts;
    }
}

package io.tidemark.broker.health;

import io.tidemark.model.Quantities;
import io.tidemark.model.metadata.CopyState;
import io.tidemark.model.metadata.MirrorProgress;
import io.tidemark.model.metadata.MirrorStatus;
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
        if (source.contactAgoMs() < 0) {
            return "the source has not answered this leader yet";
        }
        String answered = "answered " + Quantities.time(source.contactAgoMs()) + " ago";
        if (!progress.knowsDelay() && progress.behind() == 0) {
            return "its delay is unknown; the source " + answered;
        }
        return "it is " + (progress.knowsDelay() ? "" : "at least ") + Quantities.count(progress.behind(), "offset")
                + " and " + Quantities.time(source.delayMs()) + " behind the source, which " + answered;
    }

    /** Returns null where {@link #words} has no line. */
    static Map<String, Object> json(MirrorProgress progress) {
        if (words(progress).isEmpty()) {
            return null;
        }
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("mode", progress.mode().name());
        boolean known = progress.knowsDelay();
        facts.put("delayKnown", known);
        facts.put("recordsBehind", MirrorStatus.shown(progress.behind(), known));
        facts.put(
                "delayMs",
                progress.source() == null
                        ? null
                        : MirrorStatus.shown(progress.source().delayMs(), known));
        facts.put(
                "stop", progress.stop() == null ? null : progress.stop().cause().name());
        facts.put("lines", words(progress));
        return facts;
    }
}

package io.tidemark.config;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The settings of the balancer, of undo and of racks with which a new cluster begins. The cluster keeps them from its first entry
 * on, so one that an earlier version has founded has none: it only advises, and erases deleted topics at once.
 */
public record ClusterCare(Map<String, String> settings) {
    /** The values of {@code balance.mode}. */
    enum Mode {
        ON,
        ADVISE
    }

    static ClusterCare read(ConfigReader reader) {
        Map<String, String> settings = new HashMap<>();
        settings.put(
                "balance.mode", reader.choice("balance.mode", Mode.class).name().toLowerCase(Locale.ROOT));
        settings.put("undo.retention.ms", Long.toString(reader.number("undo.retention.ms")));
        for (String key : List.of(
                "balance.replace.after.ms",
                "balance.max.rate.bytes",
                "balance.paused.until.ms",
                "min.insync.racks.waive.ms")) {
            String value = Long.toString(reader.number(key));
            if (!value.equals(Keys.get(key).standard())) {
                settings.put(key, value);
            }
        }
        int racks = reader.integer("min.insync.racks");
        if (racks > 1) {
            settings.put("min.insync.racks", Integer.toString(racks));
        }
        String preferred = reader.text("preferred.leader.racks");
        if (!preferred.isEmpty()) {
            settings.put("preferred.leader.racks", preferred);
        }
        return new ClusterCare(Map.copyOf(settings));
    }
}

package io.tidemark.quorum.core;

import io.tidemark.model.metadata.BalanceSettings;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.Deletion;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.MetadataRecord.ConfigSet;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.SafestValue;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Sorts the cluster's defaults that are older than level 7 (R7.132). Before that level, the first entry copied some from a
 * controller's file, and the image does not tell these from values that requests have set. Only the metadata log does, as far as
 * it is kept. An instance reads that log.
 */
public final class InheritedDefaults {
    /** Before their first value, clusters had these features turned off. */
    private static final Map<String, String> OFF = Map.of(BalanceSettings.MODE, "advise", Deletion.RETENTION, "0");

    /** For each key of which a change was read, whether the last one came from the first entry. */
    private final Map<String, Boolean> copied = new TreeMap<>();

    private long lastIndex = -1;

    /** True if the active controller has to read its log and submit {@link #command}, once all controllers have reported their files. */
    public static boolean areUnsorted(ClusterImage image) {
        return !image.configs(ConfigResource.OF_UNKNOWN_ORIGIN).isEmpty();
    }

    /**
     * Takes the next entry of the log. What came before a gap does not count, since a request in the gap may have changed it.
     *
     * @param entry null for an entry of Ratis itself
     */
    public void observe(long index, MetadataEntry entry) {
        if (index != lastIndex + 1) {
            copied.clear();
        }
        lastIndex = index;
        for (MetadataRecord record : entry == null ? List.<MetadataRecord>of() : entry.records()) {
            if (record instanceof ConfigSet set
                    && set.resource().equals(ConfigResource.CLUSTER_DEFAULT)
                    && FileSettings.KEYS.contains(set.key())) {
                copied.put(set.key(), entry.cause().kind().equals("Bootstrap"));
            }
        }
    }

    /** Returns what the entries so far have told. */
    public QuorumCommand.SettleOrigins command() {
        return new QuorumCommand.SettleOrigins(
                copied.keySet().stream().filter(copied::get).toList(),
                copied.keySet().stream().filter(key -> !copied.get(key)).toList());
    }

    /** Adds to the decision that raises the level to 7 the list of the defaults that are to be sorted. */
    static Decision noted(ClusterImage image, Decision raise, ControllerSettings settings) {
        if (settings.file() == null
                || image.level() >= MetadataLevel.NODE_FILES
                || raise.records().stream()
                        .noneMatch(record -> record instanceof MetadataRecord.LevelFinalized finalized
                                && finalized.level() >= MetadataLevel.NODE_FILES)) {
            return raise;
        }
        Map<String, String> present = image.configs(ConfigResource.CLUSTER_DEFAULT);
        Map<String, String> inherited = new TreeMap<>(present);
        inherited.keySet().retainAll(FileSettings.KEYS);
        List<MetadataRecord> records = FileSettings.changes(image, ConfigResource.OF_UNKNOWN_ORIGIN, inherited);
        new TreeMap<>(OFF).forEach((key, off) -> {
            if (!present.containsKey(key) && !settings.file().values().containsKey(key)) {
                records.add(new ConfigSet(ConfigResource.CLUSTER_DEFAULT, key, off));
            }
        });
        return raise.followedBy(records);
    }

    /** A value that the log no longer explains goes to the files if theirs is the same, or supersedes it. */
    static Decision decide(ClusterImage image, QuorumCommand.SettleOrigins origins) {
        List<MetadataRecord> records = FileSettings.changes(image, ConfigResource.OF_UNKNOWN_ORIGIN, Map.of());
        new TreeMap<>(image.configs(ConfigResource.OF_UNKNOWN_ORIGIN)).forEach((key, value) -> {
            String ofFiles = FileSettings.ofFiles(image, key);
            boolean harmless = value.equals(ofFiles) || SafestValue.supersedes(key, ofFiles, value);
            if (origins.copied().contains(key)
                    || (harmless && !origins.requested().contains(key))) {
                records.add(new ConfigSet(ConfigResource.FROM_FILES, key, value));
            }
        });
        return Decision.of(
                records,
                new QuorumReply.Done(),
                Causes.controller("SettleOrigins", "the defaults that were copied from a file follow the files"));
    }
}

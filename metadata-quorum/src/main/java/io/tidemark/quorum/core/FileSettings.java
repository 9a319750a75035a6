package io.tidemark.quorum.core;

import io.tidemark.model.metadata.BalanceSettings;
import io.tidemark.model.metadata.BrokerKeys;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.Deletion;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.FileDefaults;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.MetadataRecord.ConfigSet;
import io.tidemark.model.metadata.NodeHeap;
import io.tidemark.model.metadata.NodeValues;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.RackSettings;
import io.tidemark.model.metadata.SafestValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Notes the controllers' files, and makes the cluster's defaults follow the files of all nodes (R7.130 to R7.132). This concerns
 * the keys that only the whole cluster can have. Their values stand among those that requests have set, where all rules read them,
 * and {@link ConfigResource#FROM_FILES} marks them. A request takes a key over, and its deletion gives the key back to the files.
 */
public final class FileSettings {
    /** The keys that follow the files, in alphabetical order. */
    public static final List<String> KEYS = BrokerKeys.ofWholeCluster();

    /** Their standards are written out, because the rules take these features for turned off without a value. */
    static final Set<String> ALWAYS_SET = Set.of(BalanceSettings.MODE, Deletion.RETENTION);

    private FileSettings() {}

    /**
     * Decides a command with the files as they are before it, and lets the defaults follow what it changes. The active controller
     * puts its own file first: after a restart, its first election must not obey the former file.
     */
    static Decision around(
            ClusterImage image,
            QuorumCommand command,
            ControllerSettings settings,
            Function<ClusterImage, Decision> rules) {
        // These two are also accepted while the controllers dispute the metadata, so they must change nothing (R7.121).
        if (command instanceof QuorumCommand.NoOp || command instanceof QuorumCommand.NoteDifference) {
            return rules.apply(image);
        }
        List<MetadataRecord> before = isNews(image, settings.file()) ? upToDate(image, settings) : List.of();
        ClusterImage current = Decision.after(image, before);
        Decision decision = rules.apply(current);
        List<MetadataRecord> aboutFiles =
                decision.records().stream().filter(FileSettings::concernsFiles).toList();
        boolean asked = command instanceof QuorumCommand.NoteFile;
        List<MetadataRecord> behind =
                aboutFiles.isEmpty() && !asked ? List.of() : upToDate(Decision.after(current, aboutFiles), settings);
        if (before.isEmpty() && behind.isEmpty()) {
            return decision;
        }
        // The files may allow unclean elections now.
        return decision.with(Stream.of(before, decision.records(), behind)
                        .flatMap(List::stream)
                        .toList())
                .owingElections(true);
    }

    private static boolean concernsFiles(MetadataRecord record) {
        return record instanceof MetadataRecord.BrokerRegistered
                || record instanceof MetadataRecord.BrokerUnregistered
                || record instanceof MetadataRecord.LevelFinalized
                || (record instanceof ConfigSet set
                        && (set.resource().type() == ConfigResource.Type.FILE
                                || set.resource().equals(ConfigResource.CLUSTER_DEFAULT)));
    }

    private static boolean isNews(ClusterImage image, ControllerSettings.File file) {
        return file != null
                && image.level() >= MetadataLevel.NODE_FILES
                && (!image.configs(ConfigResource.CONTROLLERS).containsKey(Integer.toString(file.controllerId()))
                        || !file.values().equals(image.configs(ConfigResource.file(file.controllerId()))));
    }

    private static List<MetadataRecord> upToDate(ClusterImage image, ControllerSettings settings) {
        ControllerSettings.File file = settings.file();
        List<MetadataRecord> records =
                isNews(image, file) ? noted(image, file.controllerId(), file.values()) : new ArrayList<>();
        records.addAll(following(Decision.after(image, records)));
        return records;
    }

    /**
     * Returns what a controller has to report now.
     *
     * @param members the ids of all controllers if this is the active one, and no change of them is under way; else empty
     */
    public static Optional<QuorumCommand> due(ClusterImage image, ControllerSettings.File file, List<Integer> members) {
        boolean due = isNews(image, file)
                || (file != null
                        && !members.isEmpty()
                        && !(members.containsAll(
                                        NodeValues.ofControllers(image).files().keySet())
                                && following(image).isEmpty()));
        return due
                ? Optional.of(new QuorumCommand.NoteFile(file.controllerId(), file.values(), members))
                : Optional.empty();
    }

    static Decision decide(ClusterImage image, QuorumCommand.NoteFile note) {
        MetadataEntry.Cause cause =
                Causes.controller("NoteFile", "controller " + note.controllerId() + " reports its file");
        if (image.level() < MetadataLevel.NODE_FILES || note.controllerId() < 0) {
            return Decision.refused(ErrorCode.INVALID_REQUEST, "only controllers report files, from level 7 on", cause);
        }
        for (Map.Entry<String, String> value : new TreeMap<>(note.values()).entrySet()) {
            if (!value.getKey().equals(NodeHeap.KEY) && !BrokerKeys.legalInReport(value.getKey(), value.getValue())) {
                return Decision.refused(
                        ErrorCode.INVALID_CONFIG, "a file cannot have this value of " + value.getKey(), cause);
            }
        }
        List<MetadataRecord> records = noted(image, note.controllerId(), note.values());
        for (int id : NodeValues.ofControllers(image).files().keySet()) {
            if (!note.members().isEmpty() && !note.members().contains(id) && id != note.controllerId()) {
                records.addAll(changes(image, ConfigResource.file(id), Map.of()));
                records.add(new ConfigSet(ConfigResource.CONTROLLERS, Integer.toString(id), null));
            }
        }
        return Decision.of(records, new QuorumReply.Done(), cause);
    }

    private static List<MetadataRecord> noted(ClusterImage image, int id, Map<String, String> values) {
        List<MetadataRecord> records = changes(image, ConfigResource.file(id), values);
        if (!image.configs(ConfigResource.CONTROLLERS).containsKey(Integer.toString(id))) {
            records.add(new ConfigSet(ConfigResource.CONTROLLERS, Integer.toString(id), "reported"));
        }
        return records;
    }

    static List<MetadataRecord> changes(ClusterImage image, ConfigResource resource, Map<String, String> wanted) {
        return ConfigChanges.differing(image.configs(resource), wanted).stream()
                .map(key -> new ConfigSet(resource, key, wanted.get(key)))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    /** Returns the records that give each key without a request the value of the files. */
    private static List<MetadataRecord> following(ClusterImage image) {
        List<MetadataRecord> records = new ArrayList<>();
        if (InheritedDefaults.areUnsorted(image)) {
            // The level has just been raised, and other controllers may still report safer values.
            return records;
        }
        Map<String, String> present = image.configs(ConfigResource.CLUSTER_DEFAULT);
        for (String key : KEYS) {
            String value = ofFiles(image, key);
            if (!isRequested(image, key) && !Objects.equals(value, present.get(key)) && obstacle(image, key) == null) {
                records.add(new ConfigSet(ConfigResource.CLUSTER_DEFAULT, key, value));
                records.add(new ConfigSet(ConfigResource.FROM_FILES, key, value));
            }
        }
        return records;
    }

    /** True if the cluster has a default for that key that does not come from the files. */
    public static boolean isRequested(ClusterImage image, String key) {
        return image.configs(ConfigResource.CLUSTER_DEFAULT).containsKey(key)
                && !image.configs(ConfigResource.FROM_FILES).containsKey(key);
    }

    /**
     * Returns the files of the controllers and of the brokers, as far as they count for one of {@link #KEYS}. A key that only
     * controllers act on counts in the files of brokers once a controller's file has it: then the nodes can disagree.
     */
    public static List<NodeValues> roles(ClusterImage image, String key) {
        NodeValues controllers = NodeValues.ofControllers(image);
        NodeValues brokers = image.brokerFiles().all();
        boolean asItIs =
                key.equals(ClusterImage.MIN_ISR_KEY) || controllers.votes(key).isEmpty();
        return List.of(controllers, asItIs ? brokers : brokers.only(key, FileDefaults.FOR_CONTROLLERS + key));
    }

    /**
     * Returns the value that the files give one of {@link #KEYS}; null if it counts as unset. A role has no say if none of its files
     * sets the key, since Kafka's users keep most keys in the files of one role.
     */
    public static String ofFiles(ClusterImage image, String key) {
        List<NodeValues> roles = roles(image, key);
        List<String> votes =
                roles.stream().flatMap(role -> role.votes(key).stream()).toList();
        String value = votes.isEmpty() ? null : SafestValue.of(key, votes);
        return value == null
                        && ALWAYS_SET.contains(key)
                        && !roles.get(0).files().isEmpty()
                ? BrokerKeys.standard(key)
                : value;
    }

    /** Says why the files' value of a key has to wait; null if it need not. A partition in too few racks would never commit (RK4). */
    public static String obstacle(ClusterImage image, String key) {
        if (!key.equals(RackSettings.MIN)) {
            return null;
        }
        int racks = RackSettings.min(ofFiles(image, key));
        return racks > RackSettings.min(image, "") ? RackChecks.ofDefault(image, racks) : null;
    }
}

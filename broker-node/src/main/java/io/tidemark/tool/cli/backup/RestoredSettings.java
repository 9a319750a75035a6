package io.tidemark.tool.cli.backup;

import com.google.common.collect.Maps;
import io.tidemark.common.defaults.DefaultsSurvey;
import io.tidemark.common.defaults.TopicTerms;
import io.tidemark.model.metadata.BrokerDefaults;
import io.tidemark.model.metadata.ClusterDefaults;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Protection;
import io.tidemark.model.metadata.RackSettings;
import io.tidemark.model.metadata.RackText;
import io.tidemark.model.metadata.ThrottledReplicas;
import io.tidemark.model.metadata.UnsetTimes;
import io.tidemark.tool.backup.format.Contents;
import io.tidemark.tool.cli.common.Cluster;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Compares the settings of a backup with those of the cluster (W10). It adds the dynamic settings that the cluster
 * lacks, and gives each topic its former values where the default of any broker differs here.
 */
final class RestoredSettings {
    private static final Set<ConfigEntry.ConfigSource> DEFAULTS =
            EnumSet.of(ConfigEntry.ConfigSource.DEFAULT_CONFIG, ConfigEntry.ConfigSource.STATIC_BROKER_CONFIG);

    private final Cluster cluster;
    private final Map<ConfigResource, Collection<AlterConfigOp>> missing = new HashMap<>();
    /** The cluster's default of each topic setting, once {@link #add} has run. */
    private final Map<String, String> topicDefaults = new HashMap<>();

    /** The defaults for topics that {@link #add} sets for the whole cluster. */
    private final Map<String, String> addedDefaults = new HashMap<>();

    private final AddedSettings added = new AddedSettings();
    /** The keys of which some broker applies another value than {@link #topicDefaults} has. */
    private Set<String> unequal = Set.of();

    private boolean retentionIsSet;

    /** The racks of the live brokers. */
    private final Set<String> racks;

    private final Consumer<String> differing;

    /** @param differing receives a line for each setting that is not added */
    RestoredSettings(Cluster cluster, Consumer<String> differing) {
        this.differing = differing;
        this.racks = cluster.await(cluster.admin.describeCluster().nodes()).stream()
                .filter(Node::hasRack)
                .map(Node::rack)
                .collect(Collectors.toSet());
        this.cluster = cluster;
    }

    /**
     * Changes nothing, and fails if the cluster would refuse a setting.
     *
     * @param otherTopics true if the cluster has topics that are not restored. A new default could delete their
     *     records.
     */
    void check(List<Contents.Settings> all, boolean otherTopics) {
        NewTopic probe = new NewTopic("restore-" + UUID.randomUUID(), 1, (short) 1);
        cluster
                .await(cluster.admin
                        .createTopics(List.of(probe), new CreateTopicsOptions().validateOnly(true))
                        .config(probe.name()))
                .entries()
                .stream()
                .filter(entry -> entry.value() != null)
                .forEach(entry -> topicDefaults.put(entry.name(), TopicTerms.legal(entry.name(), entry.value())));
        ClusterDefaults ofBrokers = new DefaultsSurvey().read(cluster.admin);
        topicDefaults.putAll(ofBrokers.corrections());
        for (Contents.Settings settings : all) {
            ConfigResource resource = new ConfigResource(ConfigResource.Type.valueOf(settings.type()), settings.name());
            if (resource.type() == ConfigResource.Type.BROKER && !resource.isDefault()) {
                differing.accept("the settings of the single broker " + settings.name() + " are not restored: "
                        + settings.values().keySet());
            } else {
                compare(resource, settings.values(), otherTopics);
            }
        }
        ClusterDefaults afterwards = ofBrokers.withShared(addedDefaults);
        topicDefaults.putAll(addedDefaults);
        topicDefaults.putAll(afterwards.corrections());
        unequal = Set.copyOf(afterwards.unequal());
        retentionIsSet = afterwards.isSet(UnsetTimes.RETENTION);
        alter(true);
    }

    private void compare(ConfigResource resource, Map<String, String> values, boolean otherTopics) {
        Config present = cluster.await(cluster.config(resource.type(), resource.name()));
        boolean ofCluster = resource.type() == ConfigResource.Type.BROKER;
        values.forEach((key, value) -> {
            ConfigEntry entry = present.get(key);
            boolean isSet = entry != null && !DEFAULTS.contains(entry.source());
            boolean ofRacks = ofCluster && RackSettings.KEYS.contains(key);
            String topicKey = ofRacks ? key : ofCluster ? BrokerDefaults.topicKey(key) : null;
            // Before 0.6, a cluster had a min ISR of 1 also if nobody had set it.
            boolean unchosen = ofCluster && key.equals(ClusterImage.MIN_ISR_KEY) && value.equals("1");
            if (unchosen || (ofRacks && lacksRacks("the cluster", key, value))) {
                return;
            }
            if (isSet || (topicKey != null && otherTopics)) {
                String kept = isSet ? entry.value() : topicDefaults.get(topicKey);
                if (kept != null && !kept.equals(value)) {
                    differing.accept(key + " of " + (ofCluster ? "the cluster" : resource.name()) + " stays " + kept
                            + "; the backup has " + value);
                }
                return;
            }
            missing.computeIfAbsent(resource, any -> new ArrayList<>())
                    .add(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET));
            added.add(resource, key, value);
            if (topicKey != null) {
                addedDefaults.put(topicKey, value);
            }
        });
    }

    /** True if the setting needs racks that this cluster lacks, as after the loss of a site. The user is told then. */
    private boolean lacksRacks(String owner, String key, String value) {
        boolean lacks = !RackSettings.canBeMet(key, value, racks);
        if (lacks) {
            differing.accept(key + "=" + value + " of " + owner + " is left out, because the brokers are in "
                    + RackText.names(racks.stream().sorted().toList()));
        }
        return lacks;
    }

    void add() {
        alter(false);
    }

    private void alter(boolean validateOnly) {
        missing.forEach((resource, changes) -> cluster.await(cluster.admin
                .incrementalAlterConfigs(
                        Map.of(resource, changes), new AlterConfigsOptions().validateOnly(validateOnly))
                .all()));
    }

    /** Returns the cluster's default of each topic setting, as it is once {@link #add} has run. */
    Map<String, String> topicDefaults() {
        return topicDefaults;
    }

    /** Like {@link #topicDefaults}, without a retention that nobody has set: that counts from the restore (G2.20). */
    Map<String, String> defaultsByTimestamps() {
        return Maps.filterKeys(topicDefaults, key -> retentionIsSet || !key.equals(UnsetTimes.RETENTION));
    }

    /** Returns the settings that {@link #check} and {@link #ofTopic} have decided to add. */
    AddedSettings added() {
        return added;
    }

    /**
     * Returns the settings with which a topic is created. Those that the user has {@code chosen} take precedence.
     *
     * @param merged true if {@code own} includes the former defaults, as in a cold tier
     */
    Map<String, String> ofTopic(
            String name,
            Map<String, String> formerDefaults,
            Map<String, String> own,
            boolean merged,
            Map<String, String> chosen) {
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, name);
        Map<String, String> settings = new TreeMap<>(own);
        // These name the brokers of a move that was running.
        settings.remove(ThrottledReplicas.LEADER_KEY);
        settings.remove(ThrottledReplicas.FOLLOWER_KEY);
        settings.entrySet()
                .removeIf(entry ->
                        !chosen.containsKey(entry.getKey()) && lacksRacks(name, entry.getKey(), entry.getValue()));
        if (merged) {
            boolean protectedTopic = Protection.isIn(settings);
            settings.entrySet()
                    .removeIf(one -> staysUnset(one.getKey(), one.getValue())
                            && !(protectedTopic && Protection.PINNED.contains(one.getKey())));
            Maps.filterKeys(settings, key -> !chosen.containsKey(key))
                    .forEach((key, value) -> added.add(topic, key, value));
        }
        settings.putAll(chosen);
        formerDefaults.forEach((key, value) -> {
            boolean pinned = Protection.isIn(settings) && Protection.PINNED.contains(key);
            boolean differs = unequal.contains(key) || !value.equals(topicDefaults.getOrDefault(key, value));
            if ((pinned || differs && !staysUnset(key, value)) && settings.putIfAbsent(key, value) == null) {
                added.add(topic, key, value);
            }
        });
        return settings;
    }

    private boolean staysUnset(String key, String value) {
        return !unequal.contains(key) && UnsetTimes.staysUnset(key, value, topicDefaults.get(key));
    }
}

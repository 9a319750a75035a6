package io.tidemark.tool.cli.mirror;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.tidemark.common.client.TopicLayout;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorStatus;
import io.tidemark.model.metadata.MirrorView;
import io.tidemark.tool.cli.common.Failure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.AuthorizationException;

/**
 * Looks for reasons not to start a mirror, before anything is changed (M6, M14, M20).
 *
 * @param topics those of the source that the mirror would copy
 */
record StartChecks(
        LiveMirrorCluster site, LiveMirrorCluster source, Mirror.Settings settings, Map<String, TopicLayout> topics) {
    private static final long SHORT_DELETE_RETENTION_MS = Duration.ofHours(1).toMillis();

    /** Throws {@link Failure} if the mirror cannot work, and otherwise returns warnings. */
    List<String> run(MirrorView local, String mirror) {
        if (settings.sourceClusterId().equals(site.clusterId())) {
            throw new Failure("the source has the id of this cluster; check bootstrap.servers in its file, and -b");
        }
        refuse(
                Maps.filterValues(topics, topic -> topic.id().equals(Uuid.ZERO_UUID.toString()))
                        .keySet(),
                "a mirror needs Kafka 2.8 or later, also as inter.broker.protocol.version; these topics have no id: ");
        Map<String, Config> configs;
        Set<AclBinding> acls;
        try {
            configs = source.settings(topics.keySet());
            acls = settings.acls() ? source.acls().orElse(Set.of()) : Set.of();
            if (!acls.isEmpty() && site.acls().isEmpty()) {
                throw new Failure(
                        "the source has ACLs, and this cluster has no authorizer; secure it, or give --no-acls to let everyone read the copy");
            }
        } catch (AuthorizationException e) {
            throw new Failure(
                    "the mirror's user needs DescribeConfigs on the source's topics, and Describe on its cluster: "
                            + e.getMessage());
        }
        refuse(
                Maps.filterValues(
                                configs,
                                config ->
                                        value(config, "message.format.version").matches("0\\.(8|9|10)\\b.*"))
                        .keySet(),
                "raise message.format.version to 0.11 or later for these topics: ");
        List<String> warnings = new ArrayList<>();
        warn(
                warnings,
                Maps.filterKeys(configs, topic -> KafkaFence.stands(topic, configs.get(topic), acls))
                        .keySet(),
                "a copy would inherit the fence of an earlier switch; remove max.message.bytes=78 and the ACL that denies Write to User:*, from: ");
        if (topics.isEmpty()) {
            warnings.add(
                    "the source shows this user no topic that matches; check its rights, and --topics, where only * is a wildcard");
        }
        warn(
                warnings,
                local.topics().stream()
                        .filter(topic -> topics.containsKey(topic.name())
                                && !topic.mirror().equals(mirror))
                        .map(MirrorView.Topic::name)
                        .toList(),
                "these names exist here, and are not copied until you delete those topics: ");
        warn(
                warnings,
                Maps.filterValues(
                                configs,
                                config -> LiveMirrorCluster.isCompacted(config)
                                        && Long.parseLong(value(config, TopicConfig.DELETE_RETENTION_MS_CONFIG))
                                                < SHORT_DELETE_RETENTION_MS)
                        .keySet(),
                "a copy stops if the source removes a tombstone before it is copied; raise delete.retention.ms, which is below an hour for: ");
        warn(
                warnings,
                Maps.filterValues(
                                configs,
                                config -> value(config, TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG)
                                        .equals("true"))
                        .keySet(),
                "the copy may not fit, because it keeps the remote records of these topics on local disks: ");
        return warnings;
    }

    /**
     * Names the internal topics of Kafka's vendors that the mirror does not copy: some hold the state of an
     * application, such as those of ksqlDB.
     */
    static List<String> leftOut(Mirror.Settings settings, Set<String> atSource, MirrorView local) {
        Set<String> names =
                new TreeSet<>(Sets.filter(atSource, topic -> settings.fits(topic) && !settings.matches(topic)));
        local.topics().forEach(topic -> names.remove(topic.name()));
        List<String> warnings = new ArrayList<>();
        warn(
                warnings,
                names,
                "these topics of the source's provider are left out; to copy one, name it in --topics of 'tidemark mirror start': ");
        return warnings;
    }

    private static String value(Config config, String key) {
        return Optional.ofNullable(config.get(key)).map(ConfigEntry::value).orElse("");
    }

    private static void refuse(Collection<String> names, String sentence) {
        if (!names.isEmpty()) {
            throw new Failure(sentence + MirrorStatus.some(names));
        }
    }

    private static void warn(List<String> warnings, Collection<String> names, String sentence) {
        if (!names.isEmpty()) {
            warnings.add(sentence + MirrorStatus.some(names));
        }
    }
}

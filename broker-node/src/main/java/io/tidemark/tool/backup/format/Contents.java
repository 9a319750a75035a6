package io.tidemark.tool.backup.format;

import static com.google.common.base.Preconditions.checkArgument;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.AccessState;
import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.QuotaEntity;
import io.tidemark.model.metadata.SafestValue;
import io.tidemark.model.metadata.ScramKeys;
import io.tidemark.model.metadata.ScramUser;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Holds all of a backup apart from the batches: topics, offsets of groups, users, ACLs, quotas and settings (W1). A
 * catalog stores it as JSON. It uses no type of the metadata, so that those can change.
 *
 * @param topicDefaults the cluster's value of each setting that a topic does not set itself
 * @param settings the dynamic settings of everything but topics
 */
public record Contents(
        Map<String, String> topicDefaults,
        List<Topic> topics,
        List<User> users,
        List<AclEntry> acls,
        List<Quota> quotas,
        List<Settings> settings) {
    public static final Contents EMPTY = new Contents(Map.of(), List.of(), List.of(), List.of(), List.of(), List.of());

    /**
     * A topic with its partitions in the order of their numbers.
     *
     * @param foreign true if the topic was restored from another cluster, whose producer ids it may contain (M21)
     * @param settings those that the topic sets itself
     */
    public record Topic(
            String name,
            String id,
            boolean foreign,
            int replicationFactor,
            Map<String, String> settings,
            List<Log> partitions,
            List<GroupOffset> offsets) {
        public PartitionId partition(int number) {
            return new PartitionId(TopicId.parse(id), number);
        }
    }

    /**
     * The copy of one partition.
     *
     * @param start the log start offset; the first batch may begin below it
     * @param end the log end offset
     * @param leaderEpoch of the leader that was last read, or -1; no batch has a higher one
     * @param epochs the first offset of each leader epoch that has batches
     * @param completeFrom a log that ends below this offset may lack keys, because it was compacted (G1.37)
     * @param settledTo the settled offset of compaction (G1.30)
     * @param purgedTo the purged offset of compaction (G1.30)
     * @param problem why the copy does not end at the backup's cut; empty if it does
     */
    public record Log(
            long start,
            long end,
            int leaderEpoch,
            List<Epoch> epochs,
            long completeFrom,
            long settledTo,
            long purgedTo,
            String problem) {
        public static final Log UNREAD = new Log(0, 0, -1, List.of(), 0, 0, 0, "");
    }

    /** A leader epoch and its first offset. */
    public record Epoch(int epoch, long offset) {}

    /** The committed offset of a group, or the start offset of a share group. */
    public record GroupOffset(
            String group, boolean share, int partition, long offset, int leaderEpoch, String metadata) {}

    /** A SCRAM credential, with Kafka's code of the mechanism. The salt and the keys are in base64. */
    public record User(String name, byte mechanism, int iterations, String salt, String storedKey, String serverKey) {
        private static User of(ScramUser user, ScramKeys keys) {
            Base64.Encoder text = Base64.getEncoder();
            return new User(
                    user.name(),
                    user.mechanism(),
                    keys.iterations(),
                    text.encodeToString(keys.salt()),
                    text.encodeToString(keys.storedKey()),
                    text.encodeToString(keys.serverKey()));
        }

        public ScramKeys keys() {
            Base64.Decoder text = Base64.getDecoder();
            return new ScramKeys(text.decode(salt), text.decode(storedKey), text.decode(serverKey), iterations);
        }

        /** Leaves the keys out (U4.9). */
        @Override
        public String toString() {
            return new ScramUser(name, mechanism).toString();
        }
    }

    /** An ACL, with the codes of Kafka's protocol. */
    public record AclEntry(
            byte resourceType,
            String name,
            byte patternType,
            String principal,
            String host,
            byte operation,
            byte permission) {
        private static AclEntry of(Acl acl) {
            return new AclEntry(
                    acl.resourceType(),
                    acl.name(),
                    acl.patternType(),
                    acl.principal(),
                    acl.host(),
                    acl.operation(),
                    acl.permission());
        }
    }

    /** The quotas of an entity. As in Kafka's protocol, the name of a default entity is null. */
    public record Quota(
            @JsonSetter(contentNulls = Nulls.SET) Map<String, String> entity, Map<String, Double> values) {
        private static Quota of(QuotaEntity entity, Map<String, Double> values) {
            Map<String, String> names = new TreeMap<>(entity.parts());
            names.replaceAll((type, name) -> name.equals(QuotaEntity.DEFAULT) ? null : name);
            return new Quota(names, values);
        }
    }

    /** The settings of a resource of type BROKER, GROUP or CLIENT_METRICS. The broker without a name is the cluster. */
    public record Settings(String type, String name, Map<String, String> values) {}

    /** Takes users, ACLs, quotas and settings from the image. */
    public static Contents of(ClusterImage image, Map<String, String> topicDefaults, List<Topic> topics) {
        AccessState access = image.access();
        return new Contents(
                topicDefaults,
                topics,
                access.credentials().entrySet().stream()
                        .map(user -> User.of(user.getKey(), user.getValue()))
                        .toList(),
                access.acls().values().stream().map(AclEntry::of).toList(),
                access.quotas().entrySet().stream()
                        .map(quota -> Quota.of(quota.getKey(), quota.getValue()))
                        .toList(),
                image.configs().keySet().stream()
                        .filter(resource -> resource.type() != ConfigResource.Type.TOPIC
                                && resource.type() != ConfigResource.Type.FILE)
                        .map(resource ->
                                new Settings(resource.type().name(), resource.name(), settingsOf(image, resource)))
                        .sorted(Comparator.comparing(Settings::type).thenComparing(Settings::name))
                        .toList());
    }

    /** Throws IllegalArgumentException if a value would fail a restore, so that {@code verify} finds it before. */
    void check() {
        Set<TopicId> ids = new HashSet<>();
        for (Topic topic : topics) {
            checkArgument(ids.add(TopicId.parse(topic.id)), "two topics have the id %s", topic.id);
            checkArgument(
                    topic.partitions.stream().allMatch(log -> 0 <= log.start && log.start <= log.end),
                    "a partition of %s has wrong offsets",
                    topic.name);
            checkArgument(
                    topic.offsets.stream()
                            .allMatch(one -> 0 <= one.partition && one.partition < topic.partitions.size()),
                    "a group has an offset in a partition that %s lacks",
                    topic.name);
        }
        users.forEach(User::keys);
        settings.forEach(one -> ConfigResource.Type.valueOf(one.type));
    }

    /** Returns the copies of all partitions. */
    public Map<PartitionId, Log> logs() {
        Map<PartitionId, Log> logs = new LinkedHashMap<>();
        for (Topic topic : topics) {
            for (int i = 0; i < topic.partitions().size(); i++) {
                logs.put(topic.partition(i), topic.partitions().get(i));
            }
        }
        return logs;
    }

    /** A restore sets these values by requests, which no file overrides. So it gets no value of the files that keeps less than the default. */
    private static Map<String, String> settingsOf(ClusterImage image, ConfigResource resource) {
        Map<String, String> values = new TreeMap<>(image.configs(resource));
        if (resource.equals(ConfigResource.CLUSTER_DEFAULT)) {
            image.configs(ConfigResource.FROM_FILES).forEach((key, value) -> {
                if (SafestValue.keys().contains(key) && SafestValue.supersedes(key, SafestValue.standard(key), value)) {
                    values.remove(key);
                }
            });
        }
        return values;
    }
}

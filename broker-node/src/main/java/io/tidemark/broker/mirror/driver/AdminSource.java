package io.tidemark.broker.mirror.driver;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.tidemark.broker.coordinator.group.Groups;
import io.tidemark.broker.core.driver.CallFailed;
import io.tidemark.broker.core.driver.SourceCluster;
import io.tidemark.broker.core.driver.SourceCluster.Offset;
import io.tidemark.broker.security.login.Logins;
import io.tidemark.cli.common.Group;
import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.QuotaEntity;
import io.tidemark.node.KafkaAcls;
import io.tidemark.node.KafkaIds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.ListConfigResourcesOptions;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListGroupsResult;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.quota.ClientQuotaFilter;

/** Reads the source of a mirror with Kafka's admin client, and changes nothing there. Used by one thread. */
final class AdminSource implements SourceCluster, AutoCloseable {
    private static final String TIMEOUT_MS = "5000";

    /** The settings of thousands of topics would not arrive within the timeout. */
    private static final int SETTINGS_PER_REQUEST = 500;

    private final Callable<Map<String, String>> file;
    /** Null before the first call. */
    private Admin admin;
    /** The properties of {@link #admin}; null after a timeout, since the client may know only brokers that are gone. */
    private Map<String, String> properties;
    /** The groups that had offsets, each with true for a share group. No list names a group that has no coordinator. */
    private final Map<String, Boolean> knownGroups = new TreeMap<>();

    /** @param file reads the mirror's client properties */
    AdminSource(Callable<Map<String, String>> file) {
        this.file = file;
    }

    /** Each round begins with this call, so it connects anew if the properties have changed. */
    @Override
    public String clusterId() {
        try {
            Map<String, String> present = file.call();
            if (!present.equals(properties)) {
                close();
                Map<String, Object> all = new HashMap<>(present);
                all.put(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG, TIMEOUT_MS);
                all.put(AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, TIMEOUT_MS);
                admin = Admin.create(all);
                properties = present;
            }
        } catch (Exception e) {
            throw new CallFailed("cannot connect to the source: "
                    + (e instanceof KafkaException refusal ? Logins.inWords(refusal) : e.getMessage()));
        }
        return await(admin.describeCluster().clusterId(), "cluster id");
    }

    @Override
    public SortedMap<String, Topic> topics(Predicate<String> wanted) {
        List<String> names = await(admin.listTopics().names(), "topics").stream()
                .filter(wanted)
                .toList();
        List<TopicDescription> described = admin.describeTopics(names).topicNameValues().values().stream()
                .flatMap(one -> unless(UnknownTopicOrPartitionException.class, one, "topics").stream())
                .toList();
        Map<TopicPartition, OffsetSpec> led = new HashMap<>();
        described.forEach(topic -> topic.partitions().stream()
                .filter(one -> one.leader() != null && !one.leader().isEmpty())
                .forEach(one -> led.put(new TopicPartition(topic.name(), one.partition()), OffsetSpec.latest())));
        ListOffsetsResult ends = admin.listOffsets(led);
        SortedMap<String, Topic> topics = new TreeMap<>();
        for (TopicDescription topic : described) {
            topics.put(
                    topic.name(),
                    new Topic(
                            KafkaIds.topicId(topic.topicId()),
                            IntStream.range(0, topic.partitions().size())
                                    .mapToObj(number -> new TopicPartition(topic.name(), number))
                                    .map(one -> led.containsKey(one) ? end(ends, one) : EpochAndOffset.UNDEFINED)
                                    .toList()));
        }
        return topics;
    }

    private EpochAndOffset end(ListOffsetsResult ends, TopicPartition partition) {
        return unless(ApiException.class, ends.partitionResult(partition), "offsets")
                .map(end -> new EpochAndOffset(end.leaderEpoch().orElse(-1), end.offset()))
                .orElse(EpochAndOffset.UNDEFINED);
    }

    @Override
    public Map<String, Settings> settings(Collection<String> topics) {
        return describe(
                topics.stream()
                        .map(name -> new ConfigResource(ConfigResource.Type.TOPIC, name))
                        .toList(),
                ConfigSource.DYNAMIC_TOPIC_CONFIG);
    }

    @Override
    public Map<String, Map<String, String>> groupSettings() {
        Collection<ConfigResource> groups = unless(
                        UnsupportedVersionException.class,
                        admin.listConfigResources(Set.of(ConfigResource.Type.GROUP), new ListConfigResourcesOptions())
                                .all(),
                        "group settings")
                .orElse(List.of());
        Map<String, Settings> found = describe(groups, ConfigSource.DYNAMIC_GROUP_CONFIG);
        if (found.size() < groups.size()) {
            throw new CallFailed(
                    "cannot read the source's group settings: the mirror's user needs DescribeConfigs on the groups");
        }
        return Maps.transformValues(found, all -> Maps.filterKeys(all.values(), all.own()::contains));
    }

    private Map<String, Settings> describe(Collection<ConfigResource> resources, ConfigSource own) {
        Map<String, Settings> found = new TreeMap<>();
        for (List<ConfigResource> some : Iterables.partition(resources, SETTINGS_PER_REQUEST)) {
            describe(some, own, found);
            if (properties == null) {
                throw new CallFailed(words("settings", new TimeoutException()));
            }
        }
        return found;
    }

    private void describe(List<ConfigResource> resources, ConfigSource own, Map<String, Settings> found) {
        admin.describeConfigs(resources)
                .values()
                .forEach((resource, answer) -> unless(ApiException.class, answer, "settings")
                        .ifPresent(config -> {
                            List<ConfigEntry> entries = config.entries().stream()
                                    .filter(entry -> entry.value() != null)
                                    .toList();
                            found.put(
                                    resource.name(),
                                    new Settings(
                                            entries.stream()
                                                    .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value)),
                                            entries.stream()
                                                    .filter(entry -> entry.source() == own)
                                                    .map(ConfigEntry::name)
                                                    .collect(Collectors.toSet())));
                        }));
    }

    @Override
    public Groups groups(boolean markUnstable) {
        ListGroupsResult listed = admin.listGroups();
        List<String> problems = new ArrayList<>();
        await(listed.errors(), "groups").forEach(error -> problems.add(words("groups", error)));
        await(listed.valid(), "groups")
                .forEach(group -> knownGroups.put(group.groupId(), group.type().equals(Optional.of(GroupType.SHARE))));
        var consumers = Maps.toMap(
                Maps.filterValues(knownGroups, share -> !share).keySet(), id -> new ListConsumerGroupOffsetsSpec());
        var committed = admin.listConsumerGroupOffsets(consumers);
        var stable = markUnstable
                ? admin.listConsumerGroupOffsets(consumers, new ListConsumerGroupOffsetsOptions().requireStable(true))
                : committed;
        var starts = admin.listShareGroupOffsets(Maps.toMap(
                Maps.filterValues(knownGroups, share -> share).keySet(), id -> new ListShareGroupOffsetsSpec()));
        List<Group> groups = new ArrayList<>();
        knownGroups.forEach((id, share) -> {
            try {
                groups.add(new Group(
                        id,
                        share,
                        share
                                ? ofGroup(id, starts.partitionsToOffsetInfo(id)).entrySet().stream()
                                        .map(row -> new Offset(
                                                row.getKey().topic(),
                                                row.getKey().partition(),
                                                row.getValue().startOffset(),
                                                -1,
                                                ""))
                                        .toList()
                                : offsets(
                                        ofGroup(id, committed.partitionsToOffsetAndMetadata(id))
                                                .keySet(),
                                        ofGroup(id, stable.partitionsToOffsetAndMetadata(id)))));
            } catch (CallFailed e) {
                problems.add(e.getMessage());
            }
        });
        groups.stream()
                .filter(group -> group.offsets().isEmpty())
                .map(Group::id)
                .forEach(knownGroups::remove);
        return new Groups(groups, problems);
    }

    private <T> Map<TopicPartition, T> ofGroup(String id, KafkaFuture<Map<TopicPartition, T>> offsets) {
        return Maps.filterValues(
                unless(GroupIdNotFoundException.class, offsets, "offsets of group " + id)
                        .orElse(Map.of()),
                Objects::nonNull);
    }

    /** The admin client leaves an unstable offset out, and reports no error. */
    private static List<Offset> offsets(Set<TopicPartition> all, Map<TopicPartition, OffsetAndMetadata> stable) {
        return Sets.union(all, stable.keySet()).stream()
                .map(partition -> {
                    OffsetAndMetadata one = stable.get(partition);
                    return one == null
                            ? new Offset(partition.topic(), partition.partition(), Offset.UNSTABLE, -1, "")
                            : new Offset(
                                    partition.topic(),
                                    partition.partition(),
                                    one.offset(),
                                    one.leaderEpoch().orElse(-1),
                                    one.metadata());
                })
                .toList();
    }

    @Override
    public List<Acl> acls() {
        return unless(
                        SecurityDisabledException.class,
                        admin.describeAcls(AclBindingFilter.ANY).values(),
                        "ACLs")
                .orElse(List.of())
                .stream()
                .map(KafkaAcls::of)
                .toList();
    }

    @Override
    public Map<QuotaEntity, Map<String, Double>> quotas() {
        Map<QuotaEntity, Map<String, Double>> quotas = new HashMap<>();
        await(admin.describeClientQuotas(ClientQuotaFilter.all()).entities(), "quotas")
                .forEach((entity, values) -> quotas.put(
                        QuotaEntity.of(Maps.transformValues(
                                entity.entries(), name -> name == null ? QuotaEntity.DEFAULT : name)),
                        values));
        return quotas;
    }

    @Override
    public List<String> users() {
        return unless(
                        UnsupportedVersionException.class,
                        admin.describeUserScramCredentials().users(),
                        "users")
                .orElse(List.of());
    }

    private <T> T await(KafkaFuture<T> answer, String subject) {
        return unless(UnsupportedVersionException.class, answer, subject)
                .orElseThrow(() -> new CallFailed("the source is too old to tell its " + subject));
    }

    /** Returns nothing if the call fails with the expected error. */
    private <T> Optional<T> unless(Class<? extends ApiException> expected, KafkaFuture<T> answer, String subject) {
        try {
            return Optional.ofNullable(answer.get());
        } catch (ExecutionException e) {
            if (e.getCause() instanceof TimeoutException) {
                properties = null;
            }
            if (expected.isInstance(e.getCause())) {
                return Optional.empty();
            }
            throw new CallFailed(words(subject, e.getCause()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CallFailed("the driver is stopping");
        }
    }

    private static String words(String subject, Throwable error) {
        return "cannot read the source's " + subject + ": "
                + (error instanceof TimeoutException
                        ? "no answer in time; check its brokers and the network"
                        : error instanceof AuthorizationException
                                ? "the mirror's user needs Describe and DescribeConfigs there, on the cluster and on the groups"
                                : error.getMessage());
    }

    @Override
    public void close() {
        properties = null;
        if (admin != null) {
            admin.close(Duration.ZERO);
        }
    }
}

package io.tidemark.broker.mirror.driver;

import static org.apache.kafka.clients.admin.AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG;
import static org.apache.kafka.clients.admin.AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG;

import com.google.common.base.Strings;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import io.tidemark.broker.core.mirror.driver.CallFailed;
import io.tidemark.broker.core.mirror.driver.SourceCluster;
import io.tidemark.broker.security.login.Logins;
import io.tidemark.common.client.groups.GroupReader;
import io.tidemark.common.client.groups.GroupReading;
import io.tidemark.common.defaults.DefaultsSurvey;
import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.MonoTime;
import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.QuotaEntity;
import io.tidemark.node.KafkaAcls;
import io.tidemark.node.KafkaIds;
import io.tidemark.node.MonoClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.DescribeClusterResult;
import org.apache.kafka.clients.admin.ListConfigResourcesOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaFilter;

/**
 * Reads the source of a mirror with Kafka's admin client and a {@link GroupReader}, and changes nothing there. Used by
 * one thread.
 */
final class AdminSource implements SourceCluster, AutoCloseable {
    /**
     * Holds unless the file has timeouts. It is shorter than Kafka's, so that a dead broker delays a round only
     * briefly.
     */
    private static final int TIMEOUT_MS = 5_000;

    /** While groups cannot be read, the clients are replaced this often, since new ones load renewed key stores. */
    private static final long RENEW_MS = 60_000;

    private static final String CANNOT_READ = "cannot read the source's ";

    /** The settings of thousands of topics would not arrive within the timeout. */
    private static final int SETTINGS_PER_REQUEST = 500;

    private final Callable<Map<String, String>> file;
    /** Null before the first call. */
    private Admin admin;

    private GroupReader groupReader;
    /** The properties of both clients; null while they are closed. */
    private Map<String, String> properties;
    /** True after a timeout: the admin client may know only brokers that are gone, so the next round connects anew. */
    private boolean timedOut;

    private boolean groupsFail;
    private MonoTime connectedAt;
    /** The running brokers, as the round has found them. */
    private Collection<Node> brokers = List.of();

    private final Map<String, String> leftOut = new TreeMap<>();

    private final DefaultsSurvey survey = new DefaultsSurvey();

    /** @param file reads the mirror's client properties */
    AdminSource(Callable<Map<String, String>> file) {
        this.file = file;
    }

    /** Each round begins with this call, so it connects anew if the properties have changed. */
    @Override
    public String clusterId() {
        try {
            Map<String, String> present = file.call();
            if (!present.equals(properties)
                    || timedOut
                    || (groupsFail && MonoClock.SYSTEM.now().since(connectedAt) >= RENEW_MS)) {
                connect(present);
            }
        } catch (Exception e) {
            throw new CallFailed("cannot connect to the source: "
                    + (e instanceof KafkaException refusal ? Logins.inWords(refusal) : e.getMessage()));
        }
        DescribeClusterResult cluster = admin.describeCluster();
        brokers = await(cluster.nodes(), "cluster id");
        return await(cluster.clusterId(), "cluster id");
    }

    private void connect(Map<String, String> present) {
        Map<String, Object> all = withTimeouts(present);
        close();
        admin = Admin.create(all);
        GroupReader reader = new GroupReader(all);
        if (groupReader != null) {
            reader.takeOver(groupReader);
        }
        groupReader = reader;
        connectedAt = MonoClock.SYSTEM.now();
        properties = present;
        timedOut = false;
    }

    /**
     * Fills in the timeouts that the file lacks. The admin client refuses a request's timeout above that of its call.
     */
    static Map<String, Object> withTimeouts(Map<String, String> file) {
        int callMs = number(
                file,
                DEFAULT_API_TIMEOUT_MS_CONFIG,
                Math.max(TIMEOUT_MS, number(file, REQUEST_TIMEOUT_MS_CONFIG, TIMEOUT_MS)));
        Map<String, Object> all = new HashMap<>(file);
        all.put(DEFAULT_API_TIMEOUT_MS_CONFIG, callMs);
        all.put(REQUEST_TIMEOUT_MS_CONFIG, Math.min(callMs, number(file, REQUEST_TIMEOUT_MS_CONFIG, callMs)));
        return all;
    }

    private static int number(Map<String, String> file, String key, int otherwise) {
        return file.containsKey(key) ? (int) ConfigDef.parseType(key, file.get(key), ConfigDef.Type.INT) : otherwise;
    }

    @Override
    public SortedMap<String, Topic> topics(Predicate<String> wanted) {
        List<String> names = await(admin.listTopics().names(), "topics").stream()
                .filter(wanted)
                .toList();
        leftOut.clear();
        List<TopicDescription> described = new ArrayList<>();
        admin.describeTopics(names).topicNameValues().forEach((name, answer) -> {
            try {
                unless(UnknownTopicOrPartitionException.class, answer, "topic " + name)
                        .ifPresent(described::add);
            } catch (CallFailed e) {
                leftOut.put(name, e.getMessage());
            }
        });
        if (described.isEmpty() && leftOut.size() > 1) {
            // The source has failed as a whole, which needs only one sentence.
            throw new CallFailed(leftOut.values().iterator().next());
        }
        Map<TopicPartition, OffsetSpec> led = new HashMap<>();
        described.forEach(topic -> topic.partitions().stream()
                .filter(one -> one.leader() != null && !one.leader().isEmpty())
                .forEach(one -> led.put(new TopicPartition(topic.name(), one.partition()), OffsetSpec.latest())));
        ListOffsetsResult ends = admin.listOffsets(led);
        SortedMap<String, Topic> topics = new TreeMap<>();
        for (TopicDescription topic : described) {
            int replicas = topic.partitions().stream()
                    .mapToInt(one -> one.replicas().size())
                    .min()
                    .orElse(0);
            topics.put(
                    topic.name(),
                    new Topic(
                            KafkaIds.topicId(topic.topicId()),
                            IntStream.range(0, topic.partitions().size())
                                    .mapToObj(number -> new TopicPartition(topic.name(), number))
                                    .map(one -> led.containsKey(one) ? end(ends, one) : EpochAndOffset.UNDEFINED)
                                    .toList(),
                            replicas,
                            topic.partitions().stream()
                                    .anyMatch(one -> one.replicas().size() == replicas
                                            && one.isr().size() == replicas)));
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
        Map<String, Settings> found = describe(
                topics.stream()
                        .map(name -> new ConfigResource(ConfigResource.Type.TOPIC, name))
                        .toList(),
                ConfigSource.DYNAMIC_TOPIC_CONFIG);
        // The survey comes second, so that it includes the broker that has described the topics.
        Map<String, String> corrections = found.isEmpty() ? Map.of() : corrections();
        found.replaceAll((name, topic) -> {
            Map<String, String> values = new HashMap<>(topic.values());
            values.putAll(Maps.filterKeys(corrections, key -> !topic.own().contains(key)));
            return new Settings(values, topic.own());
        });
        return found;
    }

    private Map<String, String> corrections() {
        try {
            return Map.copyOf(survey.read(admin).corrections());
        } catch (KafkaException e) {
            throw new CallFailed(words("settings", e));
        }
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
        return Maps.transformValues(found, all -> Maps.filterKeys(all.values(), all.own()::contains));
    }

    private Map<String, Settings> describe(Collection<ConfigResource> resources, ConfigSource own) {
        Map<String, Settings> found = new TreeMap<>();
        leftOut.clear();
        int failedInARow = 0;
        for (List<ConfigResource> some : Iterables.partition(resources, SETTINGS_PER_REQUEST)) {
            int before = found.size();
            describe(some, own, found);
            failedInARow = found.size() == before ? failedInARow + 1 : 0;
            if (timedOut && failedInARow > 1) {
                // Each further request to a source that is gone would take a whole timeout.
                throw new CallFailed(words("settings", new TimeoutException()));
            }
        }
        return found;
    }

    @Override
    public Map<String, String> leftOut() {
        return Collections.unmodifiableMap(leftOut);
    }

    private Optional<Config> config(String name, KafkaFuture<Config> answer) {
        try {
            Optional<Config> config = unless(AuthorizationException.class, answer, "settings");
            if (config.isEmpty()) {
                leftOut.put(
                        name, "cannot read its settings at the source; the mirror's user needs DescribeConfigs on it");
            }
            return config;
        } catch (CallFailed e) {
            leftOut.put(name, e.getMessage());
            return Optional.empty();
        }
    }

    private void describe(List<ConfigResource> resources, ConfigSource own, Map<String, Settings> found) {
        admin.describeConfigs(resources)
                .values()
                .forEach((resource, answer) -> config(resource.name(), answer).ifPresent(config -> {
                    List<ConfigEntry> entries = config.entries().stream()
                            .filter(entry ->
                                    entry.value() != null && entry.source() != ConfigSource.DYNAMIC_BROKER_CONFIG)
                            .toList();
                    found.put(
                            resource.name(),
                            new Settings(
                                    entries.stream().collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value)),
                                    entries.stream()
                                            .filter(entry -> entry.source() == own)
                                            .map(ConfigEntry::name)
                                            .collect(Collectors.toSet())));
                }));
    }

    @Override
    public Groups groups(boolean markUnstable) {
        GroupReading read;
        groupsFail = true;
        try {
            read = groupReader.read(brokers, markUnstable);
        } catch (KafkaException e) {
            throw new CallFailed(words("groups", e));
        }
        groupsFail = !read.problems().isEmpty();
        return new Groups(
                read.groups().stream()
                        .map(group -> new Group(
                                group.id(),
                                group.share(),
                                group.offsets().stream()
                                        .map(AdminSource::offset)
                                        .toList()))
                        .toList(),
                read.problems().stream().map(CANNOT_READ::concat).toList());
    }

    private static Offset offset(GroupReading.Offset read) {
        long offset = switch (read.error()) {
            case NONE -> read.offset();
            case UNSTABLE_OFFSET_COMMIT -> Offset.UNSTABLE;
            default -> Offset.FAILED;
        };
        return new Offset(
                read.partition().topic(),
                read.partition().partition(),
                offset,
                read.leaderEpoch(),
                read.metadata(),
                read.lag());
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
                timedOut = true;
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
        return CANNOT_READ + subject + ": "
                + (error instanceof TimeoutException
                        ? "no answer in time; check its brokers and the network, or raise default.api.timeout.ms in the mirror's file"
                        : error instanceof AuthorizationException
                                ? "the mirror's user needs Describe and DescribeConfigs there, on the cluster and on the groups"
                                : Strings.isNullOrEmpty(error.getMessage())
                                        ? Errors.forException(error).message()
                                        : error.getMessage());
    }

    @Override
    public void close() {
        if (admin != null) {
            admin.close(Duration.ZERO);
        }
        if (properties != null) {
            groupReader.close();
        }
        properties = null;
    }
}

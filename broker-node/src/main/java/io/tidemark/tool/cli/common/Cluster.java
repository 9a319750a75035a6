package io.tidemark.tool.cli.common;

import com.google.common.base.Throwables;
import io.tidemark.common.client.GroupOffsets;
import io.tidemark.config.HostPort;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * The connection of one command to a cluster: an admin client, the properties for further clients, and the lookups that
 * several commands share. {@link ClientCommand} opens and closes it. Lookups block, and throw {@link Failure} or
 * KafkaException.
 */
public final class Cluster implements AutoCloseable {
    public static final String SERVERS = "bootstrap.servers";
    public static final Comparator<TopicPartition> ORDER =
            Comparator.comparing(TopicPartition::topic).thenComparing(TopicPartition::partition);

    /** After this time without a first response, {@link Reachability} probes for the cause. */
    private static final long SUSPICIOUS_MS = 1_000;

    public final Admin admin;
    public final Duration timeout;
    private final Map<String, String> settings;
    private final Terminal terminal;
    /** The live brokers at the time of connecting; never refreshed. */
    private final KafkaFuture<Collection<Node>> brokers;

    /** True if the command has a progress line of its own. */
    private boolean ownProgress;

    private Cluster(Map<String, String> settings, Duration timeout, Terminal terminal) {
        this.settings = settings;
        this.timeout = timeout;
        this.terminal = terminal;
        try {
            this.admin = Admin.create(settings(Map.of()));
        } catch (KafkaException e) {
            String reasons = Throwables.getCausalChain(e).stream()
                    .map(Throwable::getMessage)
                    .filter(text -> text != null && !text.startsWith("Failed to create"))
                    .collect(Collectors.joining(": "));
            throw new Failure("the client's properties cannot be used: " + reasons
                    + (reasons.contains("JAAS")
                            ? "; a Java client has its user and password in sasl.jaas.config"
                            : ""));
        }
        this.brokers = admin.describeCluster().nodes();
    }

    /** @param option completes "name a broker", by saying where the user gives the address */
    public static Cluster connect(Map<String, String> given, String option, Duration timeout, Terminal terminal) {
        List<HostPort> addresses = Reachability.parse(given.get(SERVERS));
        Reachability.noneListens(addresses).ifPresent(reasons -> {
            throw new Failure(
                    "no broker can be reached: " + reasons + "; start the cluster, or name another one " + option);
        });
        Map<String, String> settings = new HashMap<>(given);
        settings.put(SERVERS, addresses.stream().map(HostPort::toString).collect(Collectors.joining(",")));
        Cluster cluster = new Cluster(settings, timeout, terminal);
        try {
            cluster.awaitAnswer(addresses.get(0), option);
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    private void awaitAnswer(HostPort first, String option) {
        String protocol =
                settings.getOrDefault("security.protocol", "PLAINTEXT").toUpperCase(Locale.ROOT);
        try {
            brokers.get(SUSPICIOUS_MS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException | InterruptedException e) {
            if (e.getCause() instanceof UnsupportedVersionException) {
                throw new Failure(
                        first + " is no broker's listener, but probably a controller's; name a broker " + option);
            }
            Optional<String> mismatch = Reachability.mismatch(first, protocol);
            if (mismatch.isPresent() && (!brokers.isDone() || brokers.isCompletedExceptionally())) {
                throw new Failure(mismatch.get());
            }
            await(brokers);
        }
    }

    /** Returns the properties of a client: the user's, and over them those that the command has {@code chosen}. */
    public Map<String, Object> settings(Map<String, String> chosen) {
        Map<String, Object> all =
                new HashMap<>(Map.of("client.id", "tidemark", "metric.reporters", "", "enable.metrics.push", "false"));
        // The clients refuse limits below the time of one request.
        int requestMs = number("request.timeout.ms", (int) timeout.toMillis() / 2);
        String limitMs = String.valueOf(
                Math.min(Integer.MAX_VALUE, Math.max(timeout.toMillis(), (long) requestMs + number("linger.ms", 5))));
        all.put(
                "request.timeout.ms",
                Math.min(
                        requestMs,
                        Math.min(
                                number("default.api.timeout.ms", Integer.MAX_VALUE),
                                number("delivery.timeout.ms", Integer.MAX_VALUE) / 2)));
        List.of("default.api.timeout.ms", "delivery.timeout.ms", "max.block.ms").forEach(key -> all.put(key, limitMs));
        all.putAll(settings);
        all.putAll(chosen);
        return all;
    }

    private int number(String key, int standard) {
        return (int) ConfigDef.parseType(key, settings.getOrDefault(key, String.valueOf(standard)), ConfigDef.Type.INT);
    }

    /** @param group null for none, whatever the user's properties say */
    public KafkaConsumer<byte[], byte[]> consumer(String group, Map<String, String> chosen) {
        Map<String, Object> all = settings(chosen);
        all.putAll(Map.of("enable.auto.commit", "false", "allow.auto.create.topics", "false"));
        all.putIfAbsent("auto.offset.reset", "earliest");
        all.compute("group.id", (key, given) -> group);
        return new KafkaConsumer<>(all, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    /** Shows the progress of long work. From now on, a wait for the cluster does not write over that line. */
    public Progress progress(Supplier<String> state) {
        ownProgress = true;
        return Progress.ofLongWork(terminal, state);
    }

    public <T> T await(KafkaFuture<T> answer) {
        try (Progress progress =
                answer.isDone() ? null : new Progress(terminal, !ownProgress, () -> "waiting for the cluster")) {
            return answer.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof KafkaException cause ? cause : new KafkaException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new Failure("interrupted");
        }
    }

    /** Awaits the answer. Returns nothing if the request is unauthorized or unsupported, or its topic is gone. */
    public <T> Optional<T> ifAllowed(KafkaFuture<T> answer) {
        try {
            return Optional.of(await(answer));
        } catch (AuthorizationException | UnsupportedVersionException | UnknownTopicOrPartitionException e) {
            return Optional.empty();
        }
    }

    public List<Integer> liveBrokers() {
        return await(brokers).stream().map(Node::id).toList();
    }

    public Set<String> topicNames(boolean internal) {
        return new TreeSet<>(await(
                admin.listTopics(new ListTopicsOptions().listInternal(internal)).names()));
    }

    public Optional<TopicDescription> findTopic(String name) {
        try {
            return Optional.of(
                    await(admin.describeTopics(List.of(name)).topicNameValues().get(name)));
        } catch (UnknownTopicOrPartitionException e) {
            return Optional.empty();
        } catch (AuthorizationException | InvalidTopicException e) {
            throw new Failure("the topic " + name + ": " + Failure.describe(e));
        }
    }

    public TopicDescription topic(String name) {
        return findTopic(name).orElseThrow(() -> Failure.unknown("topic", name, topicNames(true)));
    }

    /** Leaves out the topics that are gone or closed to this user. */
    public List<TopicDescription> topics(Collection<String> names) {
        if (names.isEmpty()) {
            return List.of();
        }
        return new TreeMap<>(admin.describeTopics(names).topicNameValues())
                .values().stream().flatMap(answer -> ifAllowed(answer).stream()).toList();
    }

    public KafkaFuture<Config> config(ConfigResource.Type type, String name) {
        ConfigResource resource = new ConfigResource(type, name);
        return admin.describeConfigs(List.of(resource)).values().get(resource);
    }

    public Map<TopicPartition, Long> offsets(
            Collection<TopicPartition> partitions, OffsetSpec which, IsolationLevel isolation) {
        Map<TopicPartition, Long> offsets = new TreeMap<>(ORDER);
        if (!partitions.isEmpty()) {
            Map<TopicPartition, OffsetSpec> asked =
                    partitions.stream().collect(Collectors.toMap(partition -> partition, partition -> which));
            await(admin.listOffsets(asked, new ListOffsetsOptions(isolation)).all())
                    .forEach((partition, found) -> offsets.put(partition, found.offset()));
        }
        return offsets;
    }

    public GroupOffsets groupOffsets() {
        return new GroupOffsets(admin, this::await);
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }
}

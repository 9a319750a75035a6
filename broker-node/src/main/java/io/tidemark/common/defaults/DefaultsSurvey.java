package io.tidemark.common.defaults;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Table;
import io.tidemark.model.metadata.ClusterDefaults;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.node.MonoClock;
import io.tidemark.node.OwnAdmin;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Reads the {@link ClusterDefaults} of a cluster as a client. The description of a topic does not suffice, because it
 * has the values of whichever broker answers. A Tidemark broker tells what the metadata knows of all brokers, and the
 * running brokers that it does not know are asked one by one, as are those of Kafka. Blocks, and is used by one thread.
 */
public final class DefaultsSurvey {
    private static final ObjectMapper JSON = new ObjectMapper()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES);

    private static final ClusterDefaults NOTHING =
            new ClusterDefaults(TopicTerms.STANDARD, Map.of(), Map.of(), Map.of());
    private static final int ANSWER_MS = 3_000;
    /** The last answer of a broker that is down counts this long, so that a restart changes no default. */
    private static final long REMEMBERED_MS = TimeUnit.DAYS.toMillis(1);

    /** The settings of one broker by their source, with the keys of brokers. */
    private record Answer(Table<ConfigSource, String, String> settings, long timeMs) {
        Map<String, String> from(ConfigSource source) {
            return TopicTerms.of(settings.row(source));
        }
    }

    private final Map<Integer, Answer> answers = new TreeMap<>();
    /** True once the cluster has refused {@link OwnResource#DEFAULTS}. Kafka would log each further attempt. */
    private boolean refused;

    /** Leaves out the brokers that this user may not ask. Throws KafkaException if the cluster does not answer. */
    public ClusterDefaults read(Admin admin) {
        ClusterDefaults told = refused ? NOTHING : told(admin);
        if (!told.own().isEmpty()
                && told.files().keySet().containsAll(told.own().keySet())) {
            return told;
        }
        long nowMs = MonoClock.SYSTEM.now().ms();
        ask(admin, nowMs);
        answers.values().removeIf(answer -> nowMs - answer.timeMs > REMEMBERED_MS);
        Map<Integer, Map<String, String>> files = new TreeMap<>(told.files());
        Map<Integer, Map<String, String>> own = new TreeMap<>(told.own());
        answers.forEach((broker, answer) -> {
            files.putIfAbsent(broker, answer.from(ConfigSource.STATIC_BROKER_CONFIG));
            own.putIfAbsent(broker, answer.from(ConfigSource.DYNAMIC_BROKER_CONFIG));
        });
        if (!told.own().isEmpty() || answers.isEmpty()) {
            return new ClusterDefaults(told.standard(), told.shared(), files, own);
        }
        Answer newest = answers.values().stream()
                .max(Comparator.comparingLong(Answer::timeMs))
                .orElseThrow();
        Map<String, String> standard = new HashMap<>(TopicTerms.STANDARD);
        standard.putAll(newest.from(ConfigSource.DEFAULT_CONFIG));
        return new ClusterDefaults(standard, newest.from(ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG), files, own);
    }

    private ClusterDefaults told(Admin admin) {
        try {
            return JSON.readValue(await(new OwnAdmin(admin).describe(OwnResource.DEFAULTS)), ClusterDefaults.class);
        } catch (TimeoutException | InterruptException e) {
            throw e;
        } catch (KafkaException | JsonProcessingException takenForATopic) {
            refused = true;
            return NOTHING;
        }
    }

    private void ask(Admin admin, long nowMs) {
        List<ConfigResource> running = await(admin.describeCluster().nodes()).stream()
                .map(Node::idString)
                .map(id -> new ConfigResource(ConfigResource.Type.BROKER, id))
                .toList();
        DescribeConfigsOptions options =
                new DescribeConfigsOptions().includeSynonyms(true).timeoutMs(ANSWER_MS);
        admin.describeConfigs(running, options).values().forEach((broker, described) -> {
            try {
                Table<ConfigSource, String, String> settings = HashBasedTable.create();
                await(described).entries().stream()
                        .flatMap(entry -> entry.synonyms().stream())
                        .filter(origin -> origin.value() != null)
                        .forEach(origin -> settings.put(origin.source(), origin.name(), origin.value()));
                answers.put(Integer.valueOf(broker.name()), new Answer(settings, nowMs));
            } catch (ApiException e) {
                // It is down or refuses, as hosted brokers may. The others decide, with an earlier answer of this one.
            }
        });
    }

    /**
     * Returns the description of a topic with the cluster's defaults in place of those of the broker that has answered.
     *
     * @param corrections see {@link ClusterDefaults#corrections}
     */
    public static Config corrected(Config topic, Map<String, String> corrections) {
        return new Config(topic.entries().stream()
                .map(entry ->
                        entry.source() == ConfigSource.DYNAMIC_TOPIC_CONFIG || !corrections.containsKey(entry.name())
                                ? entry
                                : new ConfigEntry(
                                        entry.name(),
                                        corrections.get(entry.name()),
                                        ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG,
                                        entry.isSensitive(),
                                        entry.isReadOnly(),
                                        List.of(),
                                        entry.type(),
                                        entry.documentation()))
                .toList());
    }

    private static <T> T await(KafkaFuture<T> answer) {
        try {
            return answer.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof KafkaException cause ? cause : new KafkaException(e.getCause());
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }
}

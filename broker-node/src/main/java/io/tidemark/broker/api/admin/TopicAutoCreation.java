package io.tidemark.broker.api.admin;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.tidemark.broker.controllers.QuorumPort;
import io.tidemark.broker.net.Allowance;
import io.tidemark.broker.security.access.Rights;
import io.tidemark.config.AutoTopicCreation;
import io.tidemark.model.metadata.BrokerFiles;
import io.tidemark.model.metadata.DefaultReplicas;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates topics that clients request before they exist ({@code auto.create.topics.enable}). However many clients
 * request a topic, only one command for it is in progress at a time. Thread-safe.
 */
final class TopicAutoCreation {
    private static final Logger LOG = LoggerFactory.getLogger(TopicAutoCreation.class);
    /**
     * Most topics that are being created at once. Limits the load that a client with random topic names can put on the
     * controllers.
     */
    private static final int MAX_IN_FLIGHT = 1000;

    private final QuorumPort quorum;
    private final AutoTopicCreation config;
    private final Set<String> inFlight = ConcurrentHashMap.newKeySet();

    /** The names that a policy or a limit has refused lately. A producer would ask for them several times a second. */
    private final Cache<String, Boolean> forbidden = CacheBuilder.newBuilder()
            .maximumSize(MAX_IN_FLIGHT)
            .expireAfterWrite(Duration.ofSeconds(10))
            .build();

    TopicAutoCreation(QuorumPort quorum, AutoTopicCreation config) {
        this.quorum = quorum;
        this.config = config;
    }

    boolean enabled() {
        return config.enabled();
    }

    /** True if a policy or a limit of the cluster has refused that topic within the last seconds. */
    boolean isForbidden(String name) {
        return forbidden.getIfPresent(name) != null;
    }

    /**
     * Creates the topics that are not being created yet. Requires {@link #enabled} and valid names. The result appears
     * in the cluster's image.
     */
    void create(List<String> names, BrokerFiles files, String client, Allowance allowance, Rights rights) {
        int replicas = files.number(DefaultReplicas.KEY, config.replicationFactor(), AutoTopicCreation.UNSAID);
        List<QuorumCommand.NewTopic> topics = new ArrayList<>();
        for (String name : names) {
            if (!isForbidden(name) && inFlight.size() < MAX_IN_FLIGHT && inFlight.add(name)) {
                if (!allowance.takePartitions(config.partitions())) { // U5.7; the client asks for the topic again
                    inFlight.remove(name);
                    break;
                }
                topics.add(new QuorumCommand.NewTopic(name, config.partitions(), replicas, List.of(), Map.of()));
            }
        }
        if (topics.isEmpty()) {
            return;
        }
        quorum.submit(new QuorumCommand.CreateTopics(topics, false, client)).whenComplete((answer, failure) -> {
            topics.forEach(topic -> inFlight.remove(topic.name()));
            if (failure != null) {
                topics.forEach(topic -> note(rights, topic.name(), Errors.REQUEST_TIMED_OUT));
                LOG.warn(
                        "cannot create topic {} automatically: no answer from the controllers: {}",
                        some(topics),
                        failure.toString());
            } else if (answer.reply() instanceof QuorumReply.Topics results) {
                report(results.results());
                results.results()
                        .forEach(one -> note(
                                rights, one.name(), Errors.forCode(one.error().clientCode())));
            } else {
                LOG.warn("cannot create topic {} automatically: {}", some(topics), answer.reply());
            }
        });
    }

    static void note(Rights rights, String topic, Errors error) {
        rights.noteChange("topic:" + topic, "automatic creation", Set.of(error));
    }

    /**
     * Names only the first topic: clients choose how many names there are, and must not be able to fill the log with
     * them.
     */
    private static String some(List<QuorumCommand.NewTopic> topics) {
        String first = topics.get(0).name();
        return topics.size() == 1 ? first : first + " and " + (topics.size() - 1) + " more topics";
    }

    /** Logs only the first refusal, for the same reason. */
    private void report(List<QuorumReply.Topics.Result> results) {
        results.stream()
                .filter(one -> one.error() == ErrorCode.POLICY_VIOLATION)
                .forEach(one -> forbidden.put(one.name(), true));
        results.stream()
                .filter(one -> one.error() != ErrorCode.NONE && one.error() != ErrorCode.TOPIC_ALREADY_EXISTS)
                .findFirst()
                .ifPresent(one -> LOG.warn(
                        "cannot create topic {} automatically: {} {}", one.name(), one.error(), one.message()));
    }
}

package io.tidemark.broker.controllers;

import com.google.common.util.concurrent.RateLimiter;
import io.tidemark.model.metadata.BrokerFiles;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.DefaultReplicas;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.SafestValue;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the topic of a kind of coordinator when it is first needed: one attempt at a time, and at most one a second.
 * May be called on any thread.
 */
public final class InternalTopic {
    private static final Logger LOG = LoggerFactory.getLogger(InternalTopic.class);

    private final QuorumPort quorum;
    private final IntFunction<QuorumCommand.NewTopic> layout;
    private final String purpose;
    private final String client;
    private final AtomicBoolean underWay = new AtomicBoolean();
    private final RateLimiter attempts = RateLimiter.create(1);

    /**
     * @param layout returns the topic, given the replicas that it gets unless this broker's file has a number
     * @param purpose names the feature that needs the topic, as a plural noun
     */
    public InternalTopic(QuorumPort quorum, int brokerId, IntFunction<QuorumCommand.NewTopic> layout, String purpose) {
        this.quorum = quorum;
        this.layout = layout;
        this.purpose = purpose;
        this.client = "broker-" + brokerId + "-" + purpose;
    }

    /** Starts the creation unless one is under way. The new topic appears in the cluster image. Does not block. */
    public void create(ClusterImage image) {
        if (image.brokers().isEmpty()) {
            return; // This broker has no metadata yet, so the topic may exist.
        }
        if (underWay.get() || !attempts.tryAcquire() || !underWay.compareAndSet(false, true)) {
            return;
        }
        QuorumCommand.NewTopic topic = safest(layout.apply(DefaultReplicas.in(image)), image);
        // Fenced brokers count, as for any topic: a broker that is down must not keep clients from their first use.
        int registered = image.brokers().size();
        if (registered < topic.replicationFactor()) {
            LOG.warn(
                    "cannot create {} yet: it needs {} brokers ({}), and there are {}. Clients cannot use {} until then",
                    topic.name(),
                    topic.replicationFactor(),
                    DefaultReplicas.KEYS_OF_INTERNAL.get(topic.name()),
                    registered,
                    purpose);
            underWay.set(false);
            return;
        }
        quorum.submit(new QuorumCommand.CreateTopics(List.of(topic), false, client))
                .whenComplete((answer, failure) -> {
                    underWay.set(false);
                    if (failure != null) {
                        LOG.warn(
                                "cannot create {}: no answer from the controllers: {}",
                                topic.name(),
                                failure.toString());
                    } else {
                        report(topic, answer.reply());
                    }
                });
    }

    private static void report(QuorumCommand.NewTopic topic, QuorumReply reply) {
        if (!(reply instanceof QuorumReply.Topics topics)) {
            LOG.warn("cannot create {}: {}", topic.name(), reply);
            return;
        }
        for (QuorumReply.Topics.Result result : topics.results()) {
            if (result.error() != ErrorCode.NONE && result.error() != ErrorCode.TOPIC_ALREADY_EXISTS) {
                LOG.warn("cannot create {}: {} {}", result.name(), result.error(), result.message());
            }
        }
    }

    /** Replaces the numbers of this broker's file on which the brokers' files disagree. */
    private static QuorumCommand.NewTopic safest(QuorumCommand.NewTopic own, ClusterImage image) {
        BrokerFiles files = image.brokerFiles();
        Map<String, String> configs = new HashMap<>(own.configs());
        String minIsrKey = DefaultReplicas.MIN_ISR_KEYS_OF_INTERNAL.get(own.name());
        if (minIsrKey != null && files.safest().containsKey(minIsrKey)) {
            configs.put(
                    ClusterImage.MIN_ISR_KEY, files.safest().get(minIsrKey).orElse(SafestValue.standard(minIsrKey)));
        }
        int replicas = files.number(
                DefaultReplicas.KEYS_OF_INTERNAL.get(own.name()), own.replicationFactor(), DefaultReplicas.in(image));
        return new QuorumCommand.NewTopic(own.name(), own.partitions(), replicas, own.assignment(), configs);
    }
}

package io.tidemark.broker.api.admin;

import com.google.common.base.Ascii;
import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import com.google.common.util.concurrent.RateLimiter;
import io.tidemark.config.ConfigException;
import io.tidemark.config.PolicyConfig;
import io.tidemark.model.metadata.BrokerDefaults;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.Protection;
import io.tidemark.model.metadata.QuorumCommand.ConfigChange;
import io.tidemark.model.metadata.QuorumCommand.ConfigEdit;
import io.tidemark.model.metadata.QuorumCommand.NewTopic;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.common.config.ConfigResource.Type;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.policy.AlterConfigPolicy;
import org.apache.kafka.server.policy.CreateTopicPolicy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the operator's CreateTopicPolicy and AlterConfigPolicy, and asks them as Kafka does. Each question returns the reason
 * of a refusal, or null. {@link PolicyGate} asks on one thread, so a policy may block and needs no lock.
 */
public final class Policies implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Policies.class);
    private static final int LONGEST_REASON = 1_000;

    private final Optional<CreateTopicPolicy> ofTopics;
    private final Optional<AlterConfigPolicy> ofSettings;
    private final RateLimiter failureLines = RateLimiter.create(0.1);

    /** Throws ConfigException if a class cannot be loaded, or refuses its keys. */
    public Policies(PolicyConfig config) {
        this.ofTopics = load(config, PolicyConfig.CREATE, CreateTopicPolicy.class);
        this.ofSettings = load(config, PolicyConfig.ALTER, AlterConfigPolicy.class);
    }

    private static <T extends Configurable> Optional<T> load(PolicyConfig config, String key, Class<T> type) {
        String name = config.keys().getOrDefault(key, "");
        if (name.isEmpty()) {
            return Optional.empty();
        }
        try {
            T policy = Utils.newInstance(name, type);
            policy.configure(config.keys());
            return Optional.of(policy);
        } catch (ClassNotFoundException | RuntimeException | LinkageError e) {
            throw new ConfigException(
                    key,
                    List.of("cannot start " + name + " (" + e
                            + "); put its jar on the class path, and check its keys"));
        }
    }

    public boolean isEmpty() {
        return ofTopics.isEmpty() && ofSettings.isEmpty();
    }

    String ofNew(String topic, int partitions, int replicas, Map<String, String> configs) {
        return ask(
                ofTopics,
                policy -> policy.validate(
                        new CreateTopicPolicy.RequestMetadata(topic, partitions, (short) replicas, null, configs)));
    }

    String ofAssigned(NewTopic topic) {
        Map<Integer, List<Integer>> replicas = new TreeMap<>();
        topic.assignment().forEach(brokers -> replicas.put(replicas.size(), List.copyOf(brokers)));
        return ask(
                ofTopics,
                policy -> policy.validate(
                        new CreateTopicPolicy.RequestMetadata(topic.name(), null, null, replicas, topic.configs())));
    }

    /** The policy sees the values that the edits yield, so that APPEND and SUBTRACT cannot get round it. */
    String ofChange(ConfigChange change, Map<String, String> before) {
        Map<String, String> changed = new HashMap<>();
        if (change.replace()) {
            before.keySet().forEach(key -> changed.put(key, null));
        }
        for (ConfigEdit edit : change.edits()) {
            String standard = edit.key().endsWith("cleanup.policy") ? BrokerDefaults.standard("cleanup.policy") : "";
            Set<String> items = items(before.getOrDefault(edit.key(), standard));
            changed.put(
                    edit.key(),
                    switch (edit.kind()) {
                        case SET -> edit.value().trim();
                        case DELETE -> null;
                        case APPEND -> String.join(",", Sets.union(items, items(edit.value())));
                        case SUBTRACT -> String.join(",", Sets.difference(items, items(edit.value())));
                    });
        }
        changed.keySet().removeIf(key -> key.startsWith(Protection.DEFAULT_OF));
        return ofValues(change.resource(), changed);
    }

    private static Set<String> items(String list) {
        return ImmutableSet.copyOf(
                Splitter.on(',').trimResults().omitEmptyStrings().split(list));
    }

    /** @param changed has null for a key that returns to its default */
    String ofValues(ConfigResource resource, Map<String, String> changed) {
        var ofKafka = new org.apache.kafka.common.config.ConfigResource(
                Type.valueOf(resource.type().name()), resource.name());
        return changed.isEmpty()
                ? null
                : ask(ofSettings, policy -> policy.validate(new AlterConfigPolicy.RequestMetadata(ofKafka, changed)));
    }

    /** A policy that fails refuses. */
    private <T> String ask(Optional<T> policy, Consumer<T> question) {
        try {
            policy.ifPresent(question);
            return null;
        } catch (PolicyViolationException e) {
            return Ascii.truncate(Objects.toString(e.getMessage(), "a policy refuses this"), LONGEST_REASON, "...");
        } catch (RuntimeException | LinkageError | AssertionError e) {
            String failed = "the policy " + policy.orElseThrow().getClass().getName() + " failed";
            if (failureLines.tryAcquire()) {
                LOG.error("{}, so a change is refused", failed, e);
            }
            return failed + "; see the broker's log";
        }
    }

    @Override
    public void close() {
        Utils.closeQuietly(ofTopics.orElse(null), PolicyConfig.CREATE);
        Utils.closeQuietly(ofSettings.orElse(null), PolicyConfig.ALTER);
    }
}

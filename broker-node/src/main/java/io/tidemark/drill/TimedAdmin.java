package io.tidemark.drill;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The admin client of drills and benchmarks. It waits a limited time for each answer, and throws DrillException if the
 * request fails or that time runs out. The caller decides whether to retry, since that depends on what it measures.
 */
public final class TimedAdmin implements AutoCloseable {
    private final Admin admin;
    private final int answerS;

    /** @param answerS how long to wait for each answer */
    public TimedAdmin(Map<String, Object> settings, int answerS) {
        this.admin = Admin.create(settings);
        this.answerS = answerS;
    }

    /**
     * Returns the settings of a client that turns from a failed broker to another one after a second.
     *
     * @param callMs how long Kafka's client keeps trying one call
     */
    public static Map<String, Object> impatient(String bootstrap, int callMs) {
        Map<String, Object> settings = new HashMap<>();
        settings.put(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap);
        settings.put(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG, 1_000);
        settings.put(AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, callMs);
        settings.put(AdminClientConfig.RETRY_BACKOFF_MS_CONFIG, 20L);
        settings.put(AdminClientConfig.RETRY_BACKOFF_MAX_MS_CONFIG, 100L);
        settings.put(AdminClientConfig.RECONNECT_BACKOFF_MS_CONFIG, 20L);
        settings.put(AdminClientConfig.RECONNECT_BACKOFF_MAX_MS_CONFIG, 100L);
        return settings;
    }

    /** Returns the error that ended a request; null if there was no answer in time. */
    public static Throwable failure(DrillException e) {
        return e.getCause() instanceof ExecutionException failed ? failed.getCause() : null;
    }

    /** Returns Kafka's client, for a caller that waits in another way or not at all. */
    public Admin kafka() {
        return admin;
    }

    /** Sends any request, and returns its answer. */
    public <T> T ask(Function<Admin, KafkaFuture<T>> request) {
        return get(request.apply(admin));
    }

    public void create(NewTopic topic) {
        get(admin.createTopics(List.of(topic)).all());
    }

    public TopicDescription describe(String topic) {
        return get(admin.describeTopics(List.of(topic)).topicNameValues().get(topic));
    }

    /** Returns the state of a transactional id at its coordinator. */
    public TransactionDescription transaction(String id) {
        return get(admin.describeTransactions(List.of(id)).description(id));
    }

    public void configure(ConfigResource resource, Map<String, String> settings) {
        List<AlterConfigOp> changes = settings.entrySet().stream()
                .map(set -> new AlterConfigOp(new ConfigEntry(set.getKey(), set.getValue()), AlterConfigOp.OpType.SET))
                .toList();
        get(admin.incrementalAlterConfigs(Map.of(resource, changes)).all());
    }

    /** Starts to move each partition to these brokers. */
    public void reassign(Map<TopicPartition, List<Integer>> replicas) {
        Map<TopicPartition, Optional<NewPartitionReassignment>> moves = new HashMap<>();
        replicas.forEach(
                (partition, brokers) -> moves.put(partition, Optional.of(new NewPartitionReassignment(brokers))));
        get(admin.alterPartitionReassignments(moves).all());
    }

    public boolean hasBrokers(int count) {
        return get(admin.describeCluster().nodes()).size() == count;
    }

    @Override
    public void close() {
        admin.close();
    }

    private <T> T get(KafkaFuture<T> future) {
        return Answers.within(answerS, future);
    }
}

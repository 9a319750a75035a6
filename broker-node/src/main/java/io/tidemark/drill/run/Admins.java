package io.tidemark.drill.run;

import static io.tidemark.drill.TimedAdmin.failure;

import io.tidemark.common.json.Mappers;
import io.tidemark.drill.DrillException;
import io.tidemark.drill.PartitionView;
import io.tidemark.drill.TimedAdmin;
import io.tidemark.drill.Waiting;
import io.tidemark.drill.plan.ClusterPlan.TopicPlan;
import io.tidemark.model.LatencySummary;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.node.ClientSettings;
import io.tidemark.node.OwnAdmin;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.ElectionNotNeededException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.NoReassignmentInProgressException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Sends a drill's requests to the cluster, and retries those that must get through while a fault lasts. Methods throw
 * DrillException if the cluster does not answer.
 */
final class Admins implements AutoCloseable {
    private static final int LIMIT_S = 60;
    private static final int PATIENT_MS = 30_000;

    private final TimedAdmin admin;
    private volatile Runnable check = () -> {};

    /** Leaves a broker that does not answer within a second, as it must while faults last. */
    Admins(String bootstrap) {
        this(TimedAdmin.impatient(bootstrap, 4_000), 10);
    }

    /** Returns a client for a healthy cluster on a busy machine. It waits as long as the other commands do. */
    static Admins patient(String bootstrap) {
        return new Admins(
                new HashMap<>(Map.of(
                        AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap,
                        AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, PATIENT_MS)),
                LIMIT_S);
    }

    private Admins(Map<String, Object> settings, int answerS) {
        settings.put(AdminClientConfig.CLIENT_ID_CONFIG, "drill");
        admin = new TimedAdmin(ClientSettings.withLogin(settings), answerS);
    }

    /**
     * Sets a check that runs before each attempt of a request that is retried; the check throws an exception to end the
     * retries.
     */
    void lookWhileWaiting(Runnable check) {
        this.check = check;
    }

    /** Runs the check; for callers that retry by themselves. */
    void check() {
        check.run();
    }

    /** Returns the first line of {@code tidemark latency}, or the reason why there is none. */
    String latency(long sinceS) {
        try {
            String json = ask(kafka -> new OwnAdmin(kafka)
                    .describe(
                            OwnResource.LATENCY + "?since=" + Math.min(sinceS, LatencySummary.KEPT_MS / 1_000) + "s"));
            return Mappers.strict().readTree(json).path("verdict").asText();
        } catch (DrillException | IOException e) {
            return String.valueOf(e.getMessage());
        }
    }

    void awaitBrokers(int count) {
        Waiting.untilAnswered(count + " brokers", LIMIT_S, () -> admin.hasBrokers(count));
    }

    /** Makes a new cluster create __consumer_offsets, and waits until its coordinators have loaded it. */
    void awaitGroupCoordinators() {
        Waiting.untilAnswered("the group coordinators", LIMIT_S, () -> {
            ask(kafka -> kafka.listConsumerGroupOffsets("drill").all());
            ask(kafka -> kafka.listGroups().all());
            return true;
        });
    }

    /** Creates or deletes an ACL; returns false if the cluster has not confirmed that. */
    boolean setAcl(AclBinding acl, boolean present) {
        try {
            if (present) {
                ask(kafka -> kafka.createAcls(List.of(acl)).all());
            } else {
                ask(kafka -> kafka.deleteAcls(List.of(acl.toFilter())).all());
            }
            return true;
        } catch (DrillException e) {
            return false;
        }
    }

    String clusterId() {
        return ask(kafka -> kafka.describeCluster().clusterId());
    }

    /** Throws DrillException if a topic with one of these names exists. */
    void refuseExisting(Collection<String> topics) {
        Set<String> there = new TreeSet<>(allTopics());
        there.retainAll(topics);
        if (!there.isEmpty()) {
            throw new DrillException(
                    "topic " + String.join(", ", there) + " exists already and was not created by this drill");
        }
    }

    /**
     * Creates a topic that does not exist yet, as far as is known.
     *
     * @param made receives the topic's name before the first attempt. The name is removed again if the topic turns out
     *     to belong to somebody else.
     * @param own true if a topic of that name can only be this drill's
     */
    void create(TopicPlan topic, boolean own, Set<String> made) {
        Map<Integer, List<Integer>> assignment = new HashMap<>();
        for (int partition = 0; partition < topic.assignment().size(); partition++) {
            assignment.put(partition, topic.assignment().get(partition));
        }
        boolean[] unheard = {own};
        made.add(topic.name());
        Waiting.until("the creation of topic " + topic.name(), LIMIT_S, () -> {
            check();
            try {
                admin.create(new NewTopic(topic.name(), assignment).configs(topic.configs()));
                return true;
            } catch (DrillException e) {
                if (failure(e) instanceof TopicExistsException) {
                    if (unheard[0]) {
                        return true;
                    }
                    made.remove(topic.name());
                    throw new DrillException(
                            "topic " + topic.name() + " exists already and was not created by this drill", e);
                }
                if (failure(e) instanceof InvalidConfigurationException) {
                    // The topic was not created, and a retry cannot change that.
                    made.remove(topic.name());
                    throw new DrillException(
                            "cannot create topic " + topic.name() + ": "
                                    + failure(e).getMessage(),
                            e);
                }
                // Without an answer, the topic may have been created all the same.
                unheard[0] |= failure(e) instanceof TimeoutException || failure(e) instanceof DisconnectException;
                return false;
            }
        });
    }

    /** Deletes the topics so that they take no room afterwards. */
    void erase(Collection<String> topics) {
        topics.forEach(topic -> new OwnAdmin(admin.kafka()).forgoUndo(topic).join());
        delete(topics);
    }

    /** Deletes the topics; a missing one counts as deleted. */
    void delete(Collection<String> topics) {
        for (String topic : topics) {
            insist("delete topic " + topic, () -> {
                try {
                    ask(kafka -> kafka.deleteTopics(List.of(topic)).all());
                } catch (DrillException e) {
                    if (!(failure(e) instanceof UnknownTopicOrPartitionException)) {
                        throw e;
                    }
                }
            });
        }
    }

    /** Deletes the groups with their committed offsets. Waits for members that are still leaving. */
    void deleteGroups(Collection<String> groups) {
        for (String group : groups) {
            Waiting.until("delete group " + group, LIMIT_S, () -> {
                try {
                    ask(kafka -> kafka.deleteConsumerGroups(List.of(group)).all());
                    return true;
                } catch (DrillException e) {
                    if (failure(e) instanceof RetriableException || failure(e) instanceof GroupNotEmptyException) {
                        return false;
                    }
                    if (failure(e) instanceof GroupIdNotFoundException) {
                        return true;
                    }
                    throw e;
                }
            });
        }
    }

    /**
     * Returns the partitions of these topics. Without topics, returns all partitions of the cluster, internal ones
     * included.
     */
    Map<TopicPartition, PartitionView> look(Collection<String> topics) {
        return describe(topics.isEmpty() ? allTopics() : topics, new DescribeTopicsOptions());
    }

    private Set<String> allTopics() {
        return ask(kafka ->
                kafka.listTopics(new ListTopicsOptions().listInternal(true)).names());
    }

    /** Like {@link #look}, but retries for half a minute, because the first broker asked may be paused. */
    Map<TopicPartition, PartitionView> insistOnLook(Collection<String> topics) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(LIMIT_S / 2);
        while (true) {
            check();
            try {
                return look(topics);
            } catch (DrillException e) {
                if (System.nanoTime() > deadline) {
                    throw e;
                }
            }
        }
    }

    /** Like {@link #look} for callers that must not wait: throws DrillException after a second. */
    Map<TopicPartition, PartitionView> glance(Collection<String> topics) {
        return describe(topics, new DescribeTopicsOptions().timeoutMs(1_000));
    }

    private Map<TopicPartition, PartitionView> describe(Collection<String> names, DescribeTopicsOptions options) {
        Map<TopicPartition, PartitionView> views =
                new TreeMap<>((a, b) -> a.topic().equals(b.topic())
                        ? a.partition() - b.partition()
                        : a.topic().compareTo(b.topic()));
        ask(kafka -> kafka.describeTopics(names, options).allTopicNames()).forEach((name, description) -> {
            for (TopicPartitionInfo info : description.partitions()) {
                views.put(new TopicPartition(name, info.partition()), PartitionView.of(info, OptionalInt.empty()));
            }
        });
        return views;
    }

    PartitionView look(TopicPartition partition) {
        return look(List.of(partition.topic())).get(partition);
    }

    /** Asks the leader for the high watermark, without waiting. The answer fails after a second. */
    KafkaFuture<Long> highWatermark(TopicPartition partition) {
        return admin.kafka()
                .listOffsets(Map.of(partition, OffsetSpec.latest()), new ListOffsetsOptions().timeoutMs(1_000))
                .partitionResult(partition)
                .thenApply(info -> info.offset());
    }

    int actingController() {
        return ask(kafka -> kafka.describeMetadataQuorum().quorumInfo()).leaderId();
    }

    /** Returns the state of a transactional id at its coordinator. */
    TransactionDescription transaction(String id) {
        TransactionDescription[] found = {null};
        insist("the coordinator of " + id, () -> found[0] = admin.transaction(id));
        return found[0];
    }

    /** Returns the producers that the leader of the partition knows. */
    List<ProducerState> producers(TopicPartition partition) {
        List<ProducerState> found = new ArrayList<>();
        insist(
                "the producers of " + partition,
                () -> found.addAll(
                        ask(kafka -> kafka.describeProducers(List.of(partition)).partitionResult(partition))
                                .activeProducers()));
        return found;
    }

    void configure(String topic, Map<String, String> settings) {
        insist(
                "configure " + topic,
                () -> admin.configure(new ConfigResource(ConfigResource.Type.TOPIC, topic), settings));
    }

    void reassign(TopicPartition partition, List<Integer> replicas) {
        insist("reassign " + partition, () -> admin.reassign(Map.of(partition, replicas)));
    }

    /** Cancels the reassignment of a partition, unless it has ended. */
    void cancelMove(TopicPartition partition) {
        try {
            insist(
                    "cancel the move of " + partition,
                    () -> ask(kafka -> kafka.alterPartitionReassignments(Map.of(partition, Optional.empty()))
                            .all()));
        } catch (DrillException e) {
            if (!(failure(e) instanceof NoReassignmentInProgressException)) {
                throw e;
            }
        }
    }

    /**
     * Asks a broker once to move its replicas among these partitions to other directories.
     *
     * @param target returns the directory for the n-th of these replicas
     * @return the directory of each replica
     */
    Map<TopicPartitionReplica, String> moveLogs(
            int broker, Map<TopicPartition, PartitionView> partitions, IntFunction<Path> target) {
        Map<TopicPartitionReplica, String> moves = new HashMap<>();
        partitions.forEach((partition, view) -> {
            if (view.replicas().contains(broker)) {
                moves.put(
                        new TopicPartitionReplica(partition.topic(), partition.partition(), broker),
                        target.apply(moves.size()).toString());
            }
        });
        ask(kafka -> kafka.alterReplicaLogDirs(moves).all());
        return moves;
    }

    /** Sends any other request, once. */
    <T> T ask(Function<Admin, KafkaFuture<T>> request) {
        return admin.ask(request);
    }

    boolean moves(TopicPartition partition) {
        return ask(kafka -> kafka.listPartitionReassignments(Set.of(partition)).reassignments())
                .containsKey(partition);
    }

    void elect(TopicPartition partition, ElectionType type) {
        insist("elect " + partition, () -> {
            Map<TopicPartition, Optional<Throwable>> answer =
                    ask(kafka -> kafka.electLeaders(type, Set.of(partition)).partitions());
            answer.getOrDefault(partition, Optional.empty())
                    .filter(failure -> !(failure instanceof ElectionNotNeededException))
                    .ifPresent(failure -> {
                        throw new DrillException(
                                "the election of a leader for " + partition + " failed: " + failure.getMessage(),
                                failure);
                    });
        });
    }

    /**
     * Retries a request for as long as it fails with a retriable error, for example because a broker is paused. The
     * request may be carried out twice.
     */
    private void insist(String what, Runnable request) {
        Waiting.until(what, LIMIT_S, () -> {
            check();
            try {
                request.run();
                return true;
            } catch (DrillException e) {
                if (failure(e) instanceof RetriableException) {
                    return false;
                }
                throw e;
            }
        });
    }

    @Override
    public void close() {
        admin.close();
    }
}

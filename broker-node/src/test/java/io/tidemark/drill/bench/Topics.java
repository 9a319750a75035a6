package io.tidemark.drill.bench;

import io.tidemark.drill.DrillException;
import io.tidemark.drill.TimedAdmin;
import io.tidemark.drill.Waiting;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ReplicaInfo;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TopicExistsException;

/** Prepares the topics of a benchmark, and waits for their states. */
final class Topics implements AutoCloseable {
    private static final int BROKERS = 3;

    private final TimedAdmin admin;

    /** Creates a client with short timeouts, for clusters with a failed broker. */
    Topics(String bootstrap) {
        this(bootstrap, Login.NONE);
    }

    Topics(String bootstrap, Login login) {
        admin = new TimedAdmin(login.with(TimedAdmin.impatient(bootstrap, 60_000)), 10);
    }

    /**
     * Creates a topic, or accepts an existing one: a request whose outcome is unknown is sent again, and the first one
     * may have succeeded. Throws DrillException after 60 s.
     */
    void create(String topic, int partitions, int replicas, Map<String, String> configs) {
        create(new NewTopic(topic, partitions, (short) replicas).configs(configs));
    }

    void create(NewTopic topic) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (!isCreated(topic)) {
            if (System.nanoTime() > deadline) {
                throw new DrillException("topic " + topic.name() + " was not created within 60 s");
            }
        }
    }

    private boolean isCreated(NewTopic topic) {
        try {
            admin.kafka().createTopics(List.of(topic)).all().get(60, TimeUnit.SECONDS);
            return true;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof TopicExistsException) {
                return true;
            }
            if (e.getCause() instanceof RetriableException) {
                return false;
            }
            throw new DrillException("topic " + topic + " cannot be created: " + e.getCause(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new DrillException("interrupted", e);
        } catch (TimeoutException e) {
            return false;
        }
    }

    /** Creates a topic with 3 replicas and min.insync.replicas=2, and waits until all replicas are in sync. */
    void createReplicated(String topic, int partitions) {
        awaitBrokers();
        create(topic, partitions, BROKERS, Map.of("min.insync.replicas", "2"));
        awaitInSync(topic);
    }

    /** Like {@link #createReplicated}, with these replicas for each partition. */
    void createAssigned(String topic, Map<Integer, List<Integer>> replicas) {
        awaitBrokers();
        create(new NewTopic(topic, replicas).configs(Map.of("min.insync.replicas", "2")));
        awaitInSync(topic);
    }

    void awaitInSync(String topic) {
        await(
                topic,
                "all replicas in sync",
                60,
                info -> info.leader() != null
                        && !info.leader().isEmpty()
                        && info.isr().size() == info.replicas().size());
    }

    TopicDescription describe(String topic) {
        return admin.describe(topic);
    }

    void configure(String topic, String key, String value) {
        configure(new ConfigResource(ConfigResource.Type.TOPIC, topic), key, value);
    }

    void configure(ConfigResource resource, String key, String value) {
        admin.configure(resource, Map.of(key, value));
    }

    /** Reassigns the partitions, and waits until all moves have ended. It asks seldom, to disturb no measurement. */
    void reassign(String topic, Map<Integer, List<Integer>> replicas, int seconds) {
        Map<TopicPartition, List<Integer>> moves = new HashMap<>();
        replicas.forEach((n, brokers) -> moves.put(new TopicPartition(topic, n), brokers));
        admin.reassign(moves);
        Waiting.until("the reassignment of topic " + topic, seconds, () -> {
            Waiting.seconds(0.5);
            return admin.describe(topic).partitions().stream()
                    .allMatch(info ->
                            info.replicas().stream().map(Node::id).toList().equals(replicas.get(info.partition())));
        });
    }

    /** Returns the size of all replicas on the broker. */
    long bytesOn(int broker) {
        return admin
                .ask(kafka -> kafka.describeLogDirs(List.of(broker)).allDescriptions())
                .get(broker)
                .values()
                .stream()
                .flatMap(directory -> directory.replicaInfos().values().stream())
                .mapToLong(ReplicaInfo::size)
                .sum();
    }

    /** Returns the broker that coordinates the transactional id. */
    int coordinatorOf(String id) {
        return admin.transaction(id).coordinatorId();
    }

    /** Waits for three brokers: with fewer, a topic with three replicas is refused. */
    void awaitBrokers() {
        Waiting.untilAnswered("three brokers", 90, () -> admin.hasBrokers(BROKERS));
    }

    /** Waits until all partitions of the topic satisfy {@code wanted}. */
    void await(String topic, String what, int seconds, Predicate<TopicPartitionInfo> wanted) {
        Waiting.untilAnswered(
                what + " in topic " + topic,
                seconds,
                () -> admin.describe(topic).partitions().stream().allMatch(wanted));
    }

    @Override
    public void close() {
        admin.close();
    }
}

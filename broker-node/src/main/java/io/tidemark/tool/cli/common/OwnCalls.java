package io.tidemark.tool.cli.common;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.util.concurrent.Uninterruptibles;
import io.tidemark.common.client.Retry;
import io.tidemark.common.json.Mappers;
import io.tidemark.model.LatencySummary;
import io.tidemark.model.metadata.BackupOrder;
import io.tidemark.model.metadata.BalanceReport;
import io.tidemark.model.metadata.Deletion;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.model.metadata.OwnResource.DeletedTopic;
import io.tidemark.model.metadata.OwnResource.PartitionPace;
import io.tidemark.node.OwnAdmin;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.OperationNotAttemptedException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicIdException;

/**
 * Makes the calls that Kafka's admin API lacks: those for restorable deleted topics and for the balancer. They travel
 * as config requests for reserved names ({@link OwnResource}). An order is an action, such as a restore, that is sent
 * as a config change. All calls block.
 */
public record OwnCalls(Cluster cluster) {
    /** Loads with this class, so that the time for it does not count against the deadline of a call. */
    private static final ObjectMapper JSON = Mappers.lenient();

    /** How long {@link #keptOf} waits for a broker to learn of a deletion. */
    private static final long LAG_MS = 1_000;

    /** The pause before a command asks the cluster again. */
    public static final Retry.Pause PAUSE = waitedMs -> Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(50));

    /** Returns the restorable topics, newest first; none if the cluster cannot restore topics. */
    public List<DeletedTopic> deleted() throws IOException {
        return read(OwnResource.DELETED, DeletedTopic[].class).map(List::of).orElse(List.of());
    }

    /** Returns the deleted topics with that name or id; at least one. */
    public List<DeletedTopic> deleted(String nameOrId) throws IOException {
        List<DeletedTopic> found = deleted().stream()
                .filter(topic -> topic.name().equals(nameOrId) || topic.id().equals(nameOrId))
                .toList();
        if (found.isEmpty()) {
            throw new Failure("the cluster keeps no deleted topic " + nameOrId
                    + "; 'tidemark topic deleted' lists those that it keeps for " + Deletion.RETENTION);
        }
        return found;
    }

    /** Returns, by partition, whether these groups are stuck or slow; none if the broker that answers is Kafka. */
    public List<PartitionPace> paces(List<String> groups) throws IOException {
        List<PartitionPace> rows = new ArrayList<>();
        for (String resource : paceResources(groups)) {
            Optional<PartitionPace[]> some = read(resource, PartitionPace[].class);
            if (some.isEmpty()) {
                break;
            }
            for (PartitionPace row : some.get()) {
                rows.add(withGroup(row, groups));
            }
        }
        return rows;
    }

    /** During an upgrade, a broker of 0.5 may answer. It does so for the first group alone, and does not name it. */
    static PartitionPace withGroup(PartitionPace row, List<String> asked) throws IOException {
        if (row.group() != null) {
            return row;
        } else if (asked.size() > 1) {
            throw new IOException("a broker of 0.5 says that for one group at a time; name a single group");
        }
        return new PartitionPace(
                asked.getFirst(), row.topic(), row.partition(), row.pace(), row.transactionalId(), row.stableOffset());
    }

    /** A broker of 0.5 reads only the parameter {@code group}. */
    static List<String> paceResources(List<String> groups) {
        return withParameters(OwnResource.PACE, "group", "group", groups);
    }

    /** Returns names of the resource that carry these values, as the parameters {@code key0}, {@code key1} and so on. */
    public static List<String> withParameters(String resource, String key, List<String> values) {
        return withParameters(resource, key + 0, key, values);
    }

    /** Each name has as many values as fit into a string of the protocol. The longest values fit into none. */
    private static List<String> withParameters(String resource, String firstKey, String key, List<String> values) {
        List<StringBuilder> names = new ArrayList<>();
        for (int i = 0; i < values.size(); i++) {
            String value = URLEncoder.encode(values.get(i), StandardCharsets.UTF_8);
            String further = "&" + key + i + "=" + value;
            if (!names.isEmpty() && names.getLast().length() + further.length() <= Short.MAX_VALUE) {
                names.getLast().append(further);
            } else {
                names.add(new StringBuilder(resource + "?" + firstKey + "=" + value));
            }
        }
        return names.stream()
                .filter(name -> name.length() <= Short.MAX_VALUE)
                .map(StringBuilder::toString)
                .toList();
    }

    public BalanceReport balance() throws IOException {
        return read(OwnResource.BALANCE, BalanceReport.class)
                .orElseThrow(() -> new Failure("this cluster has no balancer: it runs Kafka"));
    }

    /** @param query the parameters, as in a URL */
    public LatencySummary latency(String query) throws IOException {
        return read(OwnResource.LATENCY + "?" + query, LatencySummary.class)
                .orElseThrow(() -> new Failure("the broker that was asked measures no requests: it runs Kafka"));
    }

    /** Returns the description of a resource; nothing if the broker does not know it. */
    public <T> Optional<T> read(String resource, Class<T> type) throws IOException {
        try {
            String text = cluster.await(new OwnAdmin(cluster.admin).describe(resource));
            return Optional.of(JSON.readValue(text, type));
        } catch (InvalidTopicException | TopicAuthorizationException takenForATopic) {
            return Optional.empty();
        }
    }

    public void order(String resource, String verb, Object value) {
        cluster.await(new OwnAdmin(cluster.admin).order(resource, verb, value));
    }

    public void order(BackupOrder order) {
        order(OwnResource.BACKUP, order.verb(), JSON.valueToTree(order));
    }

    /** Returns the topics of all unfinished restores from backups. The broker that answers may lag behind an order. */
    public List<BackupOrder.Target> restoreTargets() throws IOException {
        return List.of(read(OwnResource.BACKUP, BackupOrder.Target[].class)
                .orElseThrow(() -> new Failure("this cluster cannot restore a backup: it runs Kafka")));
    }

    /** Call {@link #restoreTargets} first, which tells whether the cluster can answer this. */
    public OwnResource.Standing standing() throws IOException {
        return read(OwnResource.BACKUP + "?standing=true", OwnResource.Standing.class)
                .orElseThrow();
    }

    public void set(String key, Object value) {
        cluster.await(new OwnAdmin(cluster.admin).setForCluster(key, value));
    }

    /**
     * Returns the restorable ones among topics that one request has just deleted. The broker that is asked may not know
     * of that yet, so an empty answer counts only after a second.
     */
    public List<DeletedTopic> keptOf(Set<Uuid> ids) throws IOException {
        return Retry.within(LAG_MS, PAUSE)
                .poll(
                        () -> read(OwnResource.DELETED, DeletedTopic[].class)
                                .map(all -> Stream.of(all)
                                        .filter(topic -> ids.contains(Uuid.fromString(topic.id())))
                                        .toList()),
                        kept -> kept.isEmpty() || !kept.get().isEmpty())
                .orElse(List.of());
    }

    /** Erases a topic that was deleted a moment ago. The broker that is asked may not know of that yet. */
    public void purgeIfKept(Uuid id) throws IOException {
        Retry.within(cluster.timeout.toMillis(), PAUSE).run(OperationNotAttemptedException.class, () -> {
            if (read(OwnResource.DELETED, DeletedTopic[].class).isPresent()) {
                try {
                    order(OwnResource.DELETED, OwnResource.PURGE, id);
                } catch (UnknownTopicIdException e) {
                    // The topic is erased already.
                }
            }
        });
    }
}

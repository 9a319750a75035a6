package io.tidemark.model.metadata;

import com.google.common.primitives.Ints;
import io.tidemark.config.ClientLimit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;

/**
 * The limits on the metadata of a cluster (R7.140). Each is a number for a megabyte of the smallest heap, chosen so that
 * a node works with those of topics reached, or with all the others. An entry with much text counts as several.
 */
public enum HeapLimit {
    TOPICS(24, "topics", HeapLimit.DELETE_TOPICS),
    PARTITIONS(100, "partitions", HeapLimit.DELETE_TOPICS),
    /** This limit alone applies to each broker, by its own heap. */
    REPLICAS(40, "replicas", HeapLimit.DELETE_TOPICS + ", add brokers"),
    ACLS(100, "ACLs", "delete some, replace literal ones by prefixed ones"),
    CREDENTIALS(40, "SCRAM credentials", "delete unused users"),
    QUOTAS(40, "quota values", "delete some, use default quotas"),
    SETTINGS(200, "settings", "delete those of unused groups and topics");

    /** The limit of a cluster or a broker whose heap is unknown. */
    public static final long NONE = Long.MAX_VALUE;

    /** A node reports its heap in megabytes under this key, among the values of its file. */
    public static final String KEY = "heap.mb";

    private static final String DELETE_TOPICS =
            "delete unused topics with 'tidemark topic delete --purge', erase deleted ones with 'tidemark topic purge'";

    /** An entry counts once more for each so many characters. */
    private static final int CHARACTERS = 128;

    /** Kafka's coordinator keeps a map of all keys for each group that sets one. */
    private static final int EXTRA_OF_GROUPS = 4;

    private final int perMegabyte;
    private final String subject;
    private final String remedy;

    HeapLimit(int perMegabyte, String subject, String remedy) {
        this.perMegabyte = perMegabyte;
        this.subject = subject;
        this.remedy = remedy;
    }

    /** The heap of a node. A controller holds no logs, so its megabytes are worth twice those of a broker. */
    private record Heap(String role, int id, long megabytes, int worth) {
        static Heap of(int id, BrokerState broker) {
            return new Heap(
                    "broker",
                    id,
                    broker == null ? 0 : megabytesIn(broker.fileDefaults().values()),
                    1);
        }

        long counted() {
            return megabytes == 0 ? NONE : megabytes * worth;
        }
    }

    /** Returns the values of a node's file together with the heap of this process. */
    public static Map<String, String> withOwnHeap(Map<String, String> values) {
        Map<String, String> all = new TreeMap<>(values);
        all.put(KEY, Long.toString(ClientLimit.heapMegabytes()));
        return all;
    }

    /** Returns 0 if the node has not reported its heap. */
    private static long megabytesIn(Map<String, String> values) {
        return Math.max(0, Objects.requireNonNullElse(Ints.tryParse(values.getOrDefault(KEY, "")), 0));
    }

    /** @param broker matters only for {@link #REPLICAS}, as in the methods below */
    private Heap heap(ClusterImage image, int broker) {
        if (this == REPLICAS) {
            return Heap.of(broker, image.broker(broker));
        }
        List<Heap> all = new ArrayList<>();
        image.brokers().forEach((id, state) -> all.add(Heap.of(id, state)));
        NodeValues.ofControllers(image)
                .files()
                .forEach((id, values) -> all.add(new Heap("controller", id, megabytesIn(values), 2)));
        return all.stream()
                .min(Comparator.comparingLong(Heap::counted).thenComparingInt(Heap::id))
                .orElse(Heap.of(broker, null));
    }

    public long most(ClusterImage image, int broker) {
        long megabytes = heap(image, broker).counted();
        return megabytes == NONE ? NONE : perMegabyte * megabytes;
    }

    /** True unless the number of the broker's replicas has reached its limit. Takes constant time. */
    public static boolean takesReplicas(ClusterImage image, int broker) {
        return image.partitionsOf(broker).size() < REPLICAS.most(image, broker);
    }

    /** Takes time in proportion to the entries, or to the topics. Deleted topics count until they are purged. */
    public long used(ClusterImage image, int broker) {
        return switch (this) {
            case TOPICS -> (long) image.topics().size() + image.hiddenTopics().size();
            case PARTITIONS ->
                sum(image.allTopics(), topic -> topic.partitions().size());
            case REPLICAS -> image.partitionsOf(broker).size() + sum(image.allTopics(), topic -> extra(topic, broker));
            case ACLS -> sum(image.access().acls().values(), HeapLimit::weight);
            case CREDENTIALS ->
                sum(image.access().credentials().entrySet(), one -> weight(one.getKey(), one.getValue()));
            case QUOTAS ->
                sum(
                        image.access().quotas().entrySet(),
                        one -> weight(one.getKey()) * one.getValue().size());
            case SETTINGS -> sum(image.configs().entrySet(), one -> weight(one.getKey(), one.getValue()));
        };
    }

    private static long extra(TopicState topic, int broker) {
        long each = weightOfReplica(topic.name()) - 1;
        return each == 0 ? 0 : sum(topic.partitions(), state -> state.replicas().contains(broker) ? each : 0);
    }

    private static <T> long sum(Iterable<T> entries, ToLongFunction<T> weight) {
        long sum = 0;
        for (T entry : entries) {
            sum += weight.applyAsLong(entry);
        }
        return sum;
    }

    /** The paths and the MBeans of a replica repeat the name of its topic. */
    public static long weightOfReplica(String topic) {
        return weightOf(topic.length());
    }

    public static long weight(Acl acl) {
        return weightOf(
                acl.name().length() + acl.principal().length() + acl.host().length());
    }

    /** Returns 0 if the keys are null. */
    public static long weight(ScramUser user, ScramKeys keys) {
        return keys == null ? 0 : weightOf(user.name().length() + keys.salt().length);
    }

    public static long weight(QuotaEntity entity) {
        return weightOf(sum(entity.parts().values(), String::length));
    }

    private static long weight(ConfigResource resource, Map<String, String> values) {
        return sum(values.entrySet(), one -> weight(resource, one.getKey(), one.getValue()));
    }

    /** Returns 0 if the value is null. The name of a topic is paid for by {@link #TOPICS}. */
    public static long weight(ConfigResource resource, String key, String value) {
        long name = resource.type() == ConfigResource.Type.TOPIC
                ? 0
                : resource.name().length();
        long extra = resource.type() == ConfigResource.Type.GROUP ? EXTRA_OF_GROUPS : 0;
        return value == null ? 0 : extra + weightOf(name + key.length() + value.length());
    }

    private static long weightOf(long characters) {
        return 1 + characters / CHARACTERS;
    }

    /** Returns the sentence for a refusal or a warning. The verb stands before the count. */
    public String describe(ClusterImage image, int broker, String verb, long count) {
        Heap heap = heap(image, broker);
        return String.format(
                Locale.ROOT,
                "%s %s %,d %s, and the heap of %s %d (%d MB) allows %,d; %s, or give that node a larger heap",
                this == REPLICAS ? "broker " + broker : "the cluster",
                verb,
                count,
                subject,
                heap.role,
                heap.id,
                heap.megabytes,
                most(image, broker),
                remedy);
    }

    /** Returns a sentence for each limit of which nine tenths are used. */
    public static List<String> warnings(ClusterImage image) {
        List<String> warnings = new ArrayList<>();
        for (HeapLimit limit : values()) {
            for (int broker : limit == REPLICAS ? new TreeSet<>(image.brokers().keySet()) : List.of(-1)) {
                long used = limit.used(image, broker);
                if (used >= 0.9 * limit.most(image, broker)) {
                    warnings.add(limit.describe(image, broker, "has", used));
                }
            }
        }
        return warnings;
    }
}

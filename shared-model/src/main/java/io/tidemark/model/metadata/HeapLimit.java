package io.tidemark.model.metadata;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The limits on the metadata of a cluster (R7.140). Each is a number for a megabyte of the smallest heap. Each entry also
 * has a price in the budget of a {@link NodeHeap}: the bytes that it takes in a node with both roles. {@link HeapUse}
 * counts the entries, and one with much text as several.
 */
public enum HeapLimit {
    TOPICS(24, 5_500, "topics", HeapLimit.DELETE_TOPICS),
    PARTITIONS(100, 700, "partitions", HeapLimit.DELETE_TOPICS),
    /** This limit alone applies to each broker, by its own heap. */
    REPLICAS(40, 10_000, "replicas", HeapLimit.DELETE_TOPICS + ", add brokers"),
    ACLS(200, 1_000, "ACLs", "delete some, replace literal ones by prefixed ones"),
    CREDENTIALS(40, 1_600, "SCRAM credentials", "delete unused users"),
    QUOTAS(40, 2_400, "quota values", "delete some, use default quotas"),
    SETTINGS(200, 700, "settings", "delete those of unused groups and topics");

    /** The limit of a cluster or a broker whose heap is unknown. */
    public static final long NONE = Long.MAX_VALUE;

    private static final String DELETE_TOPICS =
            "delete unused topics with 'tidemark topic delete --purge', erase deleted ones with 'tidemark topic purge'";

    private final int perMegabyte;
    private final int bytes;
    private final String subject;
    private final String remedy;

    HeapLimit(int perMegabyte, int bytes, String subject, String remedy) {
        this.perMegabyte = perMegabyte;
        this.bytes = bytes;
        this.subject = subject;
        this.remedy = remedy;
    }

    int bytes() {
        return bytes;
    }

    public long most(NodeHeap heap) {
        return heap.megabytes() == 0 ? NONE : perMegabyte * heap.worth();
    }

    /**
     * Returns the number of replicas up to which the controller chooses a broker by itself. It stops before the budget is used
     * up, because a full broker has no room for the metadata of any further topic.
     */
    public static long mostReplicas(ClusterImage image, int broker) {
        NodeHeap heap = NodeHeap.ofBroker(image, broker);
        long further = Math.max(0, heap.roomBeforeWarning()) / REPLICAS.bytes;
        return Math.min(REPLICAS.most(heap), image.heapUse().of(REPLICAS, broker) + further);
    }

    public static boolean takesReplicas(ClusterImage image, int broker) {
        return image.heapUse().of(REPLICAS, broker) < mostReplicas(image, broker);
    }

    /** Returns the sentence for a refusal or a warning. The verb stands before the count. */
    public String describe(NodeHeap heap, String verb, long count) {
        return String.format(
                Locale.ROOT,
                "%s %s %,d %s, and %s allows %,d; %s, or give that node a larger heap",
                this == REPLICAS ? "broker " + heap.id() : "the cluster",
                verb,
                count,
                subject,
                heap.name(),
                most(heap),
                remedy);
    }

    /** Returns the sentence for a plan that needs more entries than are left. */
    public String lacksRoom(long needed, long room) {
        return String.format(
                Locale.ROOT,
                "the plan adds %,d %s, and the heaps of the nodes have room for %,d more; %s, or give the nodes larger heaps",
                needed,
                subject,
                room,
                remedy);
    }

    /** Returns those of {@link NodeHeap#all} that set this limit. */
    public List<NodeHeap> judges(List<NodeHeap> all) {
        return this == REPLICAS
                ? all.stream().filter(NodeHeap::isBroker).toList()
                : all.subList(0, Math.min(1, all.size()));
    }

    /** Returns a sentence for each limit and each budget of which nine tenths are used. */
    public static List<String> warnings(ClusterImage image) {
        List<NodeHeap> heaps = NodeHeap.all(image);
        List<String> warnings = new ArrayList<>();
        for (HeapLimit limit : values()) {
            for (NodeHeap heap : limit.judges(heaps)) {
                long used = image.heapUse().of(limit, heap.id());
                if (used >= 0.9 * limit.most(heap)) {
                    warnings.add(limit.describe(heap, "has", used));
                }
            }
        }
        heaps.stream().filter(heap -> heap.roomBeforeWarning() < 0).forEach(heap -> warnings.add(heap.describe()));
        return warnings;
    }
}

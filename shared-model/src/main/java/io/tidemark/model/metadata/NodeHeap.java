package io.tidemark.model.metadata;

import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import io.tidemark.config.ClientLimit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The heap of one node, with the budget that the metadata and the groups and producers of clients share in it (R7.141).
 * Each may take what the other leaves. Controllers and brokers compute it from the same image. All sizes are estimates in
 * bytes, from the prices of {@link HeapLimit} and {@link ClientLimit}.
 *
 * @param megabytes 0 if the node has not reported its heap, which then limits nothing
 * @param clients as the broker has last reported them, and at least {@link #leastOfClients}
 */
public record NodeHeap(boolean isBroker, int id, long megabytes, long metadata, long clients) {
    /** A node reports its heap in megabytes under this key, among the values of its file. */
    public static final String KEY = "heap.mb";

    private static final long MB = 1 << 20;

    public NodeHeap {
        clients = isBroker ? Math.max(clients, leastOfClients(megabytes)) : 0;
    }

    /** Returns the values of a node's file together with the heap of this process. */
    public static Map<String, String> withOwn(Map<String, String> values) {
        Map<String, String> all = new TreeMap<>(values);
        all.put(KEY, Long.toString(ClientLimit.heapMegabytes()));
        return all;
    }

    public static NodeHeap ofBroker(ClusterImage image, int id) {
        BrokerState broker = image.broker(id);
        String reported = image.configs(ConfigResource.HEAPS).getOrDefault(Integer.toString(id), "");
        return new NodeHeap(
                true,
                id,
                broker == null ? 0 : megabytesIn(broker.fileDefaults().values()),
                image.heapUse().bytesOn(id),
                Objects.requireNonNullElse(Longs.tryParse(reported), 0L));
    }

    /** Returns the heaps that are known, the smallest first. */
    public static List<NodeHeap> all(ClusterImage image) {
        List<NodeHeap> all = new ArrayList<>();
        image.brokers().keySet().forEach(id -> all.add(ofBroker(image, id)));
        long metadata = image.heapUse().bytesOn(-1);
        NodeValues.ofControllers(image)
                .files()
                .forEach((id, values) -> all.add(new NodeHeap(false, id, megabytesIn(values), metadata, 0)));
        all.removeIf(heap -> heap.megabytes == 0);
        all.sort(Comparator.comparingLong(NodeHeap::worth).thenComparingInt(NodeHeap::id));
        return all;
    }

    private static long megabytesIn(Map<String, String> values) {
        return Math.max(0, Objects.requireNonNullElse(Ints.tryParse(values.getOrDefault(KEY, "")), 0));
    }

    /** Returns the megabytes that count. A controller needs less for each entry, so its own are worth twice those of a broker. */
    long worth() {
        return isBroker ? megabytes : 2 * megabytes;
    }

    /**
     * The other half is for the collector, the caches and the node itself. Of 256 MB, an idle broker takes 30, the write
     * buffers of Kafka's group coordinator 26, and the MBeans 20.
     */
    private long budget() {
        return worth() * MB / 2;
    }

    /** Clients keep this much, so that a cluster whose metadata is past the budget still serves them. */
    private static long leastOfClients(long megabytes) {
        return megabytes * MB / 16;
    }

    /** Returns this heap after the metadata has grown by that much. */
    public NodeHeap plus(HeapUse growth) {
        return new NodeHeap(isBroker, id, megabytes, metadata + growth.bytesOn(isBroker ? id : -1), clients);
    }

    public NodeHeap withClients(long bytes) {
        return new NodeHeap(isBroker, id, megabytes, metadata, bytes);
    }

    /** Returns the bytes that further topics, partitions and replicas may take. These leave clients their reserve. */
    public long roomForTopics() {
        return megabytes == 0 ? HeapLimit.NONE : budget() - metadata - ClientLimit.withReserve(clients);
    }

    /** Returns the bytes that the other metadata may take. An operator must be able to set a quota or an ACL in a full cluster. */
    public long roomForSettings() {
        return megabytes == 0 ? HeapLimit.NONE : budget() + megabytes * MB / 32 - metadata - clients;
    }

    /** Returns the bytes up to which a broker takes new clients, or with the reserve up to which those that it has may grow. */
    public long limitOfClients(boolean withReserve) {
        long limit = Math.max(leastOfClients(megabytes), (budget() - metadata) / 5 * 4);
        return megabytes == 0 ? HeapLimit.NONE : withReserve ? ClientLimit.withReserve(limit) : limit;
    }

    /** True if the clients differ so much from those of that heap that the broker must report them. */
    public boolean differsFrom(NodeHeap reported) {
        return megabytes > 0 && Math.abs(clients - reported.clients) >= megabytes * MB / 256;
    }

    /** Returns the bytes that are left until nine tenths of the budget are taken. */
    long roomBeforeWarning() {
        return roomForTopics() - budget() / 10;
    }

    String name() {
        return String.format(
                Locale.ROOT, "the heap of %s %d (%d MB)", isBroker ? "broker" : "controller", id, megabytes);
    }

    /** Returns the sentence for a refusal or a warning. */
    public String describe() {
        return String.format(
                Locale.ROOT,
                "%s has %,d MB for metadata and clients; topics, ACLs, users and settings need %,d MB, and groups and"
                        + " producers %,d MB with their reserve; delete unused ones, or give that node a larger heap",
                name(),
                budget() / MB,
                metadata / MB,
                ClientLimit.withReserve(clients) / MB);
    }
}

package io.tidemark.tool.backup.restore;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.tidemark.common.client.Meter;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.BackupOrder;
import io.tidemark.model.metadata.BackupOrder.NewCopy;
import io.tidemark.model.metadata.BackupOrder.Target;
import io.tidemark.model.metadata.SavedOffset;
import io.tidemark.tool.backup.format.Archive;
import io.tidemark.tool.backup.format.Catalog;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.Errors;

/**
 * Restores topics so that no client sees a part of one (W9). The caller runs {@link #check}, {@link #fill},
 * {@link #name} and {@link #finish}, in this order. The cluster keeps all progress under the key, so after a kill at
 * any point the same calls with the same key continue.
 *
 * @param key stands for these records: other records must never be sent under it
 * @param replace true if topics that have the names are deleted
 */
public record RestoreRun(
        Archive archive, Destination cluster, String key, List<RestoredTopic> topics, boolean replace, Meter meter) {
    /** The characters of one row of an order, without its texts. This also keeps an order below 10,000 rows. */
    private static final int ROW_LENGTH = 200;
    /** JSON needs up to this many characters for one. */
    private static final int ESCAPED = 6;

    /** Changes nothing. Fails if a pack is missing, or the controllers refuse a name, a factor or a setting (W10). */
    public void check() throws IOException {
        Set<PartitionId> wanted = new HashSet<>();
        Set<Catalog> catalogs = Sets.newIdentityHashSet();
        for (RestoredTopic topic : topics) {
            catalogs.add(topic.source.catalog());
            IntStream.range(0, topic.copy.partitions())
                    .mapToObj(topic.source.topic()::partition)
                    .forEach(wanted::add);
        }
        archive.requireFiles(catalogs, wanted);
        begin(true);
    }

    /** Creates the hidden topics, and gives them their records and the offsets of their groups. */
    public void fill() throws IOException {
        meter.begin("creating the topics", 0);
        begin(false);
        describe();
        meter.begin("restoring", 0);
        new Upload(archive, cluster, this::describe, meter).run(hidden(), false);
        topics.forEach(RestoredTopic::filled);
        meter.begin("saving the offsets of groups", 0);
        for (RestoredTopic topic : hidden()) {
            List<SavedOffset> offsets = topic.offsets.stream()
                    .filter(one -> !one.share())
                    .map(one -> new SavedOffset(
                            one.group(), one.partition(), one.offset(), one.leaderEpoch(), one.metadata(), 0))
                    .toList();
            for (List<SavedOffset> some : inOrders(offsets, SavedOffset::textLength)) {
                cluster.give(new BackupOrder.Offsets(topic.target.id(), some));
            }
        }
    }

    /** Shows the topics to clients. The controllers refuse if a leader has changed since it confirmed its whole log. */
    public void name() throws IOException {
        meter.begin("naming the topics", 0);
        cluster.retry(() -> {
            describe();
            List<RestoredTopic> hidden = hidden();
            Map<RestoredTopic, Target> before = Maps.toMap(hidden, topic -> topic.target);
            new Upload(archive, cluster, this::describe, meter).run(hidden, true);
            before.forEach((topic, target) -> topic.confirmed = target);
            for (List<Target> some : inOrders(List.copyOf(before.values()), target -> 0)) {
                cluster.orders()
                        .give(new BackupOrder.Name(
                                some.stream().collect(Collectors.toMap(Target::id, Target::epochSum)), replace));
            }
        });
    }

    /** Removes this restore's progress from the cluster's metadata. */
    public void finish() throws IOException {
        cluster.give(new BackupOrder.Finish(key));
    }

    private void begin(boolean validateOnly) throws IOException {
        List<NewCopy> copies = topics.stream().map(topic -> topic.copy).toList();
        for (List<NewCopy> some : inOrders(
                copies, copy -> copy.name().length() + copy.configs().toString().length())) {
            cluster.give(new BackupOrder.Begin(key, some, replace, validateOnly));
        }
    }

    private List<RestoredTopic> hidden() {
        return topics.stream().filter(topic -> !topic.target.named()).toList();
    }

    /** Looks up the ids and the leaders of all topics. */
    private void describe() throws IOException {
        cluster.retry(() -> {
            Map<String, Target> described = new HashMap<>();
            cluster.orders().targets().stream()
                    .filter(target -> target.key().equals(key))
                    .forEach(target -> described.put(target.name(), target));
            for (RestoredTopic topic : topics) {
                Target target = described.get(topic.copy.name());
                if (target == null || !topic.learn(target)) {
                    throw Errors.UNKNOWN_TOPIC_ID.exception("the unfinished copy of the topic " + topic.copy.name()
                            + " is gone; it may have been purged");
                }
            }
        });
    }

    /** Divides rows into lists that fit into one order each. */
    private static <T> List<List<T>> inOrders(List<T> rows, ToIntFunction<T> textLength) {
        int longest = rows.stream().mapToInt(textLength).max().orElse(0);
        return Lists.partition(rows, Math.max(1, BackupOrder.MAX_LENGTH / (ROW_LENGTH + ESCAPED * longest) - 1));
    }
}

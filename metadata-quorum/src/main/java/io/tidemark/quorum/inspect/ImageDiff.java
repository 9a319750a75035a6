package io.tidemark.quorum.inspect;

import com.google.common.collect.Sets;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.BrokerDisks;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.PartitionText;
import io.tidemark.model.metadata.ReplicaDisk;
import io.tidemark.model.metadata.Requester;
import io.tidemark.model.metadata.Secret;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.quorum.status.ClusterStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Lists the differences between two states. */
final class ImageDiff {
    /** Kafka's terms for fields whose JSON names differ from them. */
    private static final Map<String, String> FIELDS = Map.ofEntries(
            Map.entry("leaderEpoch", "leader epoch"),
            Map.entry("partitionEpoch", "partition epoch"),
            Map.entry("isr", "ISR"),
            Map.entry("elr", "ELR"),
            Map.entry("lastKnownElr", "last known leader"),
            Map.entry("minIsr", "min ISR"),
            Map.entry("minRacks", "min racks"),
            Map.entry("waivedTo", "waived to"),
            Map.entry("waivedMs", "waived at"),
            Map.entry("shuttingDown", "shutting down"),
            Map.entry("bootEvidence", "boot evidence"),
            Map.entry("minLevel", "lowest level"),
            Map.entry("maxLevel", "highest level"),
            Map.entry("shutdownIndex", "shutdown index"));

    private final ClusterImage before;
    private final ClusterImage after;
    private final List<Difference> differences = new ArrayList<>();

    /**
     * One difference.
     *
     * @param kind broker, topic, partition, disk, replica, config, acl, user, quota or cluster
     * @param before the value as text, null if there was none; {@code after} likewise. If there is one on both sides,
     *     those of a partition contain only the fields that differ
     * @param change the fields that differ, from {@code before} to {@code after}
     */
    record Difference(String kind, String name, String before, String after, String change) {
        String text() {
            if (before == null) {
                return Requester.printable("+ " + kind + " " + name + ": " + after);
            }
            return Requester.printable(
                    (after == null ? "- " : "~ ") + kind + " " + name + ": " + (after == null ? before : change));
        }

        Map<String, Object> json() {
            Map<String, Object> row = new LinkedHashMap<>();
            row.put("kind", kind);
            row.put("name", name);
            row.put("before", before);
            row.put("after", after);
            row.put("change", before == null || after == null ? null : change);
            return row;
        }
    }

    private ImageDiff(ClusterImage before, ClusterImage after) {
        this.before = before;
        this.after = after;
    }

    static List<Difference> of(ClusterImage before, ClusterImage after) {
        ImageDiff diff = new ImageDiff(before, after);
        diff.note(
                "cluster",
                "history",
                String.format("%016x", before.historyId()),
                String.format("%016x", after.historyId()));
        diff.note("cluster", "metadata level", before.level(), after.level());
        diff.note(
                "cluster",
                "levels of other features",
                new TreeMap<>(before.featureLevels()),
                new TreeMap<>(after.featureLevels()));
        diff.note("cluster", "next producer id", before.nextProducerId(), after.nextProducerId());
        diff.note("cluster", "retiring brokers", new TreeSet<>(before.retiring()), new TreeSet<>(after.retiring()));
        diff.note(
                "cluster",
                "last backup",
                RecordFields.backup(before.backups().last()),
                RecordFields.backup(after.backups().last()));
        diff.note("cluster", "mirrors", MirrorWords.all(before), MirrorWords.all(after));
        diff.brokers();
        diff.topics();
        diff.disks();
        diff.tier();
        diff.losses();
        diff.configs();
        diff.access();
        return diff.differences;
    }

    private void note(String kind, String name, Object left, Object right) {
        if (!Objects.equals(left, right)) {
            differences.add(new Difference(
                    kind,
                    name,
                    left == null ? null : left.toString(),
                    right == null ? null : right.toString(),
                    left + " -> " + right));
        }
    }

    /** Returns the fields that differ, if any do. */
    private static Optional<Difference> compare(
            String kind, String name, Map<String, Object> left, Map<String, Object> right) {
        List<String> was = new ArrayList<>();
        List<String> is = new ArrayList<>();
        List<String> change = new ArrayList<>();
        Sets.union(left.keySet(), right.keySet()).forEach(key -> {
            Object value = left.get(key);
            Object other = right.get(key);
            if (!Objects.equals(value, other)) {
                String field = FIELDS.getOrDefault(key, key);
                was.add(field + " " + plain(value));
                is.add(field + " " + plain(other));
                change.add(field + " " + plain(value) + " -> " + plain(other));
            }
        });
        return change.isEmpty()
                ? Optional.empty()
                : Optional.of(new Difference(
                        kind, name, String.join(", ", was), String.join(", ", is), String.join(", ", change)));
    }

    private static Object plain(Object value) {
        return value == null || "".equals(value) ? "none" : value;
    }

    private void brokers() {
        Set<Integer> ids = new TreeSet<>(before.brokers().keySet());
        ids.addAll(after.brokers().keySet());
        ids.forEach(id -> {
            BrokerState was = before.broker(id);
            BrokerState is = after.broker(id);
            if (was != null && is != null) {
                compare("broker", id.toString(), StateJson.broker(was), StateJson.broker(is))
                        .map(fields -> new Difference(
                                fields.kind(), fields.name(), words(was, is), words(is, was), fields.change()))
                        .ifPresent(differences::add);
            } else {
                note("broker", id.toString(), words(was, null), words(is, null));
            }
        });
    }

    /** Describes a broker, with the details in which it differs from {@code other}; with all of them if that is null. */
    private static String words(BrokerState broker, BrokerState other) {
        if (broker == null) {
            return null;
        }
        List<String> details = new ArrayList<>(details(broker));
        if (other != null) {
            details.removeAll(details(other));
        }
        details.add(
                0,
                "epoch=" + broker.epoch() + " " + StateText.state(broker) + " incarnation=" + broker.incarnationId()
                        + " "
                        + Endpoint.listeners(broker.endpoints()).stream()
                                .map(RecordFields::of)
                                .toList());
        return String.join(" ", details);
    }

    private static List<String> details(BrokerState broker) {
        return List.of(
                "rack=" + broker.rack(),
                "directories=" + broker.directoryIds(),
                "boot-evidence=" + broker.bootEvidence(),
                "levels=" + broker.minLevel() + ".." + broker.maxLevel(),
                "shutdown-index=" + broker.shutdownIndex());
    }

    private void topics() {
        Map<String, TopicId> ids = new TreeMap<>();
        before.topics().values().forEach(topic -> ids.put(topic.name() + " " + topic.id(), topic.id()));
        after.topics().values().forEach(topic -> ids.put(topic.name() + " " + topic.id(), topic.id()));
        ids.values().stream().distinct().forEach(id -> topic(before.topic(id), after.topic(id)));
    }

    private void tier() {
        compare("cluster", "cold tier", TierFields.ofCluster(before), TierFields.ofCluster(after))
                .ifPresent(differences::add);
        Set<PartitionId> ids = new TreeSet<>(after.tier().changedSince(before.tier()));
        ids.addAll(before.tier().changedSince(after.tier()));
        for (PartitionId id : ids) {
            String topic = (after.partition(id) == null ? before : after)
                    .anyTopic(id.topicId())
                    .name();
            compare(
                            "pointer",
                            topic + "-" + id.partition(),
                            TierFields.of(before.tier().pointer(id)),
                            TierFields.of(after.tier().pointer(id)))
                    .ifPresent(differences::add);
        }
    }

    private void losses() {
        Set<PartitionId> ids = new TreeSet<>();
        before.losses().all().forEach(notice -> ids.add(notice.id()));
        after.losses().all().forEach(notice -> ids.add(notice.id()));
        for (PartitionId id : ids) {
            String topic = (after.partition(id) == null ? before : after)
                    .anyTopic(id.topicId())
                    .name();
            note("possible loss", topic + "-" + id.partition(), losses(before, id), losses(after, id));
        }
    }

    /** Returns null if the partition has no notice. */
    private static List<String> losses(ClusterImage image, PartitionId id) {
        List<String> notices = image.losses().of(id).stream()
                .map(notice -> "from offset " + notice.fromOffset() + " in leader epoch " + notice.leaderEpoch())
                .toList();
        return notices.isEmpty() ? null : notices;
    }

    private void topic(TopicState left, TopicState right) {
        if (left == right) {
            return;
        }
        String name = (left == null ? right : left).name();
        if (left == null || right == null) {
            note("topic", name, words(left), words(right));
        } else {
            note("topic", name, left.name(), right.name());
        }
        int count = Math.max(count(left), count(right));
        for (int i = 0; i < count; i++) {
            PartitionState was = left == null ? null : left.partition(i);
            PartitionState is = right == null ? null : right.partition(i);
            if (was == is) {
                continue;
            }
            if (was != null && is != null) {
                compare("partition", name + "-" + i, RecordFields.of(was), RecordFields.of(is))
                        .ifPresent(differences::add);
            } else {
                note("partition", name + "-" + i, words(was), words(is));
            }
        }
    }

    private static int count(TopicState topic) {
        return topic == null ? 0 : topic.partitions().size();
    }

    private static String words(TopicState topic) {
        return topic == null ? null : "id=" + topic.id() + " partitions=" + count(topic);
    }

    private static String words(PartitionState state) {
        return state == null ? null : PartitionText.of(state);
    }

    private void disks() {
        if (before.disks() != after.disks()) {
            compareAll("disk", disks(before), disks(after));
            compareAll("replica", sites(before), sites(after));
        }
    }

    private void compareAll(
            String kind, Map<String, Map<String, Object>> left, Map<String, Map<String, Object>> right) {
        Set<String> names = new TreeSet<>(left.keySet());
        names.addAll(right.keySet());
        for (String name : names) {
            if (left.containsKey(name) && right.containsKey(name)) {
                compare(kind, name, left.get(name), right.get(name)).ifPresent(differences::add);
            } else {
                note(kind, name, left.get(name), right.get(name));
            }
        }
    }

    private static Map<String, Map<String, Object>> disks(ClusterImage image) {
        Map<String, Map<String, Object>> all = new HashMap<>();
        for (BrokerDisks broker : image.disks().all()) {
            // A new disk can have the path of one that is still offline.
            broker.disks()
                    .forEach(disk -> all.put(
                            disk.name() + " (" + disk.id() + ") of broker " + broker.brokerId(), DiskFields.of(disk)));
        }
        return all;
    }

    private static Map<String, Map<String, Object>> sites(ClusterImage image) {
        Map<String, Map<String, Object>> all = new HashMap<>();
        for (ClusterStatus.Partition partition : new StateSelection(null, -1, -1).partitions(image)) {
            ReplicaDisk.of(image, partition.state())
                    .forEach(replica -> all.put(partition.name() + " on broker " + replica.broker(), replica.json()));
        }
        return all;
    }

    private void configs() {
        Set<ConfigResource> resources = new HashSet<>(before.configs().keySet());
        resources.addAll(after.configs().keySet());
        Map<String, ConfigResource> ordered = new TreeMap<>();
        resources.forEach(resource -> ordered.put(StateSelection.nameOf(resource), resource));
        ordered.forEach((name, resource) -> {
            Set<String> keys = new TreeSet<>(before.configs(resource).keySet());
            keys.addAll(after.configs(resource).keySet());
            keys.forEach(key -> note(
                    "config",
                    name + " " + key,
                    before.configs(resource).get(key),
                    after.configs(resource).get(key)));
        });
    }

    private void access() {
        if (before.access() == after.access()) {
            return;
        }
        note("cluster", "secret", secret(before), secret(after));
        Map<List<String>, AccessWords.Item> left = byName(before);
        Map<List<String>, AccessWords.Item> right = byName(after);
        left.forEach((name, was) -> {
            AccessWords.Item is = right.get(name);
            if (is == null || !was.value().equals(is.value())) {
                note(was.kind(), was.name(), was.value(), is == null ? null : is.value());
            } else if (was.kind().equals("user") && !was.record().equals(is.record())) {
                note(was.kind(), was.name(), "password " + Secret.HIDDEN, "another password " + Secret.HIDDEN);
            }
        });
        right.forEach((name, is) -> {
            if (!left.containsKey(name)) {
                note(is.kind(), is.name(), null, is.value());
            }
        });
    }

    private static String secret(ClusterImage image) {
        return image.access().secret().length == 0 ? null : Secret.HIDDEN;
    }

    /** A resource has many ACLs, and an ACL never changes: its value is part of its name. */
    private static Map<List<String>, AccessWords.Item> byName(ClusterImage image) {
        Map<List<String>, AccessWords.Item> items = new LinkedHashMap<>();
        for (AccessWords.Item item : AccessWords.items(image.access())) {
            items.put(List.of(item.kind(), item.name(), item.kind().equals("acl") ? item.value() : ""), item);
        }
        return items;
    }
}

package io.tidemark.tool.backup.tier;

import com.google.common.base.Ascii;
import com.google.common.collect.BiMap;
import com.google.common.collect.HashBiMap;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.tidemark.broker.storage.remote.Manifest;
import io.tidemark.broker.storage.remote.RemoteFiles;
import io.tidemark.broker.storage.remote.RemoteFolder;
import io.tidemark.broker.storage.remote.RemoteObject;
import io.tidemark.common.store.Store;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.BackupOrder;
import io.tidemark.tool.backup.format.Archive;
import io.tidemark.tool.backup.format.BackupException;
import io.tidemark.tool.backup.format.Catalog;
import io.tidemark.tool.backup.format.Contents;
import io.tidemark.tool.backup.format.PackRange;
import io.tidemark.tool.backup.format.PackRanges;
import io.tidemark.tool.backup.format.Summary;
import io.tidemark.tool.backup.tier.StoredPartition.Version;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Presents the newest manifests of a cold tier as a backup without groups, users and local records (W12). Each object
 * is one piece of the catalog. A partition that has lost an object begins behind it, and the backup is then incomplete.
 */
public final class TierArchive implements Archive {
    private static final int LONGEST_TOPIC = 249;

    /** @param objects those behind the last one that the store has lost */
    private record Found(StoredPartition stored, Manifest manifest, List<RemoteObject> objects) {
        long start() {
            return objects.isEmpty()
                    ? manifest.end()
                    : Math.max(manifest.start(), objects.get(0).first());
        }
    }

    private final String clusterId;
    private final Map<PartitionId, Found> partitions = new TreeMap<>();
    private final Map<PartitionId, String> flaws = new TreeMap<>();

    private TierArchive(String clusterId) {
        this.clusterId = clusterId;
    }

    /**
     * Reads the manifests of one cluster. Returns nothing if none was named, and the store is no tier.
     *
     * @param clusterId null if the store should have only one cluster
     * @param ignored the ids of topics that a restore is filling, and that may already upload to the same store
     */
    public static Optional<TierArchive> find(Store store, String clusterId, Set<String> ignored) throws IOException {
        Map<RemoteFolder, List<Store.Entry>> folders = new HashMap<>();
        for (Store.Entry entry : store.list(clusterId == null ? "" : RemoteFolder.clusterPath(clusterId))) {
            RemoteFolder.of(entry.name())
                    .filter(folder ->
                            !ignored.contains(folder.partition().topicId().toString()))
                    .ifPresent(folder -> folders.computeIfAbsent(folder, any -> new ArrayList<>())
                            .add(entry));
        }
        List<String> clusters = folders.keySet().stream()
                .map(RemoteFolder::clusterId)
                .distinct()
                .sorted()
                .toList();
        if (clusters.size() > 1) {
            throw new BackupException(store.location() + " has the cold tiers of the clusters "
                    + String.join(", ", clusters) + "; choose one with --tier-of");
        } else if (clusters.isEmpty() && clusterId != null) {
            throw new BackupException(store.location() + " has no cold tier of the cluster " + clusterId
                    + "; its top folders are named after the clusters");
        } else if (clusters.isEmpty()) {
            return Optional.empty();
        }
        TierArchive archive = new TierArchive(clusters.get(0));
        for (Map.Entry<RemoteFolder, List<Store.Entry>> folder : folders.entrySet()) {
            archive.add(new StoredPartition(new RemoteFiles(store, folder.getKey()), folder.getValue()));
        }
        return Optional.of(archive);
    }

    private void add(StoredPartition stored) throws IOException {
        PartitionId id = stored.files.folder().partition();
        NavigableMap<Long, String> unreadable = new TreeMap<>();
        List<Version> versions = stored.versions((name, damage) -> unreadable.put(name.commit(), damage));
        for (Version version : List.copyOf(versions)) {
            Manifest manifest = version.manifest();
            int count = manifest.topic().partitions();
            if (count <= id.partition() || count > BackupOrder.MAX_PARTITIONS) {
                unreadable.put(
                        manifest.name().commit(),
                        manifest.name() + " says that the topic has " + count + " partitions");
                versions.remove(version);
            }
        }
        if (versions.isEmpty()) {
            flaws.put(id, Iterables.getLast(unreadable.values(), "its files have no manifest") + ", so it stays empty");
            return;
        }
        long newest = versions.get(0).manifest().name().commit();
        Version version = versions.stream()
                .filter(one -> one.manifest().name().commit() == newest
                        && one.objects().stream().noneMatch(stored::lacks))
                .findFirst()
                .orElse(versions.get(0));
        List<RemoteObject> all = version.objects();
        int kept = (int) Lists.reverse(all).stream()
                .takeWhile(object -> !stored.lacks(object))
                .count();
        partitions.put(id, new Found(stored, version.manifest(), all.subList(all.size() - kept, all.size())));
        if (kept < all.size()) {
            flaws.put(id, stored.loss(all.get(all.size() - kept - 1)) + ", so it begins behind them");
        } else if (unreadable.higherKey(newest) != null) {
            flaws.put(id, unreadable.lastEntry().getValue() + ", so it ends as in an older manifest");
        } else if (version.manifest().end() < version.manifest().compacted().completeFrom()) {
            flaws.put(id, "it was compacted beyond its uploaded records, so keys can be missing");
        }
    }

    /**
     * Returns all topics. If several had one name, the last to upload keeps it, and the others get their ids appended.
     * The id of the catalog changes with any manifest, so a restore never continues with other records.
     *
     * @param wanted only the flaws of these topics make the backup incomplete
     */
    public Catalog catalog(Predicate<String> wanted) {
        Map<TopicId, Manifest> newest = new HashMap<>();
        Map<TopicId, Integer> counts = new HashMap<>();
        Map<PartitionId, PackRanges> pieces = new HashMap<>();
        Hasher id = Hashing.farmHashFingerprint64().newHasher();
        Comparator<Manifest> age = Comparator.comparingLong(Manifest::writtenMs);
        partitions.forEach((partition, found) -> {
            newest.merge(partition.topicId(), found.manifest, BinaryOperator.maxBy(age));
            counts.merge(partition.topicId(), found.manifest.topic().partitions(), Math::max);
            id.putLong(found.manifest.name().random()).putLong(found.start());
            PackRanges own = PackRanges.NONE;
            for (RemoteObject object : found.objects) {
                own = own.plus(new PackRange(0, 0, object.bytes(), object.first(), object.end()));
            }
            pieces.put(partition, own);
        });
        BiMap<TopicId, String> names = HashBiMap.create();
        List<Contents.Topic> topics = new ArrayList<>();
        for (TopicId topic : newest.keySet().stream()
                .sorted(Comparator.comparing(newest::get, age.reversed()))
                .toList()) {
            Manifest.Topic facts = newest.get(topic).topic();
            String suffix = names.containsValue(facts.name()) ? "-" + topic : "";
            names.put(topic, Ascii.truncate(facts.name(), LONGEST_TOPIC - suffix.length(), "") + suffix);
            List<Contents.Log> logs = IntStream.range(0, counts.get(topic))
                    .mapToObj(number -> log(partitions.get(new PartitionId(topic, number))))
                    .toList();
            topics.add(new Contents.Topic(
                    names.get(topic),
                    topic.toString(),
                    facts.foreign(),
                    facts.replicationFactor(),
                    facts.settings(),
                    logs,
                    List.of()));
        }
        List<String> problems = new ArrayList<>();
        flaws.forEach((partition, flaw) -> {
            String name =
                    names.getOrDefault(partition.topicId(), partition.topicId().toString());
            if (wanted.test(name)) {
                problems.add(name + "-" + partition.partition() + ": " + flaw);
            }
        });
        long timeMs =
                newest.values().stream().mapToLong(Manifest::writtenMs).max().orElse(0);
        long bytes = pieces.values().stream().mapToLong(PackRanges::bytes).sum();
        return new Catalog(
                new Summary(
                        "tier-" + id.hash(),
                        clusterId,
                        0,
                        timeMs,
                        false,
                        false,
                        problems.isEmpty(),
                        0,
                        topics.size(),
                        0,
                        partitions.size(),
                        bytes,
                        0,
                        problems),
                new Contents(Map.of(), topics, List.of(), List.of(), List.of(), List.of()),
                pieces,
                new TreeMap<>(),
                0);
    }

    private static Contents.Log log(Found found) {
        if (found == null) {
            return Contents.Log.UNREAD;
        }
        Manifest manifest = found.manifest;
        return new Contents.Log(
                found.start(),
                manifest.end(),
                Math.max(manifest.leaderEpoch(), manifest.lastEpoch()),
                manifest.epochs().entries().stream()
                        .map(one -> new Contents.Epoch(one.epoch(), one.offset()))
                        .toList(),
                manifest.compacted().completeFrom(),
                manifest.compacted().settlement().settledTo(),
                manifest.compacted().settlement().purgedTo(),
                "");
    }

    @Override
    public void requireFiles(Collection<Catalog> catalogs, Set<PartitionId> wanted) {
        // The catalog has only objects that the listing has shown whole.
    }

    @Override
    public Archive.Reader read(Catalog catalog, PartitionId partition, long from) {
        Found found = partitions.get(partition);
        return new ObjectBlocks(found.stored.files, found.objects, from);
    }
}

package io.tidemark.broker.health;

import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.loop.OnLoops;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.storage.directory.DiskRoom;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.model.PartitionId;
import io.tidemark.model.Quantities;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Deletion;
import io.tidemark.model.metadata.HiddenName;
import io.tidemark.node.DiskSpace;
import io.tidemark.node.FindingKind;
import io.tidemark.node.HealthFinding;
import io.tidemark.node.MetricName;
import io.tidemark.node.MetricSink;
import io.tidemark.node.MetricSource;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reports a disk that has less than its reserve free, and which topics take most of it (G2.7). */
public final class DiskPressure implements MetricSource {
    private static final int MOST_TOPICS = 3;

    private final Partitions partitions;
    private final Supplier<ClusterImage> image;

    /** What the partitions of a topic take on this broker, and how long they keep it. */
    private record Topic(long bytes, LogSettings.Retention keeps) {
        Topic and(Topic other) {
            return new Topic(bytes + other.bytes, keeps);
        }

        String words() {
            String words = Quantities.bytes(bytes) + " (";
            if (keeps.ms() >= 0) {
                words += "retention.ms=" + keeps.ms();
            }
            if (keeps.bytes() >= 0) {
                words += (keeps.ms() >= 0 ? ", " : "") + "retention.bytes=" + keeps.bytes();
            }
            return words + (keeps.ms() < 0 && keeps.bytes() < 0 ? "without retention)" : ")");
        }
    }

    public DiskPressure(Partitions partitions, Supplier<ClusterImage> image) {
        this.image = image;
        this.partitions = partitions;
    }

    /** One line for each disk that is nearly full, and one for each disk on which replicas wait for room. */
    List<HealthFinding> warnings() {
        return Stream.concat(
                        nearlyFull(),
                        partitions.directories().serving().stream()
                                .flatMap(this::waitingCopies)
                                .map(FindingKind.COPY_WAITS_FOR_ROOM::of))
                .toList();
    }

    private Stream<String> waitingCopies(LogDirectory directory) {
        ClusterImage known = image.get();
        List<Map.Entry<PartitionId, Long>> waiting = directory.room().waiting().entrySet().stream()
                .filter(one -> known.partition(one.getKey()) != null)
                .toList();
        return waiting.stream()
                .limit(1)
                .map(first -> known(known.anyTopic(first.getKey().topicId()).name(), known)
                        + "-" + first.getKey().partition()
                        + (waiting.size() == 1 ? " waits" : " and " + (waiting.size() - 1) + " more replicas wait")
                        + " for room to copy "
                        + Quantities.bytes(
                                waiting.stream().mapToLong(Map.Entry::getValue).sum()) + ": "
                        + directory.path() + " has "
                        + Quantities.bytes(directory.room().freeBytes())
                        + " free, and a copy leaves its reserve of "
                        + Quantities.bytes(directory.room().reserveBytes())
                        + " alone. Make room there, lower the topic's retention, or reassign the partition");
    }

    private Stream<HealthFinding> nearlyFull() {
        return partitions.directories().serving().stream()
                .flatMap(one -> warning(one.path(), one.room())
                        .map(FindingKind.DISK_FULL::of)
                        .or(() -> filling(one).map(FindingKind.DISK_FILLING::of))
                        .stream());
    }

    private Optional<String> filling(LogDirectory directory) {
        return directory == partitions.directories().only()
                ? DiskSpace.warning(directory.path())
                : DiskSpace.warning(
                        directory.path(),
                        directory.room().totalBytes(),
                        directory.room().freeBytes());
    }

    /** A warning if clients' records are refused. Waits for the partition loops, so it must not be called on one. */
    public Optional<String> warning(Path directory, DiskRoom room) {
        if (!room.low()) {
            return Optional.empty();
        }
        return Optional.of("only " + Quantities.bytes(room.freeBytes()) + " of the data disk"
                + (partitions.directories().only() == null ? " " + directory : "")
                + " are free, less than its reserve of "
                + Quantities.bytes(room.reserveBytes())
                + " (log.dir.reserve.bytes): this broker refuses records from clients"
                + " until there is more room. " + largest(directory)
                + "Lower the retention of a topic or delete topics: that frees space within seconds");
    }

    private String largest(Path directory) {
        Map<String, Topic> topics = new HashMap<>();
        for (Map<String, Topic> loop :
                OnLoops.askThoseThatTurn(partitions.loops(), one -> topics(one, directory), WarningsPage.PATIENCE_MS)) {
            if (loop != null) {
                loop.forEach((name, topic) -> topics.merge(name, topic, Topic::and));
            }
        }
        List<Map.Entry<String, Topic>> largest = topics.entrySet().stream()
                .sorted(Comparator.comparing(entry -> -entry.getValue().bytes()))
                .limit(MOST_TOPICS)
                .toList();
        return largest.isEmpty()
                ? ""
                : largest.stream()
                        .map(entry -> known(entry.getKey(), image.get()) + " "
                                + entry.getValue().words())
                        .collect(Collectors.joining(", ", "Largest topics here: ", ". "));
    }

    /** Gives a hidden topic the name that users know. */
    static String known(String topic, ClusterImage image) {
        Deletion deletion = image.undo().deletion(HiddenName.idIn(topic));
        if (deletion == null) {
            return topic;
        }
        return (deletion.fromBackup() ? "the unfinished restore of " : "the deleted topic ") + deletion.name();
    }

    private static Map<String, Topic> topics(PartitionLoop loop, Path directory) {
        Map<String, Topic> topics = new HashMap<>();
        for (PartitionHost host : loop.hosts()) {
            if (host.log() != null && host.directory().path().equals(directory)) {
                topics.merge(
                        host.name().topic(),
                        new Topic(host.sizeInBytes(), host.log().settings().retention()),
                        Topic::and);
            }
        }
        return topics;
    }

    @Override
    public void collect(MetricSink sink) {
        // Of several disks, the one with the least room.
        DiskRoom room = partitions.directories().serving().stream()
                .map(LogDirectory::room)
                .min(Comparator.comparingLong(one -> one.freeBytes() - one.reserveBytes()))
                .orElseGet(() -> new DiskRoom(0));
        sink.gauge(name("FreeBytes"), room.freeBytes());
        sink.gauge(name("ReserveBytes"), room.reserveBytes());
        sink.gauge(name("RefusesClients"), room.low() ? 1 : 0);
    }

    private static MetricName name(String name) {
        return MetricName.of("tidemark.log", "DataDirectory", name);
    }
}

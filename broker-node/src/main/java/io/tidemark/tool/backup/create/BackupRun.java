package io.tidemark.tool.backup.create;

import com.google.common.collect.Maps;
import io.tidemark.common.client.Brokers;
import io.tidemark.common.client.Meter;
import io.tidemark.model.Cut;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.LastBackup;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.tool.backup.format.Backups;
import io.tidemark.tool.backup.format.Contents;
import io.tidemark.tool.backup.format.PackRanges;
import io.tidemark.tool.backup.format.Summary;
import io.tidemark.tool.backup.upkeep.BackupHost;
import io.tidemark.tool.backup.upkeep.WriterLock;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.internals.Topic;

/**
 * Makes one backup: takes the lock, copies until it is near the end of every log, asks for a cut, copies the rest, and
 * writes the catalog (W3, W4). It takes another cut if a log no longer shows that moment (W7). Partial catalogs on the
 * way let the next run continue after a kill.
 */
public final class BackupRun {
    /**
     * The surroundings of a run.
     *
     * @param notes receives lines for the user
     */
    public record Ports(
            Backups backups,
            BackupSource source,
            Brokers brokers,
            BackupHost host,
            Meter meter,
            Consumer<String> notes) {}

    /**
     * The user's choices.
     *
     * @param excluded tests the name of a topic
     * @param bytesPerSecond {@link Long#MAX_VALUE} for no limit
     */
    public record Choices(Predicate<String> excluded, long bytesPerSecond, Sizes sizes) {}

    private static final int CUTS = 5;
    private static final long FIRST_PARTIAL_MS = 5_000;
    /** The time between two estimates of the rest, and between two retries of failed partitions. */
    private static final long TICK_MS = 500;

    private final Ports ports;
    private final Choices choices;
    private final String clusterId;
    private final WriterLock lock;
    private final Lineage lineage;
    private final PackWriter packs;
    private final Fetcher fetcher;
    /** Has only partitions of {@link #image}. */
    private final Map<PartitionId, PartitionCopy> copies;

    private ClusterImage image;
    private long lastCatalogMs;
    /** The time until the next partial catalog. It doubles, so that an early kill costs little. */
    private long partialMs;

    private BackupRun(Ports ports, Choices choices, String clusterId, LastBackup noted, WriterLock lock)
            throws IOException {
        this.ports = ports;
        this.choices = choices;
        this.clusterId = clusterId;
        this.lock = lock;
        lineage = new Lineage(ports.backups(), noted, ports.host().randomName(), choices.sizes(), ports.notes());
        copies = lineage.newestCopies();
        packs = new PackWriter(
                ports.backups().store(),
                ports.host(),
                choices.sizes(),
                lineage.run,
                lineage.firstPack(),
                this::retention);
        fetcher = new Fetcher(ports.brokers(), ports.host(), choices.sizes(), packs, choices.bytesPerSecond());
        partialMs = Math.min(FIRST_PARTIAL_MS, choices.sizes().partialMs());
        lastCatalogMs = ports.host().nowMs();
    }

    /** Blocks until the backup exists. Its summary tells whether it is complete and atomic. */
    public static Summary create(Ports ports, Choices choices) throws IOException {
        ports.meter().begin("reading the catalog", 0);
        String clusterId = ports.source().clusterId();
        ClusterImage image = ports.source().image(0);
        Lineage.requireOwn(ports.backups(), clusterId, image.historyId());
        try (WriterLock lock = WriterLock.take(ports.backups().store(), ports.host(), ports.notes())) {
            // Another cluster's first backup may have ended during the wait for the lock.
            Lineage.requireOwn(ports.backups(), clusterId, image.historyId());
            return new BackupRun(ports, choices, clusterId, image.backups().last(), lock).run(image);
        } finally {
            ports.backups().forgetCatalogs();
        }
    }

    private Summary run(ClusterImage first) throws IOException {
        try (packs) {
            see(first);
            include(partition -> true);
            Map<PartitionId, Long> sizes = ports.source().logSizes(image);
            copies.forEach((id, copy) ->
                    copy.logHas(sizes.getOrDefault(id, -1L), image.tier().pointer(id)));
            ports.meter().begin("copying", 0);
            Draft draft;
            int cuts = 0;
            do {
                catchUp();
                draft = copyTo(ports.source().cut());
                cuts++;
            } while (cuts < CUTS && needsAnotherCut(draft));
            ports.meter().begin("writing the catalog", 0);
            Map<PartitionId, String> losses = lineage.losses(copies, choices.excluded());
            draft.warnings(losses.keySet()).forEach(line -> ports.notes().accept("warning: " + line));
            fallBack(draft.stale().keySet());
            List<String> names = copies.keySet().stream()
                    .map(id -> image.topic(id.topicId()).name())
                    .distinct()
                    .toList();
            return write(draft, ports.source().topicDefaults(names), losses.values());
        }
    }

    /** Copies until a pass finds little, or no longer gains on the producers. */
    private void catchUp() throws IOException {
        long bytes = Long.MAX_VALUE;
        long before;
        do {
            before = bytes;
            copies.values().forEach(PartitionCopy::aim);
            bytes = pass(copies.values());
        } while (bytes > choices.sizes().nearBytes() && bytes < before / 4 * 3);
    }

    private Draft copyTo(Cut cut) throws IOException {
        lock.keep();
        see(ports.source().image(Math.max(image.index(), cut.metadataIndex())));
        Map<PartitionId, Cut.End> ends = Maps.uniqueIndex(cut.ends(), Cut.End::id);
        Map<PartitionId, String> stale = new HashMap<>();
        cut.unreadable().forEach(partition -> stale.put(partition.id(), partition.reason()));
        include(partition -> ends.containsKey(partition) || stale.containsKey(partition));
        Map<PartitionId, PartitionCopy> readable = Maps.filterKeys(copies, ends::containsKey);
        readable.forEach((id, copy) -> copy.aim(ends.get(id)));
        pass(readable.values());
        packs.flush();
        lineage.dropMissing(copies);
        readable.forEach(
                (id, copy) -> stale.compute(id, (key, none) -> copy.arrived() ? copy.mismatch() : fetcher.trouble(id)));
        stale.keySet().retainAll(copies.keySet());
        return new Draft(image, copies, stale, cut);
    }

    /**
     * True if the cluster no longer has what the cut shows: a topic was deleted, even briefly, or a log has changed.
     */
    private boolean needsAnotherCut(Draft draft) {
        return draft.cut().ends().stream()
                .map(Cut.End::id)
                .anyMatch(id -> image.topic(id.topicId()) == null
                        || (isWanted(image.topic(id.topicId())) && !copies.containsKey(id))
                        || (draft.stale().containsKey(id) && copies.get(id).arrived()));
    }

    /** W5: a partition that could not be read keeps its last backed-up state, unless this run has a later one. */
    private void fallBack(Set<PartitionId> stale) throws IOException {
        Map<PartitionId, PartitionCopy> last = stale.isEmpty() ? Map.of() : lineage.lastCopies();
        Maps.filterKeys(last, stale::contains).forEach((id, old) -> {
            PartitionCopy now = copies.get(id);
            if (!now.isComplete() || now.pieces().isEmpty() || now.end() < old.end()) {
                copies.put(id, old);
            }
        });
    }

    /** Fetches until each copy has reached its target offset or counts as unreadable, and returns the bytes. */
    private long pass(Collection<PartitionCopy> wanted) throws IOException {
        long total = 0;
        long tickMs = ports.host().nowMs();
        fetcher.assign(wanted, image);
        while (fetcher.isBusy()) {
            long bytes = fetcher.step();
            total += bytes;
            ports.meter().add(bytes);
            lock.keep();
            if (ports.host().nowMs() - tickMs >= TICK_MS) {
                ports.meter()
                        .left(wanted.stream()
                                .mapToLong(PartitionCopy::bytesLeft)
                                .sum());
                if (fetcher.needsImage()) {
                    see(ports.source().image(image.index()));
                    fetcher.retry(image);
                }
                tickMs = ports.host().nowMs();
            }
            if (bytes > 0 && ports.host().nowMs() - lastCatalogMs >= partialMs) {
                partialMs = Math.min(2 * partialMs, choices.sizes().partialMs());
                packs.flush();
                write(new Draft(image, copies, Map.of(), null), Map.of(), List.of());
            }
        }
        return total;
    }

    private Summary write(Draft draft, Map<String, String> topicDefaults, Collection<String> losses)
            throws IOException {
        int excluded = (int) image.topics().values().stream()
                .filter(topic -> !Topic.isInternal(topic.name()) && !isWanted(topic))
                .count();
        Summary summary = draft.summary(lineage.nextId(), clusterId, packs.writtenBytes(), excluded, losses);
        packs.keepAll();
        lineage.add(summary, draft.contents(topicDefaults, lineage.lastContents()), draft.pieces(), lock);
        lastCatalogMs = ports.host().nowMs();
        return summary;
    }

    /** Goes on with a newer image, and leaves out the topics that were deleted. */
    private void see(ClusterImage newer) {
        image = newer;
        copies.keySet().removeIf(id -> image.topic(id.topicId()) == null);
    }

    /** Keeps or creates a copy for each wanted partition that passes the test, and drops all others. */
    private void include(Predicate<PartitionId> exists) {
        Set<PartitionId> wanted = image.topics().values().stream()
                .filter(this::isWanted)
                .flatMap(topic ->
                        topic.partitions().stream().map(PartitionState::id).takeWhile(exists))
                .collect(Collectors.toSet());
        copies.keySet().retainAll(wanted);
        wanted.forEach(id -> copies.computeIfAbsent(
                id, key -> new PartitionCopy(id, Contents.Log.UNREAD, PackRanges.NONE, choices.sizes())));
    }

    private boolean isWanted(TopicState topic) {
        return !Topic.isInternal(topic.name()) && !choices.excluded().test(topic.name());
    }

    /** Returns equal values for topics whose records expire alike. */
    private Object retention(TopicId id) {
        TopicState topic = image.topic(id);
        return topic == null
                ? id
                : Stream.of(
                                TopicConfig.CLEANUP_POLICY_CONFIG,
                                TopicConfig.RETENTION_MS_CONFIG,
                                TopicConfig.RETENTION_BYTES_CONFIG)
                        .map(image.configs(ConfigResource.topic(topic.name()))::get)
                        .toList();
    }
}

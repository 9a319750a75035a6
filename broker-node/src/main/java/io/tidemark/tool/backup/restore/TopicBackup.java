package io.tidemark.tool.backup.restore;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import io.tidemark.model.PartitionId;
import io.tidemark.model.Quantities;
import io.tidemark.model.metadata.BackupOrder.NewCopy;
import io.tidemark.tool.backup.format.BackupException;
import io.tidemark.tool.backup.format.Backups;
import io.tidemark.tool.backup.format.BlockReader;
import io.tidemark.tool.backup.format.Catalog;
import io.tidemark.tool.backup.format.Contents;
import io.tidemark.tool.backup.format.Contents.GroupOffset;
import io.tidemark.tool.backup.format.Contents.Log;
import io.tidemark.tool.backup.format.Contents.Topic;
import io.tidemark.tool.backup.format.PackBlock;
import io.tidemark.tool.backup.format.PackRanges;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * One topic as a restore brings it back: its logs, settings and offsets, and the catalog that has its batches. The
 * static methods take all topics of a backup, or those of a time between two backups (W11).
 */
public record TopicBackup(Topic topic, Catalog catalog) {
    public static List<TopicBackup> of(Catalog catalog, Predicate<String> names) {
        return catalog.contents().topics().stream()
                .filter(topic -> names.test(topic.name()))
                .map(topic -> new TopicBackup(topic, catalog))
                .toList();
    }

    /**
     * Returns the topics as they were at a time between two backups. The records are those of the later backup, up to
     * the first batch that is newer than the time and not in the earlier backup. Offsets and settings are the
     * earlier's.
     */
    public static List<TopicBackup> at(
            long timeMs,
            Backups backups,
            Catalog earlier,
            Catalog later,
            Predicate<String> names,
            Consumer<String> warnings)
            throws IOException {
        Map<String, TopicBackup> byName = new TreeMap<>();
        of(earlier, names).forEach(source -> byName.put(source.topic.name(), source));
        Map<String, Topic> byId = Maps.uniqueIndex(earlier.contents().topics(), Topic::id);
        NavigableMap<Integer, String> runs = new TreeMap<>(earlier.runs());
        runs.putAll(later.runs());
        Catalog withAllPacks = new Catalog(later.summary(), later.contents(), later.pieces(), runs, later.depth());
        for (Topic topic : later.contents().topics()) {
            Topic before = byId.get(topic.id());
            if (names.test((before == null ? topic : before).name())) {
                TopicBackup cut =
                        new TopicBackup(topic, withAllPacks).cutAt(timeMs, backups, earlier, before, warnings);
                // Only its records tell whether a new topic existed at that time.
                if (before != null || cut.bytes() > 0) {
                    byName.put(cut.topic.name(), cut);
                }
            }
        }
        byName.forEach((name, source) -> {
            if (source.catalog.summary().equals(earlier.summary())) {
                warnings.accept("the next backup lacks the topic " + name + ", so it ends as in the earlier one");
            }
        });
        return List.copyOf(byName.values());
    }

    /** @param before this topic in the earlier backup; null if that lacks it */
    private TopicBackup cutAt(long timeMs, Backups backups, Catalog earlier, Topic before, Consumer<String> warnings)
            throws IOException {
        List<Log> logs = new ArrayList<>();
        Map<PartitionId, PackRanges> pieces = new HashMap<>();
        long deleted = 0;
        for (Log log : topic.partitions()) {
            PartitionId id = topic.partition(logs.size());
            Log old = before == null ? Log.UNREAD : Iterables.get(before.partitions(), id.partition(), Log.UNREAD);
            long from = Math.max(log.start(), commonEnd(old, log));
            long end = Math.max(from, firstLater(timeMs, backups.read(catalog, id, from), log.end()));
            if (end == log.start() && old.start() < Math.min(old.end(), log.start())) {
                warnings.accept("partitions of " + before.name()
                        + " were emptied before the next backup, so they end as in the earlier one");
                logs.add(old);
                pieces.put(id, earlier.piecesOf(id));
                continue;
            } else if (end < Math.min(log.completeFrom(), log.end()) && (before != null || end > log.start())) {
                throw new BackupException(topic.name() + "-" + id.partition() + " was compacted up to the offset "
                        + log.completeFrom() + ", so keys could be missing if it ended at " + end
                        + "; leave out --exact, or choose a later time");
            }
            deleted += Math.max(0, log.start() - old.start());
            logs.add(new Log(
                    log.start(),
                    end,
                    log.leaderEpoch(),
                    log.epochs(),
                    log.completeFrom(),
                    log.settledTo(),
                    log.purgedTo(),
                    log.problem()));
            pieces.put(id, catalog.piecesOf(id).upTo(end).from(log.start()));
        }
        if (before != null && deleted > 0) {
            warnings.accept("the oldest " + Quantities.count(deleted, "offset") + " of " + before.name()
                    + " were deleted before the next backup; a restore without --exact begins earlier");
        }
        Topic then = before == null ? topic : before;
        List<GroupOffset> offsets = before == null
                ? List.of()
                : before.offsets().stream()
                        .map(one -> atMost(
                                one, commonEnd(before.partitions().get(one.partition()), logs.get(one.partition()))))
                        .toList();
        return new TopicBackup(
                new Topic(
                        then.name(),
                        topic.id(),
                        topic.foreign(),
                        then.replicationFactor(),
                        then.settings(),
                        logs,
                        offsets),
                new Catalog(catalog.summary(), catalog.contents(), pieces, catalog.runs(), catalog.depth()));
    }

    /**
     * Returns the end of the earlier log, or the offset from which an unclean election has replaced its records (W6).
     */
    private static long commonEnd(Log earlier, Log later) {
        Set<Integer> known =
                earlier.epochs().stream().map(Contents.Epoch::epoch).collect(Collectors.toSet());
        return later.epochs().stream()
                .filter(epoch -> !known.contains(epoch.epoch()))
                .mapToLong(Contents.Epoch::offset)
                .reduce(Math.min(earlier.end(), later.end()), Math::min);
    }

    private static GroupOffset atMost(GroupOffset one, long end) {
        return one.offset() <= end
                ? one
                : new GroupOffset(one.group(), one.share(), one.partition(), end, -1, one.metadata());
    }

    private static long firstLater(long timeMs, BlockReader reader, long end) throws IOException {
        for (PackBlock block = reader.next(); block != null; block = reader.next()) {
            for (RecordBatch batch :
                    MemoryRecords.readableRecords(block.batches()).batches()) {
                if (batch.maxTimestamp() > timeMs) {
                    return batch.baseOffset();
                }
            }
        }
        return end;
    }

    /** Returns the size of each partition. */
    public LongStream sizes() {
        return IntStream.range(0, topic.partitions().size())
                .mapToLong(number -> catalog.piecesOf(topic.partition(number)).bytes());
    }

    public long bytes() {
        return sizes().sum();
    }

    /**
     * Describes the topic that receives these records. Its leader epochs begin above all that the backup names (M11).
     */
    public NewCopy copy(String name, int replicationFactor, Map<String, String> settings) {
        int epoch = topic.partitions().stream().mapToInt(Log::leaderEpoch).reduce(0, Math::max);
        return new NewCopy(
                name,
                topic.partitions().size(),
                replicationFactor,
                settings,
                epoch,
                topic.foreign() ? 0 : catalog.summary().historyId());
    }
}

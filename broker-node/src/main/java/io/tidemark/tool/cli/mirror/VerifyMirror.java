package io.tidemark.tool.cli.mirror;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import io.tidemark.common.client.Leaders;
import io.tidemark.common.client.Meter;
import io.tidemark.common.client.TopicLayout;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorProgress;
import io.tidemark.model.metadata.MirrorStatus;
import io.tidemark.model.metadata.MirrorView;
import io.tidemark.model.metadata.Protection;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.Progress;
import io.tidemark.tool.cli.common.Table;
import io.tidemark.tool.cli.common.Text;
import io.tidemark.tool.mirror.MirrorException;
import io.tidemark.tool.mirror.MirrorHandle;
import io.tidemark.tool.mirror.verify.BatchFetcher;
import io.tidemark.tool.mirror.verify.MirrorComparison;
import io.tidemark.tool.mirror.verify.PartitionComparison;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Runs {@code tidemark mirror verify} (M32). The source may be in use: the command notes where it stands, waits for the
 * copy, and compares up to there. After a switch it compares only the records, up to the offsets at which the copy
 * became writable.
 */
@Command(
        name = "verify",
        description =
                "Reads both clusters, and compares records, settings, ACLs and group offsets. Exits with 1 if they differ.")
final class VerifyMirror extends MirrorCommand {
    @Option(names = "--from", paramLabel = "FILE", description = FROM)
    private Path from;

    private final List<String> differences = new ArrayList<>();
    /** The groups whose offsets are copied as well as the source allows, and yet would not go on as they do there. */
    private List<String> warnings = List.of();

    private Mirror mirror;
    private LiveMirrorCluster source;
    /** The clusters whose groups have taken the whole timeout once. */
    private final Set<LiveMirrorCluster> failing = new HashSet<>();

    @Override
    void run(MirrorHandle local) throws IOException {
        mirror = local.mirror();
        Meter meter = new Meter(patience.environment()::nowMs);
        List<PartitionComparison> logs;
        try (LiveMirrorCluster opened = connect(ClientFile.orOfBrokers(from, site, name));
                Progress progress = site.cluster.progress(meter::text)) {
            source = opened;
            local.requireSource(source);
            meter.begin("waiting for the copy", 0);
            logs = compareAllButRecords(local);
            meter.begin("comparing", 0);
            new MirrorComparison(reader(source), reader(site), patience, meter).run(logs);
        }
        logs.forEach(log -> log.difference().ifPresent(differences::add));
        long records = logs.stream().mapToLong(PartitionComparison::records).sum();
        List<String> lines = new ArrayList<>(differences);
        warnings.forEach(line -> lines.add("warning: " + line));
        lines.add("compared " + Text.count(records, "record") + " in " + Text.count(logs.size(), "partition") + ": "
                + (differences.isEmpty()
                        ? "the copy equals the source"
                                + (warnings.isEmpty()
                                        ? ""
                                        : ", except for " + Text.count(warnings.size(), "warning") + " about groups")
                        : Text.count(differences.size(), "difference")));
        print(
                Table.object(
                        "equal",
                        differences.isEmpty(),
                        "partitions",
                        logs.size(),
                        "records",
                        records,
                        "differences",
                        differences,
                        "warnings",
                        warnings),
                lines);
        if (!differences.isEmpty()) {
            throw new Failure(Failure.SILENT);
        }
    }

    /** Returns the ranges whose records remain to be compared. */
    private List<PartitionComparison> compareAllButRecords(MirrorHandle local) throws IOException {
        Map<String, TopicLayout> originals = patience.get(source::topics);
        Map<TopicPartition, Long> firstEnds = patience.get(local::status).partitions().stream()
                .collect(Collectors.toMap(MirrorHandle::partitionOf, MirrorProgress::highWatermark, Math::min));
        ClusterOffsets groupsBefore = mirror.copiesSettings() ? groups(source, "at the source") : null;
        MirrorStatus.DriverReport synced = null;
        if (mirror.phase().fetches()) {
            try {
                synced = local.sync(patience);
            } catch (MirrorException e) {
                differences.add(e.getMessage());
            }
        }
        MirrorStatus status = patience.get(local::status);
        if (mirror.phase().fetches()) {
            differences.addAll(status.obstacles());
        }
        MirrorStatus.DriverReport driver = synced == null ? status.driver() : synced;
        warnings = driver == null ? List.of() : driver.groupWarnings();
        patience.until(local::refresh);
        Map<String, MirrorView.Topic> topics = compareTopics(originals, local.topics());
        List<TopicPartition> partitions = Leaders.partitionsOf(List.copyOf(topics.values())).stream()
                .filter(one ->
                        one.partition() < originals.get(one.topic()).leaders().size())
                .toList();
        Map<String, Config> theirs = source.settings(topics.keySet());
        Map<String, Config> ours = site.settings(topics.keySet());
        // Offsets only grow, so a correct copy is never ahead of a source that is asked later.
        Map<TopicPartition, Long> ourStarts = offsets(site, partitions, OffsetSpec.earliest());
        Map<TopicPartition, Long> ourEnds = offsets(site, partitions, OffsetSpec.latest());
        Map<TopicPartition, Long> theirStarts = offsets(source, partitions, OffsetSpec.earliest());
        Map<TopicPartition, Long> theirEnds = offsets(source, partitions, OffsetSpec.latest());
        if (mirror.copiesSettings()) {
            theirs.forEach((topic, config) -> compareSettings(topic, config, ours.get(topic)));
            source.aclsMissingAt(site, local).forEach(acl -> differences.add("the copy lacks the ACL " + acl));
            ClusterOffsets copied = groups(site, "here");
            differences.addAll(new GroupComparison(groupsBefore, copied, groups(source, "at the source"), driver)
                    .differences(firstEnds, ourEnds));
        }
        List<PartitionComparison> logs = new ArrayList<>();
        for (TopicPartition one : partitions) {
            long end = Iterables.get(topics.get(one.topic()).forks(), one.partition(), ourEnds.get(one));
            if (mirror.phase().switched() ? end != theirEnds.get(one) : end > theirEnds.get(one)) {
                differences.add(one + ": the copied records end at offset " + end + ", and the source's at "
                        + theirEnds.get(one));
            }
            if (mirror.phase().fetches()
                    && ourStarts.get(one) > theirStarts.get(one)
                    && !Protection.isIn(values(ours.get(one.topic())))) {
                differences.add(one + ": the copy starts at offset " + ourStarts.get(one) + ", and the source at "
                        + theirStarts.get(one));
            }
            logs.add(new PartitionComparison(
                    one,
                    Math.max(ourStarts.get(one), theirStarts.get(one)),
                    Math.min(end, theirEnds.get(one)),
                    LiveMirrorCluster.isCompacted(theirs.get(one.topic()))
                            || LiveMirrorCluster.isCompacted(ours.get(one.topic()))));
        }
        return logs;
    }

    /** Returns the copies whose source topics exist. */
    private Map<String, MirrorView.Topic> compareTopics(
            Map<String, TopicLayout> originals, List<MirrorView.Topic> copies) {
        Map<String, MirrorView.Topic> paired = new TreeMap<>();
        for (MirrorView.Topic copy : copies) {
            TopicLayout original = originals.get(copy.name());
            if (original != null && original.id().equals(copy.sourceId())) {
                paired.put(copy.name(), copy);
            } else {
                differences.add(copy.name() + ": the source does not have the topic that was copied");
            }
        }
        originals.forEach((topic, original) -> {
            int copied =
                    paired.containsKey(topic) ? paired.get(topic).leaderEpochs().size() : 0;
            if (mirror.matches(topic) && copied < original.leaders().size()) {
                differences.add(topic + ": the copy has " + copied + " of "
                        + Text.count(original.leaders().size(), "partition"));
            }
        });
        return paired;
    }

    private void compareSettings(String topic, Config theirs, Config ours) {
        Map<String, String> own = values(ours);
        Maps.difference(values(theirs), own).entriesDiffering().forEach((key, both) -> {
            // Kafka shows "no limit" as various negative numbers.
            boolean unlimited = key.startsWith("retention.")
                    && both.leftValue().startsWith("-")
                    && both.rightValue().startsWith("-");
            if (!unlimited && !mirror.settings().isLocal(key, own)) {
                differences.add(topic + ": " + key + " is " + both.rightValue() + ", and " + both.leftValue()
                        + " at the source");
            }
        });
    }

    private static Map<String, String> values(Config config) {
        return config.entries().stream()
                .filter(entry -> entry.value() != null)
                .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value));
    }

    /** A group that cannot be read within the timeout is a difference, and the others are compared all the same. */
    private ClusterOffsets groups(LiveMirrorCluster side, String where) throws IOException {
        if (!failing.contains(side)) {
            try {
                return patience.get(() -> side.groups().complete());
            } catch (MirrorException e) {
                failing.add(side);
            }
        }
        ClusterOffsets some = patience.get(side::groups);
        some.problems().stream()
                .map(line -> where + ", " + line)
                .filter(line -> !differences.contains(line))
                .forEach(differences::add);
        return some;
    }

    private static Map<TopicPartition, Long> offsets(
            LiveMirrorCluster side, List<TopicPartition> partitions, OffsetSpec which) {
        return side.cluster.offsets(partitions, which, IsolationLevel.READ_COMMITTED);
    }

    private static BatchFetcher reader(LiveMirrorCluster side) {
        return new BatchFetcher(
                side,
                partition ->
                        offsets(side, List.of(partition), OffsetSpec.earliest()).get(partition));
    }
}

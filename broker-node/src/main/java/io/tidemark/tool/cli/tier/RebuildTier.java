package io.tidemark.tool.cli.tier;

import io.tidemark.common.client.Meter;
import io.tidemark.common.defaults.DefaultsSurvey;
import io.tidemark.model.metadata.TierView;
import io.tidemark.tool.backup.tier.LostLists;
import io.tidemark.tool.backup.tier.LostRecords;
import io.tidemark.tool.backup.tier.StoredPartition;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Confirmation;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.Progress;
import io.tidemark.tool.cli.common.Table;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Runs {@code tidemark tier rebuild}, which lists a partition's objects anew (H24). Its commit begins a leader epoch, so the
 * leader then looks for missing objects. It uploads those again whose records it has (H23), and reports the others.
 */
@Command(
        name = "rebuild",
        customSynopsis = "tidemark tier rebuild TOPIC --partition=N [OPTIONS]",
        description =
                "Rebuilds the lost manifest or pages of one partition, and has its leader upload missing objects again.",
        footer = "%nExample:%n  tidemark tier rebuild orders --partition 3 --dry-run")
final class RebuildTier extends PartitionRepair {
    @Option(names = "--dry-run", description = "only shows what it would rebuild")
    private boolean dryRun;

    @Option(names = "--incomplete", description = "rebuilds a list although some of its objects may be lost too")
    private boolean incomplete;

    @Mixin
    private Confirmation confirmation;

    @Override
    void repair(Target target) throws IOException {
        TierView.Partition row = target.row();
        if (row.pointer().manifest().isEmpty()) {
            throw new Failure(row.name() + " has uploaded nothing yet, so it has no manifest");
        }
        StoredPartition stored = StoredPartition.list(target.store(), target.clusterId(), row.id());
        Meter meter = reading(row);
        LostLists lists;
        try (Progress progress = target.cluster().progress(meter::text)) {
            lists = LostLists.find(
                    stored, row.pointer(), () -> describe(target), System.currentTimeMillis(), meter::add);
        }
        Map<Boolean, List<LostRecords.Offsets>> onDisks = lists.missing().stream()
                .collect(Collectors.partitioningBy(
                        some -> some.first() >= row.pointer().localStart()));
        List<String> lines = first(lists.lost().stream()
                .map(name -> (dryRun ? "would rebuild " : "rebuilt ") + name + " of " + row.name())
                .toList());
        lines.addAll(lines(
                dryRun ? "would ask the leader to upload" : "asked the leader to upload", row, onDisks.get(true)));
        lines.addAll(lines("the store lacks", row, onDisks.get(false)));
        if (!dryRun && !lists.exact()) {
            confirm(row, lists);
        }
        if (!dryRun && !(lists.lost().isEmpty() && lists.missing().isEmpty())) {
            target.commit(current -> lists.replace(current, new SecureRandom()::nextLong));
        }
        print(
                Table.object(
                        "dryRun",
                        dryRun,
                        "rebuilt",
                        lists.lost(),
                        "complete",
                        lists.exact(),
                        "missing",
                        table(lists.missing()).rows()),
                lines.isEmpty()
                        ? List.of("nothing to rebuild: the store has all files of " + row.name()
                                + "; for a damaged object, see docs/operating/tier-repair.md")
                        : lines);
        if (!onDisks.get(false).isEmpty()) {
            throw new Failure(
                    "the leader cannot upload those records again, because they lie below its local log start offset; put their"
                            + " objects back, or give them up with 'tidemark tier skip', which needs --local if the disks have a part of an object");
        }
    }

    private void confirm(TierView.Partition row, LostLists lists) throws IOException {
        List<String> loss = lines("no object has", row, lists.missing());
        if (!incomplete) {
            loss.forEach(terminal::note);
            throw new Failure(row.name()
                    + ": the objects in the store may not be those that were listed, so nothing was rebuilt;"
                    + " put the others back from a copy of the store, or add --incomplete");
        }
        loss.add("the brokers then delete the files that the new lists leave out, also those that you put back later");
        loss.add("keys of a compacted topic can get older values back, also deleted ones");
        confirmation.require(terminal, loss);
    }

    private LostLists.Topic describe(Target target) {
        Cluster cluster = target.cluster();
        Config described = cluster.await(cluster.config(ConfigResource.Type.TOPIC, topic));
        Map<String, String> settings =
                DefaultsSurvey.corrected(
                                described,
                                new DefaultsSurvey().read(cluster.admin).corrections())
                        .entries()
                        .stream()
                        .filter(entry ->
                                entry.source() != ConfigEntry.ConfigSource.DEFAULT_CONFIG && entry.value() != null)
                        .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value));
        List<TopicPartitionInfo> partitions = cluster.topic(topic).partitions();
        int replicas = partitions.get(target.row().id().partition()).replicas().size();
        return new LostLists.Topic(topic, partitions.size(), replicas, settings);
    }
}

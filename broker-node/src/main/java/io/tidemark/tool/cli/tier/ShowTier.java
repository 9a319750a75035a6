package io.tidemark.tool.cli.tier;

import com.google.common.collect.Multimaps;
import io.tidemark.config.TierConfig;
import io.tidemark.model.Quantities;
import io.tidemark.model.codec.Json;
import io.tidemark.model.metadata.TierPointer;
import io.tidemark.model.metadata.TierView;
import io.tidemark.model.metadata.TierView.Local;
import io.tidemark.model.metadata.TierView.Partition;
import io.tidemark.model.metadata.Tiering;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.Table;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import picocli.CommandLine.Command;

/** Runs {@code tidemark tier status}: a row for each tiered topic, or for each partition of one. */
@Command(
        name = "status",
        description = "Shows what is in the store, what is on the leaders' disks, and why uploads wait.",
        footer = "%nExits with 1 if it names a problem.")
final class ShowTier extends TierCommand {
    private record Status(String store, String clusterId, List<PartitionStatus> partitions, List<String> problems)
            implements Json.Output {}

    private record PartitionStatus(
            String topic,
            String topicId,
            int partition,
            boolean hidden,
            int leader,
            long remoteStart,
            Long localStart,
            long remoteEnd,
            Long logEnd,
            long remoteBytes,
            Long localBytes,
            Long waitingBytes,
            Long waitingOffset)
            implements Json.Output {}

    @Override
    protected void run(Cluster cluster) throws IOException {
        TierView view = view(cluster, true);
        List<String> problems = new ArrayList<>(view.problems());
        for (Partition row : view.partitions()) {
            if (row.local() != null) {
                row.local().problems().forEach(line -> problems.add(row.name() + ": " + line));
            } else if (row.leader() < 0) {
                problems.add(row.name() + ": it has no leader; see 'tidemark cluster health'");
            }
        }
        List<String> lines = new ArrayList<>();
        lines.add(
                view.store().isEmpty()
                        ? "no store; brokers name one with " + TierConfig.URL
                        : "store " + view.store() + ", cluster " + view.clusterId());
        if (view.partitions().isEmpty()) {
            lines.add("no topic has " + Tiering.ENABLE + "=true");
        } else {
            lines.addAll((topic == null ? topics(view) : partitions(view)).lines());
        }
        lines.addAll(first(problems));
        print(
                new Status(
                        view.store(),
                        view.clusterId(),
                        view.partitions().stream().map(ShowTier::json).toList(),
                        problems),
                lines);
        if (!problems.isEmpty()) {
            throw new Failure(Failure.SILENT);
        }
    }

    private static Table topics(TierView view) {
        Table table = new Table("topic", "partitions", "remote", "local", "waiting", "note");
        for (Collection<Partition> rows : Multimaps.index(
                        view.partitions(), row -> row.id().topicId())
                .asMap()
                .values()) {
            Partition any = rows.iterator().next();
            table.row(
                    any.topic(),
                    rows.size(),
                    Quantities.bytes(rows.stream()
                            .mapToLong(row -> row.pointer().sizeBytes())
                            .sum()),
                    size(rows, Local::bytes),
                    size(rows, Local::waitingBytes),
                    note(any));
        }
        return table;
    }

    private static Table partitions(TierView view) {
        Table table = new Table(
                "partition",
                "leader",
                "remoteStart",
                "localStart",
                "remoteEnd",
                "logEnd",
                "remote",
                "local",
                "waiting",
                "note");
        for (Partition row : view.partitions()) {
            TierPointer pointer = row.pointer();
            table.row(
                    row.id().partition(),
                    row.leader(),
                    pointer.remoteStart(),
                    local(row, Local::start),
                    pointer.remoteEnd(),
                    local(row, Local::end),
                    Quantities.bytes(pointer.sizeBytes()),
                    size(List.of(row), Local::bytes),
                    size(List.of(row), Local::waitingBytes),
                    note(row));
        }
        return table;
    }

    private static PartitionStatus json(Partition row) {
        return new PartitionStatus(
                row.topic(),
                row.id().topicId().toString(),
                row.id().partition(),
                row.hidden(),
                row.leader(),
                row.pointer().remoteStart(),
                local(row, Local::start),
                row.pointer().remoteEnd(),
                local(row, Local::end),
                row.pointer().sizeBytes(),
                local(row, Local::bytes),
                local(row, Local::waitingBytes),
                local(row, Local::waitingOffset));
    }

    private static String note(Partition row) {
        return row.hidden() ? "deleted, or being restored" : "";
    }

    /** Returns null if the leader has not reported the value. */
    private static Long local(Partition row, Function<Local, Long> field) {
        return Optional.ofNullable(row.local())
                .map(field)
                .filter(value -> value >= 0)
                .orElse(null);
    }

    private static String size(Collection<Partition> rows, ToLongFunction<Local> field) {
        return rows.stream().anyMatch(row -> row.local() == null)
                ? null
                : Quantities.bytes(
                        rows.stream().map(Partition::local).mapToLong(field).sum());
    }
}

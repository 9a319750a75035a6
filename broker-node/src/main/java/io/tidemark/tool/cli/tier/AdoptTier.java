package io.tidemark.tool.cli.tier;

import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.common.collect.Lists;
import io.tidemark.common.store.Store;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.model.metadata.QuorumCommand.Adoption;
import io.tidemark.model.metadata.TierPointer;
import io.tidemark.model.metadata.TierView;
import io.tidemark.tool.backup.tier.StoredPartition;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Confirmation;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.OwnCalls;
import io.tidemark.tool.cli.common.Progress;
import io.tidemark.tool.cli.common.Table;
import io.tidemark.tool.cli.common.Text;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Runs {@code tidemark tier adopt}: commits the newest complete manifest of each partition for which the metadata names
 * an outdated one (H15).
 */
@Command(
        name = "adopt",
        description =
                "Takes over the newer records in the store, after the controllers were restored from an older state.",
        footer =
                "%nNever run it while another cluster with the same id uses the store: each would delete the other's files.")
final class AdoptTier extends TierCommand {
    /** The broker refuses unknown fields, and a method such as TierPointer.isEmpty would become one. */
    static final ObjectMapper ORDERS =
            JsonMapper.builder().disable(MapperFeature.AUTO_DETECT_IS_GETTERS).build();

    @Mixin
    private StoreAccess access;

    @Option(names = "--dry-run", description = "only shows what it would adopt")
    private boolean dryRun;

    @Mixin
    private Confirmation confirmation;

    /** @param pointer null if no manifest can be adopted */
    private record Finding(TierView.Partition row, TierPointer pointer, List<String> passedOver) {}

    @Override
    protected void run(Cluster cluster) throws IOException {
        TierView view = view(cluster, true);
        String storeId;
        List<Finding> findings;
        try (Store store = access.open(view);
                Progress progress = cluster.progress(() -> "reading the manifests")) {
            storeId = StoredPartition.storeId(store, view.clusterId(), view.storeId());
            findings =
                    StoreAccess.each(
                                    view,
                                    row -> examine(
                                            cluster, row, StoredPartition.list(store, view.clusterId(), row.id())))
                            .stream()
                            .flatMap(Optional::stream)
                            .toList();
        } catch (IOException e) {
            throw new Failure(e.getMessage());
        }
        Table table = new Table("topic", "partition", "formerEnd", "remoteStart", "remoteEnd");
        List<Adoption> adoptions = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        for (Finding found : findings) {
            TierView.Partition row = found.row;
            found.passedOver.forEach(flaw -> problems.add(row.name() + ": a manifest is passed over: " + flaw));
            if (found.pointer == null) {
                problems.add(row.name() + ": the store has no newer manifest that is complete");
            } else {
                adoptions.add(new Adoption(row.id(), row.pointer().number(), found.pointer));
                table.row(
                        row.topic(),
                        row.id().partition(),
                        row.pointer().remoteEnd(),
                        found.pointer.remoteStart(),
                        found.pointer.remoteEnd());
            }
        }
        first(problems).forEach(terminal::note);
        if (!dryRun && !adoptions.isEmpty()) {
            confirmation.require(
                    terminal,
                    List.of(
                            "this adopts the store's records in " + Text.count(adoptions.size(), "partition")
                                    + "; replicas that differ from them discard their logs",
                            "the cluster then deletes all other files of these partitions, so no other cluster may use them"));
            commit(cluster, storeId, adoptions);
        }
        List<String> lines = new ArrayList<>(adoptions.isEmpty() ? List.of() : table.lines());
        lines.add(
                findings.isEmpty()
                        ? "nothing to adopt: the store has no newer manifests than the metadata"
                        : (dryRun ? "would adopt " : "adopted ") + Text.count(adoptions.size(), "partition"));
        print(Table.object("dryRun", dryRun, "partitions", table.rows(), "problems", problems), lines);
        if (adoptions.size() < findings.size()) {
            throw new Failure("put the lost files back from a copy of the store, and repeat the command");
        }
    }

    /** Returns nothing for a sound partition. One whose leader has committed since the view was taken is sound. */
    private static Optional<Finding> examine(Cluster cluster, TierView.Partition row, StoredPartition stored)
            throws IOException {
        if (!stored.isAheadOf(row.pointer())
                && (row.local() == null || !row.local().stopped())) {
            return Optional.empty();
        }
        List<String> passedOver = new ArrayList<>();
        Finding found = new Finding(
                row, stored.adoptable(row.pointer(), passedOver::add).orElse(null), passedOver);
        return pointer(cluster, row).filter(row.pointer()::equals).map(same -> found);
    }

    static void order(Cluster cluster, String storeId, List<Adoption> some) {
        new OwnCalls(cluster)
                .order(
                        OwnResource.TIER,
                        TierView.Adopt.class.getSimpleName(),
                        ORDERS.valueToTree(new TierView.Adopt(storeId, some)));
    }

    private static void commit(Cluster cluster, String storeId, List<Adoption> adoptions) {
        try {
            for (List<Adoption> some : Lists.partition(adoptions, TierView.Adopt.MAX_ROWS)) {
                order(cluster, storeId, some);
            }
        } catch (KafkaException e) {
            throw new Failure(Failure.describe(e) + ". Some partitions may be adopted; the same command continues");
        }
    }
}

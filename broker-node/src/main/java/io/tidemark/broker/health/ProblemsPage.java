package io.tidemark.broker.health;

import io.tidemark.broker.core.replica.Explanation;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.loop.OnLoops;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.node.FindingKind;
import io.tidemark.node.HealthFinding;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * {@code /problems}: known problems of the partitions on this broker, one line each, starting with the partition's name
 * and a colon. Empty if there are none. A partition that is out of service answers no requests; another broker leads it
 * if possible.
 */
public final class ProblemsPage implements Supplier<List<HealthFinding>> {
    private static final String KEPT =
            "; another replica failed in the same way shortly before, so the controllers move its role to no further"
                    + " replica. See docs/operating/troubleshooting.md";

    private final int brokerId;
    private final Supplier<ClusterImage> image;
    private final Partitions partitions;
    private final Predicate<PartitionId> keepsRole;

    /**
     * @param keepsRole true if the controllers leave a failed partition its role, because other replicas failed in the
     *     same way
     */
    public ProblemsPage(
            int brokerId, Supplier<ClusterImage> image, Partitions partitions, Predicate<PartitionId> keepsRole) {
        this.brokerId = brokerId;
        this.image = image;
        this.partitions = partitions;
        this.keepsRole = keepsRole;
    }

    @Override
    public List<HealthFinding> get() {
        ClusterImage known = image.get();
        return OnLoops.ask(partitions.loops(), loop -> ofLoop(loop, known), WarningsPage.PATIENCE_MS).stream()
                .flatMap(List::stream)
                .toList();
    }

    private List<HealthFinding> ofLoop(PartitionLoop loop, ClusterImage known) {
        List<HealthFinding> found = new ArrayList<>();
        for (PartitionHost host : loop.hosts()) {
            if (host.outOfService() != null) {
                PartitionState state = known.partition(host.id());
                boolean led = state != null && state.leader() == brokerId;
                found.add(FindingKind.REPLICA_OUT_OF_SERVICE.of(
                        host.name() + ": out of service until this broker is restarted"
                                + (led ? ". It is the leader, so clients cannot use the partition" : "")
                                + (keepsRole.test(host.id()) ? KEPT : "") + ": "
                                // One line for each problem, even if the cause has several.
                                + host.outOfService().replaceAll("\\R", " ")));
            } else if (host.replica() != null) {
                Explanation.Damage damage = host.replica().damage();
                if (damage != null) {
                    found.add(FindingKind.RECORDS_DAMAGED.of(host.name() + ": "
                            + ExplanationText.damage(host.name().toString(), damage)));
                }
            }
        }
        return found;
    }
}

package io.tidemark.server;

import com.google.common.math.LongMath;
import io.tidemark.broker.api.admin.BalanceHandler;
import io.tidemark.broker.controllers.link.QuorumLink;
import io.tidemark.broker.partition.loop.OnLoops;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.partition.traffic.Counted;
import io.tidemark.broker.partition.traffic.MovePace;
import io.tidemark.broker.partition.traffic.Tally;
import io.tidemark.broker.partition.traffic.WriteSpeed;
import io.tidemark.model.metadata.BalanceSettings;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.MoveReason;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.node.MonoClock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The broker's {@link Part} in balancing. A periodic job reports the loads of replicas and disks to the active
 * controller, which plans the moves, and adapts the rate at which this broker copies replicas ({@link MovePace}).
 */
final class BalanceWiring implements Part {
    private static final Logger LOG = LoggerFactory.getLogger(BalanceWiring.class);
    private static final long LOOK_MS = 1_000;
    /** During moves the reports also show their progress. */
    private static final long MOVING_REPORT_MS = 5_000;
    /** A change of a disk's fill by more than this fraction of its size is reported at once. */
    private static final double NOTABLE_FILL = 0.01;

    /** A change of any of these makes the controller need a fresh report. */
    private record Occasion(int controller, long epoch, Set<Integer> brokers, Set<Integer> retiring, boolean slow) {}

    private final BrokerContext broker;
    private final QuorumLink link;
    private final Partitions partitions;

    private MovePace pace = MovePace.FIRST;
    private WriteSpeed speed = WriteSpeed.FIRST;
    /** The counters of all partition loops at the last run of the job. */
    private Tally counted = new Tally();
    /** The circumstances of the last report; null before the first. */
    private Occasion occasion;

    private QuorumQuery.DiskLoad reportedDisk = new QuorumQuery.DiskLoad(0, 0, false);
    private long reportedMs = MonoClock.SYSTEM.now().ms();
    /** True if the balancer had a move in progress at any time since the last report. */
    private boolean moved;

    private CompletableFuture<?> report = CompletableFuture.completedFuture(null);
    /** The bytes per second that producers add to moving partitions, from the controller's last answer. */
    private volatile long movingWriteRate;

    BalanceWiring(BrokerContext broker, QuorumLink link, Partitions partitions) {
        this.broker = broker;
        this.link = link;
        this.partitions = partitions;

        partitions.loop(0).ports().quotas().moveRate(pace.rate());
    }

    @Override
    public void register(Registry registry) {
        registry.resources().register(OwnResource.BALANCE, new BalanceHandler(broker.image(), link));
        registry.jobs().every(LOOK_MS, "report the loads to the balancer", this::look);
    }

    private void look() {
        ClusterImage image = broker.image().get();
        BrokerState self = image.broker(broker.id());
        if (self == null || self.epoch() != broker.epoch().getAsLong()) {
            return;
        }
        MoveReason urgent = image.reassigning().stream()
                .map(id -> image.partition(id).pacedMove())
                .filter(reason -> reason != MoveReason.NONE)
                .min(Comparator.naturalOrder())
                .orElse(MoveReason.NONE);
        double ackNanos = ackNanos();
        speed = speed.next(counted.of(Counted.WRITES), counted.of(Counted.SLOW_WRITES));
        pace = pace.next(
                urgent, ackNanos, speed.slow(), BalanceSettings.of(image).maxRate());
        partitions.loop(0).ports().quotas().moveRate(LongMath.saturatedAdd(pace.rate(), movingWriteRate));
        moved |= urgent != MoveReason.NONE;
        Occasion now = new Occasion(
                link.controllers().get(0).id(),
                self.epoch(),
                Set.copyOf(image.brokers().keySet()),
                image.retiring(),
                speed.slow());
        long sinceMs = MonoClock.SYSTEM.now().ms() - reportedMs;
        if (report.isDone()
                && (report.isCompletedExceptionally()
                        || !now.equals(occasion)
                        || isOutdated(partitions.directories().load())
                        || sinceMs >= (moved ? MOVING_REPORT_MS : QuorumQuery.Load.EVERY_MS))) {
            occasion = now;
            reportedMs += sinceMs;
            moved = urgent != MoveReason.NONE;
            report = report(self, Math.max(1, sinceMs));
        }
    }

    private double ackNanos() {
        List<Tally> loops = OnLoops.askThoseThatTurn(
                partitions.loops(), loop -> loop.tally().copy(), LOOK_MS);
        Tally before = counted;
        counted = loops.stream().anyMatch(Objects::isNull) ? before : Tally.sum(loops);
        long requests = counted.of(Counted.ACKNOWLEDGED) - before.of(Counted.ACKNOWLEDGED);
        return requests == 0
                ? 0
                : (double) (counted.of(Counted.ACKNOWLEDGED_NANOS) - before.of(Counted.ACKNOWLEDGED_NANOS)) / requests;
    }

    private CompletableFuture<?> report(BrokerState self, long sinceMs) {
        List<QuorumQuery.ReplicaLoad> replicas = new ArrayList<>();
        for (List<QuorumQuery.ReplicaLoad> ofLoop : OnLoops.askThoseThatTurn(
                partitions.loops(),
                loop -> loop.hosts().stream()
                        .map(host -> host.takeLoad(sinceMs))
                        .toList(),
                LOOK_MS)) {
            if (ofLoop == null) {
                return CompletableFuture.failedFuture(new IllegalStateException("a loop does not turn"));
            }
            replicas.addAll(ofLoop);
        }
        reportedDisk = partitions.directories().load();
        CompletableFuture<Long> sent = CompletableFuture.completedFuture(0L);
        for (int first = 0; first == 0 || first < replicas.size(); first += QuorumQuery.Load.MOST_REPLICAS) {
            QuorumQuery.Load part = new QuorumQuery.Load(
                    self.id(),
                    self.epoch(),
                    reportedDisk,
                    pace.rate(),
                    speed.slow(),
                    first,
                    replicas.size(),
                    replicas.subList(first, Math.min(replicas.size(), first + QuorumQuery.Load.MOST_REPLICAS)));
            sent = sent.thenCompose(before -> link.report(part));
        }
        return sent.whenComplete((rate, failure) -> {
            if (failure == null) {
                movingWriteRate = rate;
            } else {
                LOG.debug("the active controller did not take the loads: {}", failure.toString());
            }
        });
    }

    /**
     * True if the fill of a directory has changed notably since the last report, or if it has lost or regained its
     * reserve.
     */
    private boolean isOutdated(QuorumQuery.DiskLoad now) {
        List<QuorumQuery.DirectoryLoad> before = reportedDisk.directories();
        return before.size() != now.directories().size()
                || IntStream.range(0, before.size()).anyMatch(i -> {
                    QuorumQuery.DirectoryLoad one = now.directories().get(i);
                    return one.lacksReserve() != before.get(i).lacksReserve()
                            || Math.abs(one.used() - before.get(i).used()) > NOTABLE_FILL;
                });
    }
}

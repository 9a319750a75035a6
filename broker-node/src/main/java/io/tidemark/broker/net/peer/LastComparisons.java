package io.tidemark.broker.net.peer;

import io.tidemark.broker.core.replica.DepartingLog;
import io.tidemark.broker.core.replica.Effect;
import io.tidemark.broker.partition.LoopServices;
import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.requests.FetchResponse;

/**
 * Asks leaders the questions of each {@link DepartingLog} of one loop (B27). The questions to one leader share a
 * connection, which is closed after the last comparison. Called on the partition loop only.
 */
final class LastComparisons {
    private static final long RETRY_MS = 200;

    /** No log reaches this offset, so a leader answers the fetch with the end of an epoch, and without records. */
    private static final long BEYOND = 1L << 62;

    private final LoopServices loop;
    private final Supplier<ClusterImage> image;
    private final PeerLinks links;
    private int underWay;

    LastComparisons(LoopServices loop, Supplier<ClusterImage> image, PeerLinks links) {
        this.loop = loop;
        this.image = image;
        this.links = links;
    }

    void begin(PartitionId id, DepartingLog departure, Consumer<Effect.SetAside> then) {
        if (departure.next(image.get().partition(id), false) instanceof DepartingLog.Leave leave) {
            then.accept(leave.keep());
        } else {
            underWay++;
            new Comparison(id, departure, then).step(false);
        }
    }

    private final class Comparison implements PeerCallback {
        private final PartitionId id;
        private final DepartingLog departure;
        private final Consumer<Effect.SetAside> then;
        private final LoopServices.Timer deadline;
        private boolean ended;

        private Comparison(PartitionId id, DepartingLog departure, Consumer<Effect.SetAside> then) {
            this.id = id;
            this.departure = departure;
            this.then = then;
            this.deadline = loop.at(loop.now().ms() + DepartingLog.PATIENCE_MS, () -> step(true));
        }

        private void step(boolean overdue) {
            if (ended) {
                return;
            }
            DepartingLog.Step step = departure.next(image.get().partition(id), overdue);
            if (step instanceof DepartingLog.Leave leave) {
                end(leave.keep());
            } else if (step instanceof DepartingLog.Ask ask) {
                ask(ask);
            } else {
                retry();
            }
        }

        private void ask(DepartingLog.Ask ask) {
            PeerLink link = links.to(ask.leader());
            if (link == null) {
                retry();
                return;
            }
            FetchRequestData.FetchPartition row = new FetchRequestData.FetchPartition()
                    .setCurrentLeaderEpoch(ask.leaderEpoch())
                    .setFetchOffset(BEYOND)
                    .setLastFetchedEpoch(ask.epoch())
                    .setPartitionMaxBytes(1);
            link.send(RangeRead.request(id, row), this);
        }

        @Override
        public void answered(PeerResponse response) {
            loop.refreshTime();
            ((FetchResponse) response.body())
                    .data().responses().stream()
                            .flatMap(topic -> topic.partitions().stream())
                            .flatMap(row -> FetchResponse.divergingEpoch(row).stream())
                            .findFirst()
                            .ifPresentOrElse(
                                    end -> {
                                        departure.answered(new EpochAndOffset(end.epoch(), end.endOffset()));
                                        step(false);
                                    },
                                    this::retry);
        }

        @Override
        public void failed(Throwable cause) {
            loop.refreshTime();
            retry();
        }

        private void retry() {
            loop.at(loop.now().ms() + RETRY_MS, () -> step(false));
        }

        private void end(Effect.SetAside keep) {
            ended = true;
            deadline.cancel();
            if (--underWay == 0) {
                links.closeAll();
            }
            then.accept(keep);
        }
    }
}

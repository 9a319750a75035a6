package io.tidemark.broker.core.share;

import java.util.List;
import org.apache.kafka.coordinator.share.PersisterStateBatchCombiner;
import org.apache.kafka.server.share.persister.PersisterStateBatch;

/** Stands in for the share coordinator's state of one partition. Kafka's own class merges the offset ranges. */
final class SimulatedStore {
    private long start = -1;
    private int leaderEpoch;
    private List<PersisterStateBatch> runs = List.of();

    ShareMemory read(int epoch) {
        leaderEpoch = epoch;
        return new ShareMemory(
                start,
                runs.stream()
                        .map(run -> new ShareMemory.Stored(
                                run.firstOffset(), run.lastOffset(), run.deliveryState(), run.deliveryCount()))
                        .toList());
    }

    void write(int epoch, ShareMemory write) {
        if (epoch == leaderEpoch) {
            List<PersisterStateBatch> added = write.runs().stream()
                    .map(run -> new PersisterStateBatch(run.first(), run.last(), run.state(), (short) run.deliveries()))
                    .toList();
            start = Math.max(start, write.start());
            runs = new PersisterStateBatchCombiner(runs, added, start).combineStateBatches();
        }
    }

    long start() {
        return start;
    }
}

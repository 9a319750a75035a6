package io.tidemark.tool.mirror.verify;

import io.tidemark.common.client.Meter;
import io.tidemark.common.client.NotYet;
import io.tidemark.tool.mirror.Patience;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * Reads both clusters in step, some partitions at a time, and passes their batches to the {@link PartitionComparison}s.
 */
public record MirrorComparison(BatchFetcher source, BatchFetcher copy, Patience patience, Meter meter) {
    private static final int WINDOW = 32;

    public void run(List<PartitionComparison> all) throws IOException {
        List<PartitionComparison> open = new ArrayList<>(all);
        open.removeIf(PartitionComparison::isRead);
        while (!open.isEmpty()) {
            List<PartitionComparison> window = open.subList(0, Math.min(WINDOW, open.size()));
            PartitionComparison first = window.get(0);
            // With so many keys of compacted partitions in memory, only the first partition goes on.
            boolean crowded =
                    window.stream().mapToLong(PartitionComparison::keys).sum() > PartitionComparison.MOST_KEYS;
            // A partition that is asked for alone gets its next batch, however large that is.
            patience.until(() -> NotYet.expect(
                    (!crowded && advance(window)) || advance(List.of(first)),
                    first.partition + " cannot be read at offset " + first.offset()));
            for (PartitionComparison one : window) {
                if (one.isRead()) {
                    readOn(source, one);
                    readOn(copy, one);
                    one.endPass();
                }
            }
            window.removeIf(PartitionComparison::isRead);
        }
    }

    /** Returns true if the first partition has moved on. */
    private boolean advance(List<PartitionComparison> window) throws IOException {
        PartitionComparison first = window.get(0);
        long before = first.offset();
        Map<TopicPartition, FetchedBatches> originals = source.fetch(window, PartitionComparison::offset);
        Map<TopicPartition, FetchedBatches> copies = copy.fetch(window, PartitionComparison::offset);
        for (PartitionComparison one : window) {
            if (!one.isRead() && originals.containsKey(one.partition) && copies.containsKey(one.partition)) {
                one.compare(originals.get(one.partition), copies.get(one.partition));
                copies.get(one.partition).batches().forEach(batch -> meter.add(batch.sizeInBytes()));
            }
        }
        return first.offset() > before || first.isRead();
    }

    /** Looks for newer records of the keys that differ, up to the end that the log has now. */
    private void readOn(BatchFetcher side, PartitionComparison one) throws IOException {
        long offset = one.end;
        long end = Long.MAX_VALUE;
        while (one.keys() > 0 && offset < end) {
            long from = offset;
            FetchedBatches later = patience.get(() -> {
                FetchedBatches found = side.fetch(List.of(one), any -> from).get(one.partition);
                NotYet.expect(
                        one.keys() == 0 || (found != null && (found.reached() > from || found.stableOffset() <= from)),
                        one.partition + " cannot be read at offset " + from);
                return found;
            });
            if (later != null) {
                one.excuse(later);
                offset = later.reached();
                end = Math.min(end, later.stableOffset());
            }
        }
    }
}

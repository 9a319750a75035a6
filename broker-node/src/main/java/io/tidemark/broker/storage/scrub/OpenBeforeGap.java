package io.tidemark.broker.storage.scrub;

import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.BatchReader;
import io.tidemark.broker.storage.log.EndMarker;
import io.tidemark.broker.storage.log.Gap;
import io.tidemark.broker.storage.log.ProducerStates;
import io.tidemark.broker.storage.log.SealedLog;
import io.tidemark.broker.storage.log.SealedSegment;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Finds out whether a transaction is open where damage begins, so that its marker may be among the damaged bytes. */
final class OpenBeforeGap {
    private OpenBeforeGap() {}

    /** Blocking: returns the first offset of the oldest transaction that is open at this offset of the segment. */
    static OptionalLong oldest(SealedLog log, SealedSegment damaged, long offset) throws IOException {
        List<SealedSegment> segments = log.segments();
        int last = segments.indexOf(damaged);
        int first = last;
        Optional<ProducerStates> snapshot = log.producersBefore(damaged);
        while (snapshot.isEmpty() && first > 0) {
            snapshot = log.producersBefore(segments.get(--first));
        }
        ProducerStates producers = snapshot.orElseGet(ProducerStates::new);
        for (SealedSegment segment : segments.subList(first, last + 1)) {
            try (BatchReader reader = log.read(segment)) {
                for (Gap gap : segment.gaps()) {
                    readTo(Math.min(gap.offsets().from(), offset), reader, producers);
                    reader.moveTo(gap.offsets().to(), gap.end());
                }
                readTo(Math.min(segment.end(), offset), reader, producers);
            }
        }
        return producers.oldestOpenTransaction();
    }

    private static void readTo(long end, BatchReader reader, ProducerStates producers) throws IOException {
        while (reader.nextOffset() < end) {
            BatchHeader batch = reader.next();
            producers.append(batch, EndMarker.of(batch, reader.bytes(), reader.at()));
        }
    }
}

package io.tidemark.broker.partition;

import io.tidemark.broker.core.mirror.FetchedRange;
import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.storage.compaction.BatchBuilder;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.EndMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The batches that a source has sent for one partition. This class verifies them, and builds the bytes that the log stores
 * (M9). Like a follower it unpacks no records, since the source has validated them.
 */
final class SourceBatches {
    private final ByteBuffer bytes;
    private final List<FetchedRange> sound = new ArrayList<>();
    private int soundEnd;
    private String fault;

    /** @param lastEpoch of the log; a batch without a leader epoch gets the one before it, or 0 (M14) */
    SourceBatches(ByteBuffer records, int lastEpoch) {
        bytes = records == null ? ByteBuffer.allocate(0) : records.slice();
        int epoch = Math.max(0, lastEpoch);
        for (int at = 0; bytes.limit() - at >= BatchHeader.SIZE; ) {
            BatchHeader header = BatchHeader.read(bytes, at);
            if (header.sizeInBytes() > bytes.limit() - at) {
                // A later batch may not fit into the response, but a source sends the first one whole or not at all.
                fault = "is cut off";
                return;
            } else if (header.leaderEpoch() == -1) {
                BatchHeader.assign(bytes, at, header.baseOffset(), epoch);
                header = BatchHeader.read(bytes, at);
            }
            fault = faultOf(header, at);
            if (fault != null) {
                return;
            }
            epoch = header.leaderEpoch();
            int size = header.count() == 0 ? 0 : header.sizeInBytes();
            sound.add(new FetchedRange(header.baseOffset(), header.nextOffset(), epoch, at, size, header.isThinned()));
            at += header.sizeInBytes();
            soundEnd = at;
        }
    }

    private String faultOf(BatchHeader header, int at) {
        if (!header.isPlausible() || header.count() - 1 > header.lastOffsetDelta()) {
            return "has an invalid header";
        } else if (!BatchHeader.checksumMatches(bytes, at, header.sizeInBytes())) {
            return "has a wrong checksum";
        }
        return header.isControl() && header.count() > 0 && EndMarker.of(header, bytes, at) == null
                ? "is an invalid marker"
                : null;
    }

    /** Returns the batches before the first damaged one; throws if the response begins with that. */
    List<FetchedRange> sound() throws IOException {
        if (fault != null && sound.isEmpty()) {
            throw new IOException(fault);
        }
        return sound;
    }

    /** Returns the bytes of the {@link #sound} batches. */
    ByteBuffer soundBytes() {
        return bytes.slice(0, soundEnd);
    }

    /** Returns the bytes of these ranges. Unchanged neighbours of one epoch form one run, and are not copied. */
    List<CopiedBatches.Run> runs(List<FetchedRange> ranges) throws IOException {
        List<CopiedBatches.Run> runs = new ArrayList<>(1);
        for (int i = 0; i < ranges.size(); ) {
            FetchedRange first = ranges.get(i++);
            FetchedRange last = first;
            boolean unchanged = first.size() > 0 && bytes.getLong(first.position()) == first.from();
            while (unchanged
                    && i < ranges.size()
                    && ranges.get(i).size() > 0
                    && ranges.get(i).epoch() == first.epoch()) {
                last = ranges.get(i++);
            }
            ByteBuffer sent = bytes.slice(first.position(), last.position() + last.size() - first.position());
            runs.add(new CopiedBatches.Run(
                    new ReplicaEvent.CopiedRun(first.from(), last.to(), first.epoch()),
                    unchanged ? sent : rebuilt(first, sent)));
        }
        return runs;
    }

    private static ByteBuffer rebuilt(FetchedRange range, ByteBuffer sent) throws IOException {
        try {
            return range.size() == 0
                    ? BatchBuilder.fillers(range.from(), range.to(), range.epoch())
                    : BatchBuilder.rest(sent, range.from());
        } catch (IOException | RuntimeException e) {
            throw new IOException("begins earlier, and cannot be unpacked to trim it", e);
        }
    }
}

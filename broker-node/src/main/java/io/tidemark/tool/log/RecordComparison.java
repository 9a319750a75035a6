package io.tidemark.tool.log;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.tidemark.tool.log.RecordReader.Content;
import io.tidemark.tool.log.RemovedRecords.Share;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Compares the replicas of a compacted partition by what a reader gets (G3.11). Each broker compacts by itself, so their
 * batches differ. They agree if each offset has the same record wherever it has one, and if compaction explains every
 * record that a replica lacks.
 */
final class RecordComparison {
    /** The most keys that wait for a later record, at about 130 bytes each. More keys take several passes. */
    private static final int MOST_KEYS = 500_000;

    private static final int DIGEST_DIGITS = 16;

    /** One of the compared replicas, with its position in the current pass. */
    private static final class Side {
        final ReplicaFiles replica;
        final RemovedRecords removed;
        RecordReader reader;

        /** Covers the records that all replicas have, and the offsets of those that this one must not lack. */
        Hasher digest;

        Side(ReplicaFiles replica, long from) throws IOException {
            this.replica = replica;
            this.removed = new RemovedRecords(replica.files(), from);
        }
    }

    private final List<Side> sides = new ArrayList<>();
    private final long from;
    private final long end;
    private String difference;
    private long differsAt = Long.MAX_VALUE;

    /** Compares the offsets from {@code from} to {@code end}, exclusive. */
    RecordComparison(List<ReplicaFiles> replicas, long from, long end) throws IOException {
        this.from = from;
        this.end = end;
        for (ReplicaFiles replica : replicas) {
            sides.add(new Side(replica, from));
        }
    }

    Comparison run() throws IOException {
        int passes = 1;
        while (!compareIn(passes)) {
            passes *= 4;
        }
        Map<String, Object> digests = new LinkedHashMap<>();
        for (Side side : sides) {
            digests.put(side.replica.broker(), side.digest.hash().toString().substring(0, DIGEST_DIGITS));
        }
        return new Comparison(from, difference, digests);
    }

    /** Returns false if a pass has too many keys. */
    private boolean compareIn(int passes) throws IOException {
        for (Side side : sides) {
            side.digest = Hashing.sha256().newHasher();
            side.removed.endPass();
        }
        for (int i = 0; i < passes; i++) {
            if (!pass(new Share(i, passes))) {
                return false;
            }
        }
        return true;
    }

    private boolean pass(Share share) throws IOException {
        for (Side side : sides) {
            side.reader = new RecordReader(side.replica.files(), from);
        }
        for (Side first = lowest(); first.reader.offset() < end; first = lowest()) {
            if (compareWith(first, share) > MOST_KEYS) {
                return false;
            }
        }
        for (Side side : sides) {
            // The records that have replaced others may lie above the high watermark of another replica.
            for (; side.removed.awaitsAt(side.reader.offset()); side.reader.next()) {
                side.removed.has(side.reader);
            }
            side.removed.endPass().ifPresent(offset -> missing(side, offset, ", and has no later one with its key"));
        }
        return true;
    }

    private Side lowest() {
        Side lowest = sides.get(0);
        for (Side side : sides) {
            lowest = side.reader.offset() < lowest.reader.offset() ? side : lowest;
        }
        return lowest;
    }

    /** Compares all replicas at the offset of {@code first}, and moves past it. Returns the number of awaited keys. */
    private int compareWith(Side first, Share share) throws IOException {
        long offset = first.reader.offset();
        Content expected = first.reader.content();
        boolean everywhere = sides.stream().allMatch(side -> side.reader.offset() == offset);
        for (Side side : sides) {
            if (side.reader.offset() != offset) {
                if (!purgedAt(side, offset) && !side.removed.lacks(first.reader, share)) {
                    missing(side, offset, ", which " + first.replica.broker() + " has");
                }
                continue;
            }
            Content found = side == first ? expected : side.reader.content();
            if (!found.equals(expected)) {
                differs(offset, "at offset " + offset + " " + words(first, expected) + ", " + words(side, found));
            }
            if (share.index() == 0 && (everywhere || !found.equals(expected))) {
                side.digest
                        .putLong(offset)
                        .putInt(found.epoch())
                        .putLong(found.timestamp())
                        .putInt(found.checksum());
            }
            side.removed.has(side.reader);
        }
        int awaited = 0;
        for (Side side : sides) {
            awaited += side.removed.awaitedKeys();
            if (side.reader.offset() == offset) {
                side.reader.next();
            }
        }
        return awaited;
    }

    /** True if the removal of tombstones and markers explains to each replica with this offset why one lacks it. */
    private boolean purgedAt(Side lacking, long offset) {
        return sides.stream()
                .filter(side -> side.reader.offset() == offset)
                .allMatch(side -> lacking.removed.mayHavePurged(side.reader, side.removed));
    }

    private void missing(Side side, long offset, String more) {
        side.digest.putLong(offset);
        differs(offset, side.replica.broker() + " lacks the record at offset " + offset + more);
    }

    private void differs(long offset, String words) {
        if (offset < differsAt) {
            differsAt = offset;
            difference = words;
        }
    }

    private static String words(Side side, Content content) {
        return String.format(
                "%s has a %s of epoch %d, timestamp %d, %d bytes, checksum %08x",
                side.replica.broker(),
                content.marker() ? "marker" : "record",
                content.epoch(),
                content.timestamp(),
                content.bytes(),
                content.checksum());
    }
}

package io.tidemark.broker.explore;

import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.EpochHistory;
import java.util.List;
import java.util.stream.LongStream;

/** The log that a tool copies into the explored partition. It begins with a gap, and has one between two epochs. */
final class Source {
    static final int END = 4;
    static final int LAST_EPOCH = 5;

    private static final List<ReplicaEvent.CopiedRun> BATCHES =
            List.of(new ReplicaEvent.CopiedRun(1, 2, 2), new ReplicaEvent.CopiedRun(3, END, LAST_EPOCH));
    /** The epoch of each offset in a complete copy. */
    private static final List<Integer> COPY = List.of(0, 2, 2, LAST_EPOCH);

    private Source() {}

    static ReplicaEvent.CopyRequested request(long from, long to) {
        List<ReplicaEvent.CopiedRun> runs = BATCHES.stream()
                .filter(run -> run.from() >= from && run.to() <= to)
                .toList();
        return new ReplicaEvent.CopyRequested(0, from, to, runs, Long.MAX_VALUE);
    }

    /** Returns these offsets as the leader of a mirror appends them. */
    static ReplicaEvent.SourceFetched fetched(long from, long to) {
        return new ReplicaEvent.SourceFetched(LongStream.range(from, to)
                .mapToObj(offset -> new ReplicaEvent.CopiedRun(offset, offset + 1, COPY.get((int) offset)))
                .toList());
    }

    /** Throws {@link Breach} unless the log is a beginning of the copy, with exactly the epochs of its records. */
    static void checkCopy(int broker, RecordLog log) {
        if (log.end() > END || !log.records().equals(COPY.subList(0, log.end()))) {
            throw new Breach("M12: broker " + broker + " has " + log + ", which is no beginning of the source");
        }
        EpochHistory ofRecords = EpochHistory.EMPTY;
        for (EpochAndOffset record : log.from(0)) {
            ofRecords = ofRecords.assign(record.epoch(), record.offset());
        }
        if (!ofRecords.equals(log.epochs())) {
            throw new Breach("M10: broker " + broker + " has the history " + log.epochs() + " for the records " + log);
        }
    }
}

package io.tidemark.tool.check.rules;

import static io.tidemark.model.Quantities.bytes;
import static io.tidemark.model.Quantities.millis;

import io.tidemark.node.check.DiskTimes;

/** Estimates from the trial of a disk what a broker with {@code log.durability=fsync} achieves on it. */
record FsyncEstimate(DiskTimes times) {
    /** On a slower disk a follower fetches on while it syncs, so its answer no longer waits for a further sync. */
    private static final double FAST_SYNC_MS = 0.5;

    private static final double SYNCS_OF_AN_ACK = 3;
    private static final double SYNCS_WITH_FETCHES_AHEAD = 1.7;

    /** On a slower disk large batches go through the journal too, because seeks cost more than bytes there. */
    private static final double SLOW_SYNC_MS = 5;

    boolean syncsSlowly() {
        return times.syncMs() > SLOW_SYNC_MS;
    }

    /** Returns bytes a second, or -1 if unknown. The journal and the segment each take a copy of a batch. */
    long rate() {
        return times.writeRate() < 0 ? -1 : times.writeRate() / 2;
    }

    String inWords() {
        double ackMs = times.syncMs() * (times.syncMs() > FAST_SYNC_MS ? SYNCS_WITH_FETCHES_AHEAD : SYNCS_OF_AN_ACK);
        String ack = "As an estimate, an acknowledgement waits " + millis(ackMs) + " for such disks";
        if (rate() < 0) {
            return ack + ".";
        }
        return ack + ", and this one takes " + bytes(rate()) + "/s of records"
                + (syncsSlowly()
                        ? "."
                        : ", or " + bytes(times.writeRate()) + "/s in few partitions with large batches.");
    }
}

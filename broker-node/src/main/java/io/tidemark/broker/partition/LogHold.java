package io.tidemark.broker.partition;

import io.tidemark.broker.storage.log.Arrivals;
import io.tidemark.model.metadata.TierPointer;
import io.tidemark.model.metadata.UnsetTimes;
import java.util.function.Consumer;

/**
 * The offsets from which one replica keeps records and tombstones although their time is over, because nobody has set that
 * time (G2.20). They come from the last survey of the brokers. Until there is one in the present leader epoch, the
 * replica keeps everything. Called on the partition loop only.
 */
public final class LogHold {
    private static final int NO_SURVEY = Integer.MIN_VALUE;

    private final OpenPartition partition;
    private int leaderEpoch = NO_SURVEY;
    private long neededFrom;
    private long unreadFrom;
    private long youngFrom;

    LogHold(OpenPartition partition) {
        this.partition = partition;
    }

    /** Tells which of the topic's times nobody has set. */
    public UnsetTimes unset() {
        return partition.settings().unset();
    }

    /**
     * True if this replica needs a survey: it compacts, or it leads and has records from before that time. Otherwise it
     * forgets the last one, which lacks the groups that begin later.
     */
    public boolean needsSurvey(long beforeMs) {
        boolean needs = mayDelete(beforeMs);
        leaderEpoch = needs ? leaderEpoch : NO_SURVEY;
        return needs;
    }

    private boolean mayDelete(long beforeMs) {
        if (partition.replica() == null
                || partition.replica().state() == null
                || partition.work().stopped()) {
            return false;
        }
        TierPointer pointer = partition.pointer();
        return unset().tombstones()
                || unset().retention()
                        && partition.replica().leads()
                        && (partition.work().paused()
                                || partition.log().retention().beginsBefore(beforeMs)
                                || !pointer.isEmpty() && pointer.oldestMs() < beforeMs);
    }

    /** Passes on the arrival times once no other thread changes the segments; null if the partition has stopped. */
    public void withArrivals(Consumer<Arrivals> then) {
        partition
                .work()
                .run(
                        () -> then.accept(new Arrivals(partition.log(), partition.highWatermark())),
                        () -> then.accept(null));
    }

    /**
     * Takes the result of a survey that began in this leader epoch.
     *
     * @param neededFrom the first offset that a group or a queue has not finished
     * @param unreadFrom the same, unless a full disk has ended the wait
     * @param youngFrom the first offset that may have arrived within the retention time
     */
    public void surveyed(int leaderEpoch, long neededFrom, long unreadFrom, long youngFrom) {
        this.neededFrom = neededFrom;
        this.leaderEpoch = leaderEpoch;
        this.unreadFrom = unreadFrom;
        this.youngFrom = youngFrom;
    }

    long segmentsFrom() {
        return from(unset().retention(), Math.min(unreadFrom, youngFrom));
    }

    /** The objects of the cold tier have their own arrival times, and their deletion would free no disk. */
    long objectsFrom() {
        return from(unset().retention(), neededFrom);
    }

    long tombstonesFrom() {
        return from(unset().tombstones(), unreadFrom);
    }

    /** After an unclean election, the offsets of an earlier epoch may stand for other records. */
    private long from(boolean unset, long surveyed) {
        if (!unset) {
            return Long.MAX_VALUE;
        }
        return partition.replica().state() != null
                        && partition.replica().state().leaderEpoch() == leaderEpoch
                ? surveyed
                : 0;
    }
}

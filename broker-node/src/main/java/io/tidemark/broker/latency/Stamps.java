package io.tidemark.broker.latency;

import java.nio.file.Path;

/**
 * The moments at which a handler or a partition worked on a request, and the reasons for its waits. Each batch of a
 * Produce request has stamps of its own, and the request takes those of the batch that is answered last. Objects that
 * exist for a request anyway extend this class, so stamps allocate nothing. One thread at a time writes them.
 */
public class Stamps {
    /** Stands for a missing stamp whose stage took no time. */
    static final long AT_ONCE = Long.MIN_VALUE;

    /** Stands for a missing stamp whose stage lasted until the next stamp. */
    static final long NOT_YET = Long.MAX_VALUE;

    /** The partition took up the batch. */
    long started = AT_ONCE;

    /** The coordinator admitted a transactional batch. */
    long admitted = AT_ONCE;

    /** The write or the first read ended, and the request began to wait. */
    long worked = NOT_YET;

    /** The wait that the client had asked for ended. */
    long resumed = AT_ONCE;

    Cause workCause = Cause.BUSY;
    Cause waitCause = Cause.COORDINATOR;

    /** The follower that had the batch last, and the one that had it first; -1 if there is none. */
    int lastFollower = -1;

    int firstFollower = -1;
    long firstFollowerAt;

    /** The offset after the batch; 0 until the log has taken it. */
    long endOffset;

    /** Null if the request concerns no partition. */
    String topic;

    int partition;
    Path directory;

    /** The number of error codes in the response if all are known to be NONE; else 0. */
    int successes;

    public final void succeeded(int codes) {
        successes = codes;
    }

    /** Names a partition whose records are in the response. One that was read from the disk keeps precedence. */
    public final void read(String ofTopic, int number, Path coldIn) {
        if (coldIn != null || workCause != Cause.COLD_READ) {
            topic = ofTopic;
            partition = number;
            directory = coldIn;
            workCause = coldIn == null ? Cause.BUSY : Cause.COLD_READ;
        }
    }

    /** Begins a wait that the client has asked for, which is never slow. */
    public final void awaitsRecords(long now) {
        worked = Math.min(worked, now);
        resumed = NOT_YET;
    }

    public final boolean isAwaitingRecords() {
        return resumed == NOT_YET;
    }

    /** Ends the wait for records, if there is one. Any further time of the request has that cause. */
    public final void resumes(Cause then, long now) {
        worked = Math.min(worked, now);
        resumed = isAwaitingRecords() ? now : resumed;
        waitCause = then;
    }

    /** Names the setting that has delayed a fetch of cold records. Only the stamps of a whole request keep it. */
    public void coldLimit(String key) {}

    /** Takes over the stamps of one batch of this request. */
    public final void decidedBy(Stamps batch) {
        started = batch.started;
        admitted = batch.admitted;
        worked = batch.worked;
        waitCause = batch.waitCause;
        lastFollower = batch.lastFollower;
        firstFollower = batch.firstFollower;
        firstFollowerAt = batch.firstFollowerAt;
        topic = batch.topic;
        partition = batch.partition;
        directory = batch.directory;
    }
}

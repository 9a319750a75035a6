package io.tidemark.tool.backup.restore;

import io.tidemark.broker.partition.traffic.CopyRequest.Span;

/**
 * Decides which offsets a restore sends next to one partition. A row is the part of a request that has the batches of
 * one partition. This class keeps nothing that the leader cannot tell again, so a killed tool and a new leader with a
 * shorter log are the same case (W9).
 *
 * <pre>
 *   ASK    sends an empty row at the wanted end. The leader confirms it (DONE), or names its log end (SEND)
 *   SEND   sends rows without waiting for their answers. After the last one, or any refusal: ASK
 * </pre>
 */
final class PartitionProgress {
    private static final long UNKNOWN = -1;

    private final Span question;
    /** The offset at which the next row begins; unknown in the state ASK. */
    private long next = UNKNOWN;

    private int unanswered;
    private boolean done;

    /** @param logStart the log start offset that the leader sets once it has all records; 0 sets none */
    PartitionProgress(long logStart, long end) {
        question = new Span(end, end, logStart);
    }

    /** True if the leader has confirmed that the whole log is committed. */
    boolean done() {
        return done;
    }

    /** True in the state ASK, once no earlier row can move the log end any more. */
    boolean mayAsk() {
        return !done && next == UNKNOWN && unanswered == 0;
    }

    Span ask() {
        unanswered++;
        return question;
    }

    boolean sending() {
        return next != UNKNOWN;
    }

    /** Returns the next row, which ends at {@code to}. */
    Span send(long to) {
        Span row = new Span(next, to, 0);
        next = to == question.to() ? UNKNOWN : to;
        unanswered++;
        return row;
    }

    void accepted(Span row) {
        unanswered--;
        done = row.equals(question);
    }

    /** Takes the answer that the log ends elsewhere. Returns true if rows now continue from there. */
    boolean endsAt(Span row, long logEnd) {
        failed();
        if (row.equals(question) && logEnd < question.to()) {
            next = logEnd;
        }
        return sending();
    }

    void failed() {
        unanswered--;
        next = UNKNOWN;
    }
}

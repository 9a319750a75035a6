package io.tidemark.broker.api.records;

import static io.tidemark.broker.partition.traffic.Counted.CONSUMER_FETCHES_EXPIRED;
import static io.tidemark.broker.partition.traffic.Counted.FOLLOWER_FETCHES_EXPIRED;

import io.tidemark.broker.core.replica.FetchSession;
import io.tidemark.broker.latency.Cause;
import io.tidemark.broker.latency.Stamps;
import io.tidemark.broker.net.Allowance;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.partition.loop.Slices;
import io.tidemark.broker.partition.traffic.CompactionFields;
import io.tidemark.broker.partition.traffic.Counted;
import io.tidemark.broker.partition.traffic.OverlapFields;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.FileSlice;
import io.tidemark.broker.storage.log.LogBase;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.node.StoreWaits;
import java.util.List;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;

/**
 * Handles one fetch until its response is sent: looks at the changed partitions of its session in order, and waits for
 * more data until the response is large enough or cannot grow, a partition has an error, or the fetch expires (R4.20,
 * R4.21, R4.24). A {@link ParallelRead} reads the partitions of other threads for it. Used on the connection's loop only.
 */
final class FetchCall {
    /**
     * If only the high watermark has moved, an idle follower learns it within this time. The delay collects the changes
     * of all its partitions in one response (B8).
     */
    private static final long MARK_LINGER_MS = 20;

    /** A response with more rows is encoded in a turn of its own (X22). */
    private static final int WIDE_ROWS = 1_000;

    /** From this version on a consumer sends its rack and may read from followers (R4.3). */
    static final short FROM_FOLLOWERS_VERSION = 11;

    private final Call call;
    private final FetchRequest request;
    private final FetchAccess access;
    private final String rack;
    private final SessionReader reader;
    private final FetchSession session;
    private final PartitionLoop home;
    private final Partitions partitions;
    private final FetchAnswer answer;
    private final Runnable whenDone;
    /** Null if any record is enough for the client, as it is by default. */
    private final FetchRoom room;
    /** The number of earlier fetches that a follower had in flight; -1 unless its fetches overlap (RK11). */
    private final int inFlight;

    private List<FetchSession.Partition> looking = List.of();
    private int next;
    /** Null unless a look is in a slice that has partitions of other threads. */
    private ParallelRead ahead;
    /** True if the response's limit has held back records in this look. */
    private boolean limitReached;
    /** True if the reader gets the other partitions without one that is paused (R4.26). */
    private boolean skipsPaused;

    /** True during the first look. That one reports all positions of a follower to the leader (R4.10). */
    private boolean firstLook = true;

    private boolean stepping;
    private boolean resultPending;
    private boolean lookScheduled;
    /** True if something has changed during a look, possibly in a partition that this look has already passed. */
    private boolean lookAgain;

    private boolean done;
    private boolean answerNow;
    private boolean misdirected;

    /** True if a partition of the last look waits for the store. */
    private boolean awaitsStore;
    /** Null until a partition has lacked cold records. */
    private ColdWait coldWait;

    private PartitionLoop.Timer timer;
    private long deadlineMs;
    /**
     * True if the deadline is that for reporting a moved high watermark rather than the end of the client's maximum
     * wait.
     */
    private boolean markMoved;

    FetchCall(
            Call call,
            FetchRequest request,
            FetchAccess access,
            SessionReader reader,
            Partitions partitions,
            FetchAnswer answer,
            boolean rackAware,
            Runnable whenDone) {
        this.call = call;
        this.request = request;
        this.access = access;
        this.rack = rackAware && !request.isFromFollower() && request.version() >= FROM_FOLLOWERS_VERSION
                ? request.rackId()
                : "";
        this.reader = reader;
        this.session = reader.session();
        this.home = reader.home();
        this.partitions = partitions;
        this.answer = answer;
        this.whenDone = whenDone;
        this.room = request.minBytes() > 1 ? new FetchRoom() : null;
        this.answerNow = request.maxWait() <= 0;
        this.inFlight = request.isFromFollower() ? OverlapFields.inFlight(request.data()) : -1;
    }

    FetchRequest request() {
        return request;
    }

    int inFlight() {
        return inFlight;
    }

    boolean overlaps() {
        return inFlight >= 0;
    }

    SessionReader reader() {
        return reader;
    }

    FetchSession session() {
        return session;
    }

    /** The partition loop of the connection. */
    PartitionLoop home() {
        return home;
    }

    /** Returns the client id of the request, "" if it has none. */
    String client() {
        String client = call.header().clientId();
        return client == null ? "" : client;
    }

    /** Returns the rack of the consumer if a closer replica may be recommended to it, otherwise "". */
    String rack() {
        return rack;
    }

    void start(long nowMs) {
        deadlineMs = nowMs + Math.max(0, request.maxWait());
        answerNow |= session.size() == 0;
        // Mirrors and backups take a missing row as proof that nothing has changed.
        skipsPaused = !answer.full()
                && session.size() > 1
                && (session.isFollower() || !StoreWaits.areAskedFor(request.data()));
        List<FetchSession.Partition> revoked = reader.revoked(access);
        for (int i = 0; i < revoked.size(); i++) {
            session.keepDirty(revoked.get(i));
        }
        if (LoopBoundHandler.isWideFetch(call)) {
            home.slices().next(this::look);
        } else {
            look();
        }
    }

    /** Called when a partition has changed. {@code data} is false if only its high watermark has moved. */
    void changed(boolean data) {
        if (done) {
            return;
        }
        if (data) {
            scheduleLook();
        } else if (home.now().ms() + MARK_LINGER_MS < deadlineMs) {
            deadlineMs = home.now().ms() + MARK_LINGER_MS;
            markMoved = true;
            arm();
        }
    }

    private void scheduleLook() {
        if (!lookScheduled) {
            lookScheduled = true;
            home.atTurnEnd(new Runnable() {
                @Override
                public void run() {
                    lookScheduled = false;
                    look();
                }
            });
        }
    }

    private void look() {
        if (done) {
            return;
        }
        if (resultPending || stepping) {
            lookAgain = true;
            return;
        }
        lookAgain = false;
        awaitsStore = false;
        limitReached = false;
        if (coldWait != null) {
            stamps().coldLimit(coldWait.ends(System.nanoTime()));
        }
        if (stamps().isAwaitingRecords()) {
            stamps().resumes(Cause.BUSY, System.nanoTime());
        }
        looking = session.takeDirty();
        next = 0;
        advance();
    }

    /**
     * Looks at one partition after the other, and at a slice of them in each turn (X22). Uses no recursion for outcomes
     * that are known at once.
     */
    private void advance() {
        stepping = true;
        for (int rows = 0; !done && next < looking.size(); rows++) {
            resultPending = true;
            if (rows < Slices.ROWS) {
                lookAtNext();
            } else {
                home.slices().next(this::goOn);
            }
            if (resultPending) {
                stepping = false;
                return;
            }
        }
        stepping = false;
        if (!done) {
            looked();
        }
    }

    /** Called when the outcome or the turn that the look has waited for has come. */
    void goOn() {
        resultPending = false;
        if (!stepping && !done) {
            advance();
        } else if (!stepping) {
            // The fetch was abandoned during a look. The partitions that it has not reached are left to the session's
            // current fetch.
            endAhead();
            looking.subList(Math.min(next, looking.size()), looking.size()).forEach(session::keepDirty);
            reader.lookAgain();
        }
    }

    private void looked() {
        firstLook = false;
        endAhead();
        if (answerNow || hasEnough() || home.now().ms() >= deadlineMs) {
            answer();
        } else if (lookAgain) {
            look();
        } else if (lacksColdRecords()) {
            long now = System.nanoTime();
            stamps().resumes(Cause.STORE, now);
            coldWait.begins(now);
            arm();
        } else {
            stamps().awaitsRecords(System.nanoTime());
            arm();
        }
    }

    /** True if the response is empty only because of the store. Then even a fetch without a minimum waits. */
    private boolean lacksColdRecords() {
        return awaitsStore && answer.bytes() == 0;
    }

    private boolean hasEnough() {
        return answer.bytes() >= request.minBytes() && !lacksColdRecords()
                || room != null
                        && room.exhausted(
                                answer.bytes(), Math.min(request.minBytes(), request.maxBytes()), session.size());
    }

    private void arm() {
        if (timer != null) {
            timer.cancel();
        }
        timer = home.at(deadlineMs, new Runnable() {
            @Override
            public void run() {
                answerNow = true;
                if (!markMoved) {
                    home.tally().add(session.isFollower() ? FOLLOWER_FETCHES_EXPIRED : CONSUMER_FETCHES_EXPIRED, 1);
                }
                if (!resultPending && !stepping) {
                    // Looks once more at the partitions whose high watermark alone has moved.
                    look();
                }
            }
        });
    }

    private void lookAtNext() {
        if (ahead != null && !ahead.covers(next)) {
            endAhead();
        }
        FetchSession.Partition partition = looking.get(next);
        answer.forget(partition);
        if (room != null) {
            room.forget(partition);
        }
        Errors missing = ahead == null ? find(partition) : ahead.missing(next);
        if (missing != Errors.NONE || passesOver(partition)) {
            if (missing != Errors.NONE) {
                refused(partition, FetchAnswer.row(partition, missing, -1, -1));
            }
            next++;
            goOn();
            return;
        }
        PartitionLoop loop = partitions.loopOf(partition.id());
        boolean first = answer.bytes() == 0 || partition == answer.firstWithRecords();
        if (home.sharesThreadWith(loop) || looking.size() == 1) {
            next++;
            newLook(partition, loop, left(), first, false).start();
            return;
        }
        if (ahead == null) {
            int end = Math.min(looking.size(), next + Slices.ROWS);
            ahead = new ParallelRead(this, partitions, looking.subList(next, end), next);
        }
        PartitionLook look = ahead.take(next, left(), first);
        if (look == null) {
            ahead.read(next, left(), first);
        } else {
            next++;
            receive(look);
        }
    }

    private void endAhead() {
        if (ahead != null) {
            ahead.end();
            ahead = null;
        }
    }

    /** Returns the number of bytes that still fit into the response. */
    private int left() {
        return Math.max(0, request.maxBytes() - answer.bytes());
    }

    /** Returns NONE, or the reason why the partition cannot be read. */
    Errors find(FetchSession.Partition partition) {
        return reader.find(partition, access);
    }

    /** True if the partition is known to be paused, and this fetch does without it. */
    boolean passesOver(FetchSession.Partition partition) {
        return skipsPaused && partition.pause() == FetchSession.Pause.LASTS;
    }

    boolean limitReached() {
        return limitReached;
    }

    /** @param again true if this look has read the partition before, and so has reported the reader's position */
    PartitionLook newLook(
            FetchSession.Partition partition, PartitionLoop loop, int left, boolean first, boolean again) {
        boolean record = partition.takeTold() || firstLook && !again;
        // As on Kafka, a consumer gets a row at once for a partition that it adds.
        boolean mayPassOver = skipsPaused
                && partition.pause() == FetchSession.Pause.NONE
                && (session.isFollower() || !partition.isNew());
        return new PartitionLook(this, partition, loop, left, first, record, partition.takeWatch(), mayPassOver);
    }

    /** Receives the outcome for the partition whose turn it is. */
    void receive(PartitionLook look) {
        if (done) {
            // The fetch was abandoned in the meantime; the next one must find the outcome again.
            look.discard();
            session.keepDirty(look.partition());
        } else {
            look.enter();
        }
        goOn();
    }

    /** Called before {@link #found} if the partition's records must be loaded from the store. */
    void awaitsStore(LogName name, String limit) {
        coldWait = coldWait == null ? new ColdWait() : coldWait;
        coldWait.add(limit);
        stamps().read(name.topic(), name.partition(), null);
        awaitsStore = true;
    }

    /** Called before {@link #found} if later appends cannot add to the partition's row. */
    void settled() {
        if (room != null) {
            room.settled();
        }
    }

    /** Called before {@link #found} if the next batch of the partition exceeds the bytes that it was allowed. */
    void heldBack(FetchSession.Partition partition) {
        limitReached |= left() < partition.want().maxBytes();
    }

    /** Enters the result of a read. {@code slice} contains the records, or is null if there are none. */
    void found(
            FetchSession.Partition partition,
            FetchResponseData.PartitionData row,
            FileSlice slice,
            boolean more,
            boolean added) {
        int limit = Math.min(left(), partition.want().maxBytes());
        if (slice == null) {
            answer.put(partition, row);
        } else {
            answer.put(partition, row, slice, added);
        }
        int unused = limit - row.records().sizeInBytes();
        if (room != null && (more || unused < BatchHeader.SIZE)) {
            room.full(partition, unused);
        }
        session.wasRead(partition, more && slice == null);
        if (more) {
            session.keepDirty(partition);
        }
    }

    /**
     * Enters an error: this broker has no such replica, or the request cannot be served. The partition may not be
     * watched then either, so the next look requests that again.
     */
    void refused(FetchSession.Partition partition, FetchResponseData.PartitionData row) {
        home.tally().add(Counted.FAILED_FETCHES, 1);
        partition.notWatched();
        misdirected |= LeaderHints.isDue(row);
        answerNow(partition, row);
    }

    /** Enters the refusal of a follower that ends below the leader's segments, with their base (H10). */
    void startsOver(FetchSession.Partition partition, FetchResponseData.PartitionData row, LogBase base) {
        if (request.version() >= CompactionFields.FIRST_VERSION) {
            answer.addBase(row, base);
        }
        partition.notWatched();
        answerNow(partition, row);
    }

    /** Enters an outcome that is sent at once, without waiting for more data. */
    void answerNow(FetchSession.Partition partition, FetchResponseData.PartitionData row) {
        partition.notRecorded();
        answerNow = true;
        answer.put(partition, row);
    }

    Stamps stamps() {
        return call.stamps();
    }

    /** Returns the quotas to which this fetch is charged. */
    Allowance allowance() {
        return call.allowance();
    }

    /** U3.3: replaces the rows that were read before this fetch waited, if the client has lost the right since. */
    private void withholdRevoked() {
        List<FetchSession.Partition> revoked = reader.revoked(access);
        for (int i = 0; i < revoked.size(); i++) {
            FetchSession.Partition partition = revoked.get(i);
            answer.forget(partition);
            Errors missing = reader.find(partition, access);
            if (missing == Errors.NONE && !access.asBroker()) {
                session.keepDirty(partition); // The name stands for a new topic, or the right has returned.
            } else {
                Errors error = missing == Errors.NONE ? Errors.TOPIC_AUTHORIZATION_FAILED : missing;
                answer.put(partition, FetchAnswer.row(partition, error, -1, -1));
            }
        }
    }

    private void answer() {
        if (timer != null) {
            withholdRevoked();
        }
        if (!allowance().takeFetched(answer.bytes())) {
            answer.withhold(session);
        }
        home.tally().add(Counted.REASSIGNMENT_BYTES_OUT, answer.bytesForAdded());
        home.tally().add(session.isFollower() ? Counted.REPLICATION_BYTES_OUT : Counted.BYTES_OUT, answer.bytes());
        if (session.isFollower()) {
            home.tally().racks().toFollower(reader.image(), request.replicaId(), answer.bytes());
        } else {
            home.tally().racks().toConsumer(reader.image(), request.rackId(), answer.bytes());
        }
        boolean wide = answer.rows() > WIDE_ROWS;
        FetchResponse response = answer.take(session);
        if (lacksColdRecords() && StoreWaits.areAskedFor(request.data())) {
            response.maybeSetThrottleTimeMs(1);
        }
        if (misdirected) {
            LeaderHints.add(response.data(), request.version(), reader.image(), call.listenerName());
        }
        finish();
        if (wide) {
            home.slices().next(() -> call.respond(response));
        } else {
            call.respond(response);
        }
        reader.finished(this);
    }

    /**
     * Returns true if a look is in progress or about to begin. The fetch is then answered when that look ends. An overlapping
     * fetch is followed by the next one sooner than a moved high watermark would be reported, so it always looks once more.
     */
    boolean answersAfterLook() {
        boolean busy = firstLook || resultPending;
        if (done || !wanted() || !busy && !overlaps()) {
            return false;
        }
        answerNow = true;
        if (!busy) {
            scheduleLook();
        }
        return true;
    }

    /** True if the connection is still open. */
    boolean wanted() {
        return call.connectionOpen();
    }

    /** Abandons this fetch, because the client has sent another one or its session was closed. */
    void giveUp() {
        if (done) {
            return;
        }
        FetchResponse response = answer.giveUp(session);
        finish();
        call.respond(response);
        reader.finished(this);
    }

    private void finish() {
        done = true;
        if (timer != null) {
            timer.cancel();
        }
        whenDone.run();
    }
}

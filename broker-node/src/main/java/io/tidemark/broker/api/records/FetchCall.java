package io.tidemark.broker.api.records;

import static io.tidemark.broker.partition.traffic.Counted.CONSUMER_FETCHES_EXPIRED;
import static io.tidemark.broker.partition.traffic.Counted.FOLLOWER_FETCHES_EXPIRED;

import io.tidemark.broker.core.replica.FetchSession;
import io.tidemark.broker.latency.Cause;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.partition.loop.Slices;
import io.tidemark.broker.partition.traffic.Counted;
import io.tidemark.broker.partition.traffic.OverlapFields;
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
 *
 * <pre>
 *   IDLE      --a look begins---------------------------&gt; ASKING
 *   ASKING    --the partition's outcome is known at once-&gt; ANSWERED
 *   ASKING    --it comes from another thread or turn-----&gt; AWAITING
 *   AWAITING  --it has come------------------------------&gt; ANSWERED
 *   ANSWERED  --a further partition----------------------&gt; ASKING
 *   ANSWERED  --no further one, or the fetch is done-----&gt; IDLE
 * </pre>
 *
 * A fetch can be abandoned in any phase.
 */
final class FetchCall {
    private enum Phase {
        IDLE,
        ASKING,
        AWAITING,
        ANSWERED
    }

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

    /** The number of earlier fetches that a follower had in flight; -1 unless its fetches overlap (RK11). */
    private final int inFlight;

    private List<FetchSession.Partition> looking = List.of();
    private int next;
    /** Null unless a look is in a slice that has partitions of other threads. */
    private ParallelRead ahead;

    /** True if the reader gets the other partitions without one that is paused (R4.26). */
    private boolean skipsPaused;

    /** True during the first look. That one reports all positions of a follower to the leader (R4.10). */
    private boolean firstLook = true;

    private Phase phase = Phase.IDLE;
    private boolean lookScheduled;
    /** True if something has changed during a look, possibly in a partition that this look has already passed. */
    private boolean lookAgain;

    private boolean done;

    /** Null until a partition has lacked cold records. */
    private ColdWait coldWait;

    private PartitionLoop.Timer timer;

    /** The end of the client's maximum wait. */
    private long expiresMs;

    /** Lies before {@link #expiresMs} if a moved high watermark is to be reported. */
    private long deadlineMs;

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

    FetchAnswer answer() {
        return answer;
    }

    SessionReader reader() {
        return reader;
    }

    /** The partition loop of the connection. */
    PartitionLoop home() {
        return home;
    }

    Call call() {
        return call;
    }

    /** Returns the rack of the consumer if a closer replica may be recommended to it, otherwise "". */
    String rack() {
        return rack;
    }

    void start(long nowMs) {
        expiresMs = nowMs + Math.max(0, request.maxWait());
        deadlineMs = expiresMs;
        if (request.maxWait() <= 0 || session.size() == 0) {
            answer.waitNoLonger();
        }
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
        if (phase != Phase.IDLE) {
            lookAgain = true;
            return;
        }
        lookAgain = false;
        answer.lookBegins();
        if (coldWait != null) {
            call.stamps().coldLimit(coldWait.ends(System.nanoTime()));
        }
        if (call.stamps().isAwaitingRecords()) {
            call.stamps().resumes(Cause.BUSY, System.nanoTime());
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
        for (int rows = 0; !done && next < looking.size(); rows++) {
            phase = Phase.ASKING;
            if (rows < Slices.ROWS) {
                lookAtNext();
            } else {
                home.slices().next(this::goOn);
            }
            if (phase == Phase.ASKING) {
                phase = Phase.AWAITING;
                return;
            }
        }
        phase = Phase.IDLE;
        if (!done) {
            looked();
        }
    }

    /** Called when the outcome or the turn that the look has waited for has come. */
    void goOn() {
        boolean awaited = phase == Phase.AWAITING;
        phase = Phase.ANSWERED;
        if (awaited && !done) {
            advance();
        } else if (awaited) {
            phase = Phase.IDLE;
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
        if (answer.isDue(session.size()) || home.now().ms() >= deadlineMs) {
            respond();
        } else if (lookAgain) {
            look();
        } else if (answer.lacksColdRecords()) {
            long now = System.nanoTime();
            call.stamps().resumes(Cause.STORE, now);
            coldWait.begins(now);
            arm();
        } else {
            call.stamps().awaitsRecords(System.nanoTime());
            arm();
        }
    }

    private void arm() {
        if (timer != null) {
            timer.cancel();
        }
        timer = home.at(deadlineMs, new Runnable() {
            @Override
            public void run() {
                answer.waitNoLonger();
                if (deadlineMs == expiresMs) {
                    home.tally().add(session.isFollower() ? FOLLOWER_FETCHES_EXPIRED : CONSUMER_FETCHES_EXPIRED, 1);
                }
                if (phase == Phase.IDLE) {
                    look(); // Finds the partitions whose high watermark alone has moved.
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
            newLook(partition, loop, answer.left(), first, false).start();
            return;
        }
        if (ahead == null) {
            int end = Math.min(looking.size(), next + Slices.ROWS);
            ahead = new ParallelRead(this, partitions, looking.subList(next, end), next);
        }
        PartitionLook look = ahead.take(next, answer.left(), first);
        if (look == null) {
            ahead.read(next, answer.left(), first);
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

    /** Returns NONE, or the reason why the partition cannot be read. */
    Errors find(FetchSession.Partition partition) {
        return reader.find(partition, access);
    }

    /** True if the partition is known to be paused, and this fetch does without it. */
    boolean passesOver(FetchSession.Partition partition) {
        return skipsPaused && partition.pause() == FetchSession.Pause.LASTS;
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

    /** Called if the partition's records must be loaded from the store. */
    void awaitsStore(LogName name, String limit) {
        coldWait = coldWait == null ? new ColdWait() : coldWait;
        coldWait.add(limit);
        call.stamps().read(name.topic(), name.partition(), null);
        answer.awaitsStore();
    }

    /** Enters an error: this broker has no such replica, or the request cannot be served. */
    void refused(FetchSession.Partition partition, FetchResponseData.PartitionData row) {
        home.tally().add(Counted.FAILED_FETCHES, 1);
        answer.refused(partition, row);
    }

    private void respond() {
        if (timer != null) {
            answer.withholdRevoked(reader, access);
        }
        if (!call.allowance().takeFetched(answer.bytes())) {
            answer.withhold(session);
        }
        answer.count(home.tally(), session.isFollower(), reader.image());
        boolean wide = answer.rows() > WIDE_ROWS;
        FetchResponse response = answer.take(session);
        answer.addHints(response, reader.image(), call);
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
        boolean busy = firstLook || phase == Phase.ASKING || phase == Phase.AWAITING;
        if (done || !call.connectionOpen() || !busy && !overlaps()) {
            return false;
        }
        answer.waitNoLonger();
        if (!busy) {
            scheduleLook();
        }
        return true;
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

package io.tidemark.broker.core.transaction;

import io.tidemark.broker.core.transaction.TransactionTable.Row;
import io.tidemark.broker.core.transaction.WaitingRequests.Waiting;
import io.tidemark.model.MonoTime;
import io.tidemark.model.WallTime;
import io.tidemark.model.metadata.ErrorCode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;

/**
 * Coordinates the transactions of one partition of {@code __transaction_state} in one leader epoch: a state machine
 * from (state, event, now) to (state, effects). Each transactional id moves through these states:
 *
 * <pre>
 *   (unknown)        --InitProducerId-------------------------&gt; Empty
 *   Empty, Complete  --InitProducerId-------------------------&gt; Empty, next epoch
 *   Empty, Complete  --a partition is added-------------------&gt; Ongoing
 *   Empty, Complete  --abort by a new client------------------&gt; PrepareAbort, next epoch
 *   Empty, Complete  --unused for too long--------------------&gt; (unknown)
 *   Ongoing          --EndTxn---------------------------------&gt; Prepare; next epoch for a new client
 *   Ongoing          --timeout, InitProducerId, seal----------&gt; PrepareAbort, next epoch
 *   Prepare          --record replicated, then all markers----&gt; Complete
 * </pre>
 *
 * <p>T0.1: the log is the state. A transition is applied at once and never taken back. Its answer and its markers leave
 * when the high watermark has passed its record. The next leader epoch loads a new coordinator.
 */
public final class Coordinator {
    /**
     * A leader's question waits only this long after the decision of the transaction before. If the markers take
     * longer, something is wrong with a partition, and the questions behind it must not suffer from that.
     */
    private static final long LEADER_PATIENCE_MS = 100;

    private static final int MOST_EXPIRED_PER_TURN = 10_000;

    /** A transaction has this long to end by itself after one of its partitions was sealed (M27). */
    private static final long SEAL_PATIENCE_MS = 300;

    /**
     * The facts that a coordinator starts with.
     *
     * @param epoch the leader epoch of its partition
     * @param newestConnection the newest connection to this broker at the election (T0.10)
     * @param records the last record of each id that does not rest, without tombstones
     * @param logEnd the log end offset
     * @param lastLoss the epoch of the last election from outside the ISR, which may have lost records of this log
     *     (T2.29); {@link StateRecord#NO_LOSS} if none is known
     */
    public record Loaded(
            int epoch,
            long newestConnection,
            Collection<StateRecord> records,
            RestingIds resting,
            long logEnd,
            int lastLoss) {}

    private final TransactionSettings settings;
    private final int epoch;
    private final long newestConnection;
    private final long loadedEnd;
    private final int lastLoss;
    private final TransactionTable table;
    private final StateLog log;
    private final CommitHold hold;
    private final PendingMarkers markers = new PendingMarkers();
    private final WaitingRequests waiting = new WaitingRequests();
    private final ArrayDeque<Long> freeProducerIds = new ArrayDeque<>();
    private final ArrayDeque<String> needProducerIds = new ArrayDeque<>();
    private Leaders leaders;
    private boolean writable;
    /** Until then even the record of T2.24 waits: the leader may still give way to a longer log (B26). */
    private boolean wasWritable;

    private long nextExpiryMs;

    /** The time at which the open transactions with a sealed partition are aborted. */
    private long sealDueMs = Long.MAX_VALUE;

    // The time and the effects of the step in progress.
    private long nowMs;
    private long wallMs;
    private List<CoordinatorEffect> effects;

    /** The first event must be {@link CoordinatorEvent.MetadataChanged}. The first turn may have records to append. */
    public Coordinator(TransactionSettings settings, Loaded loaded, MonoTime now, WallTime wall) {
        this.settings = settings;
        this.epoch = loaded.epoch();
        this.newestConnection = loaded.newestConnection();
        this.loadedEnd = loaded.logEnd();
        this.lastLoss = loaded.lastLoss();
        this.table = new TransactionTable(loaded.resting(), now.ms(), wall.ms());
        this.log = new StateLog(loaded.logEnd());
        this.hold = new CommitHold(epoch);
        this.nextExpiryMs = now.ms() + settings.idExpirationCheckMs();
        for (StateRecord record : loaded.records()) {
            table.load(record);
            if (record.transaction().state().ending()) {
                // T2.24: the record does not say which partitions have their markers. They wait for a record of this
                // epoch, which keeps the predecessor's unreplicated Complete record from coming back.
                log.proveLeadership();
                log.holdMarkers(record);
            }
        }
    }

    public List<CoordinatorEffect> step(MonoTime now, WallTime wall, CoordinatorEvent event) {
        nowMs = now.ms();
        wallMs = wall.ms();
        effects = new ArrayList<>();
        if (event instanceof CoordinatorEvent.Requested requested) {
            decide(requested.token(), requested.request(), nowMs + TransactionSettings.PATIENCE_MS);
        } else if (event instanceof CoordinatorEvent.TurnEnded) {
            if (hasUnwritten()) {
                effects.add(new CoordinatorEffect.Append(log.takeUnwritten()));
            }
        } else if (event instanceof CoordinatorEvent.HighWatermarkMoved moved) {
            log.highWatermarkMoved(moved.highWatermark(), this::release);
        } else if (event instanceof CoordinatorEvent.MarkerAnswered answer) {
            if (markers.answered(answer.sent(), answer.error(), nowMs)) {
                complete(answer.sent().id());
            } else if (answer.error() != ErrorCode.NONE
                    && hold.awaited().contains(answer.sent().id())) {
                endHold();
            }
        } else if (event instanceof CoordinatorEvent.MetadataChanged changed) {
            metadata(changed);
        } else if (event instanceof CoordinatorEvent.ProducerIdGranted granted) {
            freeProducerIds.add(granted.producerId());
            while (!freeProducerIds.isEmpty() && !needProducerIds.isEmpty()) {
                decideAgain(needProducerIds.poll());
            }
        } else if (event instanceof CoordinatorEvent.Tick) {
            tick();
        } else if (event instanceof CoordinatorEvent.HoldCommits asked) {
            beginHold(asked);
        } else if (event instanceof CoordinatorEvent.ReleaseCommits asked) {
            if (hold.release(asked, effects)) {
                endHold();
            }
        } else {
            failAll(ErrorCode.NOT_COORDINATOR);
            endHold();
        }
        return effects;
    }

    // ---- requests ----

    private void decide(long token, Request request, long deadlineMs) {
        Row row = request instanceof Request.Inquire
                ? table.active(request.producer().id())
                : table.get(request.id());
        ErrorCode refusal = refusal(row, request);
        if (refusal != ErrorCode.NONE) {
            fail(token, refusal);
            return;
        }
        String id = row == null ? request.id() : row.record().id();
        if (request instanceof Request.Init init) {
            freeProducerIds.removeIf(free -> free < init.lowestId());
        }
        long freeId = freeProducerIds.isEmpty() ? Transaction.NO_ID : freeProducerIds.peek();
        Transaction known = row == null ? null : row.transaction();
        boolean epochsInDoubt = row != null && row.record().idAfterLoss() != lastLoss;
        Decision decision = RequestRules.decide(known, request, epochsInDoubt, freeId, wallMs);
        if (hold.defers(id, decision)) {
            waiting.add(id, new Waiting(token, request, deadlineMs, ErrorCode.CONCURRENT_TRANSACTIONS));
        } else if (decision instanceof Decision.Write write) {
            succeed(token, request, write(id, write.next()));
            if (request instanceof Request.Inquire) {
                watchSeals();
            }
        } else if (decision instanceof Decision.Contained) {
            // Needs no proof of leadership: a later coordinator's marker fences the batch or voids this answer (T3.2).
            answerOnceReplicated(token, row);
        } else if (decision instanceof Decision.Unchanged unchanged) {
            log.proveLeadership();
            if (unchanged.error() == ErrorCode.NONE) {
                succeed(token, request, row);
            } else {
                log.hold(token, new Answer(forClient(unchanged.error(), row), Producer.NONE, epoch));
            }
        } else if (decision instanceof Decision.NeedsId) {
            waiting.add(id, new Waiting(token, request, deadlineMs, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS));
            needProducerIds.add(id);
            effects.add(new CoordinatorEffect.AskForProducerId());
        } else {
            if (decision instanceof Decision.Fence fence) {
                abort(row, fence.aborted(), "a producer with the same transactional id has started");
            }
            awaitEnd(token, request, row, deadlineMs);
        }
    }

    /** T2.29: the record forgets a replaced producer id with the next transaction, but its holder is still fenced. */
    private ErrorCode forClient(ErrorCode error, Row row) {
        return lastLoss != StateRecord.NO_LOSS && row != null && error == ErrorCode.INVALID_PRODUCER_ID_MAPPING
                ? ErrorCode.PRODUCER_FENCED
                : error;
    }

    /** Returns the reason why the rules do not see the request, or NONE. */
    private ErrorCode refusal(Row row, Request request) {
        if (!isLoaded()) {
            return ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
        } else if (!writable) {
            return ErrorCode.COORDINATOR_NOT_AVAILABLE;
        } else if (request instanceof Request.Init init
                && (init.timeoutMs() < 1 || init.timeoutMs() > settings.maxTimeoutMs())) {
            return ErrorCode.INVALID_TRANSACTION_TIMEOUT;
        } else if (request instanceof Request.Init init && row == null && !hasRoomFor(init)) {
            effects.add(new CoordinatorEffect.Say("refuses the new transactional id " + init.id()
                    + ": the broker is at its limit of " + (init.mayBeNew() ? "transactional ids" : "producers")
                    + "; 'tidemark cluster health' names the remedies"));
            return ErrorCode.POLICY_VIOLATION;
        } else if (request instanceof Request.Register register) {
            return refusalToAdd(register.partitions());
        } else if (request instanceof Request.Inquire inquiry) {
            return unknownAmong(List.of(inquiry.partition()));
        } else if (request instanceof Request.Add add) {
            return isLate(row, add, add.connection())
                    ? ErrorCode.COORDINATOR_NOT_AVAILABLE
                    : refusalToAdd(add.partitions());
        } else if (request instanceof Request.End end && !end.newClient() && isLate(row, end, end.connection())) {
            return ErrorCode.COORDINATOR_NOT_AVAILABLE;
        }
        return ErrorCode.NONE;
    }

    /** B45. */
    private boolean hasRoomFor(Request.Init init) {
        return init.mayBeNew() && table.weight() < settings.mostIds();
    }

    /**
     * A transaction gets only partitions that this coordinator's own metadata has. Every successor has later metadata,
     * so it may take an unknown partition for a deleted one.
     */
    private ErrorCode unknownAmong(List<TransactionPartition> partitions) {
        for (TransactionPartition partition : partitions) {
            if (leaders.of(partition.id()) == null) {
                return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
            }
        }
        return ErrorCode.NONE;
    }

    /** A sealed or copied partition joins no transaction. Every client retries this error (M27). */
    private ErrorCode refusalToAdd(List<TransactionPartition> partitions) {
        return hasSealed(partitions) ? ErrorCode.CONCURRENT_TRANSACTIONS : unknownAmong(partitions);
    }

    private boolean hasSealed(Collection<TransactionPartition> partitions) {
        for (TransactionPartition partition : partitions) {
            if (leaders.refusesRecords(partition.id())) {
                return true;
            }
        }
        return false;
    }

    /** T0.10. Notes the connection of an old client's request, unless the request has a wrong producer. */
    private boolean isLate(Row row, Request request, long connection) {
        if (row == null || row.transaction().check(request.producer()) != ErrorCode.NONE) {
            return false;
        }
        row.connections = row.connections.after(connection, newestConnection);
        return row.connections.current() != connection;
    }

    private void succeed(long token, Request request, Row row) {
        if (request instanceof Request.Init init) {
            row.connections = ConnectionOrder.of(init.connection());
        }
        log.hold(token, success(row));
    }

    private void answerOnceReplicated(long token, Row row) {
        if (row.record().offset() < log.highWatermark()) {
            effects.add(new CoordinatorEffect.Answered(token, success(row)));
        } else {
            log.hold(token, success(row));
        }
    }

    private Answer success(Row row) {
        return new Answer(ErrorCode.NONE, row.transaction().holder(), epoch);
    }

    private void awaitEnd(long token, Request request, Row row, long deadlineMs) {
        long untilMs = request.fromLeader() ? row.changedMs() + LEADER_PATIENCE_MS : deadlineMs;
        if (untilMs <= nowMs) {
            fail(token, ErrorCode.CONCURRENT_TRANSACTIONS);
        } else {
            waiting.add(row.record().id(), new Waiting(token, request, untilMs, ErrorCode.CONCURRENT_TRANSACTIONS));
        }
    }

    private void decideAgain(String id) {
        for (Waiting one : waiting.take(id)) {
            decide(one.token(), one.request(), one.deadlineMs());
        }
    }

    private void fail(long token, ErrorCode error) {
        effects.add(new CoordinatorEffect.Answered(token, Answer.undecided(error)));
    }

    /** Fails all requests that wait. Their records may still take effect; a retry finds out. */
    private void failAll(ErrorCode error) {
        log.abandonAnswers(held -> fail(held.token(), error));
        waiting.takeDue(Long.MAX_VALUE).forEach(one -> fail(one.token(), error));
        needProducerIds.clear();
    }

    // ---- transitions ----

    private Row write(String id, Transaction next) {
        Row before = table.get(id);
        boolean keepsId = before != null
                && before.transaction().holder().id() == next.holder().id();
        int idAfterLoss = keepsId ? before.record().idAfterLoss() : lastLoss;
        StateRecord record = log.append(id, next, idAfterLoss, before == null ? null : before.record());
        if (!freeProducerIds.isEmpty()
                && freeProducerIds.peek() == next.holder().id()) {
            freeProducerIds.poll();
        }
        if (next.state().ending()) {
            log.holdMarkers(record);
        }
        return table.put(record, nowMs, wallMs);
    }

    private void abort(Row row, Transaction aborted, String cause) {
        Transaction open = row.transaction();
        effects.add(new CoordinatorEffect.Say(String.format(
                "aborts the transaction of transactional id %s (%s, partitions: %d): %s",
                row.record().id(), open.producer(), open.partitions().size(), cause)));
        write(row.record().id(), aborted);
    }

    private void release(StateLog.Waiter waiter) {
        if (waiter instanceof StateLog.HeldAnswer held) {
            effects.add(new CoordinatorEffect.Answered(held.token(), held.answer()));
        } else if (waiter instanceof StateLog.HeldMarkers held
                && markers.start(held.decision(), epoch, leaders, effects)) {
            complete(held.decision().id());
        }
    }

    /** T2.16, T0.3: the next transaction need not wait for the replication of the Complete record. */
    private void complete(String id) {
        Transaction ending = table.get(id).transaction();
        write(id, ending.completed(ending.holder(), wallMs));
        hold.completed(id, effects);
        decideAgain(id);
    }

    private void metadata(CoordinatorEvent.MetadataChanged changed) {
        leaders = changed.leaders();
        writable = changed.writable();
        wasWritable |= writable;
        watchSeals();
        if (!writable) {
            failAll(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        }
        markers.sendDue(leaders, nowMs, effects).forEach(this::complete);
        if (hold.awaited().stream().anyMatch(this::isStuck)) {
            endHold();
        }
    }

    // ---- cuts ----

    private void beginHold(CoordinatorEvent.HoldCommits asked) {
        if (isLoaded() && !hasStuckCommit()) {
            hold.begin(asked, committing(), nowMs, effects);
        } else {
            fail(asked.token(), ErrorCode.CONCURRENT_TRANSACTIONS);
        }
    }

    private void endHold() {
        hold.end(effects).forEach(this::decideAgain);
    }

    /** True while a {@link CommitHold} is on. */
    public boolean holdsCommits() {
        return hold.isOn();
    }

    /** True if a decided commit cannot get its markers now. A hold would then stall clients in vain (W5). */
    public boolean hasStuckCommit() {
        return committing().stream().anyMatch(this::isStuck);
    }

    private List<String> committing() {
        return table.activeRows().stream()
                .filter(row -> row.transaction().state() == TransactionState.PREPARE_COMMIT)
                .map(row -> row.record().id())
                .toList();
    }

    private boolean isStuck(String id) {
        return !writable
                || markers.missing(id).stream().anyMatch(one -> one.leader() < 0 || one.lastError() != ErrorCode.NONE);
    }

    // ---- time ----

    private void watchSeals() {
        sealDueMs = openInSealed().isEmpty() ? Long.MAX_VALUE : Math.min(sealDueMs, nowMs + SEAL_PATIENCE_MS);
    }

    private List<Row> openInSealed() {
        return table.activeRows().stream()
                .filter(row -> row.transaction().state() == TransactionState.ONGOING
                        && hasSealed(row.transaction().partitions()))
                .toList();
    }

    private void tick() {
        if (hold.nextDeadlineMs() <= nowMs) {
            endHold();
        }
        waiting.takeDue(nowMs).forEach(one -> fail(one.token(), one.ifLate()));
        if (markers.nextDeadlineMs() <= nowMs) {
            markers.sendDue(leaders, nowMs, effects).forEach(this::complete);
        }
        while (decides() && table.nextTimeoutMs() <= nowMs) {
            Row row = table.firstToTimeOut();
            Transaction open = row.transaction();
            // T2.17: a new client learns its next epoch when it aborts, an old client with InitProducerId.
            abort(
                    row,
                    open.aborted(open.producer(), wallMs),
                    "it was open for longer than its transaction.timeout.ms, " + open.timeoutMs());
        }
        if (decides() && sealDueMs <= nowMs) {
            sealDueMs = Long.MAX_VALUE;
            for (Row row : openInSealed()) {
                Transaction open = row.transaction();
                abort(
                        row,
                        open.aborted(open.producer(), wallMs),
                        "one of its topics is sealed for the switch of a mirror");
            }
        }
        if (decides() && nextExpiryMs <= nowMs) {
            List<String> unused = table.removeUnusedSince(nowMs - settings.idExpirationMs(), MOST_EXPIRED_PER_TURN);
            unused.forEach(log::appendTombstone);
            nextExpiryMs = nowMs + (unused.size() == MOST_EXPIRED_PER_TURN ? 1 : settings.idExpirationCheckMs());
        }
    }

    /** True if timeouts take effect. They rest during a hold, which must not turn a timely commit into an abort. */
    private boolean decides() {
        return writable && isLoaded() && !holdsCommits();
    }

    // ---- questions ----

    /** When the next {@link CoordinatorEvent.Tick} is due; {@link Long#MAX_VALUE} if nothing waits for time. */
    public long nextDeadlineMs() {
        long own =
                decides() ? Math.min(table.nextTimeoutMs(), Math.min(nextExpiryMs, sealDueMs)) : hold.nextDeadlineMs();
        return Math.min(own, Math.min(waiting.nextDeadlineMs(), markers.nextDeadlineMs()));
    }

    /** True if {@link CoordinatorEvent.TurnEnded} has records to append. */
    public boolean hasUnwritten() {
        return wasWritable && log.hasUnwritten();
    }

    /** T2.23: true once the loaded records are replicated. Before that, a request or a question must not see them. */
    public boolean isLoaded() {
        return log.highWatermark() >= loadedEnd;
    }

    /** Returns the number of transactional ids, as it counts towards their limit. */
    public long countedIds() {
        return table.weight();
    }

    /** Returns the state of a transactional id; null if the id is unknown. */
    public Transaction transaction(String id) {
        Row row = table.get(id);
        return row == null ? null : row.transaction();
    }

    /** Passes the last record of each open or ending transaction to {@code each}. */
    public void forEachActive(Consumer<StateRecord> each) {
        table.activeRows().forEach(row -> each.accept(row.record()));
    }

    /** {@link RestingIds#list}. An id that is used meanwhile is among the {@link #usedIds} afterwards. */
    public int restingIds(int from, int limit, List<StateRecord> records) {
        return table.resting().list(from, limit, records);
    }

    /** Returns the last record of each transactional id that does not rest. */
    public List<StateRecord> usedIds() {
        return table.used();
    }

    /** Returns the partitions that an ending transaction waits for; none until its Prepare record is replicated. */
    public List<MissingMarker> missingMarkers(String id) {
        return markers.missing(id);
    }
}

package io.tidemark.broker.core.transaction;

import io.tidemark.broker.core.transaction.ParticipantEvent.BatchWaits;
import io.tidemark.model.MonoTime;
import io.tidemark.model.ProducerVerdict;
import io.tidemark.model.UploadedOutcome;
import io.tidemark.model.metadata.ErrorCode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;

/**
 * Takes part in transactions at the leader of one partition, in one leader epoch: a state machine from (state, event,
 * now) to (state, effects). It keeps one promise: every transaction that is open in the log gets a marker (T0.8). So it
 * admits a batch only if the coordinator has this partition in the batch's transaction, and it asks about every open
 * transaction for which it has no such answer. Each producer id moves through these states:
 *
 * <pre>
 *   (none)      --a batch waits----------------------------&gt; Registering (T3.3)
 *   (none)      --open in the log at the election----------&gt; Inquiring   (T3.4)
 *   (none)      --open in the part that was copied---------&gt; Aborting    (M23)
 *   (none)      --open in the part that was uploaded-------&gt; Reading     (H8)
 *   Reading     --the store has an outcome-----------------&gt; Restoring, with a marker of our own
 *   Reading     --the store has none-----------------------&gt; Inquiring or Aborting
 *   Registering --yes--------------------------------------&gt; Registered: batches are appended
 *   Registering --no, or the batches' deadline-------------&gt; (none): they are refused (T3.5)
 *   Inquiring   --the transaction is open with us----------&gt; Registered
 *   Inquiring   --the transaction is over------------------&gt; Aborting, with a marker of our own
 *   Registered  --older than transaction.max.timeout.ms----&gt; Inquiring
 *   any         --a marker ends the transaction------------&gt; (none); a question under way is void (T3.2)
 * </pre>
 */
public final class Participant {
    private static final long NEVER = Long.MAX_VALUE;
    private static final int NO_SEQUENCE = -1;
    private static final int LONGEST_INQUIRY_PAUSE_MS = 1_000;

    /** The state of one producer id. Times are monotonic milliseconds. */
    private static final class Entry {
        private final long producerId;

        /** The batches that wait, in the order of their arrival. */
        private final ArrayDeque<BatchWaits> batches = new ArrayDeque<>(2);

        /** The epoch whose transaction has this partition. */
        private short registered = Producer.NO_EPOCH;

        /** The question under way; null if there is none. */
        private ParticipantEffect.Ask question;

        /** The number of batches that were waiting when the question left. A refusal says nothing about later ones. */
        private int askedFor;

        /** True while a transaction from a backup is open. No coordinator has this partition in it. */
        private boolean copied;

        /** Unless this is NONE, only the store decides the open transaction. */
        private UploadedOutcome uploaded = UploadedOutcome.NONE;

        /** True while a marker of our own is being written. */
        private boolean ending;

        private boolean coordinatorBusy;
        private int pauseMs;
        private long askAgainMs = NEVER;
        private long batchesDueMs = NEVER;
        private long doubtMs;

        /** The lowest sequence that has waited, while the log does not know the producer. */
        private int firstSequence = NO_SEQUENCE;

        private Entry(long producerId, long doubtMs) {
            this.producerId = producerId;
            this.doubtMs = doubtMs;
        }

        private long deadlineMs() {
            return Math.min(doubtMs, Math.min(askAgainMs, batchesDueMs));
        }
    }

    private final TransactionSettings settings;
    private final TransactionPartition partition;
    private final LongFunction<ProducerView> log;
    private final MarkerRules markers;
    private final Map<Long, Entry> entries = new LinkedHashMap<>();
    private long questions;

    /** A lower bound of all deadlines. */
    private long earliestMs = NEVER;

    // The time and the effects of the step in progress.
    private long nowMs;
    private List<ParticipantEffect> effects;

    /** @param log returns the current facts about a producer id */
    public Participant(TransactionSettings settings, TransactionPartition partition, LongFunction<ProducerView> log) {
        this.settings = settings;
        this.partition = partition;
        this.log = log;
        this.markers = new MarkerRules(log);
    }

    public List<ParticipantEffect> step(MonoTime now, ParticipantEvent event) {
        nowMs = now.ms();
        effects = new ArrayList<>(2);
        if (event instanceof BatchWaits batch) {
            batchWaits(batch);
        } else if (event instanceof ParticipantEvent.Answered answered) {
            answered(answered.asked(), answered.answer());
        } else if (event instanceof ParticipantEvent.MarkerWritten written) {
            markerWritten(written.marker());
        } else if (event instanceof ParticipantEvent.FoundOpen found) {
            advance(entry(found.producerId()));
        } else if (event instanceof ParticipantEvent.FoundCopied found) {
            Entry entry = entry(found.producerId());
            entry.copied = true;
            advance(entry);
        } else if (event instanceof ParticipantEvent.FoundUploaded found) {
            entry(found.producerId()).uploaded = UploadedOutcome.UNKNOWN;
            effects.add(new ParticipantEffect.AskStore(found.producerId()));
        } else if (event instanceof ParticipantEvent.StoreAnswered answered) {
            storeAnswered(entries.get(answered.producerId()), answered.outcome());
        } else if (event instanceof ParticipantEvent.OwnMarkerDone ended) {
            ownMarkerDone(entries.get(ended.producerId()));
        } else if (event instanceof ParticipantEvent.Tick) {
            earliestMs = NEVER;
            List.copyOf(entries.values()).forEach(this::tick);
        } else {
            entries.values().forEach(entry -> refuseAll(entry, ErrorCode.NOT_LEADER_OR_FOLLOWER));
        }
        return effects;
    }

    private Entry entry(long producerId) {
        return entries.computeIfAbsent(producerId, id -> new Entry(id, nowMs + settings.maxTimeoutMs()));
    }

    private void batchWaits(BatchWaits batch) {
        if (batch.producer().id() < 0 || batch.producer().epoch() < 0) {
            effects.add(new ParticipantEffect.Released(batch.token(), ErrorCode.INVALID_PRODUCER_EPOCH));
            return;
        }
        Entry entry = entry(batch.producer().id());
        entry.batches.add(batch);
        long dueMs = Math.min(batch.deadlineMs(), nowMs + TransactionSettings.PATIENCE_MS);
        entry.batchesDueMs = Math.min(entry.batchesDueMs, dueMs);
        if (entry.firstSequence == NO_SEQUENCE || batch.firstSequence() < entry.firstSequence) {
            entry.firstSequence = batch.firstSequence();
        }
        advance(entry);
    }

    /** Releases the batches that need not wait, and asks the next question. Called after each change of an entry. */
    private void advance(Entry entry) {
        ProducerView known = log.apply(entry.producerId);
        entry.copied &= known.open();
        entry.uploaded = known.open() ? entry.uploaded : UploadedOutcome.NONE;
        while (!entry.batches.isEmpty()) {
            short epoch = entry.batches.peek().producer().epoch();
            if (epoch < Math.max(known.epoch(), entry.registered)) {
                // T3.1. A late batch must not hold up registered ones, which later batches would overtake.
                releaseFirst(entry, ErrorCode.INVALID_PRODUCER_EPOCH);
            } else if (isRegistered(entry, epoch, known)) {
                releaseFirst(entry, ErrorCode.NONE);
            } else {
                break;
            }
        }
        if (entry.question == null && !entry.ending && entry.askAgainMs == NEVER) {
            if (entry.uploaded != UploadedOutcome.NONE) {
                restoreOnceKnown(entry, known);
            } else if (entry.copied) {
                abort(entry, new Producer(entry.producerId, (short) Math.max(0, known.epoch())), known);
            } else if (known.open() && known.epoch() != entry.registered) {
                ask(entry, new Request.Inquire(new Producer(entry.producerId, known.epoch()), partition));
            } else if (!entry.batches.isEmpty()) {
                ask(entry, registration(entry.batches.peek()));
            } else if (entry.registered == Producer.NO_EPOCH && (known.known() || entry.firstSequence == NO_SEQUENCE)) {
                entries.remove(entry.producerId);
                return;
            }
        }
        earliestMs = Math.min(earliestMs, entry.deadlineMs());
    }

    /** A batch must not join an open transaction of another epoch. */
    private static boolean isRegistered(Entry entry, short epoch, ProducerView known) {
        return epoch == entry.registered && !entry.ending && (!known.open() || known.epoch() == epoch);
    }

    private Request registration(BatchWaits batch) {
        return batch.newClient()
                ? new Request.Register(batch.transactionalId(), batch.producer(), List.of(partition))
                : new Request.Verify(batch.transactionalId(), batch.producer(), partition);
    }

    private void ask(Entry entry, Request request) {
        entry.question = new ParticipantEffect.Ask(questions++, request);
        entry.askedFor = entry.batches.size();
        effects.add(entry.question);
    }

    private void answered(ParticipantEffect.Ask asked, Answer answer) {
        Producer producer = asked.request().producer();
        Entry entry = entries.get(producer.id());
        if (entry == null || !asked.equals(entry.question)) {
            return;
        }
        entry.question = null;
        entry.coordinatorBusy = answer.error() == ErrorCode.CONCURRENT_TRANSACTIONS;
        ProducerView known = log.apply(producer.id());
        boolean inquiry = asked.request() instanceof Request.Inquire;
        if (inquiry && answer.error() == ErrorCode.TRANSACTION_ABORTABLE) {
            // The coordinator has proved that it leads (T2.28). Its epoch may be low if its topic was created again.
            abort(entry, producer, known);
        } else if (answer.coordinatorEpoch() < Math.max(0, known.coordinatorEpoch())) {
            // No coordinator has decided, or one whose successor has already ended a transaction of this producer.
            pause(entry);
        } else if (answer.error() == ErrorCode.NONE) {
            entry.registered = producer.epoch();
            entry.doubtMs = nowMs + settings.maxTimeoutMs();
            entry.pauseMs = 0;
        } else if (inquiry) {
            pause(entry);
        } else {
            refuse(entry, producer, answer.error());
        }
        advance(entry);
    }

    private void abort(Entry entry, Producer producer, ProducerView known) {
        entry.ending = true;
        Marker marker = new Marker(producer, false, Math.max(0, known.coordinatorEpoch()), false, Marker.NO_DECISION);
        effects.add(new ParticipantEffect.Abort(marker, entry.copied));
    }

    private void storeAnswered(Entry entry, UploadedOutcome outcome) {
        if (entry != null && entry.uploaded == UploadedOutcome.UNKNOWN) {
            entry.uploaded = outcome;
            advance(entry);
        }
    }

    private void restoreOnceKnown(Entry entry, ProducerView known) {
        if (entry.uploaded != UploadedOutcome.UNKNOWN) {
            entry.ending = true;
            effects.add(new ParticipantEffect.Restore(restoring(entry, known)));
        }
    }

    private static Marker restoring(Entry entry, ProducerView known) {
        return new Marker(
                new Producer(entry.producerId, (short) Math.max(0, known.epoch())),
                entry.uploaded == UploadedOutcome.COMMIT,
                Math.max(0, known.coordinatorEpoch()),
                false,
                Marker.NO_DECISION);
    }

    private void refuse(Entry entry, Producer producer, ErrorCode error) {
        entry.firstSequence = NO_SEQUENCE;
        while (entry.askedFor > 0 && entry.batches.peek().producer().equals(producer)) {
            releaseFirst(entry, error == ErrorCode.PRODUCER_FENCED ? ErrorCode.INVALID_PRODUCER_EPOCH : error);
        }
    }

    private void pause(Entry entry) {
        int longestMs = entry.batches.isEmpty() ? LONGEST_INQUIRY_PAUSE_MS : settings.maxRetryMs();
        entry.pauseMs = Math.max(1, Math.min(Math.max(2 * entry.pauseMs, settings.retryMs()), longestMs));
        entry.askAgainMs = nowMs + entry.pauseMs;
    }

    private void markerWritten(Marker marker) {
        markers.written(marker);
        Entry entry = entries.get(marker.producer().id());
        if (entry == null) {
            return;
        }
        if (marker.ends(entry.registered)) {
            entry.registered = Producer.NO_EPOCH;
        }
        // The question about a new client's next transaction stays valid: it usually waits for this very marker.
        if (entry.question != null
                && marker.ends(entry.question.request().producer().epoch())) {
            entry.question = null;
        }
        entry.askAgainMs = NEVER;
        advance(entry);
    }

    private void ownMarkerDone(Entry entry) {
        entry.ending = false;
        if (log.apply(entry.producerId).open()) {
            pause(entry);
        }
        advance(entry);
    }

    private void tick(Entry entry) {
        if (entry.batchesDueMs <= nowMs) {
            // All of them: a later batch must not be appended before an earlier one.
            boolean knowsError =
                    !entry.batches.isEmpty() && entry.batches.peek().newClient();
            refuseAll(
                    entry,
                    entry.coordinatorBusy && knowsError
                            ? ErrorCode.CONCURRENT_TRANSACTIONS
                            : ErrorCode.NOT_ENOUGH_REPLICAS);
        }
        if (entry.askAgainMs <= nowMs) {
            entry.askAgainMs = NEVER;
        }
        if (entry.doubtMs <= nowMs) {
            entry.doubtMs = nowMs + settings.maxTimeoutMs();
            entry.registered = Producer.NO_EPOCH;
            entry.firstSequence = NO_SEQUENCE;
        }
        advance(entry);
    }

    private void refuseAll(Entry entry, ErrorCode error) {
        while (!entry.batches.isEmpty()) {
            releaseFirst(entry, error);
        }
    }

    private void releaseFirst(Entry entry, ErrorCode error) {
        effects.add(new ParticipantEffect.Released(entry.batches.poll().token(), error));
        entry.askedFor = Math.max(0, entry.askedFor - 1);
        if (entry.batches.isEmpty()) {
            entry.batchesDueMs = NEVER;
        }
    }

    // ---- questions ----

    /** T3.2: true if a transactional batch of this producer may be appended now. */
    public boolean admits(Producer producer) {
        Entry entry = entries.get(producer.id());
        return entry != null
                && producer.epoch() >= 0
                && isRegistered(entry, producer.epoch(), log.apply(producer.id()));
    }

    /**
     * T3.1: checks the sequence of an admitted batch whose producer the log does not know. A new client starts at 0. An
     * old client must not start behind a batch that has waited in vain, and that it will send again.
     */
    public ProducerVerdict checkFirst(Producer producer, boolean newClient, int sequence) {
        int expected = newClient ? 0 : entries.get(producer.id()).firstSequence;
        return expected == NO_SEQUENCE || sequence <= expected
                ? ProducerVerdict.FRESH
                : new ProducerVerdict.OutOfOrderSequence(producer.id(), expected, sequence);
    }

    /**
     * T3.6. Changes nothing.
     *
     * @param coordinatorEpoch the epoch of the producer's coordinator in this broker's metadata; -1 if it has none
     */
    public MarkerVerdict judge(Marker marker, int coordinatorEpoch) {
        Entry entry = entries.get(marker.producer().id());
        if (entry != null && contradictsStore(entry, marker)) {
            return new MarkerVerdict.Refused(ErrorCode.KAFKA_STORAGE_ERROR);
        }
        // The producer may have added this partition to a later transaction, whose batches still wait (M23).
        boolean endsCopied = entry != null && entry.copied && entry.uploaded == UploadedOutcome.NONE;
        return markers.judge(
                endsCopied ? MarkerRules.changed(marker, false, marker.coordinatorEpoch()) : marker, coordinatorEpoch);
    }

    /** A coordinator's marker may be that of a later transaction. It is sent again, and then finds nothing open. */
    private boolean contradictsStore(Entry entry, Marker marker) {
        if (entry.uploaded == UploadedOutcome.NONE) {
            return false;
        }
        ProducerView known = log.apply(entry.producerId);
        return known.open() && (entry.uploaded == UploadedOutcome.UNKNOWN || !marker.equals(restoring(entry, known)));
    }

    /** When the next {@link ParticipantEvent.Tick} is due; {@link Long#MAX_VALUE} if nothing waits for time. */
    public long nextDeadlineMs() {
        return earliestMs;
    }
}

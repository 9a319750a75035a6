package io.tidemark.broker.partition;

import io.tidemark.broker.core.transaction.Marker;
import io.tidemark.broker.core.transaction.Participant;
import io.tidemark.broker.core.transaction.ParticipantEffect;
import io.tidemark.broker.core.transaction.ParticipantEvent;
import io.tidemark.broker.core.transaction.Producer;
import io.tidemark.broker.core.transaction.ProducerView;
import io.tidemark.broker.core.transaction.TransactionPartition;
import io.tidemark.broker.partition.remote.NotLoaded;
import io.tidemark.broker.storage.log.ProducerState;
import io.tidemark.model.UploadedOutcome;
import io.tidemark.model.metadata.ErrorCode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Runs the {@link Participant} of a partition that this broker leads, a new one in each leader epoch, and carries out
 * its effects. Called on the partition loop only, from work of the partition.
 */
final class ParticipantHost {
    /** R5.11: the timeout of a Produce is meant for replication, so even one of 0 leaves time to ask the coordinator. */
    private static final long LEAST_WAIT_MS = 1_000;

    private final OpenPartition partition;
    private final BiConsumer<Marker, Consumer<ErrorCode>> ownMarkers;
    private final Map<Long, Consumer<ErrorCode>> waiting = new HashMap<>(0);
    private final EarliestTimer timer;

    /** Null until the first transaction of a leader epoch. */
    private Participant participant;

    private int leaderEpoch;

    /** @param ownMarkers writes a marker that the participant has decided on */
    ParticipantHost(OpenPartition partition, BiConsumer<Marker, Consumer<ErrorCode>> ownMarkers) {
        this.partition = partition;
        this.ownMarkers = ownMarkers;
        this.timer = new EarliestTimer(partition.loop(), () -> partition.work().run(this::tick));
    }

    /** Returns the participant of the current leader epoch. This broker must lead the partition. */
    Participant participant() {
        resignIfDeposed();
        if (participant == null) {
            leaderEpoch = partition.replica().state().leaderEpoch();
            participant = new Participant(
                    partition.loop().transactions().settings(),
                    new TransactionPartition(partition.name().topic(), partition.id()),
                    this::view);
            partition.log().producers().forEachOpen(this::foundOpen);
        }
        return participant;
    }

    private void foundOpen(long producerId, ProducerState state) {
        if (state.openTransactionStart() < partition.pointer().remoteEnd()) {
            tell(new ParticipantEvent.FoundUploaded(producerId));
        }
        tell(
                state.openTransactionStart() < partition.log().origin().copiedEnd()
                        ? new ParticipantEvent.FoundCopied(producerId)
                        : new ParticipantEvent.FoundOpen(producerId));
    }

    private ProducerView view(long producerId) {
        ProducerState state = partition.log().producers().get(producerId);
        return new ProducerView(state.epoch(), state.openTransactionStart() >= 0, state.coordinatorEpoch());
    }

    /** Called after new metadata. A new leader asks about the transactions that are open in its log (T0.8). */
    void review() {
        resignIfDeposed();
        if (partition.replica().takesWrites()
                && partition.log().producers().oldestOpenTransaction().isPresent()) {
            participant();
        }
    }

    private void resignIfDeposed() {
        if (participant != null && !partition.leadsIn(leaderEpoch)) {
            resign();
        }
    }

    /** Fails all waiting batches. */
    void resign() {
        Participant former = participant;
        participant = null;
        timer.cancel();
        if (former != null) {
            former.step(partition.loop().now(), new ParticipantEvent.Resigned())
                    .forEach(effect -> carryOut(former, effect));
        }
    }

    /** Holds a batch until it is admitted or refused. {@code then} receives the outcome. */
    void await(TransactionalWrite write, Producer producer, int firstSequence, Consumer<ErrorCode> then) {
        long token = partition.loop().nextToken();
        waiting.put(token, then);
        long deadlineMs = Math.max(write.deadlineMs(), partition.loop().now().ms() + LEAST_WAIT_MS);
        tell(new ParticipantEvent.BatchWaits(
                token, write.transactionalId(), producer, write.newClient(), firstSequence, deadlineMs));
    }

    void tell(ParticipantEvent event) {
        Participant told = participant();
        List<ParticipantEffect> effects = told.step(partition.loop().now(), event);
        timer.noLaterThan(told.nextDeadlineMs());
        effects.forEach(effect -> carryOut(told, effect));
    }

    /** Passes an event on when its turn comes, unless the leader epoch of that participant has ended by then. */
    void tellLater(Participant addressee, ParticipantEvent event) {
        partition.work().run(() -> {
            resignIfDeposed();
            if (participant == addressee) {
                tell(event);
            }
        });
    }

    private void tick() {
        if (participant != null) {
            tellLater(participant, new ParticipantEvent.Tick());
        }
    }

    private void carryOut(Participant source, ParticipantEffect effect) {
        if (effect instanceof ParticipantEffect.Released released) {
            waiting.remove(released.token()).accept(released.error());
        } else if (effect instanceof ParticipantEffect.Ask ask) {
            partition
                    .loop()
                    .transactions()
                    .ask(ask.request(), answer -> tellLater(source, new ParticipantEvent.Answered(ask, answer)));
        } else if (effect instanceof ParticipantEffect.AskStore ask) {
            askStore(source, ask.producerId());
        } else if (effect instanceof ParticipantEffect.Restore restore) {
            restore(source, restore.marker());
        } else if (effect instanceof ParticipantEffect.Abort abort) {
            Producer producer = abort.marker().producer();
            ownMarkers.accept(abort.marker(), error -> {
                if (error == ErrorCode.NONE && abort.copied()) {
                    partition
                            .loop()
                            .log(
                                    partition.name(),
                                    () -> "aborted the transaction of " + producer
                                            + ", which was open in the copied log");
                } else if (error == ErrorCode.NONE) {
                    OpenPartition.LOG.warn(
                            "[{}] aborted the open transaction of {}: its coordinator has ended it, but the marker is"
                                    + " not in this log. If it was committed, its records in this partition are lost;"
                                    + " look for an unclean election",
                            partition.name(),
                            producer);
                }
                tellLater(source, new ParticipantEvent.OwnMarkerDone(producer.id()));
            });
        }
    }

    /** Waits for the store as a consumer does, so {@code health} and {@code why} name its failures. */
    private void askStore(Participant source, long producerId) {
        RemoteReads remote = partition.remote();
        long offset = partition.pointer().remoteEnd() - 1;
        try {
            UploadedOutcome outcome = remote.log.outcomeOfOpen(producerId);
            remote.succeeded(offset);
            tellLater(source, new ParticipantEvent.StoreAnswered(producerId, outcome));
        } catch (NotLoaded missing) {
            remote.await(
                    missing,
                    offset,
                    () -> partition.work().run(() -> {
                        if (participant == source) {
                            askStore(source, producerId);
                        }
                    }));
        }
    }

    private void restore(Participant source, Marker marker) {
        ownMarkers.accept(marker, error -> {
            if (error == ErrorCode.NONE) {
                OpenPartition.LOG.warn(
                        "[{}] {} the open transaction of {} again: the cold tier has records of it with that outcome, but"
                                + " the marker is not in this log. Its last records may be lost too; look for an"
                                + " unclean election",
                        partition.name(),
                        marker.commit() ? "committed" : "aborted",
                        marker.producer());
            }
            tellLater(
                    source, new ParticipantEvent.OwnMarkerDone(marker.producer().id()));
        });
    }
}

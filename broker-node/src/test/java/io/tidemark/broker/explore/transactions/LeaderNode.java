package io.tidemark.broker.explore.transactions;

import io.tidemark.broker.core.transaction.Marker;
import io.tidemark.broker.core.transaction.MarkerVerdict;
import io.tidemark.broker.core.transaction.Participant;
import io.tidemark.broker.core.transaction.ParticipantEffect;
import io.tidemark.broker.core.transaction.ParticipantEffect.Ask;
import io.tidemark.broker.core.transaction.ParticipantEvent;
import io.tidemark.broker.core.transaction.Producer;
import io.tidemark.broker.core.transaction.ProducerView;
import io.tidemark.broker.core.transaction.TransactionSettings;
import io.tidemark.broker.explore.Interned;
import io.tidemark.model.MonoTime;
import io.tidemark.model.metadata.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Runs a real {@link Participant} over a model of a partition's log. The model assumes the worst: it checks no sequence
 * except for duplicates, and its metadata never fences a coordinator.
 */
final class LeaderNode extends LogNode {
    private static final int NO_COORDINATOR_EPOCH = -1;

    record Elected(Address address, List<Entry> log, int highWatermark, boolean newClient, Bounds.Flaw flaw)
            implements Origin {
        @Override
        public Node create(Interned<Call> calls) {
            return new LeaderNode(this, calls);
        }
    }

    /** An acknowledgement that waits until the high watermark has reached {@code end}. */
    private record Held(int call, int end) {}

    private final boolean newClient;
    private final Bounds.Flaw flaw;
    private final List<Held> held = new ArrayList<>();

    /** Null after the resignation. */
    private Participant core;

    private LeaderNode(Elected origin, Interned<Call> calls) {
        super(origin.address(), calls, origin.log(), origin.highWatermark());
        newClient = origin.newClient();
        flaw = origin.flaw();
        core = new Participant(TransactionSettings.DEFAULTS, Address.partition(address.role()), this::view);
    }

    @Override
    boolean resigned() {
        return core == null;
    }

    @Override
    boolean pauses() {
        return core.nextDeadlineMs() <= PAUSE_MS;
    }

    private ProducerView view(long producerId) {
        ProducerView view = new ProducerView(Producer.NO_EPOCH, false, NO_COORDINATOR_EPOCH);
        for (Entry entry : log) {
            if (entry.value() instanceof Batch batch && batch.producer().id() == producerId) {
                view = new ProducerView(batch.producer().epoch(), true, view.coordinatorEpoch());
            } else if (entry.value() instanceof Marker marker
                    && marker.producer().id() == producerId) {
                view = new ProducerView(marker.producer().epoch(), false, marker.coordinatorEpoch());
            }
        }
        return view;
    }

    /** Returns the producer ids with an open transaction. */
    List<Long> open() {
        return log.stream()
                .flatMap(entry -> entry.value() instanceof Batch batch
                        ? Stream.of(batch.producer().id())
                        : Stream.of())
                .distinct()
                .filter(id -> view(id).open())
                .toList();
    }

    @Override
    void react(Event event) {
        if (event instanceof Event.Started) {
            if (flaw != Bounds.Flaw.NO_INQUIRY) {
                open().forEach(id -> step(0, new ParticipantEvent.FoundOpen(id)));
            }
        } else if (event instanceof Event.Called called) {
            if (call(called.call()) instanceof Call.WriteMarker write) {
                marker(called.call(), write.sent().marker());
            } else {
                produce(called.call());
            }
        } else if (event instanceof Event.Replied replied) {
            step(0, new ParticipantEvent.Answered(((Call.Question) call(replied.call())).ask(), replied.answer()));
        } else if (event instanceof Event.Replicated replicated) {
            highWatermark = replicated.highWatermark();
        } else if (event instanceof Event.Ticked ticked) {
            step(ticked.ms(), new ParticipantEvent.Tick());
        } else {
            step(0, new ParticipantEvent.Resigned());
            release(Integer.MAX_VALUE, ErrorCode.NOT_LEADER_OR_FOLLOWER);
            core = null;
            highWatermark = 0;
        }
        release(highWatermark, ErrorCode.NONE);
    }

    private void release(int upTo, ErrorCode error) {
        held.stream().filter(one -> one.end() <= upTo).forEach(one -> reply(Event.Replied.with(one.call(), error)));
        held.removeIf(one -> one.end() <= upTo);
    }

    /** T3.1. */
    private void produce(int call) {
        Batch batch = ((Call.Produce) call(call)).batch();
        Producer producer = batch.producer();
        int offset = log.stream().map(Entry::value).toList().indexOf(batch);
        if (producer.epoch() < view(producer.id()).epoch()) {
            reply(Event.Replied.with(call, ErrorCode.INVALID_PRODUCER_EPOCH));
        } else if (offset >= 0) {
            held.add(new Held(call, offset + 1));
        } else if (core.admits(producer) || flaw == Bounds.Flaw.NO_REGISTRATION) {
            append(batch);
            held.add(new Held(call, log.size()));
        } else {
            step(0, new ParticipantEvent.BatchWaits(call, TRANSACTIONAL_ID, producer, newClient, 0, Long.MAX_VALUE));
        }
    }

    private void marker(int call, Marker marker) {
        MarkerVerdict verdict = core.judge(marker, NO_COORDINATOR_EPOCH);
        if (verdict instanceof MarkerVerdict.Refused refused) {
            reply(Event.Replied.with(call, refused.error()));
            return;
        }
        int end = log.size() + (verdict instanceof MarkerVerdict.Write ? 1 : 0);
        held.add(new Held(call, flaw == Bounds.Flaw.MARKER_NOT_REPLICATED ? 0 : end));
        carryOut(verdict);
    }

    private void carryOut(MarkerVerdict verdict) {
        if (verdict instanceof MarkerVerdict.Write write) {
            append(write.marker());
            step(0, new ParticipantEvent.MarkerWritten(write.marker()));
        }
    }

    private void step(long nowMs, ParticipantEvent event) {
        for (ParticipantEffect effect : core.step(new MonoTime(nowMs), event)) {
            if (effect instanceof Ask ask) {
                send(new Call.Question(address, ask));
            } else if (effect instanceof ParticipantEffect.Abort abort) {
                carryOut(core.judge(abort.marker(), NO_COORDINATOR_EPOCH));
                step(
                        0,
                        new ParticipantEvent.OwnMarkerDone(
                                abort.marker().producer().id()));
            } else if (effect instanceof ParticipantEffect.Released released) {
                if (released.error() == ErrorCode.NONE) {
                    produce((int) released.token());
                } else {
                    reply(Event.Replied.with(released.token(), released.error()));
                }
            }
        }
    }
}

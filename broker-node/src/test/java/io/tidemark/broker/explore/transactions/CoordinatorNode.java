package io.tidemark.broker.explore.transactions;

import io.tidemark.broker.core.cut.CutQuestion;
import io.tidemark.broker.core.transaction.Coordinator;
import io.tidemark.broker.core.transaction.CoordinatorEffect;
import io.tidemark.broker.core.transaction.CoordinatorEffect.SendMarker;
import io.tidemark.broker.core.transaction.CoordinatorEvent;
import io.tidemark.broker.core.transaction.Leaders;
import io.tidemark.broker.core.transaction.Request;
import io.tidemark.broker.core.transaction.RestingIds;
import io.tidemark.broker.core.transaction.StateRecord;
import io.tidemark.broker.core.transaction.TransactionSettings;
import io.tidemark.broker.core.transaction.TransactionState;
import io.tidemark.broker.explore.Interned;
import io.tidemark.model.MonoTime;
import io.tidemark.model.WallTime;
import io.tidemark.model.metadata.ErrorCode;
import java.util.ArrayList;
import java.util.List;

/** Runs a real {@link Coordinator}. Each event is a turn of its own. */
final class CoordinatorNode extends LogNode {
    private static final WallTime WALL = new WallTime(0);
    private static final int IDS_PER_EPOCH = 100;

    /** @param leaders of the partitions, as the coordinator's metadata names them */
    record Elected(int epoch, List<Entry> log, int highWatermark, List<Leaders.Leader> leaders, long newestConnection)
            implements Origin {
        @Override
        public Node create(Interned<Call> calls) {
            return new CoordinatorNode(this, calls);
        }
    }

    final List<Leaders.Leader> leaders;

    /** Null after the resignation. */
    private Coordinator core;

    /** The core's own deadline also ends the wait of a leader's question, which could then be repeated without end. */
    private boolean markerFailed;

    private int grantedIds;

    private CoordinatorNode(Elected origin, Interned<Call> calls) {
        super(new Address(Address.COORDINATOR, origin.epoch()), calls, origin.log(), origin.highWatermark());
        leaders = new ArrayList<>(origin.leaders());
        StateRecord last = null;
        for (Entry entry : log) {
            if (entry.value() instanceof StateRecord record && record.transaction() != null) {
                last = record;
            }
        }
        core = new Coordinator(
                TransactionSettings.DEFAULTS,
                new Coordinator.Loaded(
                        origin.epoch(),
                        origin.newestConnection(),
                        List.of(last),
                        RestingIds.NONE,
                        log.size(),
                        StateRecord.NO_LOSS),
                new MonoTime(0),
                WALL);
    }

    @Override
    boolean resigned() {
        return core == null;
    }

    @Override
    boolean pauses() {
        return markerFailed;
    }

    boolean isLoaded() {
        return core.isLoaded();
    }

    boolean holdsCommits() {
        return core.holdsCommits();
    }

    TransactionState state() {
        return core.transaction(TRANSACTIONAL_ID).state();
    }

    @Override
    void react(Event event) {
        if (event instanceof Event.Started) {
            passMetadata();
            step(0, new CoordinatorEvent.HighWatermarkMoved(highWatermark));
        } else if (event instanceof Event.Called called && call(called.call()) instanceof Call.OfCut ofCut) {
            long cut = ofCut.question().cut();
            step(
                    0,
                    ofCut.question().step() == CutQuestion.Step.HOLD
                            ? new CoordinatorEvent.HoldCommits(called.call(), cut)
                            : new CoordinatorEvent.ReleaseCommits(called.call(), cut));
        } else if (event instanceof Event.Called called) {
            Request request = call(called.call()) instanceof Call.Question question
                    ? question.ask().request()
                    : ((Call.ClientRequest) call(called.call())).request();
            step(0, new CoordinatorEvent.Requested(called.call(), request));
        } else if (event instanceof Event.Replied replied) {
            ErrorCode error = replied.answer().error();
            SendMarker sent = ((Call.WriteMarker) call(replied.call())).sent();
            int partition = sent.partition().id().partition();
            markerFailed |= error != ErrorCode.NONE && sent.leader().equals(leaders.get(partition));
            step(0, new CoordinatorEvent.MarkerAnswered(sent, error));
        } else if (event instanceof Event.Replicated replicated) {
            highWatermark = replicated.highWatermark();
            step(0, new CoordinatorEvent.HighWatermarkMoved(highWatermark));
        } else if (event instanceof Event.Learned learned) {
            leaders.set(learned.partition(), learned.leader());
            passMetadata();
        } else if (event instanceof Event.Ticked ticked) {
            step(ticked.ms(), new CoordinatorEvent.Tick());
            markerFailed = false;
        } else {
            step(0, new CoordinatorEvent.Resigned());
            core = null;
            highWatermark = 0;
            markerFailed = false;
            return;
        }
        markerFailed &= state().ending();
        if (core.hasUnwritten()) {
            step(0, new CoordinatorEvent.TurnEnded());
        }
    }

    private void passMetadata() {
        List<Leaders.Leader> image = List.copyOf(leaders);
        step(0, new CoordinatorEvent.MetadataChanged(id -> image.get(id.partition()), true));
    }

    private void step(long nowMs, CoordinatorEvent event) {
        for (CoordinatorEffect effect : core.step(new MonoTime(nowMs), WALL, event)) {
            if (effect instanceof CoordinatorEffect.Append append) {
                append.records().forEach(this::append);
            } else if (effect instanceof CoordinatorEffect.Answered answered) {
                reply(new Event.Replied((int) answered.token(), answered.answer()));
            } else if (effect instanceof SendMarker marker) {
                // The hint that an attempt is a retry changes no verdict, and would only make more states differ.
                send(new Call.WriteMarker(
                        address,
                        new SendMarker(marker.id(), marker.partition(), marker.leader(), marker.marker(), false)));
            } else if (effect instanceof CoordinatorEffect.AskForProducerId) {
                step(0, new CoordinatorEvent.ProducerIdGranted(IDS_PER_EPOCH * (address.epoch() + 1L) + grantedIds++));
            }
        }
    }
}

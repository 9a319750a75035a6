package io.tidemark.broker.core.transaction;

import static io.tidemark.broker.core.transaction.Samples.A;
import static io.tidemark.broker.core.transaction.Samples.ID;
import static io.tidemark.broker.core.transaction.Samples.PID;
import static io.tidemark.broker.core.transaction.Samples.epoch;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.core.transaction.ParticipantEffect.Ask;
import io.tidemark.model.MonoTime;
import io.tidemark.model.metadata.ErrorCode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Runs the participant of partition {@link Samples#A} by hand, over a log that knows at most {@link Samples#PID}. */
final class DrivenParticipant {
    static final ProducerView UNKNOWN = new ProducerView(Producer.NO_EPOCH, false, -1);

    ProducerView known = UNKNOWN;
    final Participant core = new Participant(TransactionSettings.DEFAULTS, A, id -> id == PID ? known : UNKNOWN);

    /** The questions that were asked and not answered yet. */
    final ArrayDeque<Ask> questions = new ArrayDeque<>();

    /** The verdict on each released batch by its token, in the order of the releases. */
    final Map<Long, ErrorCode> released = new LinkedHashMap<>();

    final List<Marker> ownMarkers = new ArrayList<>();
    int storeReads;
    long nowMs = 5_000;
    private long tokens;

    /** Puts an open transaction into the log. */
    void open(int epoch) {
        known = new ProducerView((short) epoch, true, known.coordinatorEpoch());
    }

    /** Lets a batch wait, and returns its token. */
    long batch(boolean newClient, int epoch) {
        return batch(newClient, epoch, 0, 30_000);
    }

    long batch(boolean newClient, int epoch, int sequence, int timeoutMs) {
        step(new ParticipantEvent.BatchWaits(tokens, ID, epoch(epoch), newClient, sequence, nowMs + timeoutMs));
        return tokens++;
    }

    /** Answers the oldest question as the coordinator of epoch 0, and returns its request. */
    Request answer(ErrorCode error) {
        return answer(new Answer(error, Producer.NONE, 0));
    }

    Request answer(Answer answer) {
        Ask asked = questions.remove();
        step(new ParticipantEvent.Answered(asked, answer));
        return asked.request();
    }

    /** Appends a marker to the log. */
    void write(Marker marker) {
        known = new ProducerView(marker.producer().epoch(), false, marker.coordinatorEpoch());
        step(new ParticipantEvent.MarkerWritten(marker));
    }

    /** Lets time pass. The participant gets a tick only when it has asked for one. */
    void pass(long ms) {
        long untilMs = nowMs + ms;
        while (core.nextDeadlineMs() <= untilMs) {
            nowMs = Math.max(nowMs, core.nextDeadlineMs());
            step(new ParticipantEvent.Tick());
            assertThat(core.nextDeadlineMs()).as("the deadline after a tick").isGreaterThan(nowMs);
        }
        nowMs = untilMs;
    }

    void step(ParticipantEvent event) {
        for (ParticipantEffect effect : core.step(new MonoTime(nowMs), event)) {
            if (effect instanceof Ask ask) {
                questions.add(ask);
            } else if (effect instanceof ParticipantEffect.Released one) {
                assertThat(released.put(one.token(), one.error()))
                        .as("an earlier release")
                        .isNull();
            } else if (effect instanceof ParticipantEffect.AskStore) {
                storeReads++;
            } else if (effect instanceof ParticipantEffect.Restore restore) {
                ownMarkers.add(restore.marker());
            } else {
                ownMarkers.add(((ParticipantEffect.Abort) effect).marker());
            }
        }
    }
}

package io.tidemark.broker.coordinator.share;

import io.tidemark.broker.core.replica.OffsetQuery;
import io.tidemark.broker.core.replica.Replica;
import io.tidemark.broker.core.share.ShareEffect;
import io.tidemark.broker.core.share.ShareMemory;
import io.tidemark.broker.core.share.Stamp;
import io.tidemark.broker.storage.log.TimestampLookup;
import io.tidemark.model.codec.Json;
import io.tidemark.model.metadata.ErrorCode;
import java.time.DateTimeException;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.coordinator.group.ShareGroupAutoOffsetResetStrategy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt to read the stored state of a share partition (Q3.7), and to find where a new group begins (Q4.14).
 * {@link ShareHost} starts it on the partition loop, and retries with a new one.
 */
final class ShareLoad {
    private static final Logger LOG = LoggerFactory.getLogger(ShareLoad.class);

    /** Receives exactly one call, on the partition loop. */
    interface Receiver {
        /** @param start the offset at which the group begins if none is stored */
        void loaded(int stateEpoch, ShareMemory stored, long start);

        /** @param error of the coordinator; NONE if the log is not ready */
        void notLoaded(Errors error, String problem);
    }

    private final SharePlace place;
    private final Receiver receiver;
    private int stateEpoch;
    private ShareMemory stored;

    ShareLoad(SharePlace place, Receiver receiver) {
        this.place = place;
        this.receiver = receiver;
    }

    void start() {
        if (place.partition().state().copy().copied()) {
            // The start offset comes from the source, and its members still get the records there.
            place.loop()
                    .post(() -> receiver.notLoaded(
                            Errors.NONE, "the topic is a mirror's copy, and hands out no records before the switch"));
            return;
        }
        place.askCoordinator(place.key().read(place.currentEpoch()), outcome -> {
            if (outcome.succeeded()) {
                // An elected replica may still truncate or replace its log. Until then the log proves nothing.
                ifLeading(() -> read(StateKey.stateIn(outcome)));
            } else if (outcome.error() == Errors.INVALID_REQUEST) {
                receiver.notLoaded(
                        outcome.error(),
                        "it has no offsets for this partition; if this lasts, stop its members and reset its offsets");
            } else {
                receiver.notLoaded(outcome.error(), place.trouble("read", outcome.error()));
            }
        });
    }

    private void read(ReadShareGroupStateResponseData.PartitionResult row) {
        stateEpoch = row.stateEpoch();
        stored = EpochStamp.without(row);
        Stamp stamp = EpochStamp.among(row.stateBatches());
        Replica replica = place.partition().replica();
        long knownEnd = stamp.knownEnd(replica.epochs(), replica.logEnd());
        Runnable loaded = () -> receiver.loaded(stateEpoch, stored, stored.start());
        if (stored.isNew()) {
            chooseStart(place.settings().reset());
        } else if (stored.end() > knownEnd) {
            // A lost marker lowers the last stable offset, but the records below the loss stay finished.
            offset(OffsetQuery.Bound.LATEST, false, latest -> rewind(Math.min(latest, knownEnd)));
        } else if (stamp.isNone()) {
            write(stored, loaded);
        } else {
            loaded.run();
        }
    }

    private void chooseStart(ShareGroupAutoOffsetResetStrategy reset) {
        LongConsumer begin = start -> receiver.loaded(stateEpoch, stored, start);
        switch (reset.type()) {
            case EARLIEST -> offset(OffsetQuery.Bound.EARLIEST, begin);
            case LATEST -> offset(OffsetQuery.Bound.LATEST, begin);
            default ->
                offset(
                        OffsetQuery.Bound.LATEST,
                        end -> place.partition()
                                .reads()
                                .lookUp(
                                        timestampOf(reset),
                                        end,
                                        0,
                                        (found, error) -> found(
                                                error,
                                                found.map(TimestampLookup.Found::offset)
                                                        .orElse(end),
                                                begin)));
        }
    }

    private static long timestampOf(ShareGroupAutoOffsetResetStrategy byDuration) {
        try {
            return Math.max(0, byDuration.timestamp());
        } catch (ArithmeticException | DateTimeException e) {
            return 0; // The duration is longer than Java can count.
        }
    }

    /**
     * Erases what the stored state says about the offsets from {@code end} on, and reads it again (Q4.16). A log that
     * may still give way to a longer one says nothing about the state (B26).
     */
    private void rewind(long end) {
        if (place.partition().replica().role().mayGiveWay()) {
            receiver.notLoaded(Errors.NONE, "it is ahead of this log, and a longer log may still take over");
            return;
        }
        LOG.warn(
                "[{}] share group {} is ahead of the log, and goes back from offset {} to {}: the log has lost the records"
                        + " in between, or never had them. The group gets the new records at these offsets",
                place.partition().name(),
                Json.of(place.key().group()),
                stored.end(),
                end);
        ShareMemory kept = stored.below(end);
        place.askCoordinator(StateReplacement.mark(writeRequest(kept), stored.end()), ifWritten(this::start));
    }

    private void write(ShareMemory memory, Runnable then) {
        place.askCoordinator(writeRequest(memory), ifWritten(then));
    }

    private AbstractRequest writeRequest(ShareMemory memory) {
        return place.writeRequest(stateEpoch, new ShareEffect.Write(memory, memory.done()), 0);
    }

    private Consumer<PeerOutcome> ifWritten(Runnable then) {
        return outcome -> {
            if (outcome.succeeded()) {
                then.run();
            } else {
                receiver.notLoaded(outcome.error(), place.trouble("written", outcome.error()));
            }
        };
    }

    private void offset(OffsetQuery.Bound bound, LongConsumer then) {
        offset(bound, place.settings().committed(), then);
    }

    private void offset(OffsetQuery.Bound bound, boolean committed, LongConsumer then) {
        OffsetQuery query = new OffsetQuery(SharePlace.CURRENT_EPOCH, bound, true, committed);
        place.partition().reads().offset(query, answer -> found(answer.error(), answer.offset(), then));
    }

    private void found(ErrorCode error, long offset, LongConsumer then) {
        ifLeading(() -> {
            if (error == ErrorCode.NONE) {
                then.accept(offset);
            } else {
                receiver.notLoaded(Errors.NONE, "the log cannot say yet where it begins to read (" + error + ")");
            }
        });
    }

    private void ifLeading(Runnable then) {
        if (place.partition().coordinator().leadsSince(place.epoch())) {
            then.run();
        } else {
            receiver.notLoaded(Errors.FENCED_LEADER_EPOCH, "this broker does not lead the partition in that epoch");
        }
    }
}

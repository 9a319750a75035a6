package io.tidemark.broker.coordinator.share;

import io.tidemark.broker.core.share.Run;
import io.tidemark.broker.core.share.ShareEvent;
import io.tidemark.broker.core.share.SharedPartition;
import io.tidemark.broker.core.share.Span;
import io.tidemark.broker.partition.traffic.Counted;
import io.tidemark.broker.partition.traffic.Tally;
import io.tidemark.broker.storage.log.FileSlice;
import io.tidemark.model.metadata.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Hands out the records of a loaded share partition for its {@link ShareHost}, to one {@link MemberSlot} (slot) at a
 * time: notifies the next waiting member (Q5.8), reads the log for it, and lets the {@link SharedPartition} choose the
 * records. Called on the partition loop only.
 */
final class RecordDispatcher {
    private static final int LEAST_READ_BYTES = 64 << 10;
    private static final int MOST_READ_BYTES = 16 << 20;

    /** A larger read is verified on another thread. */
    private static final int MOST_BYTES_ON_LOOP = 1 << 20;

    private final SharePlace place;
    private final SharedPartition core;
    private final Map<String, MemberSlot> slots;
    private final Function<ShareEvent, List<Run>> step;
    private final ShareCounts counts;

    /** The slot that was called and has not answered; null if there is none. */
    private MemberSlot called;

    private boolean reading;
    /** An estimate from the last read, which sizes the next one. */
    private long bytesPerRecord = 1 << 10;

    /**
     * @param slots the current slot of each member
     * @param step passes an event to the core and returns the acquired records; {@link #callNext} follows
     */
    RecordDispatcher(
            SharePlace place,
            SharedPartition core,
            Map<String, MemberSlot> slots,
            Function<ShareEvent, List<Run>> step,
            ShareCounts counts) {
        this.place = place;
        this.core = core;
        this.slots = slots;
        this.step = step;
        this.counts = counts;
    }

    void callNext() {
        if (called == null && core.line().waiting() > 0) {
            next(place.settings()).ifPresent(slot -> {
                called = slot;
                slot.owner().called(slot);
            });
        }
    }

    private Optional<MemberSlot> next(QueueSettings settings) {
        return reading
                ? Optional.empty()
                : Optional.ofNullable(core.nextInLine(place.visibleEnd(settings), settings.limits()))
                        .map(slots::get);
    }

    /** The slot wants no records now, or has left. */
    void pass(MemberSlot slot) {
        core.line().stepsOut(slot.member());
        called = called == slot ? null : called;
        callNext();
    }

    void take(MemberSlot slot, MemberSlot.Order order, Consumer<MemberSlot.Served> then) {
        QueueSettings settings = place.settings();
        called = called == slot ? null : called;
        core.line().waits(slot.member(), null);
        if (next(settings).orElse(null) == slot) {
            reading = true;
            new Deal(slot, order, settings, then).read();
        } else {
            callNext();
            then.accept(MemberSlot.Served.NOTHING);
        }
    }

    /** One read for one slot. */
    private final class Deal {
        private final MemberSlot slot;
        private final MemberSlot.Order order;
        private final Consumer<MemberSlot.Served> then;
        private final boolean committed;
        private final Span offer;
        private final long wanted;
        /** The records from this offset on are new, not redeliveries. */
        private final long newFrom = core.end();

        private final long begunMs = place.loop().now().ms();

        private Deal(
                MemberSlot slot, MemberSlot.Order order, QueueSettings settings, Consumer<MemberSlot.Served> then) {
            this.slot = slot;
            this.order = order;
            this.then = then;
            this.committed = settings.committed();
            this.offer = core.offer(place.visibleEnd(settings));
            this.wanted = Math.min(order.demand().records(), core.room(slot.member(), settings.limits()));
        }

        /** Clients allow 50 MB and take 500 records. A read far from the end of the log would verify all of it. */
        private void read() {
            long enough = Math.min(MOST_READ_BYTES, Math.max(LEAST_READ_BYTES, 2 * wanted * bytesPerRecord));
            long began = order.allowance().workBegins();
            place.read(offer.first(), (int) Math.min(order.maxBytes(), enough), committed, this::wasRead);
            order.allowance().workEnds(began);
        }

        private void wasRead(SharePlace.Chunk chunk) {
            if (chunk.error() != ErrorCode.NONE && chunk.error() != ErrorCode.OFFSET_OUT_OF_RANGE) {
                refuse(chunk.error());
            } else if (chunk.slice() == null) {
                // A new log start offset reaches the core by itself, and changes the offer.
                decline(0);
            } else if (chunk.slice().length() < order.minBytes() && !chunk.more() && offer.first() == newFrom) {
                chunk.slice().release();
                decline(chunk.slice().length());
            } else {
                scan(chunk);
            }
        }

        private void scan(SharePlace.Chunk chunk) {
            ReadBatches batches = new ReadBatches(chunk, offer.first());
            long completeFrom = place.partition().log().cleaned().completeFrom();
            Runnable scan = () -> {
                boolean sound = false;
                try {
                    sound = batches.scan(newFrom, wanted, completeFrom);
                } finally {
                    ReadBatches found = sound ? batches : null;
                    place.loop().execute(() -> scanned(chunk.slice(), found));
                }
            };
            if (chunk.slice().length() > MOST_BYTES_ON_LOOP || offer.first() < completeFrom) {
                place.partition().directory().workers().readers().execute(scan);
            } else {
                scan.run();
            }
        }

        /** @param batches null if the first batch is damaged */
        private void scanned(FileSlice slice, ReadBatches batches) {
            if (batches == null) {
                place.partition().damage().met(offer.first());
                refuse(ErrorCode.KAFKA_STORAGE_ERROR);
            } else if (slots.get(slot.member()) != slot) {
                end(MemberSlot.Served.NOTHING);
            } else {
                bytesPerRecord = batches.bytesPerRecord();
                List<Run> ranges = step.apply(batches.event(slot.member(), order.demand()));
                counts.acquired(place.loop().now().ms() - begunMs);
                List<FileSlice> sent = batches.cut(ranges);
                Tally ofTopic = place.loop().tally(place.partition().name().topic());
                sent.forEach(part -> ofTopic.add(Counted.BYTES_OUT, part.length()));
                end(new MemberSlot.Served(ErrorCode.NONE, ranges, sent, 0));
            }
            slice.release();
        }

        private void decline(int bytes) {
            core.line().waits(slot.member(), offer);
            end(new MemberSlot.Served(ErrorCode.NONE, List.of(), List.of(), bytes));
        }

        private void refuse(ErrorCode error) {
            if (slots.get(slot.member()) == slot) {
                core.line().stepsOut(slot.member());
            }
            end(MemberSlot.Served.refused(error));
        }

        private void end(MemberSlot.Served served) {
            reading = false;
            then.accept(served);
            callNext();
        }
    }
}

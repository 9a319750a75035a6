package io.tidemark.broker.coordinator.share;

import io.tidemark.broker.core.share.Run;
import io.tidemark.broker.core.share.ShareEffect;
import io.tidemark.broker.core.share.ShareEvent;
import io.tidemark.broker.partition.traffic.Counted;
import io.tidemark.broker.partition.traffic.Tally;
import io.tidemark.broker.storage.log.FileSlice;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.TierPointer;
import java.util.List;
import java.util.function.Consumer;

/**
 * Carries out each {@link ShareEffect.Read} for a {@link ShareHost}: waits for the core's lease, reads the log for the
 * member whose turn it is, verifies the batches, lets the core choose among their records, and cuts out the batches to
 * send. Called on the partition loop only.
 */
final class RecordDispatcher {
    private static final int LEAST_READ_BYTES = 64 << 10;
    private static final int MOST_READ_BYTES = 16 << 20;

    /** A larger read is verified on another thread. */
    private static final int MOST_BYTES_ON_LOOP = 1 << 20;

    /** The way to the core, whose effects the {@link ShareHost} carries out. */
    interface Core {
        /** Returns the first effect of the event, or null. */
        ShareEffect step(ShareEvent event);
    }

    private final SharePlace place;
    private final ShareCounts counts;
    private final Core core;
    private final Runnable proceed;
    private final Runnable loaded;

    /** An estimate from the last read, which sizes the next one. */
    private long bytesPerRecord = 1 << 10;

    /** The delivery that waits for the lease; null if there is none. */
    private Delivery asking;

    /** @param proceed lets the core call the next member */
    RecordDispatcher(SharePlace place, ShareCounts counts, Core core, Runnable proceed) {
        this.place = place;
        this.counts = counts;
        this.core = core;
        this.proceed = proceed;
        this.loaded = () -> {
            core.step(new ShareEvent.RecordsLoaded());
            proceed.run();
        };
    }

    /** @param committed true for read_committed */
    void serve(
            String member,
            MemberSlot.Order order,
            ShareEffect.Read turn,
            boolean committed,
            Consumer<MemberSlot.Served> then) {
        asking = new Delivery(member, order, turn, committed, then);
        // The loop's turn may have begun before the request was sent, and before the lease ran out.
        place.loop().refreshTime();
        long appendedMs =
                place.partition().replica().role().appendedMs(turn.offer().first());
        core.step(new ShareEvent.LeaseAsked(appendedMs));
        if (asking != null) {
            proceed.run(); // Sets the timer for the end of the wait.
        }
    }

    void leaseAnswered(boolean granted) {
        Delivery delivery = asking;
        asking = null;
        if (granted) {
            delivery.read();
        } else {
            delivery.decline(0);
        }
    }

    /** One read for one member. */
    private final class Delivery {
        private final String member;
        private final MemberSlot.Order order;
        private final ShareEffect.Read turn;
        private final boolean committed;
        private final Consumer<MemberSlot.Served> then;

        /** The number of records that the member asks for and has room for. */
        private final long wanted;

        private final long begunMs = place.loop().now().ms();

        private Delivery(
                String member,
                MemberSlot.Order order,
                ShareEffect.Read turn,
                boolean committed,
                Consumer<MemberSlot.Served> then) {
            this.member = member;
            this.order = order;
            this.turn = turn;
            this.committed = committed;
            this.then = then;
            this.wanted = Math.min(order.demand().records(), turn.room());
        }

        /** Clients allow 50 MB and take 500 records. A read far from the end of the log would verify all of it. */
        private void read() {
            long enough = Math.min(MOST_READ_BYTES, Math.max(LEAST_READ_BYTES, 2 * wanted * bytesPerRecord));
            long began = order.allowance().workBegins();
            place.read(
                    turn.offer().first(), (int) Math.min(order.maxBytes(), enough), committed, loaded, this::wasRead);
            order.allowance().workEnds(began);
        }

        private void wasRead(SharePlace.Chunk chunk) {
            if (chunk.error() != ErrorCode.NONE && chunk.error() != ErrorCode.OFFSET_OUT_OF_RANGE) {
                refuse(chunk.error());
            } else if (chunk.slice() == null) {
                // A new log start offset reaches the core by itself, and changes the offer. A block from the store
                // renews it.
                decline(0);
            } else if (chunk.slice().length() < order.minBytes() && !chunk.more() && turn.allNew()) {
                chunk.slice().release();
                decline(chunk.slice().length());
            } else {
                scan(chunk);
            }
        }

        private void scan(SharePlace.Chunk chunk) {
            ReadBatches batches = new ReadBatches(chunk, turn.offer().first());
            TierPointer pointer = place.partition().pointer();
            // A cold read also leaves out the empty batches that stand for lost records.
            long coldTo = turn.offer().first() < pointer.localStart() ? pointer.remoteEnd() : 0;
            long thinnedBelow =
                    Math.max(place.partition().log().thinnedBelow(), Math.max(pointer.compactedTo(), coldTo));
            Runnable scan = () -> {
                boolean sound = false;
                try {
                    sound = batches.scan(turn.newFrom(), wanted, thinnedBelow);
                } finally {
                    ReadBatches found = sound ? batches : null;
                    place.loop().execute(() -> scanned(chunk.slice(), found));
                }
            };
            if (chunk.slice().length() > MOST_BYTES_ON_LOOP || turn.offer().first() < thinnedBelow) {
                place.partition().directory().workers().readers().execute(scan);
            } else {
                scan.run();
            }
        }

        /** @param batches null if the first batch is damaged */
        private void scanned(FileSlice slice, ReadBatches batches) {
            if (batches == null) {
                place.partition().damage().met(turn.offer().first());
                refuse(ErrorCode.KAFKA_STORAGE_ERROR);
            } else if (core.step(batches.event(member, order.demand())) instanceof ShareEffect.Acquired acquired) {
                bytesPerRecord = batches.bytesPerRecord();
                List<Run> ranges = acquired.ranges();
                counts.acquired(place.loop().now().ms() - begunMs);
                List<FileSlice> sent = batches.cut(ranges);
                Tally ofTopic = place.loop().tally(place.partition().name().topic());
                sent.forEach(part -> ofTopic.add(Counted.BYTES_OUT, part.length()));
                end(ShareEvent.ReadEnded.DONE, new MemberSlot.Served(ErrorCode.NONE, ranges, sent, 0));
            } else {
                end(ShareEvent.ReadEnded.DONE, MemberSlot.Served.NOTHING);
            }
            slice.release();
        }

        private void decline(int bytes) {
            end(ShareEvent.ReadEnded.DECLINED, new MemberSlot.Served(ErrorCode.NONE, List.of(), List.of(), bytes));
        }

        private void refuse(ErrorCode error) {
            end(ShareEvent.ReadEnded.FAILED, MemberSlot.Served.refused(error));
        }

        private void end(ShareEvent.ReadEnded outcome, MemberSlot.Served served) {
            core.step(outcome);
            then.accept(served);
            proceed.run();
        }
    }
}

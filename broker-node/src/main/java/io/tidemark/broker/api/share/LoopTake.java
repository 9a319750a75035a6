package io.tidemark.broker.api.share;

import io.tidemark.broker.coordinator.share.MemberSlot;
import io.tidemark.broker.coordinator.share.Queues;
import io.tidemark.broker.core.share.Demand;
import io.tidemark.broker.core.share.Run;
import io.tidemark.broker.storage.log.FileSlice;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Acquires records for one ShareFetch from several partitions of one loop, in a single task of that loop (Q5.12). It
 * ends when the response is full, or with the first partition that does not answer at once: the session may give up a
 * slot meanwhile, which must not be used afterwards.
 */
final class LoopTake implements Runnable, Consumer<MemberSlot.Served> {
    private final Queues queues;
    private final List<MemberSlot> slots;
    private final Consumer<List<MemberSlot.Served>> then;
    private final List<MemberSlot.Served> outcomes = new ArrayList<>();

    /** The records and bytes that still fit into the response. */
    private MemberSlot.Order room;
    /** The number of partitions that divide those bytes among them. */
    private int sharers;

    private boolean running;

    /** @param then receives the outcomes of the first slots, at least one, on the partitions' loop */
    LoopTake(
            Queues queues,
            List<MemberSlot> slots,
            MemberSlot.Order room,
            int sharers,
            Consumer<List<MemberSlot.Served>> then) {
        this.queues = queues;
        this.slots = slots;
        this.room = room;
        this.sharers = sharers;
        this.then = then;
    }

    @Override
    public void run() {
        running = true;
        for (int i = 0; i < slots.size() && (i == 0 || room.demand().records() > 0 && room.maxBytes() > 0); i++) {
            queues.take(slots.get(i), room.with(room.demand(), Math.max(1, room.maxBytes() / sharers--)), this);
            if (outcomes.size() == i) {
                running = false;
                return;
            }
        }
        then.accept(outcomes);
    }

    @Override
    public void accept(MemberSlot.Served outcome) {
        outcomes.add(outcome);
        int records = (int) outcome.ranges().stream().mapToLong(Run::size).sum();
        int bytes = outcome.slices().stream().mapToInt(FileSlice::length).sum();
        Demand demand = room.demand();
        room = room.with(
                new Demand(demand.records() - records, demand.rangeSize(), demand.exact()), room.maxBytes() - bytes);
        if (!running) {
            then.accept(outcomes);
        }
    }
}

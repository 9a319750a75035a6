package io.tidemark.broker.sim;

import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.PartitionState;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.StreamSupport;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;

/**
 * Reads one partition from the beginning, again and again, and checks that everything it receives was exposed (I12).
 * Now and then it pretends that processing failed, and seeks back to where the fetch began.
 */
final class Consumer {
    private static final long TIMEOUT_MICROS = 3_000_000;

    private final Simulation sim;
    private final int node;
    private final String topic;
    private final PartitionId partition;
    private final Chance chance;
    private long offset;
    private int attempt;
    private ConsumerSession session = new ConsumerSession(1);
    private int leaderEpoch;
    /** Responses with records since {@link #readOnceMore}; -1 before. */
    private int served = -1;

    private boolean stopping;
    /** True if neither a fetch nor the pause before one is under way. */
    private boolean idle = true;

    Consumer(Simulation sim, int node, String topic, PartitionId partition, Chance chance) {
        this.sim = sim;
        this.node = node;
        this.topic = topic;
        this.partition = partition;
        this.chance = chance;
    }

    PartitionId partition() {
        return partition;
    }

    @Override
    public String toString() {
        return "consumer " + node + " of " + topic + "-" + partition.partition() + " at " + offset;
    }

    void stop() {
        stopping = true;
    }

    /** True if the consumer has stopped. */
    boolean idle() {
        return idle;
    }

    void start() {
        idle = false;
        sim.queue().after(chance.delay(20_000, 800_000), () -> {
            idle = stopping || sim.checks().history(partition).deleted();
            if (!idle) {
                fetch();
            }
        });
    }

    /**
     * Restarts an idle consumer at the last records of the partition. From now on its processing always fails, so it
     * requests the same records again.
     */
    void readOnceMore() {
        stopping = false;
        served = 0;
        offset = sim.checks().history(partition).lastExposed().base();
        start();
    }

    /** True if the consumer received these records a second time. */
    boolean servedTwice() {
        return served > 1;
    }

    private void fetch() {
        int mine = ++attempt;
        ConsumerSession with = session;
        FetchRequest request = with.request(topic, partition, offset);
        sim.queue().after(sim.network().delay(node, with.broker()), () -> {
            Process there = sim.machine(with.broker()).process();
            if (there == null || !there.answers()) {
                failed(mine);
                return;
            }
            List<Path> rottenBefore = rotten(there);
            ClusterImage before = there.image();
            there.serve(with.loop(there), request, response -> {
                CareChecks.served(before, there.image(), partition, (FetchResponse) response)
                        .ifPresent(sim.checks()::breached);
                AbstractResponse inMemory = SimLink.inMemory(response);
                boolean flippedMeanwhile = !rottenBefore.containsAll(rotten(there));
                sim.queue()
                        .after(
                                sim.network().delay(with.broker(), node),
                                () -> answered(mine, inMemory, flippedMeanwhile));
            });
        });
        sim.queue().after(TIMEOUT_MICROS, () -> failed(mine));
    }

    private void failed(int mine) {
        if (mine == attempt) {
            session.failed();
            again(mine, true);
        }
    }

    private void again(int mine, boolean elsewhere) {
        if (mine != attempt) {
            return;
        }
        attempt++;
        if (elsewhere) {
            Machine asked = sim.machine(chance.between(1, sim.profile().brokers()));
            PartitionState state =
                    asked.process() == null ? null : asked.process().image().partition(partition);
            if (state != null && state.hasLeader() && state.leaderEpoch() >= leaderEpoch) {
                leaderEpoch = state.leaderEpoch();
                session = session.broker() == state.leader() ? session : new ConsumerSession(state.leader());
            }
        }
        start();
    }

    private List<Path> rotten(Process broker) {
        PartitionHost host = sim.decays() ? broker.host(partition) : null;
        return host == null ? List.of() : Decay.rotten(broker.machine(), host);
    }

    /** @param flippedMeanwhile true if a bit flipped during this fetch, perhaps after the broker had verified its batch */
    private void answered(int mine, AbstractResponse response, boolean flippedMeanwhile) {
        if (mine != attempt || sim.checks().history(partition).deleted()) {
            return;
        }
        if (response == null) {
            failed(mine);
            return;
        }
        FetchResponse fetch = (FetchResponse) response;
        boolean taken = session.answered(fetch);
        if (!taken || fetch.data().responses().isEmpty()) {
            again(mine, !taken);
            return;
        }
        FetchResponseData.PartitionData row =
                fetch.data().responses().get(0).partitions().get(0);
        Errors error = Errors.forCode(row.errorCode());
        if (error == Errors.OFFSET_OUT_OF_RANGE) {
            outOfRange(row.logStartOffset());
        } else if (error == Errors.NONE) {
            long began = offset;
            MemoryRecords records = (MemoryRecords) row.records();
            // Only the consumer's own check of the checksums can notice such a bit.
            if (!flippedMeanwhile
                    || StreamSupport.stream(records.batches().spliterator(), false)
                            .allMatch(batch -> batch.isValid())) {
                sim.witness().log(topic, partition).ifPresent(log -> log.receivedUncommitted(began, records));
                read(records.buffer());
            }
            if (offset > began && (served >= 0 || chance.oneIn(10))) {
                served += served >= 0 ? 1 : 0;
                offset = began;
            }
        }
        again(mine, error != Errors.NONE);
    }

    /**
     * Handles an offset out of range. Offsets below the log start were deleted. An offset above a new leader's high
     * watermark may become valid soon (R3.22); after an unclean election it may be lost, so the consumer starts again.
     */
    private void outOfRange(long logStart) {
        if (offset < logStart) {
            offset = logStart;
        } else if (!sim.checks().history(partition).losses().none()) {
            offset = 0;
        }
    }

    private void read(ByteBuffer records) {
        PartitionHistory history = sim.checks().history(partition);
        int at = records.position();
        boolean afterEmpty = false;
        while (records.limit() - at >= BatchHeader.SIZE) {
            BatchHeader header = BatchHeader.read(records, at);
            if (header.sizeInBytes() > records.limit() - at) {
                break;
            }
            PartitionHistory.Batch judged = LogContent.batch(header, records.getInt(at + 17));
            if (sim.compacts()) {
                List<PartitionHistory.Batch> originals = history.compaction.originals(
                        judged, records.slice(at, header.sizeInBytes()), Math.min(offset, header.lastOffset()));
                judged = originals.getLast();
                if (afterEmpty && header.count() == 0) {
                    throw breach("two empty batches in a row, the second at " + header.baseOffset());
                }
                // An answer leaves out empty batches at its start, and runs of them, which have two offsets or more
                // (G1.23).
                boolean leftOut = at == records.position() || !afterEmpty && header.baseOffset() >= offset + 2;
                offset = leftOut ? Math.max(offset, header.baseOffset()) : offset;
                afterEmpty = header.count() == 0;
            }
            if (!history.stands(judged) && !history.losses().excuse(judged)) {
                throw breach("gets " + judged + ", exposed is " + history.exposedAt(judged.base()));
            }
            if (header.nextOffset() > offset) {
                if (header.baseOffset() > Math.max(offset, history.comparableFrom())) {
                    throw breach("offsets from " + offset + " to " + header.baseOffset() + " are skipped");
                }
                offset = header.nextOffset();
            }
            at += header.sizeInBytes();
        }
        if (chance.oneIn(60)) {
            offset = 0;
        }
    }

    private Violation breach(String what) {
        return new Violation("I12", "consumer " + node + " partition " + partition.partition() + ": " + what);
    }
}

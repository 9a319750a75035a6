package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.FakeCall;
import io.tidemark.broker.api.transactions.InitProducerIdHandler;
import io.tidemark.broker.coordinator.transaction.ProducerIdSource;
import io.tidemark.broker.partition.ClientHeap;
import io.tidemark.broker.partition.Heaps;
import io.tidemark.config.ClientLimit;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.TrustedTime;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.server.PassingClients;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the limit of producers with a heap of one megabyte (B44). */
@Tag("cluster")
class ProducerLimitTest extends HandDrivenBroker {
    private static final long DAY_MS = 86_400_000;
    private static final long LIMIT = ClientLimit.PRODUCERS.forHeap(1);
    private static final long WITH_RESERVE = ClientLimit.withReserve(LIMIT);

    @Override
    long heapMegabytes() {
        return 1;
    }

    private PartitionProduceResponse write(TopicState topic, long producer, int sequence) {
        SimpleRecord record = new SimpleRecord(1, new byte[1]);
        return produce(
                topic, MemoryRecords.withIdempotentRecords(Compression.NONE, producer, (short) 0, sequence, record));
    }

    private TopicState withProducers(String name, long count) {
        TopicState topic = open(name);
        for (int producer = 0; producer < count; producer++) {
            assertThat(write(topic, producer, 0).errorCode()).isZero();
        }
        return topic;
    }

    private List<Errors> startProducer() {
        ProducerIdSource ids =
                new ProducerIdSource(quorum, 1, () -> quorum.get().broker(1).epoch());
        FakeCall call = new FakeCall(PassingClients.beginOf(null));
        new InitProducerIdHandler(ids, partitions.producers(), null).handle(call);
        return PassingClients.errors(call.answer.join());
    }

    /** Lets the time pass, and then searches for silent producers. All timestamps are decades behind the cluster's time. */
    private void searchAfter(long ms, TopicState topic) {
        nowMs += ms;
        turn();
        loop.host(topic.partition(0).id()).upkeep().forgetSilentProducers(TrustedTime.at(20_000 * DAY_MS + nowMs));
        settle();
    }

    @Test
    void r5_35_producerWithOldTimestampsStaysForADayAfterItsLastBatchAlsoAtTheLimit() {
        TopicState topic = open("slow");
        searchAfter(0, topic);
        for (int producer = 0; producer < LIMIT; producer++) {
            write(topic, producer, 0);
        }
        searchAfter(0, topic);
        assertThat(write(topic, 7, 1).baseOffset()).isEqualTo(LIMIT);
        searchAfter(DAY_MS - 60_000, topic);
        assertThat(write(topic, 3, 0).baseOffset()).as("a retry").isEqualTo(3);

        searchAfter(60_000, topic);
        assertThat(partitions.producers().describe(List.of())).contains("holds 1 ");
        assertThat(write(topic, 7, 1).baseOffset()).as("a retry").isEqualTo(LIMIT);
    }

    /** The first search cannot tell the producers that have just written from those that the log has loaded. */
    @Test
    void b44_producersOfUnknownArrivalGoByTheirTimestampsOnlyNearTheLimit() {
        TopicState few = withProducers("few", 3);
        searchAfter(0, few);
        searchAfter(DAY_MS / 2, few);
        assertThat(partitions.producers().describe(List.of())).contains("holds 3 ");

        TopicState many = withProducers("many", LIMIT);
        searchAfter(0, many);
        searchAfter(300_000, many);
        assertThat(write(many, 7, 0).baseOffset()).as("a retry").isEqualTo(7);
        searchAfter(300_000, many);
        assertThat(partitions.producers().describe(List.of())).contains("holds 3 ");
    }

    @Test
    void b44_newProducersAreRefusedFirstAndKnownOnesNever() {
        TopicState first = withProducers("first", LIMIT - 1);
        assertThat(startProducer()).isEmpty();
        TopicState second = withProducers("second", WITH_RESERVE - LIMIT + 1);
        assertThat(startProducer()).containsExactly(Errors.POLICY_VIOLATION);

        PartitionProduceResponse refused = write(second, LIMIT, 0);
        assertThat(refused.errorCode()).isEqualTo(Errors.POLICY_VIOLATION.code());
        assertThat(refused.errorMessage()).contains("second-0", "producer.id.expiration.ms");
        assertThat(write(first, 7, 0).baseOffset()).as("a retry").isEqualTo(7);
        assertThat(write(first, 7, 1).baseOffset()).isEqualTo(LIMIT - 1);
        assertThat(produce(second).errorCode()).as("without a producer id").isZero();
    }

    @Test
    void b46_leaderTakesNoProducerThatAFollowerHasNoRoomFor() {
        TopicId id = new TopicId(7, 7);
        quorum.apply(
                new MetadataRecord.TopicCreated("shared", id),
                new MetadataRecord.PartitionCreated(
                        PartitionState.created(new PartitionId(id, 0), List.of(1, 2), List.of(1), 1)));
        TopicState alone = open("alone");
        TopicState shared = quorum.get().topic("shared");
        assertThat(write(shared, 1, 0).errorCode()).isZero();

        partitions.producers().heap().follow(Heaps.with(false, 0, Heaps.FULL), 1);
        PartitionProduceResponse refused = write(shared, 2, 0);
        assertThat(refused.errorCode()).isEqualTo(Errors.POLICY_VIOLATION.code());
        assertThat(refused.errorMessage()).contains("shared-0", "the heap of broker 2");
        assertThat(write(shared, 1, 1).errorCode()).as("a known producer").isZero();
        assertThat(write(alone, 2, 0).errorCode()).isZero();

        partitions.producers().heap().follow(Heaps.with(true, 0, Heaps.FULL), 1);
        assertThat(write(shared, 2, 0).errorCode())
                .as("while the follower is fenced")
                .isZero();
    }

    @Test
    void b46_producersGetWhatGroupsAndTransactionsLeave() {
        TopicState topic = withProducers("t", 1);
        ClientHeap heap = partitions.producers().heap();
        heap.follow(Heaps.with(false, 0), 1);
        heap.groupsTake(heap.room(false));
        assertThat(startProducer()).containsExactly(Errors.POLICY_VIOLATION);
        assertThat(write(topic, 1, 0).errorCode()).as("within the reserve").isZero();
        heap.transactionsTake(heap.room(true));
        assertThat(write(topic, 2, 0).errorMessage()).contains("the heap of broker 1");
        assertThat(write(topic, 1, 1).errorCode()).isZero();
    }

    @Test
    void b44_expiryAndDeletionMakeRoom() {
        TopicState topic = withProducers("expiring", LIMIT);
        assertThat(partitions.producers().warnings()).hasSize(1);
        searchAfter(0, topic);
        searchAfter(DAY_MS, topic);
        assertThat(partitions.producers().describe(List.of())).contains("holds 0 ");

        withProducers("deleted", 3);
        quorum.apply(
                new MetadataRecord.TopicDeleted(quorum.get().topic("deleted").id()));
        publisher.publish(quorum.get());
        settle();
        assertThat(partitions.producers().describe(List.of())).contains("holds 0 ");
    }
}

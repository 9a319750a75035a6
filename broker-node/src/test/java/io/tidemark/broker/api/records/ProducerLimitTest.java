package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.FakeCall;
import io.tidemark.broker.api.transactions.InitProducerIdHandler;
import io.tidemark.broker.app.PassingClients;
import io.tidemark.broker.coordinator.transaction.ProducerIdSource;
import io.tidemark.config.ClientLimit;
import io.tidemark.model.TrustedTime;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.TopicState;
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
                new ProducerIdSource(quorum, 1, () -> quorum.get().broker(1).epoch(), quorum);
        FakeCall call = new FakeCall(PassingClients.beginOf(null));
        new InitProducerIdHandler(ids, partitions.producers(), null).handle(call);
        return PassingClients.errors(call.answer.join());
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
    void b44_expiryAndDeletionMakeRoom() {
        TopicState topic = withProducers("expiring", LIMIT);
        assertThat(partitions.producers().warnings()).hasSize(1);
        loop.host(topic.partition(0).id()).upkeep().forgetSilentProducers(TrustedTime.at(Long.MAX_VALUE / 2));
        settle();
        assertThat(partitions.producers().describe()).contains("holds 0 ");

        withProducers("deleted", 3);
        quorum.apply(
                new MetadataRecord.TopicDeleted(quorum.get().topic("deleted").id()));
        publisher.publish(quorum.get());
        settle();
        assertThat(partitions.producers().describe()).contains("holds 0 ");
    }
}

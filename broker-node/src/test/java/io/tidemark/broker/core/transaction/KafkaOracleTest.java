package io.tidemark.broker.core.transaction;

import static io.tidemark.broker.core.transaction.Samples.A;
import static io.tidemark.broker.core.transaction.Samples.ABORT;
import static io.tidemark.broker.core.transaction.Samples.COMMIT;
import static io.tidemark.broker.core.transaction.Samples.ID;
import static io.tidemark.broker.core.transaction.Samples.NEW;
import static io.tidemark.broker.core.transaction.Samples.OLD;
import static io.tidemark.broker.core.transaction.Samples.PID;
import static io.tidemark.broker.core.transaction.Samples.TIMEOUT_MS;
import static io.tidemark.broker.core.transaction.Samples.add;
import static io.tidemark.broker.core.transaction.Samples.end;
import static io.tidemark.broker.core.transaction.Samples.epoch;
import static io.tidemark.broker.core.transaction.Samples.init;
import static io.tidemark.broker.core.transaction.Samples.stored;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.coordinator.transaction.TransactionMetadata;
import org.apache.kafka.coordinator.transaction.TxnTransitMetadata;
import org.apache.kafka.server.common.TransactionVersion;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the producers in the coordinator's records with those of Kafka's {@link TransactionMetadata}. */
@Tag("core")
class KafkaOracleTest {
    private static final long NEXT_ID = DrivenCoordinator.FIRST_FREE_ID;

    private static TransactionMetadata kafkasEmpty(short epoch, TransactionVersion version) {
        var empty = org.apache.kafka.coordinator.transaction.TransactionState.EMPTY;
        return new TransactionMetadata(ID, PID, -1, -1, epoch, (short) -1, TIMEOUT_MS, empty, Set.of(), -1, 0, version);
    }

    private static void applyAndCompare(TransactionMetadata kafka, TxnTransitMetadata theirs, Transaction ours) {
        kafka.completeTransitionTo(theirs);
        assertThat(ours.producer()).isEqualTo(new Producer(theirs.producerId(), theirs.producerEpoch()));
        assertThat(ours.nextProducerId()).isEqualTo(theirs.nextProducerId());
        assertThat(ours.state().kafkaName()).isEqualTo(theirs.txnState().stateName());
        assertThat(ours.partitions()).hasSameSizeAs(theirs.topicPartitions());
    }

    @ParameterizedTest
    @ValueSource(shorts = {0, 32_765, 32_766})
    void t2_8_t2_14_transactionHasKafkasProducers(short epoch) {
        for (boolean newClient : List.of(OLD, NEW)) {
            for (boolean commit : List.of(COMMIT, ABORT)) {
                compareTransaction(epoch, newClient, commit);
            }
        }
    }

    private static void compareTransaction(short epoch, boolean newClient, boolean commit) {
        TransactionVersion version = newClient ? TransactionVersion.TV_2 : TransactionVersion.TV_0;
        TransactionMetadata kafka = kafkasEmpty(epoch, version);
        DrivenCoordinator ours = new DrivenCoordinator(stored(epoch(epoch)));

        ours.call(add(newClient, epoch(epoch), A));
        Set<TopicPartition> partitions = Set.of(new TopicPartition(A.topic(), 0));
        applyAndCompare(kafka, kafka.prepareAddPartitions(partitions, 1, version), ours.transaction());

        ours.call(end(newClient, epoch(epoch), commit));
        var decided = commit
                ? org.apache.kafka.coordinator.transaction.TransactionState.PREPARE_COMMIT
                : org.apache.kafka.coordinator.transaction.TransactionState.PREPARE_ABORT;
        long nextId = newClient && kafka.isProducerEpochExhausted() ? NEXT_ID : -1;
        applyAndCompare(kafka, kafka.prepareAbortOrCommit(decided, version, nextId, 2, false), ours.transaction());

        ours.settle();
        applyAndCompare(kafka, kafka.prepareComplete(3), ours.transaction());
    }

    @ParameterizedTest
    @ValueSource(shorts = {0, 32_765, 32_766})
    void t2_6_t2_8_initProducerIdGivesKafkasProducer(short epoch) {
        TransactionMetadata kafka = kafkasEmpty(epoch, TransactionVersion.TV_0);
        DrivenCoordinator ours = new DrivenCoordinator(stored(epoch(epoch)));
        ours.call(init(epoch(epoch)));
        applyAndCompare(
                kafka,
                kafka.isProducerEpochExhausted()
                        ? kafka.prepareProducerIdRotation(NEXT_ID, TIMEOUT_MS, 1, true)
                        : kafka.prepareIncrementProducerEpoch(TIMEOUT_MS, Optional.of(epoch), 1),
                ours.transaction());
    }
}

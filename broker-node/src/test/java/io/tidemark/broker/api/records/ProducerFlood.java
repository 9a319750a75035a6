package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.FakeCall;
import io.tidemark.broker.api.TestBroker;
import io.tidemark.broker.api.transactions.InitProducerIdHandler;
import io.tidemark.broker.app.PassingClients;
import io.tidemark.broker.coordinator.transaction.ProducerIdSource;
import io.tidemark.broker.coordinator.transaction.TransactionContext;
import io.tidemark.broker.coordinator.transaction.TransactionLevel;
import io.tidemark.broker.coordinator.transaction.Transactions;
import io.tidemark.broker.core.transaction.TransactionSettings;
import io.tidemark.broker.storage.log.ProducerStates;
import io.tidemark.config.ClientLimit;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.TopicState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * Fills the limits of transactional ids and of producers together, and then loads both again. All producers write to one
 * partition, whose snapshot is then the largest that there can be.
 */
public final class ProducerFlood extends HandDrivenBroker {
    private static final long HEAP_MB = ClientLimit.heapMegabytes();
    private static final int MOST_IDS = (int) ClientLimit.TRANSACTIONAL_IDS.forHeap(HEAP_MB);
    private static final int MOST_PRODUCERS = (int) ClientLimit.withReserve(ClientLimit.PRODUCERS.forHeap(HEAP_MB));
    private static final int AT_ONCE = 100;

    /** A log remembers so many batches of a producer. */
    private static final int BATCHES = 5;

    private Transactions transactions;
    private InitProducerIdHandler starts;

    public static void main(String[] arguments) throws IOException {
        ProducerFlood flood = new ProducerFlood();
        flood.root = Path.of(arguments[0]);
        flood.start();
        try {
            flood.run();
        } finally {
            flood.stop();
        }
        System.out.println("the clients go on");
    }

    private void run() throws IOException {
        assertThat(HEAP_MB).isEqualTo(256);
        TopicState state = startCoordinator();
        assertThat(errors(MOST_IDS, this::begin)).isEmpty();
        assertThat(errors(1, any -> begin(MOST_IDS))).containsExactly(Errors.POLICY_VIOLATION);

        TopicState topic = open("t");
        for (int sequence = 0; sequence < BATCHES; sequence++) {
            int next = sequence;
            assertThat(errors(MOST_PRODUCERS, producer -> send(topic, 0, batch(producer, next))))
                    .isEmpty();
        }
        assertThat(produce(topic, batch(MOST_PRODUCERS, 0)).errorCode()).isEqualTo(Errors.POLICY_VIOLATION.code());
        assertThat(produce(topic, batch(7, 0)).baseOffset()).as("a retry").isEqualTo(7);

        quorum.apply(new MetadataRecord.PartitionChanged(
                state.partition(0).id(), 1, null, null, null, null, null, null, null, null, null));
        publish();
        assertThat(errors(AT_ONCE, this::begin)).isEmpty();
        assertThat(transactions.warnings()).singleElement().asString().contains("holds 102,400 transactional ids");

        CompletableFuture<Boolean> closed = new CompletableFuture<>();
        loop.host(topic.partition(0).id()).close(closed);
        settle();
        assertThat(closed).isCompletedWithValue(true);
        byte[] snapshot = index.newestSnapshot(topic.partition(0).id(), Long.MAX_VALUE - 1)
                .orElseThrow()
                .states();
        delete("t");
        publish();
        assertThat(ProducerStates.fromBytes(snapshot).orElseThrow().size()).isEqualTo(MOST_PRODUCERS);
    }

    private TopicState startCoordinator() {
        quorum.apply(new MetadataRecord.LevelFinalized(MetadataLevel.LATEST));
        ProducerIdSource ids =
                new ProducerIdSource(quorum, 1, () -> quorum.get().broker(1).epoch(), quorum);
        transactions = new Transactions(new TransactionContext(
                1,
                TestBroker.LISTENER,
                new TransactionSettings(FOR_EVER_MS, FOR_EVER_MS, FOR_EVER_MS, 20, 100, MOST_IDS),
                1 << 20,
                quorum,
                partitions,
                ids,
                new TransactionLevel(1, quorum, quorum, quorum),
                image -> {},
                null,
                null,
                System::currentTimeMillis,
                () -> 0));
        starts = new InitProducerIdHandler(ids, partitions.producers(), transactions::submit);
        TopicState state = open(TransactionContext.TOPIC);
        publish();
        return state;
    }

    private void publish() {
        publisher.publish(quorum.get());
        transactions.published(quorum.get());
        do {
            settle();
        } while (transactions.on(loop).stream().anyMatch(host -> host.unavailable() != ErrorCode.NONE));
    }

    private FakeCall begin(int number) {
        FakeCall call = new FakeCall(PassingClients.beginOf("a-transactional-id-of-the-usual-length-" + number));
        starts.handle(call);
        return call;
    }

    private static MemoryRecords batch(long producer, int sequence) {
        return MemoryRecords.withIdempotentRecords(
                Compression.NONE, producer, (short) 0, sequence, new SimpleRecord(1, new byte[1]));
    }

    /** Makes so many calls, and returns their different errors. */
    private List<Errors> errors(int count, IntFunction<FakeCall> calls) {
        return IntStream.iterate(0, first -> first < count, first -> first + AT_ONCE)
                .mapToObj(first -> answered(IntStream.range(first, Math.min(count, first + AT_ONCE))
                        .mapToObj(calls)
                        .toList()))
                .flatMap(List::stream)
                .flatMap(call -> PassingClients.errors(call.answer.join()).stream())
                .distinct()
                .toList();
    }

    private List<FakeCall> answered(List<FakeCall> calls) {
        while (!calls.stream().allMatch(call -> call.answer.isDone())) {
            settle();
        }
        return calls;
    }
}

package io.tidemark.drill.soak.clients;

import io.tidemark.drill.soak.TransactionOutcomes;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Writes transactions, each to all partitions of one topic, and aborts some. Every stint has a new transactional id, and
 * some leave their last transaction open until the coordinator aborts it.
 */
record Payer(TransactionOutcomes transactions) {
    /** Readers wait this long behind an abandoned transaction. */
    private static final int TIMEOUT_MS = 15_000;

    private static final int ABORT_ONE_IN = 6;
    private static final int ABANDON_ONE_IN = 3;

    void run(Stint stint) {
        KafkaProducer<byte[], byte[]> producer =
                stint.producer(Map.of("transactional.id", stint.id(), "transaction.timeout.ms", TIMEOUT_MS));
        try {
            producer.initTransactions();
            for (; stint.goesOn(); stint.pace()) {

                if (stint.onceIn(ABORT_ONE_IN)) {
                    write(producer, false);
                    producer.abortTransaction();
                } else {
                    int number = write(producer, true);
                    producer.commitTransaction();
                    transactions.commit(number);
                    stint.progress().run();
                }
            }
            if (stint.onceIn(ABANDON_ONE_IN)) {
                write(producer, false);
            }
        } finally {
            // A close that may wait would abort the open transaction.
            producer.close(Duration.ZERO);
        }
    }

    private int write(KafkaProducer<byte[], byte[]> producer, boolean willCommit) {
        int number = transactions.begin(willCommit);
        producer.beginTransaction();
        for (int partition = 0; partition < transactions.topic().partitions(); partition++) {
            producer.send(
                    new ProducerRecord<>(
                            transactions.topic().name(), partition, null, TransactionOutcomes.value(partition, number)),
                    (written, error) -> {
                        if (error == null && written.hasOffset()) {
                            transactions.written(written.partition(), number, written.offset());
                        }
                    });
        }
        // Otherwise an abort would drop the records before a broker has them.
        producer.flush();
        return number;
    }
}

package io.tidemark.drill.soak.clients;

import io.tidemark.drill.soak.Breach;
import io.tidemark.drill.soak.Breaches;
import io.tidemark.drill.soak.Lane;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Writes to some lanes with an idempotent producer, and checks the offset of each acknowledgement.
 *
 * @param latencyUs receives the time that each acknowledgement has taken
 */
record Writer(List<Lane> lanes, Breaches breaches, LongConsumer latencyUs) {
    private static final int RECORDS_IN_A_ROUND = 10;
    private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");

    /** Returns when all records are acknowledged. */
    void run(Stint stint) {
        try (KafkaProducer<byte[], byte[]> producer = producer(stint)) {
            for (; stint.goesOn(); stint.pace()) {
                round(producer, stint, RECORDS_IN_A_ROUND);
            }
        }
    }

    /** Returns a producer that never gives a record up: its successors would get other offsets. */
    static KafkaProducer<byte[], byte[]> producer(Stint stint) {
        return stint.producer(Map.of(
                "delivery.timeout.ms",
                Integer.MAX_VALUE,
                "max.block.ms",
                Integer.MAX_VALUE,
                "compression.type",
                CODECS.get(stint.random().nextInt(CODECS.size()))));
    }

    /** Sends up to so many records to each lane. */
    void round(KafkaProducer<byte[], byte[]> producer, Stint stint, int records) {
        for (Lane lane : lanes) {
            for (int count = 0; count < records && lane.hasRoom(); count++) {
                long number = lane.sent();
                long began = System.nanoTime();
                producer.send(record(lane, number), (written, error) -> {
                    if (error != null) {
                        breaches.add(Breach.REFUSED, name(lane, number) + " failed with " + error);
                    } else if (written.hasOffset() && written.offset() != number) {
                        breaches.add(Breach.WRONG, name(lane, number) + " got the offset " + written.offset());
                    } else {
                        lane.acknowledge(number);
                        latencyUs.accept(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - began));
                        stint.progress().run();
                    }
                });
            }
        }
    }

    /** Returns the record with this number, and notes it as sent. */
    static ProducerRecord<byte[], byte[]> record(Lane lane, long number) {
        long nowMs = System.currentTimeMillis();
        lane.sending(number, nowMs);
        return new ProducerRecord<>(
                lane.partition().topic(), lane.partition().partition(), nowMs, lane.key(number), lane.value(number));
    }

    private static String name(Lane lane, long number) {
        return "record " + number + " of " + lane.partition();
    }
}

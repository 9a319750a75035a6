package io.tidemark.drill.judge;

import io.tidemark.drill.ReadRecord;
import io.tidemark.drill.plan.WorkloadPlan.ProducerPlan;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** What the clients of one partition were promised, and the records that it contains in the end. */
public record Promises(TopicPartition partition, List<Ledger> ledgers, List<Reader> readers, List<ReadRecord> records) {
    /** The records of the producer with index i are numbered from i times this constant. */
    public static final long NUMBERS_PER_PRODUCER = 1_000_000_000L;

    public Promises {
        ledgers = List.copyOf(ledgers);
        readers = List.copyOf(readers);
        records = List.copyOf(records);
    }

    /** Returns the records that were acknowledged with acks=all, and are not in the partition. */
    Stream<Missing> missing() {
        Set<Long> present = records.stream().map(ReadRecord::number).collect(Collectors.toSet());
        return ledgers.stream()
                .filter(ledger -> ledger.producer().promises())
                .flatMap(ledger -> ledger.acks().entrySet().stream()
                        .filter(ack -> !present.contains(ack.getKey()))
                        .map(ack -> new Missing(
                                ack.getKey(), ack.getValue(), ledger.ackMs().get(ack.getKey()))));
    }

    /** A missing record, with the offset and the time of its ack. */
    record Missing(long number, long offset, long ackMs) {}

    /**
     * What one producer was promised.
     *
     * @param acks offset by record number
     * @param ackMs wall clock by record number
     * @param givenUp records for which the producer reported an error
     */
    public record Ledger(
            int index, ProducerPlan producer, Map<Long, Long> acks, SortedMap<Long, Long> ackMs, long givenUp) {}

    /**
     * What one consumer or group received, in any order, repeats included.
     *
     * @param name of the consumer or group
     */
    public record Reader(String name, List<ReadRecord> reads) {
        public Reader {
            reads = List.copyOf(reads);
        }
    }
}

package io.tidemark.broker.sim;

import io.tidemark.broker.sim.judge.JudgedLog;
import io.tidemark.broker.sim.judge.JudgedTransaction;
import io.tidemark.model.PartitionId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Tells the judge what the clients of one {@link KafkaLog} have sent and were answered. Only the copy is read in the
 * end.
 */
final class KafkaClients {
    private final Optional<JudgedLog> log;

    /** False for the topic that is deleted and created again, whose copy is another log to the judge. */
    private final boolean promised;

    private final Map<Long, JudgedTransaction> open = new HashMap<>();

    KafkaClients(Simulation sim, String topic, PartitionId id) {
        this.log = sim.witness().log(topic, id);
        this.promised = !topic.equals(MirrorWork.CHANGING);
    }

    /** Receives each batch when the high watermark passes it. */
    void committed(MemoryRecords records) {
        RecordBatch batch = records.firstBatch();
        if (batch.isControlBatch()) {
            JudgedTransaction ended = open.remove(batch.producerId());
            if (ended != null) {
                ended.asksFor(ControlRecordType.parse(batch.iterator().next().key()) == ControlRecordType.COMMIT);
                ended.told();
            }
        } else if (log.isPresent()) {
            JudgedTransaction transaction = batch.isTransactional()
                    ? open.computeIfAbsent(
                            batch.producerId(),
                            id -> new JudgedTransaction("of Kafka from offset " + batch.baseOffset()))
                    : null;
            log.get().sent(records, transaction);
            if (promised) {
                log.get().acknowledged(records, batch.baseOffset());
            }
        }
    }

    void deletesBelow(long offset) {
        log.ifPresent(judged -> judged.deletesBelow(offset));
    }
}

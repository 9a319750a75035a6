package io.tidemark.tool.log;

import io.tidemark.broker.storage.log.BatchCursor.Batch;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.EndMarker;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.record.internal.CompressionType;

/** Describes single batches. */
final class BatchWords {
    private static final int COMPRESSION = 0x07;

    private BatchWords() {}

    static String text(Batch batch) {
        BatchHeader header = batch.header();
        StringBuilder text = new StringBuilder(String.format(
                "  %d to %d, epoch %d, %d records, %d bytes at %s:%d, %s",
                header.baseOffset(),
                header.lastOffset(),
                header.leaderEpoch(),
                header.count(),
                header.sizeInBytes(),
                batch.segment().getFileName(),
                batch.position(),
                time(header.maxTimestamp())));
        if (header.hasProducerId()) {
            text.append(String.format(
                    ", producer %d epoch %d sequence %d",
                    header.producerId(), header.producerEpoch(), header.baseSequence()));
        }
        if (compression(header) != CompressionType.NONE) {
            text.append(", ").append(compression(header).name);
        }
        EndMarker marker = batch.marker();
        if (marker != null) {
            text.append(", " + outcome(marker) + " marker of coordinator epoch " + marker.coordinatorEpoch());
        } else if (header.isTransactional()) {
            text.append(header.isControl() ? ", control batch" : ", transactional");
        }
        return text.toString();
    }

    private static String outcome(EndMarker marker) {
        return marker.commit() ? "COMMIT" : "ABORT";
    }

    static Map<String, Object> json(Batch batch) {
        BatchHeader header = batch.header();
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("baseOffset", header.baseOffset());
        row.put("lastOffset", header.lastOffset());
        row.put("leaderEpoch", header.leaderEpoch());
        row.put("records", header.count());
        row.put("bytes", header.sizeInBytes());
        row.put("segment", batch.segment().getFileName().toString());
        row.put("position", batch.position());
        row.put("checksum", Integer.toUnsignedLong(header.crc()));
        row.put("maxTimestamp", header.maxTimestamp());
        row.put("producerId", header.producerId());
        row.put("producerEpoch", header.producerEpoch());
        row.put("baseSequence", header.baseSequence());
        row.put("compression", compression(header).name);
        row.put("transactional", header.isTransactional());
        row.put("control", header.isControl());
        if (batch.marker() != null) {
            row.put("marker", outcome(batch.marker()));
            row.put("coordinatorEpoch", batch.marker().coordinatorEpoch());
        }
        return row;
    }

    private static CompressionType compression(BatchHeader header) {
        return CompressionType.forId(header.attributes() & COMPRESSION);
    }

    /** In UTC, as the log lines of brokers have it. */
    static String time(long timestampMs) {
        return timestampMs < 0 ? "no time" : Instant.ofEpochMilli(timestampMs).toString();
    }
}

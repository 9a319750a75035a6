package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.RecordCursor;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;

/** Makes batches as a broker receives them, and reads compressed data as Kafka's consumer does. */
final class SentBatches {
    static final ThreadLocal<Unpacker> UNPACKER = ThreadLocal.withInitial(Unpacker::new);

    private static final int JSON_BYTES = 330;

    private SentBatches() {}

    /** Returns a batch of Kafka's producer with JSON records of about 330 bytes. */
    static ByteBuffer json(CompressionType codec, int count) {
        Random random = new Random(count);
        SimpleRecord[] records = new SimpleRecord[count];
        for (int i = 0; i < count; i++) {
            StringBuilder text = new StringBuilder("{\"id\":").append(i);
            for (int field = 0; text.length() < JSON_BYTES - 10; field++) {
                text.append(",\"field").append(field).append("\":").append(random.nextInt(10_000));
            }
            records[i] = new SimpleRecord(i, text.append('}').toString().getBytes(StandardCharsets.US_ASCII));
        }
        return direct(MemoryRecords.withRecords(Compression.of(codec).build(), records)
                .buffer());
    }

    /** Returns a copy outside the heap, where frames from the network are. */
    static ByteBuffer direct(ByteBuffer bytes) {
        return ByteBuffer.allocateDirect(bytes.remaining())
                .put(bytes.duplicate())
                .flip();
    }

    static ByteBuffer body(ByteBuffer batch) {
        return batch.duplicate().position(BatchHeader.SIZE);
    }

    static byte[] packed(Compression compression, byte[] plain) throws IOException {
        ByteBufferOutputStream packed = new ByteBufferOutputStream(plain.length);
        try (OutputStream out = compression.wrapForOutput(packed, RecordBatch.MAGIC_VALUE_V2)) {
            out.write(plain);
        }
        return Utils.toArray(packed.buffer().flip());
    }

    /** Compresses the records, damaged or not, and gives the batch the matching codec, length and checksum. */
    static ByteBuffer packed(ByteBuffer plain, CompressionType codec) throws IOException {
        byte[] body = packed(Compression.of(codec).build(), Utils.toArray(body(plain)));
        ByteBuffer batch = ByteBuffer.allocateDirect(BatchHeader.SIZE + body.length);
        batch.put(plain.slice(0, BatchHeader.SIZE)).put(body).flip();
        batch.putInt(8, batch.limit() - BatchHeader.OVERHEAD);
        batch.put(22, (byte) ((batch.get(22) & ~RecordCursor.CODEC_BITS) | codec.id));
        BatchHeader.read(batch, 0).seal(batch);
        return batch;
    }

    /** Returns true if {@link Unpacker} accepts the data, and fails if Kafka's reader then gets other bytes. */
    static boolean unpacksLikeKafka(CompressionType codec, byte[] packed) throws IOException {
        ByteBuffer ours = UNPACKER.get().unpack(direct(ByteBuffer.wrap(packed)), codec);
        if (ours != null) {
            try (InputStream in = Compression.of(codec)
                    .build()
                    .wrapForInput(ByteBuffer.wrap(packed), RecordBatch.MAGIC_VALUE_V2, BufferSupplier.NO_CACHING)) {
                assertThat(ours).isEqualTo(ByteBuffer.wrap(in.readAllBytes()));
            }
        }
        return ours != null;
    }
}

package io.tidemark.tool.watch;

import com.google.common.collect.Streams;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Says what makes two records the same, and reduces each to a hash, so that a watch keeps no content.
 *
 * @param words "key" or "header NAME"; null if the user has named neither
 */
public record RecordId(String words) {
    public static final RecordId NONE = new RecordId(null);
    private static final String HEADER = "header ";

    /** Reads {@code key} or {@code header:NAME}. Throws IllegalArgumentException. */
    public static RecordId parse(String text) {
        if (!text.matches("key|header:.+")) {
            throw new IllegalArgumentException("the id of a record is 'key' or 'header:NAME', not '" + text + "'");
        }
        return new RecordId(text.replaceFirst("^header:", HEADER));
    }

    long[] of(RecordBatch batch) {
        return Streams.stream(batch).mapToLong(this::of).toArray();
    }

    /** The hash is odd if it is that of the id, and even if it is that of the key and the value. */
    private long of(Record record) {
        ByteBuffer id = id(record);
        Hasher hasher = Hashing.murmur3_128().newHasher();
        if (id != null) {
            return hasher.putBytes(id).hash().asLong() | 1;
        }
        for (ByteBuffer part : Arrays.asList(record.key(), record.value())) {
            hasher.putInt(part == null ? -1 : part.remaining()).putBytes(part == null ? ByteBuffer.allocate(0) : part);
        }
        return hasher.hash().asLong() & ~1L;
    }

    private ByteBuffer id(Record record) {
        if (words == null || !words.startsWith(HEADER)) {
            return words == null ? null : record.key();
        }
        String name = words.substring(HEADER.length());
        for (Header header : record.headers()) {
            if (header.key().equals(name) && header.value() != null) {
                return ByteBuffer.wrap(header.value());
            }
        }
        return null;
    }
}

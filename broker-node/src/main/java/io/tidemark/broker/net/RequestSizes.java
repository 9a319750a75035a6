package io.tidemark.broker.net;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Readable;

/**
 * Judges from its size whether a request is quick to parse and to handle, whatever it contains (X22). Kafka's classes
 * keep the rows of some APIs in hash tables, which need cubic time to grow if the keys are repeated or collide.
 */
final class RequestSizes {
    private static final int SMALL_BYTES = 8 << 10;
    /** A row takes at least three bytes. */
    private static final int SMALL_HASHED_BYTES = 1 << 10;

    private static final int FEW_TOPICS = SMALL_HASHED_BYTES / 3;
    private static final short FLEXIBLE_PRODUCE_VERSION = 9;

    private static final Map<ApiKeys, Boolean> HASHED = new ConcurrentHashMap<>();

    private RequestSizes() {}

    /** {@code apiKey} need not be valid. */
    static boolean isSmall(short apiKey, int bytes) {
        return bytes <= SMALL_HASHED_BYTES
                || (bytes <= SMALL_BYTES
                        && ApiKeys.hasId(apiKey)
                        && !HASHED.computeIfAbsent(ApiKeys.forId(apiKey), RequestSizes::hasHashTable));
    }

    /** Kafka generates a class of such a name for each table. */
    private static boolean hasHashTable(ApiKeys api) {
        return Arrays.stream(api.messageType.newRequest().getClass().getDeclaredClasses())
                .anyMatch(nested -> nested.getSimpleName().endsWith("Collection"));
    }

    /**
     * True if the body of a Produce request announces few topics; only they are in a hash table. Leaves the position
     * unchanged. Throws a RuntimeException if the body is cut short.
     */
    static boolean hasFewTopics(ByteBuffer produce, short version) {
        int start = produce.position();
        boolean flexible = version >= FLEXIBLE_PRODUCE_VERSION;
        Readable fields = new ByteBufferAccessor(produce);
        int transactionalId = flexible ? fields.readUnsignedVarint() - 1 : fields.readShort();
        // The acks and the timeout follow.
        produce.position(produce.position() + Math.max(0, transactionalId) + Short.BYTES + Integer.BYTES);
        int topics = flexible ? fields.readUnsignedVarint() - 1 : fields.readInt();
        produce.position(start);
        return topics <= FEW_TOPICS;
    }
}

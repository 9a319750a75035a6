package io.tidemark.broker.net.relay;

import io.tidemark.common.json.Mappers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.kafka.common.protocol.Errors;

/**
 * A kind of query between brokers for which Kafka has no API, such as that for the lag of groups. {@link Relay} sends
 * it, and {@link Reception} answers it. It travels as JSON, and unknown fields are ignored, so a later version may add
 * some. An array of bytes travels as it is.
 */
public record Question<Q, A>(QuestionId id, Class<Q> asked, Class<A> answer) {
    /** Encodes a question or its answer. */
    ByteBuffer write(Object value) {
        try {
            byte[] content =
                    value instanceof byte[] bytes ? bytes : Mappers.lenient().writeValueAsBytes(value);
            return ByteBuffer.allocate(Short.BYTES + content.length)
                    .putShort(id.number())
                    .put(content)
                    .flip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns an answer as text, for a page that shows the same. */
    public static String json(Object answer) {
        return Mappers.lenient().valueToTree(answer).toString();
    }

    static <T> T read(byte[] written, Class<T> type) {
        if (type == byte[].class) {
            return type.cast(Arrays.copyOfRange(written, Short.BYTES, written.length));
        }
        try {
            return Mappers.lenient().readValue(written, Short.BYTES, written.length - Short.BYTES, type);
        } catch (IOException e) {
            throw Errors.INVALID_REQUEST.exception("no " + type.getSimpleName() + ": " + e.getMessage());
        }
    }
}

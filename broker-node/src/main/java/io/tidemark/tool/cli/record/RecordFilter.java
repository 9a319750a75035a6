package io.tidemark.tool.cli.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Bytes;
import io.tidemark.model.codec.Json;
import java.util.Arrays;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import picocli.CommandLine.Option;

/** Holds the options with which {@link Consume} prints only some records. They mean what the console's search means. */
final class RecordFilter {
    @Option(names = "--key", paramLabel = "KEY", description = "only records with this whole key")
    private String key;

    @Option(names = "--header", paramLabel = "NAME[=VALUE]", description = "only records with this header")
    private String header;

    @Option(
            names = "--contains",
            paramLabel = "TEXT",
            description = "only records that have this text in their key, their value or a header")
    private String contains;

    boolean isGiven() {
        return key != null || header != null || contains != null;
    }

    boolean accepts(ConsumerRecord<byte[], byte[]> record, Decoding.Texts decoded) {
        return (key == null || hasKey(record, decoded))
                && (header == null || hasHeader(record))
                && (contains == null || hasText(record, decoded));
    }

    /** A decoded key that is a string needs no quotes. */
    private boolean hasKey(ConsumerRecord<byte[], byte[]> record, Decoding.Texts decoded) {
        return Arrays.equals(record.key(), bytes(key))
                || key.equals(decoded.key())
                || Json.of(key).equals(decoded.key());
    }

    private boolean hasHeader(ConsumerRecord<byte[], byte[]> record) {
        String[] parts = header.split("=", 2);
        for (Header one : record.headers().headers(parts[0])) {
            if (parts.length == 1 || Arrays.equals(one.value(), bytes(parts[1]))) {
                return true;
            }
        }
        return false;
    }

    private boolean hasText(ConsumerRecord<byte[], byte[]> record, Decoding.Texts decoded) {
        byte[] wanted = bytes(contains);
        return Stream.concat(
                        Stream.of(record.key(), record.value(), bytes(decoded.key()), bytes(decoded.value())),
                        Stream.of(record.headers().toArray()).flatMap(one -> Stream.of(bytes(one.key()), one.value())))
                .anyMatch(part -> part != null && Bytes.indexOf(part, wanted) >= 0);
    }

    private static byte[] bytes(String text) {
        return text == null ? null : text.getBytes(UTF_8);
    }
}

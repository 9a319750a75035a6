package io.tidemark.tool.cli.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import io.tidemark.model.codec.Json;
import io.tidemark.tool.cli.common.Table;
import io.tidemark.tool.cli.common.Text;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;

/**
 * Converts between a record and one line of JSON, so that {@code produce --json} can read the output of
 * {@code consume --json}. Bytes that are not valid UTF-8 go into a field whose name ends in {@code Base64}.
 */
final class RecordJson {
    private static final String BASE64 = "Base64";
    private static final JsonFactory JSON = JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(Integer.MAX_VALUE)
                    .build())
            .build();

    private RecordJson() {}

    static String of(ConsumerRecord<byte[], byte[]> record, Decoding.Texts decoded) {
        Map<String, Object> object = Table.object(
                "topic",
                record.topic(),
                "partition",
                record.partition(),
                "offset",
                record.offset(),
                "timestamp",
                record.timestamp() < 0 ? null : record.timestamp());
        put(object, "key", record.key(), decoded.key());
        put(object, "value", record.value(), decoded.value());
        List<Object> headers = new ArrayList<>();
        for (Header header : record.headers()) {
            headers.add(put(Table.object("key", header.key()), "value", header.value(), null));
        }
        object.put("headers", headers);
        return Json.of(object);
    }

    private static Map<String, Object> put(Map<String, Object> object, String field, byte[] bytes, String json) {
        String text = bytes == null ? null : Text.decoded(bytes);
        if (json != null) {
            object.put(field, new Json.Raw(json));
        } else if (bytes != null && text == null) {
            object.put(field + BASE64, Base64.getEncoder().encodeToString(bytes));
        } else {
            object.put(field, text);
        }
        return object;
    }

    /**
     * Ignores the line's topic and offset. Throws IllegalArgumentException with the reason if the line is no record.
     */
    static ProducerRecord<byte[], byte[]> parse(String topic, byte[] line) throws IOException {
        try (JsonParser parser = JSON.createParser(line)) {
            parser.nextToken();
            Fields record = new Fields(parser, line);
            require(parser.nextToken() == null, "each record needs a line of its own");
            return new ProducerRecord<>(
                    topic, record.partition, record.timestamp, record.key, record.value, record.headers);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(e.getOriginalMessage());
        }
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }

    /** The fields of a record or of a header. */
    private static final class Fields {
        private final List<Header> headers = new ArrayList<>();
        private final byte[] line;
        private Integer partition;
        private Long timestamp;
        private byte[] key;
        private byte[] value;

        Fields(JsonParser parser, byte[] line) throws IOException {
            this.line = line;
            require(parser.isExpectedStartObjectToken(), "expected an object such as {\"key\":\"k\",\"value\":\"v\"}");
            Set<String> given = new HashSet<>();
            for (String field = parser.nextFieldName(); field != null; field = parser.nextFieldName()) {
                require(given.add(field.replace(BASE64, "")), field + " is given as text and in Base64");
                boolean isNull = parser.nextToken() == JsonToken.VALUE_NULL;
                switch (field) {
                    case "topic", "offset" -> parser.skipChildren();
                    case "partition" ->
                        partition = isNull ? null : whole(parser, field).getIntValue();
                    case "timestamp" ->
                        timestamp = isNull ? null : whole(parser, field).getLongValue();
                    case "key", "keyBase64" -> key = isNull ? null : bytes(parser, field);
                    case "value", "valueBase64" -> value = isNull ? null : bytes(parser, field);
                    case "headers" -> readHeaders(parser, isNull);
                    default ->
                        throw new IllegalArgumentException("a record has no field \"" + field
                                + "\"; to send the line itself as the value, leave out --json");
                }
            }
            // A missing value must not become a tombstone.
            require(given.contains("value"), "\"value\" is missing; write \"value\":null for none");
        }

        private void readHeaders(JsonParser parser, boolean isNull) throws IOException {
            require(
                    isNull || parser.isExpectedStartArrayToken(),
                    "\"headers\" must be a list of objects with key and value");
            while (!isNull && parser.nextToken() != JsonToken.END_ARRAY) {
                Fields header = new Fields(parser, line);
                require(header.key != null, "a header needs a key");
                headers.add(new RecordHeader(new String(header.key, UTF_8), header.value));
            }
        }

        private static JsonParser whole(JsonParser parser, String field) {
            require(parser.hasToken(JsonToken.VALUE_NUMBER_INT), "\"" + field + "\" must be a whole number");
            return parser;
        }

        /** An object or a list keeps its bytes, so that no number is rounded. */
        private byte[] bytes(JsonParser parser, String field) throws IOException {
            if (parser.currentToken().isStructStart() && !field.endsWith(BASE64)) {
                int from = (int) parser.currentTokenLocation().getByteOffset();
                require(from >= 0, "the line is not UTF-8");
                return Arrays.copyOfRange(line, from, (int)
                        parser.skipChildren().currentLocation().getByteOffset());
            }
            require(
                    parser.hasToken(JsonToken.VALUE_STRING),
                    "\"" + field + "\" must be a string" + (field.endsWith(BASE64) ? "" : ", an object, a list")
                            + " or null");
            return field.endsWith(BASE64)
                    ? Base64.getDecoder().decode(parser.getText())
                    : parser.getText().getBytes(UTF_8);
        }
    }
}

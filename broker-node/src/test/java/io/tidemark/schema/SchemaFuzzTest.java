package io.tidemark.schema;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.primitives.Bytes;
import io.tidemark.model.fuzz.Proportion;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Any schema and any record give valid JSON, or an exception that {@link Decoder} turns into a reason. They never hang a
 * broker's console or fill its heap. An input has the text of an Avro or Protobuf schema, a zero byte, and the record.
 */
@Tag("core")
class SchemaFuzzTest {
    private static final ObjectMapper JSON = new ObjectMapper().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
    /** A few bytes can stand for the largest value that is decoded, so the bound does not depend on the input. */
    private static final int TIMES_LARGEST_VALUE = 64;

    private static final String AVRO = """
            {"type":"record","name":"a.Order","fields":[{"name":"next","type":["null","Order"]},
            {"name":"tags","type":{"type":"map","values":{"type":"array","items":"string"}}},
            {"name":"kind","type":{"type":"enum","name":"Kind","symbols":["A","B"]},"default":"A"},
            {"name":"at","type":{"type":"long","logicalType":"timestamp-millis"}},{"name":"weight","type":"float"},
            {"name":"price","type":{"type":"fixed","name":"Price","size":2,"logicalType":"decimal","precision":4,"scale":2}}]}
            """;
    private static final String PROTOBUF = """
            syntax = "proto3"; package a; import "google/protobuf/timestamp.proto"; /* comment */
            message Order { enum Kind { A = 0; B = 1; } reserved 9 to 11; map<string, Order> parts = 1;
              repeated sint32 counts = 2 [packed = true, (x) = {y: [1]}]; google.protobuf.Timestamp at = 3;
              oneof price { confluent.type.Decimal exact = 4; double rough = 5; } Kind kind = 6; }
            """;

    static Stream<byte[]> samples() throws IOException {
        byte[] datum = {0, 2, 2, 'k', 2, 2, 'v', 0, 0, 2, 8, 0, 0, 0, 64, 1, 2};
        byte[] message = {0, 10, 5, 10, 1, 'k', 18, 0, 18, 2, 1, 2, 26, 2, 8, 1, 34, 5, 10, 1, 7, 24, 2, 48, 1};
        assertThat(parse(AVRO).json(datum)).contains("2.58");
        assertThat(parse(PROTOBUF).json(message)).contains("0.07");
        return Stream.of(
                Bytes.concat((AVRO + '\0').getBytes(UTF_8), datum),
                Bytes.concat((PROTOBUF + '\0').getBytes(UTF_8), message));
    }

    private static SchemaRegistry.Reader parse(String text) throws IOException {
        if (text.startsWith("{")) {
            AvroReader.typeBytes(List.of(text));
            return AvroReader.of(List.of(text));
        }
        return ProtoReader.of(new ProtoTypes(List.of(text)));
    }

    @MethodSource("samples")
    @FuzzTest(maxDuration = "1m")
    void aSchemaAndARecord(byte[] input) throws Exception {
        int zero = Bytes.indexOf(input, (byte) 0);
        if (zero < 0) {
            return;
        }
        Proportion.hold(Decoder.MOST_BYTES, TIMES_LARGEST_VALUE, () -> {
            String json;
            try {
                json = parse(new String(input, 0, zero, UTF_8)).json(Arrays.copyOfRange(input, zero + 1, input.length));
            } catch (IOException | RuntimeException refused) {
                return;
            }
            assertThat(JSON.readTree(json).isMissingNode()).isFalse();
        });
    }
}

package io.tidemark.common.schema;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.base.Splitter;
import com.google.common.collect.Iterables;
import com.google.common.primitives.Bytes;
import com.google.protobuf.Struct;
import io.tidemark.model.fuzz.Proportion;
import java.io.IOException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Any schema and any record give one line of valid JSON, or an exception that {@link Decoder} turns into a reason. They never
 * hang a broker's console or fill its heap. An input has a byte for the format, and then the referenced schemas, the schema and
 * the record, with {@link #BORDER} between them.
 */
@Tag("cluster")
class SchemaFuzzTest {
    private enum Format {
        AVRO,
        PROTOBUF,
        /** A compiled Protobuf schema. The test encodes it in Base64, which the fuzzer could hardly change to a purpose. */
        DESCRIPTOR,
        JSON
    }

    private static final String BORDER = "\n--\n";
    private static final ObjectMapper JSON = new ObjectMapper().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
    /** A few bytes can stand for the largest value that is decoded, so the bound does not depend on the input. */
    private static final int TIMES_LARGEST_VALUE = 64;

    private static final String DOCUMENT = "{\"a\":[1e3,-0.5,null,true],\n\t\"\\u00e4\":{\"b\":\"\u00c4\\n\"}}";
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
    private static final String CUSTOMER = """
            {"type":"record","name":"Customer","namespace":"a","aliases":["Client"],"fields":[
            {"name":"id","type":{"type":"fixed","name":"Id","size":16,"logicalType":"uuid"}},
            {"name":"born","type":{"type":"int","logicalType":"date"}},{"name":"photo","type":"bytes","order":"ignore"},
            {"name":"wakes","type":{"type":"long","logicalType":"time-micros"}},{"name":"new","type":"boolean"}]}
            """;
    private static final String SETTINGS = """
            syntax = "proto2"; import "google/protobuf/struct.proto"; import "google/protobuf/duration.proto";
            message Settings { optional google.protobuf.Struct all = 1; required google.protobuf.Duration kept = 2;
              optional fixed64 id = 3 [default = 0x1f]; extensions 100 to max; optional group Old = 4 {} }
            service Store { rpc Put (stream Settings) returns (Settings) { option deprecated = true; } } // comment
            """;

    static Stream<byte[]> samples() throws IOException {
        return Stream.of(
                sample(Format.AVRO, "2.58", "0002026b02027600000208000000400102", AVRO),
                sample(
                        Format.AVRO,
                        "1970-01-02",
                        "02" + "07".repeat(16) + "0202410401",
                        CUSTOMER,
                        "[\"null\",\"a.Customer\"]"),
                sample(Format.PROTOBUF, "0.07", "000a050a016b1200120201021a02080122050a010718023001", PROTOBUF),
                sample(Format.PROTOBUF, "3s", "000a090a070a016b1202200112020803", SETTINGS),
                sample(
                        Format.DESCRIPTOR,
                        "true",
                        "000a070a016b12022001",
                        Struct.getDescriptor()
                                .getFile()
                                .toProto()
                                .toByteString()
                                .toString(ISO_8859_1)),
                sample(Format.JSON, "1e3", HexFormat.of().formatHex(DOCUMENT.getBytes(UTF_8))));
    }

    /** Checks that the sample is decoded, since the fuzzer would otherwise begin at a refusal. */
    private static byte[] sample(Format format, String expected, String hex, String... schemas) throws IOException {
        byte[] record = HexFormat.of().parseHex(hex);
        List<String> texts = List.of(schemas);
        assertThat(parse(format, texts).json(record)).contains(expected);
        String head = (char) format.ordinal()
                + texts.stream().map(text -> text + BORDER).collect(Collectors.joining());
        return Bytes.concat(head.getBytes(ISO_8859_1), record);
    }

    /** Calls the parsers as {@link SchemaRegistry} does. */
    private static SchemaRegistry.Reader parse(Format format, List<String> parts) throws IOException {
        List<String> texts = parts.stream()
                .map(part -> part.getBytes(ISO_8859_1))
                .map(bytes -> format == Format.DESCRIPTOR
                        ? Base64.getEncoder().encodeToString(bytes)
                        : new String(bytes, UTF_8))
                .toList();
        return switch (format) {
            case AVRO -> {
                AvroReader.typeBytes(texts);
                yield AvroReader.of(texts);
            }
            case PROTOBUF, DESCRIPTOR -> ProtoReader.of(new ProtoTypes(texts));
            case JSON -> Decoder::checkedJson;
        };
    }

    @MethodSource("samples")
    @FuzzTest(maxDuration = "1m")
    void aSchemaAndARecord(byte[] input) throws Exception {
        if (input.length == 0) {
            return;
        }
        Format format = Format.values()[Math.floorMod(input[0], Format.values().length)];
        List<String> parts = Splitter.on(BORDER).splitToList(new String(input, 1, input.length - 1, ISO_8859_1));
        byte[] record = Iterables.getLast(parts).getBytes(ISO_8859_1);
        Proportion.hold(Decoder.MOST_BYTES, TIMES_LARGEST_VALUE, () -> {
            String json;
            try {
                json = parse(format, parts.subList(0, parts.size() - 1)).json(record);
            } catch (IOException | RuntimeException refused) {
                return;
            }
            JsonNode value = JSON.readTree(json);
            assertThat(value.isMissingNode()).isFalse();
            assertThat(json).doesNotContain("\n", "\r");
            if (format == Format.JSON) {
                assertThat(value).isEqualTo(JSON.readTree(new String(record, UTF_8)));
            }
        });
    }
}

package io.tidemark.common.schema;

import static io.tidemark.node.TestWaits.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.base.Ticker;
import com.google.common.collect.Maps;
import com.google.common.primitives.Bytes;
import com.google.common.primitives.Longs;
import com.google.protobuf.Struct;
import com.google.protobuf.util.JsonFormat;
import com.sun.management.ThreadMXBean;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.tidemark.common.schema.RecordedRegistry.Reference;
import io.tidemark.config.SchemaRegistryConfig;
import io.tidemark.model.fuzz.TestSeed;
import io.tidemark.tls.Certificates;
import io.tidemark.tls.TestIssuer;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Decodes records against a registry on loopback: every format and type, and every limit. */
@Tag("long")
class DecoderTest {

    private final RecordedRegistry registry = new RecordedRegistry();
    private long nowNanos;
    private Decoder decoder = open(registry.url(), Map.of(), PATIENCE);

    DecoderTest() throws IOException {}

    @AfterEach
    void stop() {
        registry.close();
    }

    private Decoder open(String urls, Map<String, String> tls, Duration patience) {
        Ticker ticker = new Ticker() {
            @Override
            public long read() {
                return nowNanos;
            }
        };
        return new Decoder(
                Optional.of(new SchemaRegistry(
                        new SchemaRegistryConfig(List.of(urls.split(",")), "", tls), patience, ticker)),
                20);
    }

    private Decoded decode(byte[] value) {
        return decoder.decode(Decoder.Part.VALUE, "orders", value, null);
    }

    /** Returns the JSON with single quotes, or the problem. */
    private String read(int id, String hex) {
        Decoded decoded = decode(HexFormat.of().parseHex("%010x".formatted(id) + hex.replace(" ", "")));
        return decoded.json() == null ? decoded.problem() : decoded.json().replace('"', '\'');
    }

    private static String hex(String text) {
        return HexFormat.of().formatHex(text.getBytes(UTF_8));
    }

    @ParameterizedTest
    @CsvSource({"Avro, 5", "Protobuf, 8", "JSON, 5"})
    void recordOfARealSerializerIsDecodedAndAnyDamageGivesJsonOrAReason(String format, int prefix) throws IOException {
        byte[] record = registry.record(format);
        assertThat(decode(record))
                .extracting(Decoded::format, Decoded::json, Decoded::problem)
                .containsExactly(format, registry.json(), null);
        byte[] header = Bytes.concat(registry.guidOf(format), Arrays.copyOfRange(record, 5, prefix));
        assertThat(decoder.decode(Decoder.Part.KEY, "orders", Arrays.copyOfRange(record, prefix, record.length), header)
                        .json())
                .isEqualTo(registry.json());

        registry.asked.clear();
        Random random = new Random(TestSeed.of("DecoderTest"));
        ObjectMapper strict = new ObjectMapper().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
        for (int i = 0; i < 1_000; i++) {
            byte[] changed = Arrays.copyOf(record, i % 2 == 0 ? record.length : random.nextInt(6, record.length + 3));
            random.ints(1 + i % 3, 5, changed.length).forEach(at -> changed[at] = (byte) random.nextInt());
            Decoded decoded = decode(changed);
            assertThat(
                            decoded.json() == null
                                    ? decoded.problem()
                                    : strict.readTree(decoded.json()).toString())
                    .isNotEmpty();
        }
        assertThat(registry.asked).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'long' | feffffffffffffffff01 | 9223372036854775807
            'float' | 0000c07f | 'NaN'
            ['null','boolean'] | 02 01 | true
            {'type':'map','values':'bytes'} | 01 08 0261 02ff 02 0262 00 00 | {'a':'/w==','b':''}
            {'type':'enum','name':'E','symbols':['A','B']} | 02 | 'B'
            {'type':'string','java-class':'no.such.Class'} | 0261 | 'a'
            {'type':'int','logicalType':'date'} | 02 | '1970-01-02'
            {'type':'int','logicalType':'time-millis'} | 02 | '00:00:00.001'
            {'type':'long','logicalType':'local-timestamp-micros'} | 01 | '1969-12-31T23:59:59.999999'
            {'type':'bytes','logicalType':'decimal','precision':4,'scale':2} | 04fb1e | '-12.50'
            {'type':'fixed','name':'U','size':16,'logicalType':'uuid'} | ff000000000000000000000000000001 | 'ff000000-0000-0000-0000-000000000001'
            {'type':'bytes','logicalType':'decimal','precision':999999999,'scale':999999999} | 0201 | more than 1,000 digits
            {'type':'array','items':'null'} | 80897a 00 | more than 100,000 elements
            {'type':'record','name':'R','fields':[{'name':'r','type':'R'}]} | 00 | more than 100 levels
            {'type':'fixed','name':'F','size':2000000000} | 00 | do not fit the schema
            'string' | feffffff0e | do not fit the schema
            'int' | 02 02 | do not fit the schema
            """)
    void avro(String schema, String bytes, String expected) {
        registry.add(50, "AVRO", schema);
        assertThat(read(50, bytes)).endsWith(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            uint64 a = 1; optional fixed32 b = 2; | 08ffffffffffffffffff01 15ffffffff | {'a':18446744073709551615,'b':4294967295}
            oneof o { bytes a = 1; double b = 2; } | 11000000000000f83f | {'b':1.5}
            enum E { X = 0; Y = 1; } repeated E e = 1; | 0801 0a020007 | {'e':['Y','X',7]}
            map<int32, string> m = 1; | 0a03120161 0a020805 | {'m':{'0':'a','5':''}}
            b.Other o = 1; | 0a04 0a020a00 | {'o':{'m':{'o':{}}}}
            google.protobuf.BoolValue w = 1; | 0a00 | {'w':false}
            google.protobuf.Duration d = 1; | 0a02080a | {'d':'10s'}
            confluent.type.Decimal d = 1; | 0a06 0a02fb1e 1802 | {'d':'-12.50'}
            google.type.Money m = 1; reserved 2; | 0a021001 1007 | {'m':'EAE=','2':[7]}
            string s = 1; | 0801 | do not fit the schema
            M m = 1; | 0a05 0a00 | do not fit the schema
            """)
    void protobufWithACycleOfReferences(String fields, String bytes, String expected) {
        registry.add(
                50,
                "PROTOBUF",
                "syntax = 'proto3'; package a; import 'other.proto'; import 'google/protobuf/wrappers.proto'; import 'google/protobuf/duration.proto'; enum First { F = 0; } message M { "
                        + fields + " }",
                51);
        registry.add(51, "PROTOBUF", "package a.b; message Other { optional .a.M m = 1; }", 50);
        assertThat(read(50, "00" + bytes)).endsWith(expected);
    }

    @Test
    void structIsItsJsonUpToTheLimitOfLevels() throws IOException {
        registry.add(
                50,
                "PROTOBUF",
                "syntax = 'proto3'; import 'google/protobuf/struct.proto'; message M { map<string, google.protobuf.Value> s = 1; }");
        String json = "{'a':[1.5,null,'x',[]],'b':{}}";
        Struct.Builder struct = Struct.newBuilder();
        JsonFormat.parser().merge(json, struct);
        assertThat(read(50, "00" + HexFormat.of().formatHex(struct.build().toByteArray())))
                .isEqualTo("{'s':" + json + "}");
        registry.add(
                51,
                "PROTOBUF",
                Base64.getEncoder()
                        .encodeToString(
                                Struct.getDescriptor().getFile().toProto().toByteArray()));
        assertThat(read(51, "00" + HexFormat.of().formatHex(struct.build().toByteArray())))
                .as("from a descriptor")
                .isEqualTo(json);
        JsonFormat.parser().merge("{'deep':".repeat(40) + 1 + "}".repeat(40), struct.clear());
        assertThat(read(50, "00" + HexFormat.of().formatHex(struct.build().toByteArray())))
                .endsWith("100 levels");
        assertThat(read(50, "00" + "0a00".repeat(100_001))).endsWith("100,000 elements");
    }

    @Test
    void largeSchemasAndValuesAreRefused() {
        registry.add(50, "JSON", "{}");
        assertThat(read(50, "20".repeat(1 << 20))).endsWith("it is larger than 1 MB");
        assertThat(read(50, hex("[".repeat(101) + "]".repeat(101)))).endsWith("100 levels");
        for (int megabytes : List.of(1, 3)) {
            registry.add(50 + megabytes, "JSON", "{}" + " ".repeat(megabytes << 20));
            assertThat(read(50 + megabytes, "31")).endsWith(SchemaRegistry.TOO_LARGE);
        }
        registry.add(
                60,
                "AVRO",
                "{'type':'array','items':{'type':'enum','name':'E','symbols':['" + "A".repeat(50_000) + "']}}");
        assertThat(read(60, "7e" + "00".repeat(64))).endsWith("larger than 2 MB");
        registry.add(61, "PROTOBUF", "message M {".repeat(50_000));
        assertThat(read(61, "00")).contains("cannot be parsed");
        IntStream.rangeClosed(100, 200).forEach(id -> registry.add(id, "JSON", "{}", id + 1));
        assertThat(read(100, "31")).endsWith("more than 100 references");
    }

    private static String numbered(int count, IntFunction<String> part) {
        return IntStream.rangeClosed(1, count).mapToObj(part).collect(Collectors.joining());
    }

    /** Parsers repeat names, comments and visits, so a schema below 1 MB could cost gigabytes. */
    @ParameterizedTest
    @CsvSource({
        "AVRO, namespace",
        "AVRO, chain",
        "PROTOBUF, package",
        "PROTOBUF, nesting",
        "PROTOBUF, comments",
        "PROTOBUF, scopes"
    })
    void smallSchemaCannotCostMuch(String format, String costly) {
        registry.add(
                50,
                format,
                switch (costly) {
                    case "namespace" ->
                        "{'type':'fixed','size':1,'name':'F','namespace':'" + "n".repeat(200_000) + "','aliases':["
                                + numbered(1_000, i -> "'a" + i + "',") + "'a']}";
                    case "chain" ->
                        "[{'type':'fixed','size':1,'name':'R0'}"
                                + numbered(
                                        3_000,
                                        i -> ",{'type':'record','name':'R" + i + "','fields':[{'name':'f','type':'R"
                                                + (i - 1) + "'}]}")
                                + "]";
                    case "package" -> "package " + "p".repeat(500_000) + ";" + "message M {}".repeat(400);
                    case "nesting" -> ("message " + "M".repeat(490) + " { reserved '}'; /* } */").repeat(900);
                    case "comments" -> "//\n".repeat(20_000) + "message M {}";
                    default ->
                        "package " + "p.".repeat(240) + "p; message M {"
                                + numbered(2_000, i -> "optional X f = " + i + ";") + "}";
                });
        String fields = numbered(2_000, i -> "%02x%02x00".formatted((i << 3 & 0x7f) | 0x80, i >> 4));
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        assertThat(read(50, "00" + fields)).isNotEmpty();
        assertThat(threads.getCurrentThreadAllocatedBytes() - before).as(costly).isLessThan(64 << 20);
    }

    @Test
    void cacheCountsTheFullNamesOfTypes() {
        decoder = new Decoder(
                SchemaRegistry.of(new SchemaRegistryConfig(List.of(registry.url()), "", Map.of()), PATIENCE), 99);
        String text = "package " + "p".repeat(480) + ";" + numbered(4_000, i -> "enum E" + i + "{}") + "message M {}";
        for (int id : List.of(50, 51, 52, 53, 54, 55, 56, 50)) {
            registry.add(id, "PROTOBUF", text);
            assertThat(read(id, "00")).isEqualTo("{}");
        }
        assertThat(registry.asked).hasSize(8);
    }

    @Test
    void keysThatAreNumbersLeaveLookUpsForValues() throws IOException {
        for (long key = 1_000; key < 1_100; key++) {
            assertThat(decoder.decode(Decoder.Part.KEY, "orders", Longs.toByteArray(key << 24), null)
                            .id())
                    .isNull();
        }
        assertThat(decode(registry.record("JSON")).schema()).isNotNull();
        IntStream.range(100, 200).forEach(id -> read(id, ""));
        assertThat(registry.asked.stream().distinct()).hasSize(20);
    }

    @Test
    void failureIsRememberedForThirtySeconds() {
        assertThat(read(50, "02")).endsWith("does not have it");
        registry.add(50, "AVRO", "'int'");
        assertThat(read(50, "02")).endsWith("does not have it");
        nowNanos += Duration.ofSeconds(30).toNanos();
        assertThat(read(50, "02")).isEqualTo("1");
        assertThat(read(302, "")).endsWith("the status 302");
        registry.requireLogin("ann:secret");
        assertThat(read(51, "")).endsWith(SchemaRegistryConfig.USER_INFO);

        registry.fallSilent();
        decoder = open(registry.url(), Map.of(), Duration.ofMillis(50));
        assertThat(read(52, "")).contains("does not answer (timed out)");
        assertThat(read(53, "")).contains("does not answer");
        assertThat(registry.asked).doesNotContain("/schemas/ids/53");
    }

    @Test
    void registryWithTlsNeedsItsIssuerOrElseTheNextAddressIsAsked(@TempDir Path folder) throws Exception {
        TestIssuer issuer = new TestIssuer("registries");
        Map<String, String> keys = TestIssuer.keys(
                "",
                issuer.issue("registry", "127.0.0.1").writePem(folder.resolve("key.pem")),
                issuer.writePem(folder.resolve("ca.pem")));
        HttpsServer server = HttpsServer.create();
        try (Certificates own = Certificates.open("registry", keys)) {
            server.setHttpsConfigurator(new HttpsConfigurator(own.context()));
        }
        try (RecordedRegistry secured = new RecordedRegistry(server)) {
            secured.add(50, "AVRO", "'int'");
            registry.add(50, "AVRO", "'boolean'");
            String both = secured.url() + "," + registry.url();
            decoder = open(both, Map.of(), PATIENCE);
            assertThat(read(50, "00")).isEqualTo("false");
            decoder = open(both, Maps.filterKeys(keys, key -> key.startsWith("ssl.truststore")), PATIENCE);
            assertThat(read(50, "00")).isEqualTo("0");
        }
    }

    @Test
    void withoutARegistryOnlyJsonHasAnId() throws IOException {
        decoder = new Decoder(Optional.empty(), 0);
        assertThat(read(3, hex("{\"id\":\n1}"))).isEqualTo("{'id': 1}");
        assertThat(decode("\0\1\0\tanalytics\0\0\0\5".getBytes(UTF_8))).isNull();
        assertThat(decode("\0\0\0\0\3{}{}".getBytes(UTF_8))).isNull();
        assertThat(decode(registry.record("Avro"))).isNull();
    }

    private static String record(String name, String type) {
        return "{'type':'record','name':'" + name + "','fields':[{'name':'f','type':" + type + "}]}";
    }

    @Test
    void firstVersionOfASharedTypeCounts() {
        registry.put("/subjects/money/versions/1?deleted=true", "money", record("Money", "'int'"));
        registry.put("/subjects/money/versions/2?deleted=true", "money", record("Money", "'boolean'"));
        registry.put(
                "/subjects/a/versions/1?deleted=true", "a", record("A", "'Money'"), new Reference("Money", "money", 1));
        registry.put(
                "/subjects/b/versions/1?deleted=true", "b", record("B", "'Money'"), new Reference("Money", "money", 2));
        registry.put(
                "/schemas/ids/50",
                "orders-value",
                "['A','B']",
                new Reference("A", "a", 1),
                new Reference("B", "b", 1),
                new Reference("alias", "a", 1));
        assertThat(read(50, "02 02")).isEqualTo("{'f':{'f':1}}");
    }

    @ParameterizedTest
    @ValueSource(ints = {408, 429, 500, 502, 503, 504})
    void nextAddressIsAskedAfterAPassingFailure(int status) throws IOException {
        try (RecordedRegistry failing = new RecordedRegistry()) {
            failing.failWith(status);
            decoder = open(failing.url() + "," + registry.url(), Map.of(), PATIENCE);
            registry.add(50, "AVRO", "'int'");
            assertThat(read(50, "02")).isEqualTo("1");

            registry.failWith(status);
            assertThat(read(51, "02")).endsWith("the status " + status);
            registry.failWith(0);
            registry.add(52, "AVRO", "'int'");
            assertThat(read(52, "02")).as("one id's failure blocks no other").isEqualTo("1");
        }
    }

    @Test
    void subjectChoosesTheContextOfASchemaAndOfItsReferences() {
        registry.add(50, "AVRO", "'int'");
        registry.put("/subjects/money/versions/1?deleted=true", "money", record("Money", "'int'"));
        registry.put("/subjects/:.eu:money/versions/1?deleted=true", ":.eu:money", record("Money", "'boolean'"));
        registry.put("/subjects/:.all:tax/versions/1?deleted=true", ":.all:tax", record("Tax", "'int'"));
        registry.put(
                "/schemas/ids/50?subject=orders-value",
                ":.eu:orders-value",
                record("Order", "['Money','Tax']"),
                new Reference("Money", "money", 1),
                new Reference("Tax", ":.all:tax", 1));
        byte[] bytes = {0, 0, 0, 0, 50, 0};
        assertThat(decoder.decode(Decoder.Part.KEY, "orders", bytes, null).json())
                .isEqualTo("0");
        assertThat(read(50, "00 00")).isEqualTo("{'f':{'f':false}}");
        assertThat(decoder.decode(Decoder.Part.VALUE, "other", bytes, null).json())
                .isEqualTo("0");
    }

    @Test
    void schemaOfAnotherSubjectIsFoundByItsIdAlone() {
        registry.limitsToSubject = true;
        registry.add(50, "AVRO", "'int'");
        assertThat(read(50, "02")).isEqualTo("1");
    }

    @Test
    void addressMayNameAContext() {
        registry.add(50, "AVRO", "'int'");
        registry.put("/contexts/.eu/schemas/ids/50", null, "'boolean'");
        decoder = open(registry.url() + "/contexts/.eu", Map.of(), PATIENCE);
        assertThat(read(50, "00")).isEqualTo("false");
    }
}

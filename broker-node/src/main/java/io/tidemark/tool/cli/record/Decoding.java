package io.tidemark.tool.cli.record;

import com.google.common.base.Ascii;
import com.google.common.collect.Maps;
import io.tidemark.common.schema.Decoded;
import io.tidemark.common.schema.Decoder;
import io.tidemark.common.schema.SchemaRegistry;
import io.tidemark.config.ConfigReader;
import io.tidemark.config.SchemaRegistryConfig;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.Terminal;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import picocli.CommandLine.Option;

/** Holds the option {@code --registry} of {@link Consume}, and decodes records with the schemas of that registry. */
final class Decoding {
    private static final int MOST_NOTES = 10;

    /** The key and the value of a record as JSON; null for a part that keeps its bytes. */
    record Texts(String key, String value) {
        static final Texts NONE = new Texts(null, null);
    }

    @Option(
            names = "--registry",
            paramLabel = "URL",
            description = "prints Avro and Protobuf as JSON, with the schemas of this registry")
    private String url;

    /** The problems that the user has been told. */
    private final Set<String> noted = new HashSet<>();

    private Decoder decoder;

    void checkUsage() {
        if (url != null && (url.isBlank() || !SchemaRegistryConfig.isValid(url))) {
            throw Failure.ofUsage("--registry: " + SchemaRegistryConfig.FORM);
        }
    }

    /** Takes the registry's login and trust store from the client's properties. */
    void open(Cluster cluster) {
        if (url != null) {
            Map<String, String> keys =
                    new HashMap<>(Maps.transformValues(cluster.settings(Map.of()), Object::toString));
            keys.put(SchemaRegistryConfig.URL, url);
            decoder = new Decoder(
                    SchemaRegistry.of(SchemaRegistryConfig.read(new ConfigReader("--registry", keys)), cluster.timeout),
                    Long.MAX_VALUE);
        }
    }

    Texts of(ConsumerRecord<byte[], byte[]> record, Terminal terminal) {
        return decoder == null
                ? Texts.NONE
                : new Texts(json(record, Decoder.Part.KEY, terminal), json(record, Decoder.Part.VALUE, terminal));
    }

    private String json(ConsumerRecord<byte[], byte[]> record, Decoder.Part part, Terminal terminal) {
        byte[] bytes = part == Decoder.Part.KEY ? record.key() : record.value();
        Header header = record.headers().lastHeader(part.header);
        Decoded decoded = bytes == null
                ? null
                : decoder.decode(part, record.topic(), bytes, header == null ? null : header.value());
        if (decoded != null && decoded.problem() != null && noted.size() < MOST_NOTES && noted.add(decoded.problem())) {
            terminal.note("the " + Ascii.toLowerCase(part.name()) + " at offset " + record.offset() + " of "
                    + record.topic() + "-" + record.partition() + " and others like it are printed as bytes: "
                    + decoded.problem());
        }
        return decoded == null ? null : decoded.json();
    }
}

package io.tidemark.common.schema;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.common.primitives.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.UUID;

/**
 * Decodes the keys and values of one search or command. It finds the schema id in the first five bytes or in a header,
 * and returns JSON or a reason, whatever the bytes are. Without a registry it recognizes only JSON. Not thread-safe.
 */
public final class Decoder {
    public static final int MOST_BYTES = 1 << 20;

    static final String WRONG_BYTES = "the bytes do not fit the schema";

    private static final int ID_BYTES = 5;
    private static final int GUID_BYTES = 17;
    private static final JsonFactory JSON = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .build();

    /** A part of a record, with the header that may name its schema. */
    public enum Part {
        KEY("__key_schema_id", "-key"),
        VALUE("__value_schema_id", "-value");

        public final String header;

        /** Follows the topic's name in the subject that Confluent's serializers use by default. */
        private final String suffix;

        Part(String header, String suffix) {
            this.suffix = suffix;
            this.header = header;
        }
    }

    private final Optional<SchemaRegistry> registry;
    private final long mostLookUps;
    private long lookUps;

    /** @param mostLookUps bounds the new ids that the registry is asked for, since any bytes may look like an id */
    public Decoder(Optional<SchemaRegistry> registry, long mostLookUps) {
        this.registry = registry;
        this.mostLookUps = mostLookUps;
    }

    /** False if {@link #decode} adds nothing to these bytes, whatever header follows. */
    public boolean mayDecode(byte[] bytes) {
        return registry.isPresent() || id(bytes, false) != null;
    }

    /**
     * Returns null if the bytes name no schema.
     *
     * @param header the value of the part's header, or null
     */
    public Decoded decode(Part part, String topic, byte[] bytes, byte[] header) {
        String named = header == null ? null : id(header, true);
        String id = named != null ? named : id(bytes, false);
        if (id == null) {
            return null;
        }
        // With Protobuf, the header also holds the path of the message.
        byte[] whole = named != null ? Bytes.concat(header, bytes) : bytes;
        byte[] content = Arrays.copyOfRange(whole, whole[0] == 0 ? ID_BYTES : GUID_BYTES, whole.length);
        String problem = null;
        try {
            Undecodable.unless(bytes.length <= MOST_BYTES, "it is larger than 1 MB");
            if (registry.isPresent()) {
                return read(id, registry.get().get(id, topic + part.suffix, () -> countLookUp(part)), content);
            }
        } catch (Undecodable e) {
            problem = about(id, e.getMessage());
        }
        if (bytes.length <= MOST_BYTES && content.length > 0 && (content[0] == '{' || content[0] == '[')) {
            Decoded plain = read(id, new SchemaRegistry.Schema("JSON", null, 0, Decoder::checkedJson), content);
            if (plain.json() != null) {
                return plain;
            }
        }
        return registry.isEmpty() ? null : new Decoded(null, null, null, null, problem);
    }

    private static String id(byte[] bytes, boolean inHeader) {
        if (inHeader && bytes.length >= GUID_BYTES && bytes[0] == 1) {
            ByteBuffer guid = ByteBuffer.wrap(bytes).position(1);
            return new UUID(guid.getLong(), guid.getLong()).toString();
        }
        int id = bytes.length >= ID_BYTES && bytes[0] == 0
                ? ByteBuffer.wrap(bytes).getInt(1)
                : 0;
        return id > 0 ? Integer.toString(id) : null;
    }

    /** Keys that are numbers look like ever new ids, so keys leave half of the look-ups to the values. */
    private void countLookUp(Part part) {
        Undecodable.unless(
                lookUps < (part == Part.KEY ? mostLookUps / 2 : mostLookUps),
                "this search has met too many new ids; repeat it");
        lookUps++;
    }

    private static Decoded read(String id, SchemaRegistry.Schema schema, byte[] content) {
        try {
            return new Decoded(
                    id, schema.format(), schema.text(), schema.reader().json(content), null);
        } catch (IOException | RuntimeException e) {
            return new Decoded(
                    id,
                    schema.format(),
                    schema.text(),
                    null,
                    about(id, e instanceof Undecodable ? e.getMessage() : WRONG_BYTES));
        }
    }

    private static String about(String id, String reason) {
        return "schema " + id + ": " + reason;
    }

    /** Returns the bytes as one line, if they are one value of JSON within the limits. */
    static String checkedJson(byte[] bytes) throws IOException {
        String text = StandardCharsets.UTF_8
                .newDecoder()
                .decode(ByteBuffer.wrap(bytes))
                .toString();
        Elements elements = new Elements();
        try (JsonParser parser = JSON.createParser(text)) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token.isScalarValue() || token.isStructStart()) {
                    elements.add(parser.getParsingContext().getNestingDepth());
                }
            }
            Undecodable.unless(parser.getParsingContext().getEntryCount() == 1, WRONG_BYTES);
        }
        return text.replace('\n', ' ').replace('\r', ' ').replace('\t', ' ');
    }
}

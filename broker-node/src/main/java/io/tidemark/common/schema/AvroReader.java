package io.tidemark.common.schema;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.google.common.base.Strings;
import com.google.common.collect.Iterables;
import io.tidemark.model.codec.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.avro.LogicalTypes;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.DecoderFactory;

/**
 * Reads one Avro datum as JSON. It follows the schema itself, because Avro's readers allocate the sizes that the bytes
 * claim, and may load a class that the schema names. A union appears as its value, and bytes appear in Base64.
 */
final class AvroReader {
    private static final JsonFactory JSON =
            JsonFactory.builder().enable(JsonReadFeature.ALLOW_JAVA_COMMENTS).build();

    /** Avro's parser walks through the schema from each record, and again for each reference. */
    private static final int MOST_STEPS = 20_000_000;

    private final BinaryDecoder in;
    private final int size;
    private final Elements elements = new Elements();

    private AvroReader(byte[] datum) {
        this.in = DecoderFactory.get().binaryDecoder(datum, null);
        this.size = datum.length;
    }

    /** @param texts a schema, after those that it refers to */
    static SchemaRegistry.Reader of(List<String> texts) {
        Schema.Parser parser = new Schema.Parser(NameValidator.NO_VALIDATION).setValidateDefaults(false);
        Schema schema = Iterables.getLast(texts.stream().map(parser::parse).toList());
        return datum -> {
            AvroReader reader = new AvroReader(datum);
            Object value = reader.read(schema, 0);
            Undecodable.unless(reader.in.isEnd(), Decoder.WRONG_BYTES);
            return Json.of(value);
        };
    }

    /**
     * Estimates the memory of the full names before the parser makes them: any string may be a name that inherits the longest
     * namespace. Throws Undecodable if the parser would need too much.
     */
    static int typeBytes(List<String> texts) throws IOException {
        long strings = 0;
        int longest = 0;
        int records = 0;
        long steps = 0;
        for (String text : texts) {
            try (JsonParser parser = JSON.createParser(text)) {
                for (JsonToken token = parser.nextValue(); token != null; token = parser.nextValue()) {
                    String key = Strings.nullToEmpty(parser.currentName());
                    if (token == JsonToken.VALUE_STRING) {
                        strings++;
                        longest = Math.max(longest, key.startsWith("name") ? parser.getTextLength() : 0);
                    } else if (token == JsonToken.START_ARRAY && key.equals("fields")) {
                        records++;
                    }
                }
            } catch (JsonProcessingException e) {
                throw new Undecodable("the schema cannot be parsed: " + e.getOriginalMessage());
            }
            steps += records * strings;
        }
        long bytes = strings * (60 + longest);
        Undecodable.unless(
                steps <= MOST_STEPS && bytes <= SchemaRegistry.MOST_TYPE_BYTES, SchemaRegistry.TOO_MANY_TYPES);
        return (int) bytes;
    }

    private Object read(Schema schema, int level) throws IOException {
        if (!schema.isUnion()) {
            elements.add(level);
        }
        return switch (schema.getType()) {
            case UNION -> read(schema.getTypes().get(in.readIndex()), level);
            case RECORD -> fields(schema, level + 1);
            case ARRAY -> items(schema.getElementType(), level + 1);
            case MAP -> entries(schema.getValueType(), level + 1);
            case ENUM -> elements.name(schema.getEnumSymbols().get(in.readEnum()));
            case STRING -> text();
            case BYTES -> binary(schema, bytes(in.readLong()));
            case FIXED -> binary(schema, bytes(schema.getFixedSize()));
            case INT -> whole(schema, in.readInt());
            case LONG -> whole(schema, in.readLong());
            case FLOAT -> Elements.real(in.readFloat());
            case DOUBLE -> Elements.real(in.readDouble());
            case BOOLEAN -> in.readBoolean();
            case NULL -> null;
        };
    }

    private Map<String, Object> fields(Schema schema, int level) throws IOException {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (Schema.Field field : schema.getFields()) {
            fields.put(elements.name(field.name()), read(field.schema(), level));
        }
        return fields;
    }

    private List<Object> items(Schema item, int level) throws IOException {
        List<Object> items = new ArrayList<>();
        for (long left = in.readArrayStart(); left > 0; left = left > 1 ? left - 1 : in.arrayNext()) {
            items.add(read(item, level));
        }
        return items;
    }

    private Map<String, Object> entries(Schema value, int level) throws IOException {
        Map<String, Object> entries = new LinkedHashMap<>();
        for (long left = in.readMapStart(); left > 0; left = left > 1 ? left - 1 : in.mapNext()) {
            entries.put(text(), read(value, level));
        }
        return entries;
    }

    private String text() throws IOException {
        return new String(bytes(in.readLong()), StandardCharsets.UTF_8);
    }

    private byte[] bytes(long length) throws IOException {
        Undecodable.unless(length >= 0 && length <= size, Decoder.WRONG_BYTES);
        byte[] bytes = new byte[(int) length];
        in.readFixed(bytes);
        return bytes;
    }

    private String binary(Schema schema, byte[] bytes) {
        if (schema.getLogicalType() instanceof LogicalTypes.Decimal decimal) {
            return elements.decimal(bytes, decimal.getScale());
        }
        ByteBuffer halves = ByteBuffer.wrap(bytes);
        return logicalType(schema).equals("uuid")
                ? new UUID(halves.getLong(), halves.getLong()).toString()
                : Base64.getEncoder().encodeToString(bytes);
    }

    private static Object whole(Schema schema, long number) {
        String type = logicalType(schema);
        ChronoUnit unit = type.endsWith("millis")
                ? ChronoUnit.MILLIS
                : type.endsWith("micros") ? ChronoUnit.MICROS : ChronoUnit.NANOS;
        if (type.contains("timestamp-")) {
            String time = Instant.EPOCH.plus(number, unit).toString();
            return type.startsWith("local-") ? time.replace("Z", "") : time;
        } else if (type.startsWith("time-")) {
            return LocalTime.MIDNIGHT.plus(number, unit).toString();
        }
        return type.equals("date") ? LocalDate.ofEpochDay(number).toString() : number;
    }

    private static String logicalType(Schema schema) {
        return schema.getLogicalType() == null ? "" : schema.getLogicalType().getName();
    }
}

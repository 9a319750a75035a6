package io.tidemark.common.schema;

import com.google.common.base.Ascii;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.primitives.UnsignedLong;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import com.google.protobuf.WireFormat.FieldType;
import io.tidemark.common.schema.ProtoTypes.Member;
import io.tidemark.common.schema.ProtoTypes.Shape;
import io.tidemark.common.schema.ProtoTypes.Type;
import io.tidemark.model.codec.Json;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * Reads one Protobuf message as JSON. It counts the elements while it reads, which Protobuf's DynamicMessage cannot.
 * Fields keep the names of the schema, and a field that the schema lacks appears under its number.
 */
final class ProtoReader {
    private static final Map<String, FieldType> SCALARS = Maps.uniqueIndex(
            EnumSet.complementOf(EnumSet.of(FieldType.GROUP, FieldType.MESSAGE, FieldType.ENUM)),
            type -> Ascii.toLowerCase(type.name()));
    private static final String GOOGLE = ".google.protobuf.";

    private final ProtoTypes types;
    private final CodedInputStream in;
    private final Elements elements = new Elements();

    /** The type of each field that has occurred, so that the elements of a list need no search. */
    private final IdentityHashMap<Member, Optional<Type>> resolved = new IdentityHashMap<>();

    private ProtoReader(ProtoTypes types, byte[] bytes) {
        this.types = types;
        this.in = CodedInputStream.newInstance(bytes);
    }

    static SchemaRegistry.Reader of(ProtoTypes types) {
        return bytes -> new ProtoReader(types, bytes).read();
    }

    /** The bytes begin with the path of the message in its file; an empty path means the first message. */
    private String read() throws IOException {
        int steps = in.readSInt32();
        Undecodable.unless(steps >= 0, Decoder.WRONG_BYTES);
        Type type = types.messages().get(steps == 0 ? 0 : in.readSInt32());
        for (int step = 1; step < steps; step++) {
            type = type.nested().get(in.readSInt32());
        }
        return Json.of(simplified(type, fields(type, 1)));
    }

    private Map<String, Object> fields(Type message, int level) throws IOException {
        Map<Member, List<Object>> found = new LinkedHashMap<>();
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            int number = WireFormat.getTagFieldNumber(tag);
            Member field = Objects.requireNonNullElseGet(
                    message.fields().get(number), () -> new Member(Integer.toString(number), "", Shape.LIST));
            readField(
                    message,
                    field,
                    WireFormat.getTagWireType(tag),
                    level,
                    found.computeIfAbsent(field, first -> new ArrayList<>()));
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        found.forEach((field, values) -> fields.put(
                elements.name(field.name()),
                switch (field.shape()) {
                    case SINGLE -> Iterables.getLast(values);
                    case LIST -> values;
                    case MAP -> entries(named(message, field), values);
                }));
        return fields;
    }

    private Type named(Type message, Member field) {
        return field.type().isEmpty() || SCALARS.containsKey(field.type())
                ? null
                : resolved.computeIfAbsent(field, first -> Optional.ofNullable(types.find(message, field.type())))
                        .orElse(null);
    }

    private void readField(Type message, Member field, int wireType, int level, List<Object> values)
            throws IOException {
        Type named = named(message, field);
        FieldType kind = named == null
                ? SCALARS.getOrDefault(field.type(), unknown(wireType))
                : named.constants().isEmpty() ? FieldType.MESSAGE : FieldType.ENUM;
        if (wireType == kind.getWireType()) {
            values.add(value(kind, named, level));
            return;
        }
        Undecodable.unless(
                wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED && field.shape() == Shape.LIST, Decoder.WRONG_BYTES);
        elements.add(level);
        int outer = in.pushLimit(in.readRawVarint32());
        while (in.getBytesUntilLimit() > 0) {
            values.add(value(kind, named, level));
        }
        in.popLimit(outer);
    }

    private static FieldType unknown(int wireType) {
        return switch (wireType) {
            case WireFormat.WIRETYPE_VARINT -> FieldType.INT64;
            case WireFormat.WIRETYPE_FIXED32 -> FieldType.FIXED32;
            case WireFormat.WIRETYPE_FIXED64 -> FieldType.FIXED64;
            case WireFormat.WIRETYPE_START_GROUP -> FieldType.GROUP;
            default -> FieldType.BYTES;
        };
    }

    private Object value(FieldType kind, Type named, int level) throws IOException {
        elements.add(level);
        return switch (kind) {
            case DOUBLE -> Elements.real(in.readDouble());
            case FLOAT -> Elements.real(in.readFloat());
            case INT32 -> in.readInt32();
            case INT64 -> in.readInt64();
            case SINT32, SINT64 -> in.readSInt64();
            case UINT32, UINT64 -> UnsignedLong.fromLongBits(in.readUInt64());
            case FIXED32 -> Integer.toUnsignedLong(in.readFixed32());
            case FIXED64 -> UnsignedLong.fromLongBits(in.readFixed64());
            case SFIXED32 -> in.readSFixed32();
            case SFIXED64 -> in.readSFixed64();
            case BOOL -> in.readBool();
            case STRING -> in.readString();
            case BYTES -> Base64.getEncoder().encodeToString(in.readByteArray());
            case ENUM -> constant(named, in.readEnum());
            case GROUP -> throw new Undecodable("it has a group of proto2, which is not decoded");
            case MESSAGE -> {
                int outer = in.pushLimit(in.readRawVarint32());
                Map<String, Object> fields = fields(named, level + 1);
                in.popLimit(outer);
                yield simplified(named, fields);
            }
        };
    }

    private Object constant(Type type, int number) {
        String name = type.constants().get(number);
        return name == null ? number : elements.name(name);
    }

    private Map<Object, Object> entries(Type entry, List<Object> values) {
        Map<Object, Object> map = new LinkedHashMap<>();
        values.forEach(one -> map.put(orDefault(entry, 1, (Map<?, ?>) one), orDefault(entry, 2, (Map<?, ?>) one)));
        return map;
    }

    /** Returns a field of a message, or the default that writers leave out. */
    private Object orDefault(Type message, int number, Map<?, ?> fields) {
        Member field = message.fields().get(number);
        Type named = named(message, field);
        if (fields.containsKey(field.name())) {
            return fields.get(field.name());
        } else if (named != null) {
            return field.shape() == Shape.LIST
                    ? List.of()
                    : named.constants().isEmpty() ? Map.of() : constant(named, 0);
        }
        return switch (field.type()) {
            case "string", "bytes" -> "";
            case "bool" -> false;
            default -> 0;
        };
    }

    /** Shows times, decimals and wrappers as the values that they stand for. */
    private Object simplified(Type type, Map<String, Object> fields) {
        ToLongFunction<String> number = name -> ((Number) fields.getOrDefault(name, 0)).longValue();
        return switch (type.name()) {
            case GOOGLE + "Timestamp" ->
                Instant.ofEpochSecond(number.applyAsLong("seconds"), number.applyAsLong("nanos"))
                        .toString();
            case GOOGLE + "Duration" ->
                BigDecimal.valueOf(number.applyAsLong("seconds"))
                                .add(BigDecimal.valueOf(number.applyAsLong("nanos"), 9))
                                .stripTrailingZeros()
                                .toPlainString()
                        + "s";
            case GOOGLE + "Value" -> fields.containsKey("null_value") ? null : Iterables.getLast(fields.values(), null);
            case ".confluent.type.Decimal" ->
                elements.decimal(
                        Base64.getDecoder().decode((String) orDefault(type, 1, fields)), number.applyAsLong("scale"));
            default ->
                type.name().startsWith(GOOGLE) && type.fields().size() == 1 ? orDefault(type, 1, fields) : fields;
        };
    }
}

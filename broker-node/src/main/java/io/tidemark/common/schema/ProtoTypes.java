package io.tidemark.common.schema;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import com.google.common.collect.Iterables;
import com.google.common.io.Resources;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.squareup.wire.schema.Field;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import com.squareup.wire.schema.internal.parser.TypeElement;
import java.io.IOException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The messages and enums of a Protobuf schema and of its references, by their full names. Wire parses the text. A type
 * that no file defines is no error, so that {@link ProtoReader} can still show the rest of a record.
 */
final class ProtoTypes {
    /** Bounds the memory and the time for names, each of which repeats its package. */
    private static final int LONGEST_NAME = 500;

    /** The type of a field is searched in each scope around it. */
    static final int MOST_SCOPES = 32;

    /** Serializers import this type without registering it. */
    private static final String DECIMAL =
            "syntax = 'proto3'; package confluent.type; message Decimal { bytes value = 1; int32 scale = 3; }";

    /** A message has fields and nested messages; an enum has constants. */
    record Type(String name, Map<Integer, Member> fields, List<Type> nested, Map<Integer, String> constants) {}

    /** A field of a message. Its type is as the file spells it. */
    record Member(String name, String type, Shape shape) {}

    enum Shape {
        SINGLE,
        LIST,
        MAP
    }

    private final Map<String, Type> types = new HashMap<>();
    private final Set<String> imported = new HashSet<>();
    private final Set<String> mapEntries = new HashSet<>();

    /** The messages at the top of the schema's own file. */
    private List<Type> messages;

    private int bytes;

    /** @param texts a schema, after those that it refers to */
    ProtoTypes(List<String> texts) throws IOException {
        addFile(DECIMAL);
        for (String text : texts) {
            messages = addFile(text);
        }
    }

    private List<Type> addFile(String text) throws IOException {
        // Some serializers register a descriptor in Base64, which Apicurio returns as it is.
        if (text.matches("[A-Za-z0-9+/=]+")) {
            FileDescriptorProto file =
                    FileDescriptorProto.parseFrom(Base64.getDecoder().decode(text));
            addOfGoogle(file.getDependencyList());
            return addDescribed(
                    file.getPackage().isEmpty() ? "" : "." + file.getPackage(),
                    file.getMessageTypeList(),
                    file.getEnumTypeList());
        }
        ProtoFileElement file = new ProtoParser(Location.get("schema.proto"), ProtoText.bounded(text)).readProtoFile();
        addOfGoogle(Iterables.concat(file.getImports(), file.getPublicImports()));
        return addTypes(file.getPackageName() == null ? "" : "." + file.getPackageName(), file.getTypes());
    }

    /** Protobuf's jar has the text of Google's own types. */
    private void addOfGoogle(Iterable<String> imports) throws IOException {
        for (String path : imports) {
            URL text = path.matches("google/protobuf/\\w+\\.proto") ? getClass().getResource("/" + path) : null;
            if (text != null && imported.add(path)) {
                addFile(Resources.toString(text, StandardCharsets.UTF_8));
            }
        }
    }

    /** Returns the messages without the entries of maps, which a path does not count. */
    private List<Type> addDescribed(String scope, List<DescriptorProto> described, List<EnumDescriptorProto> enums) {
        for (EnumDescriptorProto choices : enums) {
            Type type = define(scope + "." + choices.getName());
            choices.getValueList().forEach(one -> type.constants().putIfAbsent(one.getNumber(), one.getName()));
        }
        List<Type> found = new ArrayList<>();
        for (DescriptorProto message : described) {
            Type type = define(scope + "." + message.getName());
            type.nested().addAll(addDescribed(type.name(), message.getNestedTypeList(), message.getEnumTypeList()));
            for (FieldDescriptorProto field : message.getFieldList()) {
                String name = field.hasTypeName()
                        ? checked(field.getTypeName())
                        : Ascii.toLowerCase(field.getType().name().replace("TYPE_", ""));
                Shape shape = field.getLabel() == FieldDescriptorProto.Label.LABEL_REPEATED ? Shape.LIST : Shape.SINGLE;
                type.fields()
                        .put(
                                field.getNumber(),
                                new Member(field.getName(), name, mapEntries.contains(name) ? Shape.MAP : shape));
            }
            if (message.getOptions().getMapEntry()) {
                mapEntries.add(type.name());
            } else {
                found.add(type);
            }
        }
        return found;
    }

    /** Returns the messages among the declarations. */
    private List<Type> addTypes(String scope, List<TypeElement> declarations) {
        List<Type> found = new ArrayList<>();
        for (TypeElement declared : declarations) {
            Type type = define(scope + "." + declared.getName());
            if (declared instanceof MessageElement message) {
                message.getFields().forEach(field -> addField(type, field));
                message.getOneOfs().forEach(choice -> choice.getFields().forEach(field -> addField(type, field)));
                type.nested().addAll(addTypes(type.name(), message.getNestedTypes()));
                found.add(type);
            } else if (declared instanceof EnumElement choices) {
                choices.getConstants().forEach(one -> type.constants().putIfAbsent(one.getTag(), one.getName()));
            }
        }
        return found;
    }

    private Type define(String name) {
        Type type = new Type(checked(name), new HashMap<>(), new ArrayList<>(), new HashMap<>());
        types.put(name, type);
        bytes += 500 + name.length();
        Undecodable.unless(bytes <= SchemaRegistry.MOST_TYPE_BYTES, SchemaRegistry.TOO_MANY_TYPES);
        return type;
    }

    static String checked(String name) {
        Undecodable.unless(name.length() <= LONGEST_NAME, "the name of a type has more than 500 characters");
        Undecodable.unless(
                CharMatcher.is('.').countIn(name) <= MOST_SCOPES, "the name of a type has more than 32 parts");
        return name;
    }

    private void addField(Type message, FieldElement field) {
        String type = checked(field.getType());
        Shape shape = field.getLabel() == Field.Label.REPEATED ? Shape.LIST : Shape.SINGLE;
        if (type.startsWith("map<")) {
            String[] parts = type.split("[<,> ]+", -1);
            Type entry = define(message.name() + "." + field.getTag());
            entry.fields().put(1, new Member("key", parts[1], Shape.SINGLE));
            entry.fields().put(2, new Member("value", parts[2], Shape.SINGLE));
            type = entry.name();
            shape = Shape.MAP;
        }
        message.fields().put(field.getTag(), new Member(field.getName(), type, shape));
    }

    /** Estimates the memory of the types with their full names. */
    int bytes() {
        return bytes;
    }

    List<Type> messages() {
        return messages;
    }

    /** Returns the type that a name means inside a message; null if no file defines it. */
    Type find(Type within, String name) {
        Type found = types.get(name);
        String scope = within.name();
        for (int end = scope.length(); found == null && end >= 0; end = scope.lastIndexOf('.', end - 1)) {
            found = types.get(scope.substring(0, end) + "." + name);
        }
        return found;
    }
}

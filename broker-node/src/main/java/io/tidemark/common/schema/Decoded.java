package io.tidemark.common.schema;

/**
 * The result of {@link Decoder}: either {@code json} or a {@code problem}.
 *
 * @param id the number or GUID of the schema; null unless the registry or the content has confirmed it
 * @param format "Avro", "Protobuf" or "JSON"; null like the id
 * @param schema the text of the schema; null unless the registry has given it
 */
public record Decoded(String id, String format, String schema, String json, String problem) {}

package io.tidemark.console.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Ints;
import io.tidemark.common.schema.Decoded;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.util.HexFormat;

/**
 * A record's key, value or header value as the browser receives it. It has either text, or hex if the bytes are not
 * UTF-8 or begin with a zero byte.
 *
 * @param size of the whole field, bytes
 * @param cut true if only the beginning is here
 * @param schemaId null unless the registry has this id, or JSON follows it
 * @param schemaGuid stands in place of the id if a header names the schema by its GUID
 * @param format "Avro", "Protobuf", "JSON" or null
 * @param json the whole decoded field, or null. It is text, because JavaScript rounds large numbers
 * @param problem says why a field that seems to have a schema has no JSON; else null
 */
public record Field(
        int size,
        boolean cut,
        String text,
        String hex,
        Integer schemaId,
        String schemaGuid,
        String format,
        String json,
        String problem) {
    /** Returns null for a missing field. */
    static Field of(RecordStream.Bytes read) {
        if (read == null) {
            return null;
        }
        byte[] head = read.head();
        boolean cut = head.length < read.size();
        CharBuffer text = CharBuffer.allocate(head.length);
        // A cut may fall inside a character.
        boolean binary = (head.length > 0 && head[0] == 0)
                || UTF_8.newDecoder().decode(ByteBuffer.wrap(head), text, !cut).isError();
        Decoded decoded = read.decoded();
        Integer id = decoded.id() == null ? null : Ints.tryParse(decoded.id());
        return new Field(
                read.size(),
                cut,
                binary ? null : text.flip().toString(),
                binary ? HexFormat.of().formatHex(head) : null,
                id,
                id == null ? decoded.id() : null,
                decoded.format(),
                decoded.json(),
                decoded.problem());
    }
}

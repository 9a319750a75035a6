package io.tidemark.console.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.util.HexFormat;

/**
 * A record's key, value or header value as the browser receives it. It has either text, or hex if the bytes are not
 * UTF-8 or begin with a zero byte.
 *
 * @param size of the whole field, bytes
 * @param cut true if only the beginning is here
 * @param schemaId from the five bytes that serializers with a schema registry put first; else null
 */
public record Field(int size, boolean cut, String text, String hex, Integer schemaId) {
    private static final int SCHEMA_PREFIX = 5;

    /** Returns null for a missing field. */
    static Field of(RecordStream.Bytes read) {
        if (read == null) {
            return null;
        }
        byte[] head = read.head();
        boolean cut = head.length < read.size();
        if (head.length > 0 && head[0] == 0) {
            int id = head.length > SCHEMA_PREFIX ? ByteBuffer.wrap(head).getInt(1) : 0;
            return new Field(read.size(), cut, null, HexFormat.of().formatHex(head), id > 0 ? id : null);
        }
        CharBuffer text = CharBuffer.allocate(head.length);
        // A cut may fall inside a character.
        return UTF_8.newDecoder().decode(ByteBuffer.wrap(head), text, !cut).isError()
                ? new Field(read.size(), cut, null, HexFormat.of().formatHex(head), null)
                : new Field(read.size(), cut, text.flip().toString(), null, null);
    }
}

package io.tidemark.common.schema;

import com.google.common.base.Ascii;

/** Says why a key or value cannot be decoded. It has no stack trace, because every record of a search may have one. */
final class Undecodable extends RuntimeException {
    Undecodable(String reason) {
        super(Ascii.truncate(reason, 300, "..."), null, false, false);
    }

    static void unless(boolean condition, String reason) {
        if (!condition) {
            throw new Undecodable(reason);
        }
    }
}

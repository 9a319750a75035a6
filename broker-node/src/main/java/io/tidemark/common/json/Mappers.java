package io.tidemark.common.json;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;

/**
 * Holds Jackson's mappers for general use. Each is built at its first use, because that loads hundreds of classes,
 * which would delay the start of every command and broker. Callers must not configure them: a format with rules of its
 * own, such as the catalog of a backup, keeps its mapper beside those rules.
 */
public final class Mappers {
    private static final class Strict {
        static final ObjectMapper MAPPER = new ObjectMapper();
    }

    private static final class Lenient {
        static final ObjectMapper MAPPER =
                new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
    }

    private Mappers() {}

    /** Returns a mapper with Jackson's defaults, which refuse an unknown field. */
    public static ObjectMapper strict() {
        return Strict.MAPPER;
    }

    /** Returns a mapper that ignores unknown fields, for JSON that a later release may have written. */
    public static ObjectMapper lenient() {
        return Lenient.MAPPER;
    }
}

package io.tidemark.tool.watch.judge;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import io.tidemark.model.Quantities;

/** Makes the names that clients choose fit for a line of a report. */
public final class Names {
    private static final int LONGEST = 200;

    private Names() {}

    public static String client(String id) {
        return id.isEmpty() ? "a client without a client.id" : printable(id);
    }

    public static String group(String id) {
        return "group " + printable(id);
    }

    static String printable(String text) {
        return CharMatcher.javaIsoControl().replaceFrom(Ascii.truncate(text, LONGEST, "..."), '?');
    }

    /** Returns a count of records with its verb, such as "1 record was" or "41 records were". */
    static String were(long count, String noun) {
        return Quantities.countWithCommas(count, noun) + (count == 1 ? " was" : " were");
    }
}

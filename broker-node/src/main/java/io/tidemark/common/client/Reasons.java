package io.tidemark.common.client;

import com.google.common.collect.Iterables;
import java.util.List;

/** Shortens the reasons of a failure for a message, since each of thousands of partitions or groups can have one. */
public final class Reasons {
    private static final int NAMED = 5;

    private Reasons() {}

    /** Joins the first few texts, and counts the others. */
    public static String some(List<String> texts) {
        return String.join("; ", Iterables.limit(texts, NAMED))
                + (texts.size() > NAMED ? "; and " + (texts.size() - NAMED) + " more" : "");
    }
}

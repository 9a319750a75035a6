package io.tidemark.model.metadata;

import io.tidemark.model.TopicId;

/** The name {@code ~ID} of a deleted topic that can be restored (R7.84). No client can create such a name. */
public final class HiddenName {
    private static final String MARK = "~";

    private HiddenName() {}

    public static String of(TopicId id) {
        return MARK + id;
    }

    public static boolean is(String name) {
        return name.startsWith(MARK);
    }

    /** Returns ZERO if the name is no hidden one. */
    public static TopicId idIn(String name) {
        try {
            return is(name) ? TopicId.parse(name.substring(MARK.length())) : TopicId.ZERO;
        } catch (IllegalArgumentException e) {
            return TopicId.ZERO;
        }
    }
}

package io.tidemark.broker.api;

import java.util.Optional;

/** Checks the ids that members of share groups give themselves (Q2.2). */
public final class ShareMembers {
    private static final int LONGEST_ID = 36;

    private ShareMembers() {}

    /** @param id may be null */
    public static Optional<String> problem(String id) {
        return id == null || id.isEmpty() || id.length() > LONGEST_ID
                ? Optional.of("a member id must have 1 to " + LONGEST_ID + " characters")
                : Optional.empty();
    }
}

package io.tidemark.model.metadata;

import java.security.MessageDigest;
import java.util.Map;
import java.util.stream.Collectors;

/** Immutable bytes that no log line and no tool shows (U4.9). */
public final class Secret {
    /** The text that stands in place of a salt, a key or a secret. */
    public static final String HIDDEN = "[hidden]";

    /** The length of the cluster's secret. */
    public static final int RANDOM_BYTES = 32;

    public static final Secret NONE = new Secret(new byte[0]);

    private final byte[] bytes;

    public Secret(byte[] bytes) {
        this.bytes = bytes.clone();
    }

    /** Returns the keys of settings for a {@code toString}. A user may have put a password under any key. */
    static String hideValues(Map<String, String> settings) {
        return settings.keySet().stream().map(key -> key + "=" + HIDDEN).collect(Collectors.joining(", ", "{", "}"));
    }

    /** Returns a copy. */
    public byte[] bytes() {
        return bytes.clone();
    }

    public int length() {
        return bytes.length;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Secret secret && MessageDigest.isEqual(bytes, secret.bytes);
    }

    /** Depends only on the length, because hash codes appear in logs. */
    @Override
    public int hashCode() {
        return bytes.length;
    }

    @Override
    public String toString() {
        return HIDDEN;
    }
}

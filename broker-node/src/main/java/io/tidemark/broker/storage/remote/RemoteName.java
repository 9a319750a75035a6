package io.tidemark.broker.storage.remote;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names a file within the {@link RemoteFolder} of its partition (H6).
 *
 * @param commit the number of the commit for which the file was written
 * @param random keeps the files of one round apart, and those of two rounds that wrote for the same commit
 */
public record RemoteName(Kind kind, long commit, long random) {
    private static final Pattern TEXT = Pattern.compile("(object|page|manifest)s/([0-8]\\d{18})-([0-9a-f]{16})");

    /** Each kind has its own folder, so that the manifests can be listed alone. */
    public enum Kind {
        OBJECT,
        PAGE,
        MANIFEST;

        String folder() {
            return name().toLowerCase(Locale.ROOT) + "s/";
        }
    }

    public static RemoteName object(long commit, long random) {
        return new RemoteName(Kind.OBJECT, commit, random);
    }

    public static RemoteName manifest(long commit, long random) {
        return new RemoteName(Kind.MANIFEST, commit, random);
    }

    /** Reads the result of {@link #toString}; empty for any other text. */
    public static Optional<RemoteName> parse(String text) {
        Matcher parts = TEXT.matcher(text);
        if (!parts.matches()) {
            return Optional.empty();
        }
        return Optional.of(new RemoteName(
                Kind.valueOf(parts.group(1).toUpperCase(Locale.ROOT)),
                Long.parseLong(parts.group(2)),
                Long.parseUnsignedLong(parts.group(3), 16)));
    }

    @Override
    public String toString() {
        return kind.folder() + padded(Long.toString(commit), 19) + "-" + padded(Long.toHexString(random), 16);
    }

    private static String padded(String digits, int length) {
        return "0".repeat(length - digits.length()) + digits;
    }
}

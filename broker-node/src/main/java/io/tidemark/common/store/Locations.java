package io.tidemark.common.store;

import io.tidemark.common.store.StoreException.Kind;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Opens the store that a user names by a path or URL. */
final class Locations {
    /** Also matches a mistyped URL such as {@code s3:/bucket}, which must not become a local directory. */
    private static final Pattern URL = Pattern.compile("(?i)s3:|file:|[a-z][a-z0-9+.-]+:/");

    /** Has the bucket and the prefix. Servers disagree about the parts "." and "..". */
    private static final Pattern BUCKET =
            Pattern.compile("s3://(\\w[\\w.-]*)/((?:(?!\\.\\.?/)[\\p{Print}&&[^/?#]]+/)*)");

    /** Leaves room for the longest name in a key of 1,024 bytes. */
    private static final int LONGEST_URL = 320;

    private Locations() {}

    static String canonical(String location) {
        return location.replaceFirst("(?i)^s3[an]?://(.*?[^/])/?$", "s3://$1").replaceFirst("(?i)^file:", "file:");
    }

    static Store open(String location, boolean create, StoreRetry limits) throws StoreException {
        String canonical = canonical(location);
        return canonical.startsWith("s3:")
                ? bucket(canonical, System.getenv(), limits)
                : DirectoryStore.open(directory(canonical), create);
    }

    /** Only this loads the AWS SDK, so a directory works without its jars. */
    static Store bucket(String location, Map<String, String> environment, StoreRetry limits) throws StoreException {
        String canonical = canonical(location);
        Matcher url = BUCKET.matcher(canonical + "/");
        if (canonical.length() > LONGEST_URL || !url.matches()) {
            throw malformed();
        }
        return SdkLoader.open(url.group(1), url.group(2), environment, limits);
    }

    static String place(String location) throws StoreException {
        String canonical = canonical(location);
        if (canonical.startsWith("s3:")) {
            return canonical + "/";
        }
        Path path = directory(canonical).toAbsolutePath();
        try {
            return path.toRealPath() + "/";
        } catch (IOException notOnThisMachine) {
            return path.normalize() + "/";
        }
    }

    private static Path directory(String location) throws StoreException {
        try {
            if (location.startsWith("file:")) {
                return Path.of(URI.create(location));
            }
            if (location.isBlank() || URL.matcher(location).lookingAt()) {
                throw malformed();
            }
            return Path.of(location);
        } catch (IllegalArgumentException e) {
            throw malformed();
        }
    }

    /** Does not repeat the location, which may contain a password. */
    private static StoreException malformed() {
        return new StoreException(
                Kind.INVALID,
                "The location must be a directory, file:///path or s3://bucket/prefix. Name a server other than Amazon's in AWS_ENDPOINT_URL.");
    }
}

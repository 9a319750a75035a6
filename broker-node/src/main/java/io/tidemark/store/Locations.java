package io.tidemark.store;

import io.tidemark.store.StoreException.Kind;
import java.net.URI;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Opens the store that a user names by a path or URL. */
final class Locations {
    /** Also matches a mistyped URL such as {@code s3:/bucket}, which must not become a local directory. */
    private static final Pattern URL = Pattern.compile("(?i)s3:|file:|[a-z][a-z0-9+.-]+:/");

    private Locations() {}

    static Store open(String location, boolean create) throws StoreException {
        return DirectoryStore.open(directory(location), create);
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

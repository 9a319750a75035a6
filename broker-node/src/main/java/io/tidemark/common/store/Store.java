package io.tidemark.common.store;

import com.google.common.io.ByteSource;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * A directory or a part of a bucket that holds named files, such as those of backups. It offers only what every S3
 * server does correctly: no conditional write, no order of a listing, and no time (H2).
 *
 * <p>A name is a relative path such as {@code packs/17.pack}; {@link #isName} has the rule. No name may also be the
 * folder of another. All calls block, and several threads may call at once. A store has already retried passing errors
 * when it throws. A put or delete that threw may still take effect.
 */
public interface Store extends AutoCloseable {
    /** The folder in which {@code tidemark store check} keeps its files while it runs. Nothing else uses it. */
    String CHECKS = "tidemark-check/";

    /** The questions that {@code tidemark store check} has only for a bucket. */
    interface Bucket {
        /** Like {@link Store#list}, with pages of this size. */
        List<Entry> list(String folder, int filesPerPage) throws StoreException;

        /** Writes a small file with a checksum that does not fit its content. */
        boolean refusesWrongChecksum(String name) throws StoreException;

        /** True once the server has answered the read of a range with the whole file. */
        boolean hasIgnoredRange();

        /** Returns nothing if the server does not show the lifecycle rules. */
        Optional<RiskyRules> riskyRules();
    }

    /**
     * The ids of the lifecycle rules that can take files of a store away.
     *
     * @param expiring these delete or archive the files
     * @param tiering these move the files to Intelligent-Tiering, which archives them if another setting of the bucket says so
     */
    record RiskyRules(List<String> expiring, List<String> tiering) {}

    /** A file in a listing, with its whole name and its size in bytes. */
    record Entry(String name, long size) {}

    /** Tells what becomes of the files that are deleted in a store. */
    enum Versioning {
        /** They are gone, as far as the store reveals. */
        NONE,
        /** The bucket keeps them as versions, until its rules delete those. */
        EXPIRING,
        /** The bucket keeps them as versions, and this user cannot read its rules. */
        RULES_UNKNOWN,
        /** The bucket keeps them, or the markers of their deletion, for ever. */
        ENDLESS;

        /** Returns a warning if the store may grow without end. */
        public Optional<String> warning(Store store) {
            String rules = "the lifecycle rules NoncurrentVersionExpiration and ExpiredObjectDeleteMarker";
            return switch (this) {
                case NONE, EXPIRING -> Optional.empty();
                case RULES_UNKNOWN ->
                    Optional.of(store.location() + " has versioning, so it keeps deleted files; check that it has "
                            + rules);
                case ENDLESS ->
                    Optional.of(store.location()
                            + " has versioning, so it keeps deleted files and grows without end; give it " + rules);
            };
        }
    }

    /** Opens a store that exists. The location is a path, {@code file:///path} or {@code s3://bucket/prefix}. */
    static Store open(String location) throws StoreException {
        return Locations.open(location, false, StoreRetry.USUAL);
    }

    /** Opens a store, and creates its directory if the parent exists. It never creates a bucket. */
    static Store openOrCreate(String location) throws StoreException {
        return Locations.open(location, true, StoreRetry.USUAL);
    }

    /**
     * Like {@link #open}, but calls to a bucket fail sooner: a broker retries by itself, and reports the reason
     * meanwhile.
     */
    static Store openForBroker(String location) throws StoreException {
        return Locations.open(location, false, StoreRetry.BROKER);
    }

    /** Opens a bucket with these variables {@code AWS_*} in place of those of the process. */
    static Store openBucket(String location, Map<String, String> environment) throws StoreException {
        return Locations.bucket(location, environment, StoreRetry.USUAL);
    }

    /**
     * Returns one text, with a slash at its end, for the spellings of a location and for this machine's links to it.
     */
    static String place(String location) throws StoreException {
        return Locations.place(location);
    }

    /**
     * Gives a location one spelling, so that two can be compared. Writes the scheme in lower case, takes Hadoop's
     * {@code s3a} and {@code s3n} for {@code s3}, and drops the slash at the end of a bucket's location. Names keep
     * their case, and any other text stays as it is.
     */
    static String canonical(String location) {
        return Locations.canonical(location);
    }

    /**
     * True if a file may have this name: up to 700 characters, in parts that slashes separate. A part has 1 to 255
     * ASCII letters, digits, dots, hyphens and underscores, and is neither "." nor "..".
     */
    static boolean isName(String name) {
        return FileNames.isLegal(name);
    }

    /** Returns the path or URL of this store, for messages. */
    String location();

    /**
     * Writes the remaining bytes of the buffer durably, and replaces a file of that name. No reader sees a part of the
     * file. The buffer's position stays, and the caller may reuse the buffer afterwards.
     */
    void put(String name, ByteBuffer content) throws StoreException;

    /** Like the other {@code put}, for a file that need not fit into memory. The content may be read several times. */
    default void put(String name, ByteSource content) throws IOException {
        put(name, ByteBuffer.wrap(content.read()));
    }

    /**
     * Writes an empty file that this process will delete soon. That leaves no version behind, if the store allows it.
     */
    default void putBriefly(String name) throws StoreException {
        put(name, ByteBuffer.allocate(0));
    }

    /**
     * Reads {@code length} bytes from {@code position} into a new heap buffer. Returns fewer bytes, or none, only if
     * the file ends before. The length must be positive.
     */
    ByteBuffer get(String name, long position, int length) throws StoreException;

    /** Like the other ranged read, but may ask {@code buffers} for a heap buffer with a given capacity. */
    default ByteBuffer get(String name, long position, int length, IntFunction<ByteBuffer> buffers)
            throws StoreException {
        return get(name, position, length);
    }

    /** Reads a whole file. */
    default ByteBuffer get(String name) throws StoreException {
        return get(name, 0, Integer.MAX_VALUE);
    }

    /**
     * Lists the files below a folder, at any depth and in any order. The folder ends with a slash, or is empty for the
     * whole store. Files with illegal names are left out.
     */
    List<Entry> list(String folder) throws StoreException;

    /** Like the other {@code list}, but holds no list of all files in memory. */
    default void list(String folder, Consumer<Entry> each) throws StoreException {
        list(folder).forEach(each);
    }

    /** Deletes a file, if it exists. */
    void delete(String name) throws StoreException;

    /** Returns nothing for a directory. */
    default Optional<Bucket> bucket() {
        return Optional.empty();
    }

    /** Asks the server briefly, and never fails. */
    default Versioning versioning() {
        return Versioning.NONE;
    }

    /**
     * Frees the room of puts whose process was killed; no listing shows them. A put that runs at the same time may
     * fail, so only the sole writer calls this.
     */
    default void discardUnfinished() throws StoreException {}

    /**
     * Like {@link #discardUnfinished}, below one folder of a store with several writers. It spares the files of the
     * last day, so only a wrong clock makes a put fail. Files that cannot be deleted stay.
     */
    default void discardAbandoned(String folder) throws StoreException {}

    @Override
    default void close() {}
}

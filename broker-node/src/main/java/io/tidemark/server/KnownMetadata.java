package io.tidemark.server;

import com.google.common.hash.Hashing;
import io.tidemark.broker.controllers.link.EntryAt;
import io.tidemark.broker.controllers.link.MetadataListener.IndexedEntry;
import io.tidemark.broker.storage.disk.RealDisk;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.QuorumQuery.Recovery;
import io.tidemark.node.FileLookup;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records how far this data directory has received the metadata, and of which history. Controllers that were restored
 * from a snapshot or a backup have lost all later changes. A broker that has received more may hold partitions and
 * records that the restored history does not know, and would delete or truncate them. Such a broker refuses to run
 * until its operator decides.
 *
 * <p>The length of the controllers' log reveals a loss only until as many entries were written as were lost. Therefore
 * the hash of the last received entry is recorded too, and compared with the controllers' entry at that index.
 *
 * <p>The file can lag behind the received metadata, since it is written at intervals. Every write is synced.
 */
final class KnownMetadata {
    private static final Logger LOG = LoggerFactory.getLogger(KnownMetadata.class);
    private static final String FILE = "metadata.known";
    /** A broker at metadata level 1 has stored the index and the hash of its last entry in this file. It is only read. */
    private static final String HASH_FILE = "metadata.known.hash";

    private static final String FORGOTTEN =
            "the controllers started with empty metadata and would delete this broker's data. Nothing was deleted."
                    + " Stop the controllers; docs/operating/controllers.md explains how to restore the metadata, and what to do"
                    + " with ";
    private static final Pattern FORM = Pattern.compile(
            "recovery=(\\S*) index=(-?\\d{1,18})(?: history=(\\p{XDigit}{16}))?" + "(?: entry=(\\p{XDigit}{64}))?\\s*");
    private static final Pattern RECOVERY = Pattern.compile("([^@,]+)(?:@(-?\\d{1,18}))?");

    private final Path directory;
    private Disks disks;
    private Recovery followed;
    /** Index of the last entry recorded in the file, -1 if there is none. */
    private long index;

    /** {@link ClusterImage#historyId}; 0 if unknown. */
    private long historyId;
    /** Hash of the entry at {@link #index}; "" if unknown. */
    private String entryHash;

    /** The newest entry that this broker has received since the file was written; null if none. */
    private IndexedEntry told;

    private boolean refused;

    /** A content of the file. Contents are numbered, since they are written outside the lock of this object. */
    private record Content(long number, String text) {}

    private Content latest = new Content(0, "");

    /** Guards the file and {@link #stored}. A sync can take seconds, and must not delay new metadata. */
    private final Object writing = new Object();

    private long stored;

    private KnownMetadata(Path directory, Recovery followed, long index, long historyId, String entryHash) {
        this.directory = directory;
        this.disks = write -> write.to(directory);
        this.followed = followed;
        this.index = index;
        this.historyId = historyId;
        this.entryHash = entryHash;
    }

    interface Write {
        void to(Path directory) throws IOException;
    }

    interface Disks {
        void onAll(Write write) throws IOException;
    }

    /** Returns the newest of what the directories of a broker have recorded. It is written to all of them from now on. */
    static KnownMetadata newest(List<KnownMetadata> read, Disks disks) {
        KnownMetadata newest = Collections.max(read, Comparator.comparingLong(one -> one.index));
        newest.disks = disks;
        return newest;
    }

    static KnownMetadata read(Path directory) throws IOException {
        try {
            // readString would throw if a damaged file is no valid UTF-8.
            Matcher form =
                    FORM.matcher(new String(Files.readAllBytes(directory.resolve(FILE)), StandardCharsets.UTF_8));
            if (form.matches()) {
                KnownMetadata known = new KnownMetadata(
                        directory,
                        parsed(form.group(1)),
                        Long.parseLong(form.group(2)),
                        form.group(3) == null ? 0 : Long.parseUnsignedLong(form.group(3), 16),
                        form.group(4) == null ? "" : form.group(4));
                known.readHashApart();
                return known;
            }
            LOG.warn(
                    "{} is damaged: this broker accepts the metadata of any controllers, like a new broker, and sets"
                            + " logs of unknown topics aside instead of deleting them",
                    directory.resolve(FILE));
        } catch (NoSuchFileException e) {
            // This is a new broker.
        }
        return new KnownMetadata(directory, Recovery.NONE, -1, 0, "");
    }

    private synchronized void readHashApart() throws IOException {
        Path file = directory.resolve(HASH_FILE);
        if (entryHash.isEmpty() && FileLookup.exists(file)) {
            String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8).strip();
            entryHash = text.matches(index + " \\p{XDigit}{64}") ? text.substring(text.indexOf(' ') + 1) : "";
        }
    }

    /**
     * Parses ID@INDEX,... with the oldest recovery first. An older version wrote only the last recovery, and only its
     * id.
     */
    private static Recovery parsed(String text) {
        List<Recovery.Past> all = new ArrayList<>();
        Matcher one = RECOVERY.matcher(text);
        while (one.find()) {
            all.add(new Recovery.Past(one.group(1), one.group(2) == null ? -1 : Long.parseLong(one.group(2))));
        }
        if (all.isEmpty()) {
            return Recovery.NONE;
        }
        Recovery.Past last = all.removeLast();
        return new Recovery(last.id(), last.index(), all);
    }

    /**
     * Compares the recoveries that the controllers report with those in this data's history. Returns null if they
     * agree, otherwise the problem.
     *
     * @param followedIndex last entry that this process has followed, -1 before the first
     */
    synchronized String problemWith(Recovery told, long followedIndex) throws IOException {
        long reached = Math.max(index(), followedIndex);
        long shared = followed.sharedWith(told);
        if (reached > shared) {
            return "this broker has received metadata up to index " + reached
                    + (shared < 0
                            ? ", but these controllers have a different history, and "
                            : ", but the controllers were restored from a snapshot at index " + shared
                                    + " and lost all later changes, and ")
                    + "this broker may hold data that they do not know. See docs/operating/controllers.md on what to do with "
                    + directory;
        }
        if (!told.equals(followed)) {
            followed = told;
            store(changed());
        }
        return null;
    }

    /**
     * Returns null if an image of that history may be followed, otherwise the problem. Controllers that started with
     * empty metadata under the old cluster id have a new history id. This reveals them even if their log is already
     * longer than what this broker has received.
     *
     * @param told history id of the image, 0 if it has none
     */
    synchronized String problemWithHistory(long told) throws IOException {
        if (told == historyId) {
            return null;
        }
        if (historyId == 0) {
            historyId = told;
            store(changed());
            return null;
        }
        return String.format(
                "this broker has received metadata of history %016x, but these controllers have history %016x: %s%s",
                historyId, told, FORGOTTEN, directory);
    }

    private long index() {
        return told == null ? index : told.index();
    }

    /** True if the controllers still hold the last entry that this broker has received, compared by its hash. */
    enum SameEntry {
        YES,
        NO,
        /** The controllers no longer have the entry, or its hash was not recorded. */
        UNKNOWN
    }

    /**
     * The last received entry at some moment. It keeps index and hash together while further entries are received
     * during a request to the controllers.
     *
     * @param index -1 if there is none
     * @param hash "" if unknown
     */
    record LastEntry(long index, String hash) {
        SameEntry compare(EntryAt there) {
            if (there.state() == EntryAt.State.BEYOND_END) {
                return SameEntry.NO;
            }
            if (hash.isEmpty() || there.state() == EntryAt.State.UNKNOWN) {
                return SameEntry.UNKNOWN;
            }
            return KnownMetadata.hash(there.bytes()).equals(hash) ? SameEntry.YES : SameEntry.NO;
        }
    }

    synchronized LastEntry last() {
        return new LastEntry(index(), told == null ? entryHash : hash(told.bytes()));
    }

    /** Returns why this broker must not continue after the result {@link SameEntry#NO}. */
    String otherEntry(long index, EntryAt.State there) {
        return "this broker has received metadata up to index " + index + ", but the controllers "
                + (there == EntryAt.State.BEYOND_END ? "have fewer entries" : "have a different entry there")
                + ": they were started with empty metadata or restored from an older copy, and would delete data that"
                + " they do not know. Nothing was deleted. Restore the newest data of the controllers; docs/operating/controllers.md"
                + " explains how, and what else can be done with "
                + directory;
    }

    /**
     * Called when the controllers have a different entry at that index. Entries received since then do not belong to
     * this broker's history, so they are dropped, and nothing more is recorded: the next start must find the difference
     * again.
     */
    synchronized void refused(LastEntry last) throws IOException {
        refused = true;
        told = null;
        if (index != last.index()) {
            index = last.index();
            entryHash = last.hash();
            store(changed());
        }
    }

    /**
     * Called when this broker has received an entry and acts on it from now on. The next {@link #keep} writes it to the
     * file. The entry's bytes are null if only its index is known.
     */
    synchronized void told(IndexedEntry entry) {
        told = entry;
    }

    /** Writes the last received entry to the file; it is durable when this method returns. */
    void keep() throws IOException {
        store(withLastEntry());
    }

    private synchronized Content withLastEntry() {
        if (refused || told == null || told.index() <= index) {
            return latest;
        }
        index = told.index();
        entryHash = hash(told.bytes());
        return changed();
    }

    private static String hash(byte[] entry) {
        return entry == null ? "" : Hashing.sha256().hashBytes(entry).toString();
    }

    private Content changed() {
        String recoveries =
                followed.all().stream().map(one -> one.id() + "@" + one.index()).collect(Collectors.joining(","));
        String text = "recovery=" + recoveries + " index=" + index
                + (historyId == 0 ? "" : String.format(" history=%016x", historyId))
                + (entryHash.isEmpty() ? "" : " entry=" + entryHash)
                + "\n";
        latest = new Content(latest.number() + 1, text);
        return latest;
    }

    private void store(Content content) throws IOException {
        synchronized (writing) {
            if (content.number() > stored) {
                disks.onAll(root -> new RealDisk()
                        .replace(root.resolve(FILE), content.text().getBytes(StandardCharsets.UTF_8)));
                stored = content.number();
            }
        }
    }
}

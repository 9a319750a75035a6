package io.tidemark.broker.storage.directory;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Counts for each file system of a broker the bytes that copies of replicas have written, and those set aside for them.
 * All {@link DiskRoom}s share it, so that two directories on one file system do not promise the same space (D13).
 */
public final class CopyAccounts {
    /**
     * The bytes of one file system: all that copies have written, and the open promises. Its lock guards both fields.
     */
    static final class Account {
        long written;
        long promised;
    }

    private final Map<String, Account> byVolume = new ConcurrentHashMap<>();

    Account of(String volume) {
        return byVolume.computeIfAbsent(volume, first -> new Account());
    }
}

package io.tidemark.broker.storage.directory;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Counts for each file system of a broker what copies of replicas have written there, and what they are promised (D13). */
public final class CopyAccounts {
    /** Bytes. Its lock guards both fields. */
    static final class Account {
        long written;
        long promised;
    }

    private final Map<String, Account> byVolume = new ConcurrentHashMap<>();

    Account of(String volume) {
        return byVolume.computeIfAbsent(volume, first -> new Account());
    }
}

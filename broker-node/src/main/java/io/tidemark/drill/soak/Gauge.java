package io.tidemark.drill.soak;

import java.util.Locale;

/**
 * The sizes that a soak watches, none of which may grow without cause. Those of a broker and a controller are of the
 * two witnesses, which never restart.
 */
public enum Gauge {
    BROKER_HEAP("MB", 6, "a broker's heap after a full collection"),
    BROKER_DIRECT("MB", 16, "a broker's direct memory"),
    BROKER_RESIDENT("MB", 100, "a broker's resident memory"),
    BROKER_THREADS("threads", 15, "a broker's threads"),
    BROKER_OPEN_FILES("files", 60, "a broker's open files and sockets"),
    BROKER_SERIES("series", 200, "a broker's series on /metrics"),
    CONTROLLER_HEAP("MB", 3, "a controller's heap after a full collection"),
    CONTROLLER_DIRECT("MB", 8, "a controller's direct memory"),
    CONTROLLER_RESIDENT("MB", 50, "a controller's resident memory"),
    CONTROLLER_THREADS("threads", 15, "a controller's threads"),
    CONTROLLER_OPEN_FILES("files", 20, "a controller's open files and sockets"),
    CONTROLLER_SERIES("series", 40, "a controller's series on /metrics"),
    DISK_FILES("files", 400, "the files and folders on all brokers' disks"),
    DISK_SIZE("MB", 16, "the size of the files on all brokers' disks, without the journals"),
    /** A broker that restarts builds its journals anew. The slack is the limit of all six. */
    JOURNAL_SIZE("MB", 160, "the size of the journals on all brokers' disks"),
    STORE_FILES("files", 80, "the files of the cold tier"),
    STORE_SIZE("MB", 2, "the size of the cold tier"),
    BACKUP_SIZE("MB", 10, "the size of the backups"),
    METADATA_IMAGE("KB", 8, "the newest snapshot of the metadata"),
    METADATA_LOG("MB", 10, "a controller's directory, with the log and its history");

    private final String unit;
    private final int slack;
    private final String meaning;

    Gauge(String unit, int slack, String meaning) {
        this.unit = unit;
        this.slack = slack;
        this.meaning = meaning;
    }

    public String key() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public String unit() {
        return unit;
    }

    /** Returns the growth that faults and filling caches explain. It is the same for every length of a soak. */
    public int slack() {
        return slack;
    }

    public String meaning() {
        return meaning;
    }
}

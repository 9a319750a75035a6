package io.tidemark.drill.soak;

import java.util.Locale;

/** The ways in which a cluster can break its promises in a soak. One case of any of them fails the drill. */
public enum Breach {
    LOST("acknowledged records that a reader did not get"),
    DUPLICATED("records that came twice or out of order, and finished jobs that came again"),
    WRONG("records at another offset or with other bytes, aborted records, and deleted keys that came back"),
    TORN("transactions that were read in part, or without their offsets"),
    REWOUND("committed offsets that a group lost, or that are ahead of their log"),
    REFUSED("errors of clients that no outage can cause"),
    STALLED("clients, commands and recoveries that made no progress for three minutes"),
    DIED("nodes and tools that ended by themselves"),
    DAMAGED("replicas that differ, and damage in the metadata, the store or the backups");

    /** The time after which something counts as stalled. No fault lasts a tenth as long. */
    public static final int PATIENCE_S = 180;

    private final String meaning;

    Breach(String meaning) {
        this.meaning = meaning;
    }

    public String key() {
        return name().toLowerCase(Locale.ROOT);
    }

    public String meaning() {
        return meaning;
    }
}

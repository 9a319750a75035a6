package io.tidemark.drill.judge;

import io.tidemark.drill.plan.Measure;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks a compacted topic (table) in a drill. It tracks the acknowledged and aborted writes, and compares each full
 * read with them. A key that is lost, or returns after its deletion or abort, stays a finding even if a later read is
 * correct.
 */
public final class TableContent {
    private final String topic;
    private final Map<String, String> live = new TreeMap<>();
    private final Set<String> deleted = new TreeSet<>();
    private final Set<String> aborted = new TreeSet<>();
    private final Set<String> deletedRead = new TreeSet<>();
    private final Set<String> abortedRead = new TreeSet<>();
    private final Set<String> lost = new TreeSet<>();

    /** The tombstones that the last read has found. */
    private final Set<String> tombstones = new TreeSet<>();

    public TableContent(String topic) {
        this.topic = topic;
    }

    /** @param value null for a tombstone */
    public void acknowledged(String key, String value) {
        if (value == null) {
            live.remove(key);
            deleted.add(key);
        } else {
            live.put(key, value);
            deleted.remove(key);
        }
    }

    public void aborted(String key) {
        aborted.add(key);
    }

    /** @param read the last value of each key that read_committed has delivered; null for a tombstone */
    public void read(Map<String, String> read) {
        tombstones.clear();
        read.forEach((key, value) -> {
            String words = topic + ": key " + key;
            if (value == null) {
                tombstones.add(words);
            } else if (deleted.contains(key)) {
                deletedRead.add(words + " is " + value);
            } else if (aborted.contains(key)) {
                abortedRead.add(words + " is " + value);
            }
        });
        live.forEach((key, value) -> {
            if (!value.equals(read.get(key))) {
                lost.add(topic + ": key " + key + " is not " + value);
            }
        });
    }

    public boolean hasTombstones() {
        return !tombstones.isEmpty();
    }

    public void addTo(Findings findings) {
        findings.addAll(Measure.DELETED_RETURNED, deletedRead);
        findings.addAll(Measure.ABORTED_RETURNED, abortedRead);
        findings.addAll(Measure.KEYS_LOST, lost);
        findings.addAll(Measure.TOMBSTONES_LEFT, tombstones);
    }
}

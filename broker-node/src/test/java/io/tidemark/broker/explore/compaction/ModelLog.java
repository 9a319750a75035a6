package io.tidemark.broker.explore.compaction;

import io.tidemark.model.Settlement;

/**
 * One replica, with a letter for each offset.
 *
 * <pre>
 *   v  a value            t  a value in a transaction     c  a COMMIT marker     .  an empty batch
 *   d  a tombstone        h  the header of an aborted t   a  an ABORT marker
 * </pre>
 *
 * @param written what was appended at these offsets, which only the checks and the search for a divergence know
 * @param stored what compaction has left
 * @param cleanedTo and {@code copyFrom}, {@code copyTo}: the offsets of G1.37
 */
record ModelLog(String written, String stored, int cleanedTo, int copyFrom, int copyTo, Settlement settlement) {
    static final ModelLog EMPTY = new ModelLog("", "", 0, 0, 0, Settlement.NONE);

    int end() {
        return stored.length();
    }

    int completeFrom() {
        return Math.max(cleanedTo, copyTo);
    }

    boolean complete() {
        return end() >= completeFrom();
    }

    ModelLog append(char original, char batch) {
        ModelLog longer = new ModelLog(written + original, stored + batch, cleanedTo, copyFrom, copyTo, settlement);
        return longer.end() == copyTo ? longer.reset(longer.completeFrom()) : longer;
    }

    ModelLog replace(int offset, char batch) {
        String changed = stored.substring(0, offset) + batch + stored.substring(offset + 1);
        return new ModelLog(written, changed, cleanedTo, copyFrom, copyTo, settlement);
    }

    ModelLog with(Settlement other) {
        return new ModelLog(written, stored, cleanedTo, copyFrom, copyTo, other);
    }

    ModelLog cleans(int offset) {
        return new ModelLog(written, stored, Math.max(cleanedTo, offset), copyFrom, copyTo, settlement);
    }

    ModelLog copies(int offset) {
        return offset <= end() || offset <= copyTo
                ? this
                : new ModelLog(written, stored, cleanedTo, complete() ? end() : copyFrom, offset, settlement);
    }

    ModelLog reset(int offset) {
        return new ModelLog(written, stored, offset, 0, 0, settlement);
    }

    ModelLog cut(int end) {
        return new ModelLog(written.substring(0, end), stored.substring(0, end), cleanedTo, 0, 0, settlement);
    }

    /** Returns the offset of the marker that ends the transaction at this offset; -1 if the batches have none. */
    static int markerOf(String batches, int offset) {
        for (int at = offset; at < batches.length(); at++) {
            if (batches.charAt(at) == 'a' || batches.charAt(at) == 'c') {
                return at;
            }
        }
        return -1;
    }

    /** The first offset of a transaction without a marker, unless the log has closed it (T3.18); else the end. */
    int stableEnd() {
        int open = -1;
        int last = -1;
        for (int at = 0; at < end(); at++) {
            if ((stored.charAt(at) == 't' || stored.charAt(at) == 'h') && markerOf(stored, at) < 0) {
                open = open < 0 ? at : open;
                last = at;
            }
        }
        return open < 0 || last < settlement.forgottenBelow() ? end() : open;
    }

    /** True if the batch at this offset has a record that a consumer with read_committed gets. */
    static boolean counts(String batches, int offset) {
        char batch = batches.charAt(offset);
        int marker = markerOf(batches, offset);
        return batch == 'v' || batch == 'd' || batch == 't' && marker >= 0 && batches.charAt(marker) == 'c';
    }

    /** Returns the offset of the value that the key has for a consumer; -1 if it has none. */
    static int value(String batches) {
        for (int at = batches.length() - 1; at >= 0; at--) {
            if (counts(batches, at)) {
                return batches.charAt(at) == 'd' ? -1 : at;
            }
        }
        return -1;
    }

    /** Returns the promise that a complete log breaks; null if it keeps all. */
    String breach() {
        if (!complete()) {
            return null;
        }
        // A header whose marker is gone counts for the producer's next transaction, and ends with it.
        int lastFlagged = Math.max(stored.lastIndexOf('t'), stored.lastIndexOf('h'));
        if (stableEnd() < end() && markerOf(written, lastFlagged) >= 0) {
            return "a transaction stays open";
        }
        int served = value(stored);
        if (served == value(written)) {
            return null;
        }
        return served < 0
                ? "a value is lost"
                : counts(written, served) ? "an old value returns" : "an aborted value returns";
    }
}

package io.tidemark.broker.storage.remote;

import java.util.List;

/** The offsets of a block, an object or a page. Neighbours in a list follow each other without a gap. */
public interface TierSpan {
    long first();

    /** The offset after the last one. */
    long end();

    /** The largest timestamp of the records, ms; -1 if they have none. */
    long maxTimestamp();

    /** Returns the index of the first span that ends above the offset; the list's size if none does. */
    static int indexFrom(List<? extends TierSpan> spans, long offset) {
        int low = 0;
        int high = spans.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (spans.get(middle).end() <= offset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Returns the span that has the offset, or null. */
    static <T extends TierSpan> T holding(List<T> spans, long offset) {
        int index = indexFrom(spans, offset);
        return index < spans.size() && spans.get(index).first() <= offset ? spans.get(index) : null;
    }

    /** True if the spans have exactly the offsets from {@code first} to {@code end}, and none is empty. */
    static boolean cover(List<? extends TierSpan> spans, long first, long end) {
        long next = first;
        for (TierSpan span : spans) {
            if (span.first() != next || span.end() <= next) {
                return false;
            }
            next = span.end();
        }
        return first >= 0 && next == end;
    }
}

package io.tidemark.broker.api.records;

import io.tidemark.broker.core.replica.FetchSession;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;

/**
 * Reads a slice of a fetch's partitions on all other loops at once, with one task for each loop (R4.25).
 *
 * <p>The room that a partition gets in the response depends on those before it, which the other loops cannot know. So
 * each is read as if it came next. The {@link FetchCall} then takes the outcomes in order, each only if a read with the
 * true room would have found the same. The others are read again, together. That happens only if the response fills up,
 * or if records must be loaded. Used on the connection's loop only, except for a {@link LoopVisit}.
 */
final class ParallelRead {
    private final FetchCall fetch;
    private final Partitions partitions;
    private final List<FetchSession.Partition> rows;
    /** The position of the first row among all partitions that the fetch looks at. */
    private final int from;

    private final Errors[] missing;
    /** The outcomes that the fetch has not taken. Null for rows of the connection's thread, which it reads itself. */
    private final PartitionLook[] looks;
    /** The tentative looks whose records the fetch has taken, by their loops. */
    private final Map<PartitionLoop, List<PartitionLook>> taken = new LinkedHashMap<>();

    private int visitsUnderWay;

    /** @param rows the fetch has found the first of them in the metadata already */
    ParallelRead(FetchCall fetch, Partitions partitions, List<FetchSession.Partition> rows, int from) {
        this.fetch = fetch;
        this.partitions = partitions;
        this.rows = rows;
        this.from = from;
        this.looks = new PartitionLook[rows.size()];
        this.missing = new Errors[rows.size()];
        for (int i = 0; i < missing.length; i++) {
            missing[i] = i == 0 ? Errors.NONE : fetch.find(rows.get(i));
        }
    }

    boolean covers(int position) {
        return position - from < rows.size();
    }

    /** Returns NONE, or the reason why the partition cannot be read. */
    Errors missing(int position) {
        return missing[position - from];
    }

    /** Returns the outcome for the partition whose turn it is; null if it must be read first. */
    PartitionLook take(int position, int left, boolean first) {
        PartitionLook look = looks[position - from];
        if (look == null || !look.holds(left, first)) {
            return null;
        }
        looks[position - from] = null;
        if (look.tentative() && look.bytes() > 0) {
            taken.computeIfAbsent(look.loop(), loop -> new ArrayList<>()).add(look);
        }
        return look;
    }

    /**
     * Reads the partition whose turn it is, and the later ones that lack a valid outcome. Then lets the fetch go on.
     *
     * @param left number of bytes that still fit into the response
     * @param first true if the partition whose turn it is gets one batch whatever its size
     */
    void read(int position, int left, boolean first) {
        Map<PartitionLoop, LoopVisit> visits = new LinkedHashMap<>();
        int head = position - from;
        // The room that is left even if every earlier partition takes all that it may.
        long certain = left;
        for (int i = head; i < looks.length; i++) {
            FetchSession.Partition partition = rows.get(i);
            if (missing[i] != Errors.NONE || fetch.passesOver(partition)) {
                continue;
            }
            PartitionLook known = looks[i];
            if (i > head && known != null && known.holds(left, false)) {
                certain -= known.bytes();
                continue;
            }
            int most = Math.max(0, partition.want().maxBytes());
            boolean tentative = i > head && certain < most;
            certain -= most;
            PartitionLoop loop = partitions.loopOf(partition.id());
            if (!fetch.home().sharesThreadWith(loop) && !(tentative && known != null && known.declined())) {
                if (known != null) {
                    known.discard();
                }
                looks[i] = fetch.newLook(partition, loop, left, first && i == head, known != null);
                visits.computeIfAbsent(loop, any -> new LoopVisit()).add(looks[i], tentative);
            }
        }
        visitsUnderWay = visits.size();
        visits.forEach(PartitionLoop::execute);
    }

    /** Releases the outcomes that the fetch has not taken, and tells the partitions which records it has taken. */
    void end() {
        for (PartitionLook look : looks) {
            if (look != null) {
                look.discard();
            }
        }
        taken.forEach((loop, ofLoop) -> loop.execute(() -> ofLoop.forEach(PartitionLook::confirm)));
    }

    private void visitEnded() {
        if (--visitsUnderWay == 0) {
            fetch.goOn();
        }
    }

    /** Runs the looks of one loop there, and reports when all of them have an outcome. */
    final class LoopVisit implements Runnable {
        private final List<PartitionLook> ofLoop = new ArrayList<>();
        private int outcomes;

        private void add(PartitionLook look, boolean tentative) {
            look.partOf(this, tentative);
            ofLoop.add(look);
        }

        @Override
        public void run() {
            ofLoop.forEach(PartitionLook::run);
        }

        void lookEnded() {
            if (++outcomes == ofLoop.size()) {
                fetch.home().execute(ParallelRead.this::visitEnded);
            }
        }
    }
}

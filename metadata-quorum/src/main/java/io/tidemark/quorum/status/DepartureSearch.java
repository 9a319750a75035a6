package io.tidemark.quorum.status;

import io.tidemark.model.codec.QueryCodec;
import io.tidemark.model.codec.RecordCodec;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Departures;
import io.tidemark.model.metadata.QuorumQuery.HistoryAnswer;
import io.tidemark.model.metadata.QuorumQuery.ReadHistory;
import io.tidemark.model.metadata.QuorumQuery.StoredEntry;
import io.tidemark.quorum.ratis.ControllerClient;
import java.io.IOException;
import java.time.ZoneId;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Searches a controller's log for the entries that took the absent brokers out of service. Begins with the latest
 * entries, because most absences are recent, and goes further back until all are found.
 */
final class DepartureSearch {
    private static final int PAGE_BYTES = 2 * 1024 * 1024;
    /** The number of entries in the first attempt; each further attempt reads {@link #GROWTH} times as many. */
    private static final long FIRST = 2_000;

    private static final int GROWTH = 10;

    /** Reads one page of the log. */
    interface Log {
        HistoryAnswer read(ReadHistory query) throws IOException;
    }

    private final Log log;
    private final ClusterImage image;
    private final long deadlineNanos;

    private DepartureSearch(Log log, ClusterImage image, long patienceMs) {
        this.log = log;
        this.image = image;
        this.deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(patienceMs);
    }

    /** Searches the log of a controller. */
    static Departures search(ControllerClient controller, ClusterImage image, long patienceMs) throws IOException {
        return search(query -> QueryCodec.decodeHistory(controller.ask(query)), image, patienceMs);
    }

    /**
     * @param image of the same controller
     * @param patienceMs after this time the search ends without a result
     */
    static Departures search(Log log, ClusterImage image, long patienceMs) throws IOException {
        return new DepartureSearch(log, image, patienceMs).run();
    }

    private Departures run() throws IOException {
        List<BrokerState> absent = image.brokers().values().stream()
                .filter(broker -> !broker.active())
                .toList();
        // A broker registers before it can leave.
        long oldest = absent.stream().mapToLong(BrokerState::epoch).min().orElse(image.index() + 1);
        Departures found = new Departures(ZoneId.systemDefault());
        for (long entries = FIRST; oldest <= image.index(); entries *= GROWTH) {
            found.clear();
            long from = Math.max(oldest, image.index() - entries);
            if (!read(from, found)) {
                // What was read may have been followed by a later departure.
                found.clear();
                break;
            }
            if (from == oldest
                    || absent.stream().allMatch(broker -> found.in(image).departure(broker.id()) != null)) {
                break;
            }
        }
        return found;
    }

    /** Returns false if there was no time to read everything. */
    private boolean read(long from, Departures found) throws IOException {
        long next = from;
        while (next <= image.index()) {
            if (System.nanoTime() - deadlineNanos > 0) {
                return false;
            }
            List<StoredEntry> entries =
                    log.read(new ReadHistory(next, PAGE_BYTES)).entries();
            if (entries.isEmpty()) {
                break;
            }
            for (StoredEntry entry : entries) {
                if (entry.index() <= image.index() && entry.isMetadata()) {
                    found.observe(RecordCodec.decode(entry.bytes()));
                }
            }
            next = entries.getLast().index() + 1;
        }
        return true;
    }
}

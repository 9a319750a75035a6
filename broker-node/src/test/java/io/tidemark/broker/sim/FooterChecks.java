package io.tidemark.broker.sim;

import io.tidemark.broker.storage.io.AbortedTransaction;
import io.tidemark.broker.storage.remote.RemoteFiles;
import io.tidemark.broker.storage.remote.RemoteObject;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.record.internal.ControlRecordType;

/**
 * Checks the aborted transactions that the footers of one partition's objects list (H21). A footer may name a marker
 * behind its object that was lost since. No object that reaches further may take that entry over, because it would
 * abort the later transactions of that producer.
 */
final class FooterChecks {
    private final Simulation sim;
    private final PartitionHistory history;

    /** The last object that has listed each entry whose marker lay behind it. */
    private final Map<AbortedTransaction, RemoteObject> pointingAhead = new HashMap<>();

    FooterChecks(Simulation sim, PartitionHistory history) {
        this.sim = sim;
        this.history = history;
    }

    /** Receives the objects that a commit has added. */
    void added(Set<RemoteObject> objects, RemoteFiles store) throws IOException {
        for (RemoteObject object : objects) {
            pointingAhead.forEach((aborted, earlier) -> sim.tier()
                    .sawIf(
                            object.first() <= earlier.first() && earlier.end() < object.end() && isLost(aborted),
                            "objects merged over a lost abort marker"));
            for (AbortedTransaction aborted : store.footer(object).aborted()) {
                if (aborted.markerOffset() > object.end() && object.end() == history.uploadedTo) {
                    sim.lossPlots().passes(TellingMoment.UPLOAD_BEFORE_MARKER, history.id(), object.end());
                }
                RemoteObject earlier = pointingAhead.get(aborted);
                if (earlier != null && object.end() <= earlier.end()) {
                    continue;
                } else if (isLost(aborted)) {
                    throw new Violation("H21", history.id() + " " + object + " lists " + aborted + ", a lost marker");
                } else if (aborted.markerOffset() >= object.end()) {
                    pointingAhead.put(aborted, object);
                }
            }
        }
    }

    private boolean isLost(AbortedTransaction aborted) {
        long offset = aborted.markerOffset();
        return offset >= history.comparableFrom()
                && history.records(offset, offset + 1).stream()
                        .anyMatch(record -> record.marker() != ControlRecordType.ABORT
                                || record.producer() != aborted.producerId());
    }
}

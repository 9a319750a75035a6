package io.tidemark.broker.health;

import io.tidemark.broker.core.transaction.MissingMarker;
import io.tidemark.broker.core.transaction.Transaction;
import io.tidemark.model.metadata.ErrorCode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Explains an open or ending transaction as its coordinator knows it (T0.15).
 *
 * @param missing the partitions that lack their markers; none before the Prepare record is replicated
 * @param wallClockMs the time of this explanation
 */
record CoordinatedTransaction(String id, Transaction transaction, List<MissingMarker> missing, long wallClockMs) {
    private static final int MOST_NAMED = 5;

    long ageMs() {
        return Math.max(0, wallClockMs - transaction.startedMs());
    }

    /** The time since the outcome was decided; 0 while the transaction is open. */
    long endingForMs() {
        return transaction.state().ending() ? Math.max(0, wallClockMs - transaction.updatedMs()) : 0;
    }

    String words() {
        String head = "transactional id " + id + " (" + transaction.producer() + ") is "
                + transaction.state().kafkaName() + ", begun " + ExplanationText.time(ageMs()) + " ago; ";
        if (!transaction.state().ending()) {
            return head + "it is aborted in " + ExplanationText.time(Math.max(0, transaction.timeoutMs() - ageMs()))
                    + " unless its producer ends it; kafka-transactions forceTerminateTransaction aborts it now";
        }
        if (missing.isEmpty()) {
            return head + "the decision has waited " + ExplanationText.time(endingForMs()) + " for its replication";
        }
        return head + "its markers have waited " + ExplanationText.time(endingForMs()) + " for "
                + missing.stream()
                        .limit(MOST_NAMED)
                        .map(CoordinatedTransaction::words)
                        .collect(Collectors.joining(", "))
                + (missing.size() > MOST_NAMED ? " and " + (missing.size() - MOST_NAMED) + " more" : "");
    }

    private static String words(MissingMarker marker) {
        if (marker.leader() < 0) {
            return marker.partition() + " (no leader)";
        }
        return marker.partition() + " (broker " + marker.leader()
                + (marker.lastError() == ErrorCode.NONE ? " has not answered" : ": " + marker.lastError()) + ")";
    }

    Map<String, Object> json() {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("transactionalId", id);
        row.put("producerId", transaction.producer().id());
        row.put("producerEpoch", (int) transaction.producer().epoch());
        row.put("state", transaction.state().kafkaName());
        row.put("ageMs", ageMs());
        row.put("timeoutMs", transaction.timeoutMs());
        row.put(
                "missingMarkers",
                missing.stream().map(CoordinatedTransaction::json).toList());
        return row;
    }

    private static Map<String, Object> json(MissingMarker marker) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("topic", marker.partition().topic());
        row.put("partition", marker.partition().id().partition());
        row.put("leader", marker.leader());
        row.put("lastError", marker.lastError().name());
        return row;
    }
}

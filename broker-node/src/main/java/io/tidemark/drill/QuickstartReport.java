package io.tidemark.drill;

import io.tidemark.model.codec.Json;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The result of a quickstart; times are in milliseconds.
 *
 * @param failed records for which the producer reported an error
 * @param longestGapMs longest time without an acknowledgement
 * @param killed id of the killed broker
 * @param electedMs from the kill until a client saw another leader
 * @param rejoinedMs from the start command until the ISR was full
 */
record QuickstartReport(
        Verdict verdict,
        long failed,
        long longestGapMs,
        int killed,
        long electedMs,
        long rejoinedMs,
        PartitionView before,
        PartitionView after,
        PartitionView rejoined) {

    boolean passed() {
        return verdict.kept();
    }

    /** Returns the verdict in one line. */
    String line() {
        return (passed() ? "PASSED" : "FAILED") + ": " + verdict.acked() + " acked, " + verdict.read() + " read, "
                + verdict.lost() + " lost, "
                + verdict.wrongOffset() + " at another offset, " + verdict.duplicated() + " duplicated, "
                + verdict.outOfOrder()
                + " out of order; longest time without an ack " + longestGapMs + " ms";
    }

    /** Returns the report as one JSON object. */
    String json() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("passed", passed());
        fields.put("acked", verdict.acked());
        fields.put("read", verdict.read());
        fields.put("lost", verdict.lost());
        fields.put("wrongOffset", verdict.wrongOffset());
        fields.put("duplicated", verdict.duplicated());
        fields.put("outOfOrder", verdict.outOfOrder());
        fields.put("failedSends", failed);
        fields.put("longestGapMs", longestGapMs);
        fields.put("killedBroker", killed);
        fields.put("newLeaderSeenMs", electedMs);
        fields.put("fullIsrMs", rejoinedMs);
        fields.put("before", fields(before));
        fields.put("after", fields(after));
        fields.put("rejoined", fields(rejoined));
        return Json.of(fields);
    }

    private static Map<String, Object> fields(PartitionView view) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("leader", view.leader());
        fields.put("leaderEpoch", view.leaderEpoch().orElse(-1));
        fields.put("isr", view.isr());
        fields.put("elr", view.elr());
        return fields;
    }
}

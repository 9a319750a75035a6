package io.tidemark.drill.judge;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Streams;
import io.tidemark.drill.AckLedger;
import io.tidemark.drill.plan.Measure;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/** Compares the records that {@code health} names as possibly missing with those that are missing. */
public final class LossWarnings {
    private LossWarnings() {}

    /** @param health the output of {@code tidemark cluster health --json} */
    public static Findings judge(JsonNode health, List<Promises> partitions) {
        Findings findings = new Findings(Measure.LOSS_NOTICES, Measure.LOST_UNNAMED);
        for (Promises promises : partitions) {
            TopicPartition partition = promises.partition();
            List<JsonNode> notices = Streams.stream(health.path("possibleLosses"))
                    .filter(notice -> notice.path("topic").asText().equals(partition.topic())
                            && notice.path("partition").asInt() == partition.partition())
                    .toList();
            findings.addAll(
                    Measure.LOSS_NOTICES,
                    notices.stream()
                            .map(notice -> partition + " from offset " + notice.path("firstOffset"))
                            .toList());
            findings.addAll(
                    Measure.LOST_UNNAMED,
                    promises.missing()
                            .filter(record -> notices.stream().noneMatch(notice -> covers(notice, record.offset())))
                            .map(record -> partition + ": health does not name offset " + record.offset())
                            .toList());
        }
        return findings;
    }

    private static boolean covers(JsonNode notice, long offset) {
        return offset == AckLedger.UNKNOWN_OFFSET
                || (offset >= notice.path("firstOffset").asLong()
                        && offset <= notice.path("lastOffset").asLong(Long.MAX_VALUE));
    }
}

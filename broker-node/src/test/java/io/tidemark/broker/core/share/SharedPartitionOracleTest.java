package io.tidemark.broker.core.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.core.share.Acknowledgement.Verdict;
import io.tidemark.model.metadata.ErrorCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** With up to four members and no record held for long, members get what Kafka's {@code SharePartition} gives them. */
@Tag("cluster")
class SharedPartitionOracleTest {
    private final Map<String, List<Run>> held = new HashMap<>();
    private HandDrivenQueue ours;
    private KafkasQueue kafka;
    private Random random;

    @Test
    void membersGetTheSameRangesAndCounts() throws ReflectiveOperationException {
        int compared = 0;
        for (int seed = 1; seed <= 300; seed++) {
            random = new Random(new SplittableRandom(seed).nextLong());
            int batchSize = 1 + random.nextInt(12);
            ours = new HandDrivenQueue(batchSize, 2 + random.nextInt(9));
            kafka = new KafkasQueue(batchSize, ours.limits);
            held.clear();
            int members = 1 + random.nextInt(4);
            for (int step = 0; step < 60; step++) {
                String member = "m" + random.nextInt(members);
                settle(member);
                if (hasSuspectsBehindOthers()) {
                    break;
                }
                compared++;
                compare(member, "seed " + seed + ", step " + step + ", " + ours.limits + ", " + ours.core.runs());
            }
        }
        assertThat(compared).isGreaterThan(10_000);
    }

    /** Kafka hands out records that have failed often together with those before them in their range (Q4.7). */
    private boolean hasSuspectsBehindOthers() {
        int threshold = Math.max(2, (ours.limits.deliveries() + 1) / 2);
        Set<Span> withOthers = new HashSet<>();
        for (Run run : ours.core.runs()) {
            if (run.state() == RecordState.AVAILABLE && run.deliveries() < threshold) {
                withOthers.add(run.origin());
            } else if (run.state() == RecordState.AVAILABLE && withOthers.contains(run.origin())) {
                return true;
            }
        }
        return false;
    }

    private void compare(String member, String history) {
        Demand demand = new Demand(1 + random.nextInt(20), 1 + random.nextInt(20), random.nextBoolean());
        assertThat(ours.core.offer(Long.MAX_VALUE).first()).as(history).isEqualTo(kafka.next());
        held.put(member, ours.acquire(member, demand));
        assertThat(held.get(member).stream()
                        .map(run -> run.first() + "-" + run.last() + "/" + run.deliveries())
                        .toList())
                .as("%s, %s", demand, history)
                .isEqualTo(kafka.acquire(member, demand).stream()
                        .map(run -> run.firstOffset() + "-" + run.lastOffset() + "/" + run.deliveryCount())
                        .toList());
    }

    private void settle(String member) {
        int dice = random.nextInt(10);
        if (dice == 0) {
            ours.nowMs += HandDrivenQueue.LOCK_MS;
            ours.step(new ShareEvent.Tick());
            kafka.advanceClock(HandDrivenQueue.LOCK_MS);
            held.clear();
        } else if (dice == 1) {
            ours.step(new ShareEvent.SessionOver(member));
            kafka.sessionOver(member);
        } else if (held.containsKey(member)) {
            List<Acknowledgement> verdicts = new ArrayList<>();
            for (Run run : held.get(member)) {
                long middle = run.first() + random.nextLong(run.size());
                verdicts.add(new Acknowledgement(run.first(), middle, anyVerdict()));
                if (middle < run.last()) {
                    verdicts.add(new Acknowledgement(middle + 1, run.last(), anyVerdict()));
                }
            }
            assertThat(ours.acknowledge(member, verdicts)).isEqualTo(ErrorCode.NONE);
            kafka.acknowledge(member, verdicts);
        }
    }

    private Verdict anyVerdict() {
        return random.nextBoolean() ? Verdict.RELEASE : Verdict.values()[random.nextInt(4)];
    }
}

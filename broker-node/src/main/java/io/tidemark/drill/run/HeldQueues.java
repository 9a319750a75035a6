package io.tidemark.drill.run;

import io.tidemark.drill.QueueTopic;
import io.tidemark.drill.judge.Findings;
import io.tidemark.drill.plan.Measure;
import io.tidemark.drill.plan.WorkloadPlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;

/**
 * Checks in a drill that share groups lose no unacknowledged record. Before the drill's steps, one member of each group
 * acquires records and never acknowledges them. After the steps, another member must get them all (Q4.14).
 */
final class HeldQueues {
    private static final int JOBS = 100;

    private final List<QueueTopic> queues;
    private final List<KafkaShareConsumer<byte[], byte[]>> holders = new ArrayList<>();

    HeldQueues(String bootstrap, WorkloadPlan workload) {
        this.queues = workload.queues().stream()
                .map(plan -> new QueueTopic(bootstrap, plan.name()))
                .toList();
    }

    synchronized void start() {
        for (QueueTopic queue : queues) {
            KafkaShareConsumer<byte[], byte[]> holder = queue.member(Map.of("share.acknowledgement.mode", "explicit"));
            holders.add(holder);
            QueueTopic.awaitFetching(holder);
            queue.write(1, JOBS);
            QueueTopic.next(holder::poll);
        }
    }

    /** Takes the measure of queues; none if the drill has no queue. */
    Findings judge() {
        stop();
        Findings findings = new Findings();
        for (QueueTopic queue : queues) {
            Set<Long> delivered = queue.deliveredBelow(JOBS);
            findings.addAll(
                    Measure.JOBS_LOST,
                    LongStream.range(0, JOBS)
                            .filter(offset -> !delivered.contains(offset))
                            .mapToObj(offset -> "offset " + offset + " of " + queue.name())
                            .toList());
        }
        return findings;
    }

    synchronized void stop() {
        holders.forEach(holder -> holder.close(Duration.ofSeconds(5)));
        holders.clear();
    }
}

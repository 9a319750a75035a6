package io.tidemark.drill.plan;

import io.tidemark.drill.plan.ClusterPlan.TopicPlan;
import java.util.List;
import java.util.Optional;

/**
 * The clients that run while faults happen. Each producer and consumer uses all partitions of the drill's topics.
 *
 * @param tables further topics, which are compacted, and which only steps write to
 * @param queues further topics, each with a share group of its name
 */
public record WorkloadPlan(
        List<ProducerPlan> producers,
        List<ConsumerPlan> consumers,
        List<ProcessorPlan> processors,
        List<TopicPlan> tables,
        List<TopicPlan> queues) {
    public WorkloadPlan {
        producers = List.copyOf(producers);
        consumers = List.copyOf(consumers);
        processors = List.copyOf(processors);
        tables = List.copyOf(tables);
        queues = List.copyOf(queues);
    }

    /** True if some consumer notices that a confirmed commit or acknowledgement is lost. */
    public boolean checksCommits() {
        return consumers.stream().anyMatch(ConsumerPlan::checksCommits);
    }

    /** Returns the kind of client without which the measure is not taken, if this workload has none; else null. */
    String lacksFor(Measure measure) {
        if (measure.isOfTransactions() && processors.isEmpty()) {
            return "processor";
        }
        if (measure == Measure.JOBS_LOST && queues.isEmpty()) {
            return "queue";
        }
        if (measure == Measure.COMMITS_LOST && !checksCommits()) {
            return "consumer with checks-commits or queue";
        }
        return measure.isOfTables() && tables.isEmpty() ? "table" : null;
    }

    /**
     * A producer; it uses a separate Kafka client for each partition.
     *
     * @param acks "all" or "1"
     * @param perSecond records a second and partition
     * @param count records a partition, after which the producer stops
     * @param defaultTimeouts true for Kafka's default timeouts and backoffs, false for short ones
     */
    public record ProducerPlan(
            String name, String acks, boolean idempotent, int perSecond, long count, boolean defaultTimeouts) {
        /** True if an acknowledged record must survive. */
        public boolean promises() {
            return acks.equals("all");
        }
    }

    /**
     * @param members size of the consumer group that shares the partitions; 0 for a single consumer to which all are
     *     assigned
     * @param newProtocol true if the group has {@code group.protocol=consumer}
     * @param checksCommits true if it notices a lost commit, as the member of a queue always does
     * @param queue the only topic that it reads, as the member of a share group with that topic's name
     */
    public record ConsumerPlan(
            String name, int members, boolean newProtocol, boolean checksCommits, Optional<String> queue) {}

    /**
     * A client that reads one topic and writes a result for each record to other topics, in transactions that also
     * commit its offsets.
     *
     * @param name its transactional id and its group id; has the same prefix as the drill's topics
     * @param abortEvery it aborts every n-th transaction on purpose; 0 for none
     * @param awaitsOffsets true if it waits after each commit until the group coordinator has applied the offsets. See
     *     {@link SourcePlan#appliesOffsetsLate}.
     */
    public record ProcessorPlan(
            String name, TopicPlan from, List<TopicPlan> to, int abortEvery, boolean awaitsOffsets) {
        public ProcessorPlan {
            to = List.copyOf(to);
        }
    }
}

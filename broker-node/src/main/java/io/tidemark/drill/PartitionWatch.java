package io.tidemark.drill;

import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;

/** Reads the state of one partition with Kafka's own admin client. */
public final class PartitionWatch implements AutoCloseable {
    private static final int REQUEST_TIMEOUT_MS = 2_000;
    private static final int ANSWER_S = 10 * REQUEST_TIMEOUT_MS / 1_000;

    private final TimedAdmin admin;
    private final TopicPartition partition;

    /** @param bootstrap host:port,host:port */
    public PartitionWatch(String bootstrap, TopicPartition partition) {
        this.partition = partition;
        this.admin = new TimedAdmin(
                Map.of(
                        AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG,
                        bootstrap,
                        AdminClientConfig.CLIENT_ID_CONFIG,
                        "quickstart-view",
                        AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG,
                        REQUEST_TIMEOUT_MS,
                        AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG,
                        5 * REQUEST_TIMEOUT_MS),
                ANSWER_S);
    }

    /** Returns the current state; throws DrillException if no broker answers. */
    public PartitionView look() {
        TopicPartitionInfo info = describe();
        // Only the leader returns the leader epoch.
        boolean led = info.leader() != null && !info.leader().isEmpty();
        return PartitionView.of(info, led ? epoch() : OptionalInt.empty());
    }

    /**
     * Polls the partition until {@code wanted} holds, for at most {@code seconds}.
     *
     * @param what names the state in the DrillException that is thrown if the time runs out
     */
    public PartitionView await(String what, int seconds, Predicate<PartitionView> wanted) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        String last = "no answer";
        while (System.nanoTime() < deadline) {
            try {
                PartitionView view = PartitionView.of(describe(), OptionalInt.empty());
                if (wanted.test(view)) {
                    return view;
                }
                last = view.toString();
            } catch (DrillException e) {
                // The broker went down during the request; the next request goes to another one.
                last = e.getMessage();
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
        }
        throw new DrillException(what + " did not happen within " + seconds + " s; last seen: " + last);
    }

    @Override
    public void close() {
        admin.close();
    }

    private TopicPartitionInfo describe() {
        return admin.describe(partition.topic()).partitions().get(partition.partition());
    }

    private OptionalInt epoch() {
        try {
            return admin.ask(kafka -> kafka.listOffsets(Map.of(partition, OffsetSpec.latest()))
                            .partitionResult(partition))
                    .leaderEpoch()
                    .map(OptionalInt::of)
                    .orElse(OptionalInt.empty());
        } catch (DrillException e) {
            return OptionalInt.empty();
        }
    }
}

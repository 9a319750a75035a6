package io.tidemark.drill.run;

import io.tidemark.drill.QueueTopic;
import io.tidemark.drill.ReadRecord;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;

/**
 * Runs the only member of a share group, which accepts each record of one topic. A record whose acknowledgement the broker
 * has confirmed must never be delivered again.
 */
final class QueueWorker implements Receiver {
    private static final Duration COMMIT = Duration.ofSeconds(2);

    private final QueueTopic queue;
    private final Thread thread;
    private final Queue<Job> delivered = new ConcurrentLinkedQueue<>();
    private final Queue<String> lostCommits = new ConcurrentLinkedQueue<>();
    private final AtomicLong checkedCommits = new AtomicLong();
    private volatile boolean stopping;
    private volatile String failure;

    private record Job(TopicPartition partition, ReadRecord record) {}

    QueueWorker(QueueTopic queue) {
        this.queue = queue;
        this.thread = new Thread(this::work, "queue-" + queue.name());
        thread.setDaemon(true);
    }

    @Override
    public void start() {
        thread.start();
    }

    private void work() {
        Set<Job> confirmed = new HashSet<>();
        // A member that subscribed before the drill's start would create the topic with the cluster's defaults.
        KafkaShareConsumer<byte[], byte[]> member =
                queue.member(Map.of("reconnect.backoff.max.ms", 100, "retry.backoff.max.ms", 100));
        try {
            while (!stopping) {
                List<Job> jobs = new ArrayList<>();
                member.poll(QueueTopic.POLL).forEach(record -> jobs.add(job(record)));
                delivered.addAll(jobs);
                jobs.stream()
                        .filter(confirmed::remove)
                        .forEach(job -> lostCommits.add(
                                "the queue delivered offset " + job.record().offset() + " of " + job.partition()
                                        + " again after its acknowledgement"));
                Set<TopicPartition> accepted = commit(member);
                jobs.stream().filter(job -> accepted.contains(job.partition())).forEach(confirmed::add);
                checkedCommits.addAndGet(accepted.isEmpty() ? 0 : 1);
            }
        } catch (RuntimeException e) {
            if (!stopping) {
                failure = e.toString();
            }
        } finally {
            member.close(COMMIT);
        }
    }

    /** Accepts the records of the last poll, and returns the partitions whose leaders have confirmed that. */
    private static Set<TopicPartition> commit(KafkaShareConsumer<byte[], byte[]> member) {
        Set<TopicPartition> accepted = new HashSet<>();
        for (Map.Entry<TopicIdPartition, Optional<KafkaException>> answer :
                member.commitSync(COMMIT).entrySet()) {
            if (answer.getValue().isEmpty()) {
                accepted.add(answer.getKey().topicPartition());
            }
        }
        return accepted;
    }

    private static Job job(ConsumerRecord<byte[], byte[]> record) {
        return new Job(
                new TopicPartition(record.topic(), record.partition()),
                new ReadRecord(record.offset(), Long.parseLong(new String(record.key(), StandardCharsets.UTF_8))));
    }

    @Override
    public boolean covers(TopicPartition partition) {
        return partition.topic().equals(queue.name());
    }

    @Override
    public List<ReadRecord> reads(TopicPartition partition) {
        return delivered.stream()
                .filter(job -> job.partition().equals(partition))
                .map(Job::record)
                .toList();
    }

    @Override
    public long checkedCommits() {
        return checkedCommits.get();
    }

    @Override
    public List<String> lostCommits() {
        return List.copyOf(lostCommits);
    }

    @Override
    public String failure() {
        return failure;
    }

    @Override
    public void stop() {
        stopping = true;
        try {
            thread.join(10_000);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

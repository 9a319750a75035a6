package io.tidemark.drill.bench;

import io.tidemark.drill.AckLedger;
import io.tidemark.drill.PartitionView;
import io.tidemark.drill.PartitionWatch;
import io.tidemark.drill.QueueTopic;
import io.tidemark.drill.Servers;
import io.tidemark.drill.SteadyWriter;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.TopicPartition;

/**
 * The benchmarks of share groups with faults. They measure the gap in delivery after a member or the leader is killed,
 * and how many records a new group still gets after losing both (Q8.5, Q8.8, Q8.9).
 */
record QueueFaults(String bootstrap, Servers servers, Figures figures) {
    private static final int HELD = 100;
    private static final int PER_SECOND = 1_000;

    void memberKilled() {
        QueueTopic queue = QueueWork.filled(bootstrap, "queue-member", 1, 0);
        try (KafkaShareConsumer<byte[], byte[]> other = queue.member(Map.of())) {
            long killed;
            try (QueueHolder holder = new QueueHolder(queue)) {
                queue.write(1, HELD);
                holder.awaitHolding(HELD);
                QueueTopic.awaitFetching(other);
                killed = System.nanoTime();
            }
            QueueTopic.next(other::poll);
            figures.add(Figure.QUEUE_MEMBER_GAP, QueueTopic.msSince(killed));
        }
    }

    void leaderKilled() {
        QueueTopic queue = QueueWork.filled(bootstrap, "queue-leader", 1, 0);
        TopicPartition partition = new TopicPartition(queue.name(), 0);
        SteadyWriter writer =
                new SteadyWriter(partition, new AckLedger(), PER_SECOND, SteadyWriter.impatient(bootstrap));
        try (PartitionWatch view = new PartitionWatch(bootstrap, partition);
                KafkaShareConsumer<byte[], byte[]> member = queue.member(Map.of())) {
            writer.start();
            longestGapMs(member, 5 * PER_SECOND);
            int leader = view.look().leader();
            servers.signal(leader, "KILL");
            figures.add(Figure.QUEUE_LEADER_GAP, longestGapMs(member, 3 * PER_SECOND));
            bringBack(leader, view);
        } finally {
            writer.abandon();
        }
    }

    private static double longestGapMs(KafkaShareConsumer<byte[], byte[]> member, int records) {
        double longest = 0;
        int read = 0;
        while (read < records) {
            long began = System.nanoTime();
            read += QueueTopic.next(member::poll).count();
            longest = Math.max(longest, QueueTopic.msSince(began));
        }
        return longest;
    }

    /** A new group must lose no record if its leader and its member die before the first acknowledgement (Q4.14). */
    void firstRecords() {
        QueueTopic queue = new QueueTopic(bootstrap, "queue-first");
        try (Topics topics = new Topics(bootstrap)) {
            topics.createReplicated(queue.name(), 1);
        }
        try (PartitionWatch view = new PartitionWatch(bootstrap, new TopicPartition(queue.name(), 0))) {
            int leader = view.look().leader();
            try (QueueHolder holder = new QueueHolder(queue)) {
                queue.write(1, HELD);
                holder.awaitHolding(HELD);
                servers.signal(leader, "KILL");
                servers.awaitGone(leader);
            }
            view.await("another leader", QueueTopic.LIMIT_S, now -> now.leader() >= 0 && now.leader() != leader);
            figures.add(Figure.QUEUE_FIRST_RECORDS, queue.deliveredBelow(HELD).size());
            bringBack(leader, view);
        }
    }

    private void bringBack(int broker, PartitionWatch view) {
        servers.awaitGone(broker);
        servers.start(broker);
        view.await("all replicas in sync", QueueTopic.LIMIT_S, PartitionView::isFullyInSync);
    }
}

package io.tidemark.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.coordinator.share.QueueClients;
import io.tidemark.server.ProcessCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.awaitility.Awaitility;

/**
 * Checks that queues keep their state across an upgrade. Each round leaves an unanswered record in front of accepted and
 * rejected ones. The next round must get only that record again, with its delivery count. Each broker leads one queue.
 */
final class UpgradeQueues {
    /** The new records of a round: one that is left, one that is accepted, and one that is rejected. */
    private static final int ROUND = 3;

    private static final List<NewTopic> QUEUES = List.of(
            new NewTopic("jobs-1", Map.of(0, List.of(1, 2, 3))),
            new NewTopic("jobs-2", Map.of(0, List.of(2, 3, 1))),
            new NewTopic("jobs-3", Map.of(0, List.of(3, 1, 2))));

    private final QueueClients clients;

    /** The log end offset of every queue. */
    private int written;

    UpgradeQueues(QueueClients clients) throws Exception {
        this.clients = clients;
        clients.admin().createTopics(QUEUES).all().get();
        QUEUES.forEach(queue -> clients.seek(queue.name(), 0));
    }

    void workAndCheck() {
        QUEUES.forEach(queue -> workAndCheck(queue.name()));
        written += ROUND;
    }

    private void workAndCheck(String queue) {
        List<String> values = QueueClients.numbers(written, written + ROUND);
        clients.write(queue, values);
        List<String> expected = new ArrayList<>();
        if (written > 0) {
            expected.add(delivery(String.valueOf(written - ROUND), 2));
        }
        values.forEach(value -> expected.add(delivery(value, 1)));
        assertThat(take(queue, expected.size())).as(queue).isEqualTo(expected);
        clients.awaitStart(queue, written);
    }

    private List<String> take(String queue, int count) {
        List<String> deliveries = new ArrayList<>();
        try (var member = clients.member(queue, Map.of("share.acknowledgement.mode", "explicit"))) {
            Awaitility.await("the records of " + queue)
                    .atMost(ProcessCluster.PATIENCE)
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> {
                        for (ConsumerRecord<String, String> record : member.poll(QueueClients.POLL)) {
                            deliveries.add(delivery(
                                    record.value(), record.deliveryCount().orElseThrow()));
                            answer(member, record);
                        }
                        return deliveries.size() >= count;
                    });
            QueueClients.commit(member);
        }
        return deliveries;
    }

    /** The first new record returns when the member closes. After a release, a fetch of this member could take it again. */
    private void answer(KafkaShareConsumer<String, String> member, ConsumerRecord<String, String> record) {
        if (record.offset() != written) {
            boolean last = record.offset() == written + ROUND - 1;
            member.acknowledge(record, last ? AcknowledgeType.REJECT : AcknowledgeType.ACCEPT);
        }
    }

    private static String delivery(String value, int count) {
        return "record " + value + " in delivery " + count;
    }
}

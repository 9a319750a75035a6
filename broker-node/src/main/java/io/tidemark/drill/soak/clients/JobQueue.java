package io.tidemark.drill.soak.clients;

import io.tidemark.drill.QueueTopic;
import io.tidemark.drill.soak.Breach;
import io.tidemark.drill.soak.Breaches;
import io.tidemark.drill.soak.Lane;
import io.tidemark.drill.soak.Reading;
import java.util.BitSet;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;

/**
 * A share group on a topic of one partition, with the same name. Its members release some jobs once, and accept all
 * others. Each job must be accepted, and must not come to a member that has joined after that was confirmed. An older
 * member can still get it in the late answer of a former leader.
 */
final class JobQueue {
    private static final int RELEASE_ONE_IN = 20;

    private final Lane lane;
    private final Breaches breaches;
    private final Reading bytes;
    private final BitSet accepted = new BitSet();
    private final BitSet confirmed = new BitSet();

    JobQueue(Lane lane, Breaches breaches) {
        this.lane = lane;
        this.breaches = breaches;
        bytes = new Reading(lane, "the queue", breaches);
        lane.addReader("the queue", this::firstOpen);
        // A share group passes over deleted records in silence.
        lane.waitFor(this::firstOpen);
    }

    String name() {
        return lane.topic().name();
    }

    /** Returns the first job that no member has accepted. */
    synchronized int firstOpen() {
        return accepted.nextClearBit(0);
    }

    /** Runs one member; several may run at once. */
    void run(Stint stint) {
        BitSet finished;
        synchronized (this) {
            finished = (BitSet) confirmed.clone();
        }
        try (KafkaShareConsumer<byte[], byte[]> member = new QueueTopic(stint.bootstrap(), name())
                .member(Map.of("client.id", stint.id(), "share.acknowledgement.mode", "explicit"))) {
            for (; stint.goesOn(); stint.pace()) {
                BitSet round = new BitSet();
                for (ConsumerRecord<byte[], byte[]> job : member.poll(Stint.POLL)) {
                    boolean release = job.deliveryCount().orElseThrow() == 1 && stint.onceIn(RELEASE_ONE_IN);
                    member.acknowledge(job, release ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT);
                    if (bytes.isIntact(job.offset(), job.key(), job.value())) {
                        round.set((int) job.offset(), !release);
                    }
                    if (finished.get((int) job.offset())) {
                        breaches.add(
                                Breach.DUPLICATED,
                                stint.id() + " got the finished job " + job.offset() + " of " + lane.partition());
                    }
                }
                // Also if the commit throws: closing the member may still deliver the acknowledgements.
                note(accepted, round);
                Map<?, ? extends Optional<?>> errors = member.commitSync();
                if (!errors.isEmpty() && errors.values().stream().allMatch(Optional::isEmpty)) {
                    note(confirmed, round);
                    stint.progress().run();
                }
            }
        }
    }

    private synchronized void note(BitSet jobs, BitSet more) {
        jobs.or(more);
    }
}

package io.tidemark.broker.sim;

import io.tidemark.broker.core.share.Acknowledgement.Verdict;
import io.tidemark.broker.sim.QueueChecks.Job;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.node.KafkaIds;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ShareAcknowledgeResponse;
import org.apache.kafka.common.requests.ShareFetchResponse;

/**
 * One member of a share group. It has a session with the leader of its home partition, and fetches all partitions of
 * the group there. It accepts, rejects or releases each job. While faults go on, it also stalls past its locks,
 * vanishes, and loses requests and answers.
 */
final class QueueWorker {
    private static final int NODE = 271;

    /** A job that has come this often is finished without trouble, so that its pauses end before the run does. */
    private static final int MOST_TROUBLED_DELIVERIES = 6;

    /** One job in so many fails in each of its troubled deliveries while faults go on. */
    private static final int STUBBORN_ONE_IN = 37;

    final PartitionId home;

    private final Simulation sim;
    private final QueueGroup group;
    private final String member;
    private final Chance chance;
    private ClusterImage metadata = ClusterImage.EMPTY;
    private int broker;
    private ClientConnection connection;
    private WorkerSession session;

    /** The verdicts that the next request carries, by ascending offset. */
    private Map<PartitionId, Map<Job, Verdict>> verdicts = new TreeMap<>();

    private boolean gone;

    QueueWorker(Simulation sim, QueueGroup group, String member, PartitionId home, Chance chance) {
        this.sim = sim;
        this.group = group;
        this.member = member;
        this.home = home;
        this.chance = chance;
    }

    void start() {
        retry();
    }

    boolean gone() {
        return gone;
    }

    /** Ends without a word. The broker notices a killed process, but not a lost machine, whose locks must expire. */
    void vanish() {
        gone = true;
        if (connection != null && chance.oneIn(2)) {
            connection.close();
        }
    }

    /** Waits for a moment, asks any broker for the metadata, and goes on. */
    private void retry() {
        sim.queue().after(chance.delay(20_000, 600_000), () -> {
            Process asked =
                    sim.machine(chance.between(1, sim.profile().brokers())).process();
            if (asked != null && asked.image().index() > metadata.index()) {
                metadata = asked.image();
            }
            next();
        });
    }

    private int leaderOf(PartitionId id) {
        PartitionState state = metadata.partition(id);
        return state == null ? PartitionState.NO_LEADER : state.leader();
    }

    private void next() {
        if (gone || sim.checks().history(home).deleted()) {
            gone = true;
        } else if (leaderOf(home) == PartitionState.NO_LEADER) {
            retry();
        } else {
            if (connection == null || !connection.usable() || broker != leaderOf(home)) {
                connect();
            }
            send();
        }
    }

    private void connect() {
        if (connection != null) {
            connection.close();
        }
        broker = leaderOf(home);
        connection = new ClientConnection(sim, NODE, broker);
        if (sim.faultsGoOn()) {
            sim.network().trouble(NODE, broker, 30);
        }
        newSession();
    }

    /** Verdicts end with their session, as in Kafka's client. */
    private void newSession() {
        session = new WorkerSession(group.name, member, chance);
        verdicts.clear();
    }

    private void send() {
        Map<PartitionId, Map<Job, Verdict>> sent = verdicts;
        verdicts = new TreeMap<>();
        sent.forEach((id, jobs) -> group.partitions.get(id).acknowledges(jobs));
        Set<PartitionId> led = new TreeSet<>(group.partitions.keySet());
        led.removeIf(id -> leaderOf(id) != broker);
        // After the faults, a group must work off thousands of jobs before the cluster is due to be at rest.
        int mostJobs = sim.faultsGoOn() ? 30 : 200;
        AbstractRequest request =
                !sent.isEmpty() && chance.oneIn(2) ? session.acknowledge(sent) : session.fetch(led, mostJobs, sent);
        long sentAt = sim.queue().now();
        int flipsBefore = sim.flips;
        connection.send(request, () -> {}, response -> {
            if (gone) {
                return;
            }
            // A bit may have flipped after the broker had verified its batch, and no checksum covers a batch's offset.
            if (response == null || sim.flips != flipsBefore) {
                connection.close();
                retry();
            } else {
                answered(response, sent, sentAt);
            }
        });
    }

    private void answered(AbstractResponse response, Map<PartitionId, Map<Job, Verdict>> sent, long sentAt) {
        Errors error;
        boolean refused = false;
        if (response instanceof ShareAcknowledgeResponse answer) {
            error = answer.error();
            answer.data()
                    .responses()
                    .forEach(topic -> topic.partitions()
                            .forEach(row ->
                                    acknowledged(idOf(topic.topicId(), row.partitionIndex()), row.errorCode(), sent)));
        } else {
            error = ((ShareFetchResponse) response).error();
            for (ShareFetchResponseData.ShareFetchableTopicResponse topic :
                    ((ShareFetchResponse) response).data().responses()) {
                for (ShareFetchResponseData.PartitionData row : topic.partitions()) {
                    PartitionId id = idOf(topic.topicId(), row.partitionIndex());
                    acknowledged(id, row.acknowledgeErrorCode(), sent);
                    refused |= row.errorCode() != Errors.NONE.code();
                    judge(id, group.partitions.get(id).received(member, row, sentAt));
                }
            }
        }
        if (error != Errors.NONE) {
            sim.trace().note("share session fails", member, error.name());
            newSession();
        }
        if (refused || error != Errors.NONE) {
            retry();
        } else {
            work();
        }
    }

    private static PartitionId idOf(Uuid topic, int partition) {
        return new PartitionId(KafkaIds.topicId(topic), partition);
    }

    private void acknowledged(PartitionId id, short error, Map<PartitionId, Map<Job, Verdict>> sent) {
        if (sent.containsKey(id)) {
            group.partitions.get(id).answered(member, sent.get(id), Errors.forCode(error));
        }
    }

    private void judge(PartitionId id, List<Job> jobs) {
        for (Job job : jobs) {
            Verdict verdict;
            if (job.record() == null) {
                verdict = Verdict.GAP;
            } else if (job.deliveries() < MOST_TROUBLED_DELIVERIES && fails(job)) {
                verdict = Verdict.RELEASE;
            } else {
                verdict = chance.oneIn(10) ? Verdict.REJECT : Verdict.ACCEPT;
            }
            verdicts.computeIfAbsent(id, first -> new TreeMap<>(Job.BY_OFFSET)).put(job, verdict);
        }
    }

    private boolean fails(Job job) {
        return chance.oneIn(8) || sim.faultsGoOn() && job.offset() % STUBBORN_ONE_IN == 0;
    }

    private void work() {
        boolean troubled = sim.faultsGoOn()
                && !verdicts.isEmpty()
                && verdicts.values().stream()
                        .flatMap(jobs -> jobs.keySet().stream())
                        .allMatch(job -> job.deliveries() < MOST_TROUBLED_DELIVERIES);
        if (troubled && chance.oneIn(25)) {
            sim.checks().care.seen.add("a worker vanishes with its jobs");
            vanish();
        } else if (troubled && chance.oneIn(20)) {
            sim.checks().care.seen.add("a worker stalls past its locks");
            sim.queue().after(chance.between(QueueWork.LOCK_MS, 2 * QueueWork.LOCK_MS) * 1_000L, this::next);
        } else {
            sim.queue().after(chance.delay(1_000, sim.faultsGoOn() ? 300_000 : 30_000), this::next);
        }
    }
}

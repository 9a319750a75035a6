package io.tidemark.broker.sim;

import io.tidemark.broker.coordinator.transaction.TransactionContext;
import io.tidemark.broker.sim.TransactionRequests.Target;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.TopicState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogKey;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogValue;

/** The transactions of one simulation: creates their topics, runs their clients and plots, and ends them. */
final class TransactionalWork {
    /** The topic with a single replica. Its broker may lose it, which takes an unclean election. */
    static final String SINGLE = "s";

    private static final int FIRST_NODE = 901;
    private static final int FIRST_READER = 891;

    /** Producer ids that no controller allocates in a simulation. */
    private static final long PREPARED_IDS = 1L << 53;

    private final Simulation sim;
    private final TransactionProfile profile;
    private final Chance chance;
    private final TransactionChecks checks;
    private final TransactionsAtRest atRest;
    private final List<Application> applications = new ArrayList<>();
    private final List<CommittedReader> readers = new ArrayList<>();

    private TransactionPlots plots;
    private boolean coordinatorsRun;
    private boolean singleIsLeftAlone;
    private long longestWaitMicros;

    TransactionalWork(Simulation sim, TransactionProfile profile, Chance chance) {
        this.sim = sim;
        this.profile = profile;
        this.chance = chance;
        this.checks = new TransactionChecks(sim);
        this.atRest = new TransactionsAtRest(sim, checks);
        for (int i = 0; i < profile.applications(); i++) {
            applications.add(new Application(sim, "app-" + i, FIRST_NODE + i, i / 2 % 2 == i % 2, chance.fork()));
        }
    }

    TransactionProfile profile() {
        return profile;
    }

    TransactionChecks checks() {
        return checks;
    }

    Situations situations() {
        return checks.situations();
    }

    List<Application> applications() {
        return applications;
    }

    Application application(String id) {
        return applications.stream()
                .filter(one -> one.id.equals(id))
                .findFirst()
                .orElseThrow();
    }

    // ---- topics, as the controllers know them ----

    /** Returns the topics to create beside the permanent one. */
    List<QuorumCommand.NewTopic> topics() {
        Map<String, String> internal = new HashMap<>(sim.copies().minIsr());
        internal.put("cleanup.policy", "compact");
        internal.put("internal.segment.bytes", String.valueOf(chance.between(1, 8) << 10));
        List<QuorumCommand.NewTopic> topics = new ArrayList<>(List.of(
                topic(TransactionContext.TOPIC, profile.coordinators(), sim.replicas(), internal),
                topic(GroupStandIn.TOPIC, 1, sim.replicas(), internal)));
        if (profile.singleReplica()) {
            topics.add(topic(SINGLE, 1, 1, Map.of(ClusterImage.MIN_ISR_KEY, "1")));
        }
        return topics;
    }

    private QuorumCommand.NewTopic topic(String name, int partitions, int replicas, Map<String, String> settings) {
        if (sim.copies().replicasAreUnset() && Topic.isInternal(name)) {
            return sim.copies().internal(name, partitions, settings);
        }
        int first = chance.between(0, sim.profile().brokers() - 1);
        List<List<Integer>> assignment = IntStream.range(first, first + partitions)
                .mapToObj(leader -> sim.sites().replicasFrom(leader, replicas))
                .toList();
        return new QuorumCommand.NewTopic(name, -1, -1, assignment, settings);
    }

    PartitionState coordinatorOf(String id) {
        return sim.controllers()
                .newest()
                .topic(TransactionContext.TOPIC)
                .partition(Utils.abs(id.hashCode()) % profile.coordinators());
    }

    PartitionState offsets() {
        return GroupStandIn.partition(sim.controllers().newest()).orElseThrow();
    }

    PartitionState single() {
        return sim.controllers().newest().topic(SINGLE).partition(0);
    }

    /** Returns the partitions that transactions write to. */
    List<Target> targets() {
        List<Target> targets = new ArrayList<>();
        for (String name : List.of(Operator.TOPIC, GroupStandIn.TOPIC, SINGLE, TopicChanges.NAME)) {
            TopicState topic = sim.controllers().newest().topic(name);
            if (topic != null) {
                topic.partitions().forEach(state -> targets.add(new Target(name, state.id())));
            }
        }
        return targets;
    }

    /** Returns the partitions that the next writes may choose. */
    List<Target> openTargets() {
        return targets().stream()
                .filter(target -> !singleIsLeftAlone || !target.topic().equals(SINGLE))
                .toList();
    }

    /** Ends the transactional writes to the single replica, so that only its leader can notice what is left open. */
    void leaveSingleAlone() {
        singleIsLeftAlone = true;
    }

    /** True if a request for this partition may reach that of an earlier or later topic with the same name. */
    boolean mayBeReplaced(Target target) {
        return target.topic().equals(TopicChanges.NAME);
    }

    // ---- the run ----

    /** False while {@link #prepare} writes to the coordinators' logs, which only one writer may do. */
    boolean coordinatorsRun() {
        return coordinatorsRun;
    }

    /** TX12: writes a state with few epochs left for each id, as 32,760 transactions would. */
    void prepare() {
        for (int i = 0; profile.lastEpochs() && i < applications.size(); i++) {
            String id = applications.get(i).id;
            PartitionState state = coordinatorOf(id);
            int epochsLeft = chance.between(2, applications.get(i).isNew() ? 12 : 4);
            TransactionLogValue value = new TransactionLogValue()
                    .setProducerId((PREPARED_IDS + i) * profile.coordinators()
                            + state.id().partition())
                    .setProducerEpoch((short) (Short.MAX_VALUE - epochsLeft))
                    .setTransactionTimeoutMs(1_000)
                    .setTransactionLastUpdateTimestampMs(sim.wallMs());
            BuiltBatch batch = new BuiltBatch(MemoryRecords.withRecords(
                            Compression.NONE,
                            new SimpleRecord(
                                    sim.wallMs(),
                                    MessageUtil.toVersionPrefixedBytes(
                                            (short) 0, new TransactionLogKey().setTransactionalId(id)),
                                    MessageUtil.toVersionPrefixedBytes((short) 1, value)))
                    .buffer());
            Process leader = state.hasLeader() ? sim.machine(state.leader()).process() : null;
            if (leader != null) {
                leader.onLoop(state.id(), host -> host.coordinator().append(batch, state.leaderEpoch()));
            }
        }
    }

    void begin() {
        coordinatorsRun = true;
        sim.checks().history(offsets().id()).withoutSequences();
        for (int broker = 1; broker <= sim.profile().brokers(); broker++) {
            Process process = sim.machine(broker).process();
            if (process != null) {
                process.later(1, process::publishToCoordinators);
            }
            readers.add(new CommittedReader(sim, FIRST_READER + broker, broker, chance.fork()));
            for (Application application : profile.troubleOneIn() > 0 ? applications : List.<Application>of()) {
                sim.network().trouble(application.node, broker, profile.troubleOneIn());
            }
        }
        readers.forEach(CommittedReader::next);
        applications.forEach(Application::start);
        plots = new TransactionPlots(sim, this, chance.fork());
        plots.next();
    }

    TransactionPlots plots() {
        return plots;
    }

    /** Returns why the transactions are not at rest; null if they are. All replicas must be at rest. */
    String hanging() {
        for (Application application : applications) {
            if (!application.done()) {
                return application.id + " has not committed since the faults have ended";
            }
        }
        return reading().isEmpty() ? atRest.hanging(profile.idsExpire()) : "a reader waits";
    }

    /** Checks the outcomes at rest, and starts the last pass of the readers. */
    void checkAtRest() {
        atRest.checkOutcomes();
        atRest.checkOffsets(offsets());
        readers.forEach(CommittedReader::readEverything);
    }

    /** Returns the readers that have not stopped. */
    List<CommittedReader> reading() {
        return readers.stream().filter(reader -> !reader.idle()).toList();
    }

    /** Notes that a step of a producer has ended, with all its retries. */
    void waitedSince(long micros) {
        longestWaitMicros = Math.max(longestWaitMicros, sim.queue().now() - micros);
    }

    long longestWaitMicros() {
        return longestWaitMicros;
    }

    /** Returns the number of transactions with this outcome. */
    long decided(boolean commit) {
        return checks.transactions().stream()
                .filter(transaction -> transaction.run != null && Objects.equals(transaction.run.commit, commit))
                .count();
    }
}

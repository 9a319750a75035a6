package io.tidemark.quorum.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.WallTime;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.FileDefaults;
import io.tidemark.model.metadata.Floor;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumCommand.BrokerRef;
import io.tidemark.model.metadata.QuorumCommand.DirectoryState;
import io.tidemark.model.metadata.QuorumCommand.IsrMember;
import io.tidemark.model.metadata.QuorumCommand.IsrProposal;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.ReplicaReport;
import io.tidemark.quorum.core.balance.FullDisks;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A cluster that consists only of its metadata: commands are decided on the image, and the entries are applied to it at
 * once. Scenarios use partition 0 of topic "t".
 */
final class TestCluster {
    static final String CLUSTER_ID = "test-cluster";
    static final ControllerSettings SETTINGS = new ControllerSettings(CLUSTER_ID, 1, 1);

    /** The evidence with which a broker returns. */
    enum Return {
        CLEAN,
        SAME_BOOT,
        UNCLEAN
    }

    ClusterImage image = ClusterImage.EMPTY;
    /** The records of the last command. */
    List<MetadataRecord> lastRecords = List.of();

    MetadataEntry.Cause lastCause;
    final List<MetadataEntry> entries = new ArrayList<>();
    final Set<Integer> liveSessions = new HashSet<>();
    /** Brokers whose registered incarnation answers on the controller's connection. */
    final Set<Integer> answering = new HashSet<>();

    /** Partitions that were taken from an isolated leader within the last minute. */
    final Set<PartitionId> movedLately = new HashSet<>();

    /** The active controller's memory of replicas that are out of service. */
    OutOfService outOfService = OutOfService.NONE;

    MonoTime now = new MonoTime(0);
    WallTime wall = new WallTime(0);

    ControllerSettings settings = SETTINGS;

    /** The racks with which brokers register from now on. */
    final Map<Integer, String> racks = new HashMap<>();

    /** The hosts of the brokers that are not on this machine. */
    final Map<Integer, String> hosts = new HashMap<>();

    private final Map<Integer, Integer> incarnations = new HashMap<>();
    private long random = 1;

    /** Returns the settings of controller 101, whose file has these values. */
    static ControllerSettings withFile(Map<String, String> file) {
        return new ControllerSettings(CLUSTER_ID, 1, 3, 10_000, true, false, new ControllerSettings.File(101, file));
    }

    static TestCluster bootstrapped(Map<String, String> configs) {
        TestCluster cluster = new TestCluster();
        cluster.run(new QuorumCommand.Bootstrap(MetadataLevel.LATEST, configs));
        return cluster;
    }

    /**
     * Returns a cluster with active brokers 1..n and topic "t", which has one partition on all of them and these
     * settings.
     */
    static TestCluster baseline(int brokers, int minIsr, boolean unclean) {
        TestCluster cluster = bootstrapped(Map.of());
        List<Integer> replicas = new ArrayList<>();
        for (int id = 1; id <= brokers; id++) {
            cluster.start(id);
            replicas.add(id);
        }
        cluster.createTopic(
                "t",
                List.of(replicas),
                Map.of("min.insync.replicas", "" + minIsr, "unclean.leader.election.enable", "" + unclean));
        return cluster;
    }

    /** Returns a cluster with one active broker for each word, which is its rack, and these defaults. */
    static TestCluster inRacks(String racks, Map<String, String> defaults) {
        TestCluster cluster = bootstrapped(defaults);
        for (String rack : Splitter.on(' ').split(racks)) {
            cluster.racks.put(cluster.racks.size() + 1, rack.equals("-") ? "" : rack);
            cluster.start(cluster.racks.size());
        }
        return cluster;
    }

    /** Asks for a setting as a client does, and returns the answer. */
    QuorumReply.Rows.Row configure(ConfigResource resource, String key, String value) {
        QuorumCommand.ConfigEdit edit = new QuorumCommand.ConfigEdit(QuorumCommand.ConfigEdit.Kind.SET, key, value);
        QuorumCommand.ConfigChange change = new QuorumCommand.ConfigChange(resource, false, List.of(edit));
        return ((QuorumReply.Rows) run(new QuorumCommand.AlterConfigs(List.of(change), false, "test")))
                .rows()
                .get(0);
    }

    QuorumReply run(QuorumCommand command) {
        Decision decision = decide(command);
        if (command instanceof QuorumCommand.ReportOutOfService report) {
            outOfService = outOfService.reported(image, report, now);
        }
        MetadataEntry entry = new MetadataEntry(
                image.tip(), image.index() + 1, decision.cause(), decision.records(), decision.reply());
        fold(entry);
        lastCause = decision.cause();
        return decision.reply();
    }

    Decision decide(QuorumCommand command) {
        return Controller.decide(image, command, context());
    }

    DecideContext context() {
        return new DecideContext(
                wall,
                now,
                random++,
                liveSessions::contains,
                answering::contains,
                movedLately::contains,
                outOfService,
                FullDisks.NONE,
                settings);
    }

    void fold(MetadataEntry entry) {
        image = image.apply(image.index() + 1, entry);
        lastRecords = entry.records();
        entries.add(entry);
    }

    void setTopicConfig(String topic, String key, String value) {
        force(new MetadataRecord.ConfigSet(ConfigResource.topic(topic), key, value));
    }

    /** Applies a record that no command has decided. */
    void force(MetadataRecord record) {
        fold(new MetadataEntry(image.tip(), 0, Causes.controller("test", ""), List.of(record), new QuorumReply.Done()));
    }

    void createTopic(String name, List<List<Integer>> assignment, Map<String, String> configs) {
        QuorumReply reply = run(new QuorumCommand.CreateTopics(
                List.of(new QuorumCommand.NewTopic(name, -1, -1, assignment, configs)), false, "test"));
        assertThat(((QuorumReply.Topics) reply).results().get(0).error()).isEqualTo(ErrorCode.NONE);
    }

    // ---- brokers ----

    /** Registers a broker for the first time, and unfences it. */
    void start(int id) {
        assertThat(register(id, Return.UNCLEAN)).isInstanceOf(QuorumReply.Registered.class);
        unfence(id);
    }

    /** Like {@link #start(int)}, for a broker whose file has these values. */
    void start(int id, Map<String, String> file) {
        run(returning(id, Return.UNCLEAN).with(new FileDefaults(true, file)));
        unfence(id);
    }

    QuorumReply register(int id, Return how) {
        return run(returning(id, how));
    }

    /** Registers a broker for the first time, with the metadata levels that it reads. */
    void register(int id, int minLevel, int maxLevel) {
        QuorumCommand.RegisterBroker plain = returning(id, Return.UNCLEAN);
        assertThat(run(new QuorumCommand.RegisterBroker(
                        plain.clusterId(),
                        id,
                        plain.incarnationId(),
                        plain.directoryIds(),
                        plain.endpoints(),
                        plain.rack(),
                        plain.previousBrokerEpoch(),
                        plain.bootEvidence(),
                        plain.nothingCut(),
                        minLevel,
                        maxLevel,
                        plain.reports())))
                .isInstanceOf(QuorumReply.Registered.class);
    }

    /** Returns the registration of a new incarnation. */
    QuorumCommand.RegisterBroker returning(int id, Return how) {
        incarnations.merge(id, 1, Integer::sum);
        return registration(id, how);
    }

    QuorumCommand.RegisterBroker registration(int id, Return how) {
        int incarnation = incarnations.getOrDefault(id, 0);
        String boot = how == Return.UNCLEAN ? "boot-" + id + "-" + incarnation : bootEvidence(id);
        return of(
                registration(
                        id,
                        "incarnation-" + id + "-" + incarnation,
                        List.of("dir-" + id),
                        how == Return.CLEAN ? epoch(id) : -1,
                        boot,
                        true,
                        racks.getOrDefault(id, ""),
                        hosts.getOrDefault(id, "localhost")),
                how == Return.UNCLEAN ? List.of() : whole(id),
                new DirectoryState(epoch(id), List.of()));
    }

    /** Returns the reports of a broker whose logs have every exposed record. */
    private List<ReplicaReport> whole(int id) {
        List<ReplicaReport> reports = new ArrayList<>();
        for (PartitionId held : image.partitionsOf(id)) {
            Floor floor = image.partition(held).floor();
            if (floor.kind() == Floor.Kind.KNOWN && floor.offset() > 0) {
                reports.add(new ReplicaReport(id, held, 0, floor.offset(), EpochHistory.of(floor.epoch(), 0)));
            }
        }
        return reports;
    }

    static QuorumCommand.RegisterBroker registration(
            int id, String incarnation, List<String> dirs, long previousEpoch, String boot, boolean nothingCut) {
        return registration(id, incarnation, dirs, previousEpoch, boot, nothingCut, "", "localhost");
    }

    private static QuorumCommand.RegisterBroker registration(
            int id,
            String incarnation,
            List<String> dirs,
            long previousEpoch,
            String boot,
            boolean nothingCut,
            String rack,
            String host) {
        return new QuorumCommand.RegisterBroker(
                CLUSTER_ID,
                id,
                incarnation,
                dirs,
                List.of(new Endpoint("PLAINTEXT", host, 9000 + id)),
                rack,
                previousEpoch,
                boot,
                nothingCut,
                MetadataLevel.OLDEST,
                MetadataLevel.LATEST,
                List.of());
    }

    /**
     * Registers a new incarnation, still fenced, with this report of its log of topic "t"; {@code epochs} as for {@link
     * EpochHistory#of}.
     */
    void register(int id, Return how, long logEnd, long... epochs) {
        incarnations.merge(id, 1, Integer::sum);
        QuorumCommand.RegisterBroker plain = registration(id, how);
        ReplicaReport report = new ReplicaReport(id, partition(), 0, logEnd, EpochHistory.of(epochs));
        assertThat(run(with(plain, List.of(report)))).isInstanceOf(QuorumReply.Registered.class);
    }

    /** Registers a new incarnation with this report, and unfences it. */
    void comeBack(int id, Return how, long logEnd, long... epochs) {
        register(id, how, logEnd, epochs);
        unfence(id);
    }

    static QuorumCommand.RegisterBroker with(QuorumCommand.RegisterBroker plain, List<ReplicaReport> reports) {
        return of(plain, reports, plain.directory());
    }

    static QuorumCommand.RegisterBroker of(
            QuorumCommand.RegisterBroker plain, List<ReplicaReport> reports, DirectoryState directory) {
        return new QuorumCommand.RegisterBroker(
                plain.clusterId(),
                plain.brokerId(),
                plain.incarnationId(),
                plain.directoryIds(),
                plain.endpoints(),
                plain.rack(),
                plain.previousBrokerEpoch(),
                plain.bootEvidence(),
                plain.nothingCut(),
                plain.minLevel(),
                plain.maxLevel(),
                reports,
                directory);
    }

    /** Registers a new incarnation, and unfences it. */
    void comeBack(int id, Return how) {
        assertThat(register(id, how)).isInstanceOf(QuorumReply.Registered.class);
        unfence(id);
    }

    void unfence(int id) {
        assertThat(run(new QuorumCommand.UnfenceBroker(ref(id)))).isEqualTo(new QuorumReply.Done());
    }

    /** Does what the active controller does when no further replica of "t" is expected to report. */
    void stopWaiting() {
        run(new QuorumCommand.ElectFromReports(List.of(partition())));
    }

    /** That broker, which is outside the last ISR and ELR of "t", reports a log with that many records of epoch 0. */
    void reportAsOutsider(int id, long logEnd) {
        ReplicaReport log = new ReplicaReport(id, partition(), 0, logEnd, EpochHistory.of(0, 0), logEnd);
        run(new QuorumCommand.ReportLogs(
                id, epoch(id), List.of(new QuorumCommand.ReportedLog(state().leaderEpoch(), log))));
    }

    void fence(Integer... ids) {
        List<BrokerRef> refs = Arrays.stream(ids).map(this::ref).toList();
        assertThat(run(new QuorumCommand.FenceBrokers(refs, "session ran out"))).isEqualTo(new QuorumReply.Done());
    }

    void shutDown(int id) {
        assertThat(run(new QuorumCommand.ShutDownBroker(ref(id)))).isEqualTo(new QuorumReply.Done());
    }

    BrokerRef ref(int id) {
        return new BrokerRef(id, epoch(id));
    }

    long epoch(int id) {
        BrokerState broker = image.broker(id);
        return broker == null ? -1 : broker.epoch();
    }

    private String bootEvidence(int id) {
        BrokerState broker = image.broker(id);
        return broker == null ? "boot-" + id : broker.bootEvidence();
    }

    // ---- the partition ----

    PartitionState state() {
        return image.topic("t").partition(0);
    }

    /** The partition's state as M{...}. */
    String m() {
        return state().toString();
    }

    PartitionId partition() {
        return state().id();
    }

    /** Proposes that ISR for the leader, with the given epochs of the partition and the registered broker epochs. */
    ErrorCode alter(int leader, int leaderEpoch, int partitionEpoch, Integer... isr) {
        List<IsrMember> members =
                Arrays.stream(isr).map(id -> new IsrMember(id, epoch(id))).toList();
        return propose(leader, leaderEpoch, partitionEpoch, members, IsrProposal.Kind.CHANGE);
    }

    ErrorCode propose(int leader, int leaderEpoch, int partitionEpoch, List<IsrMember> isr, IsrProposal.Kind kind) {
        return propose(
                        leader,
                        new IsrProposal(
                                partition(), leaderEpoch, partitionEpoch, isr, false, kind, Floor.NONE, "a reason"))
                .error();
    }

    /** Proposes that ISR with a floor for the leader, in the current LE and PE. */
    ErrorCode alter(Floor floor, Integer... isr) {
        return propose(floor, IsrProposal.Kind.CHANGE, state().partitionEpoch(), isr);
    }

    /** Reports that floor for the leader, in the current LE and PE. */
    ErrorCode report(Floor floor) {
        return report(floor, state().partitionEpoch());
    }

    ErrorCode report(Floor floor, int partitionEpoch) {
        return propose(
                floor, IsrProposal.Kind.REPORT, partitionEpoch, state().isr().toArray(Integer[]::new));
    }

    private ErrorCode propose(Floor floor, IsrProposal.Kind kind, int partitionEpoch, Integer... isr) {
        List<IsrMember> members =
                Arrays.stream(isr).map(id -> new IsrMember(id, epoch(id))).toList();
        return propose(
                        state().leader(),
                        new IsrProposal(
                                partition(),
                                state().leaderEpoch(),
                                partitionEpoch,
                                members,
                                false,
                                kind,
                                floor,
                                "a reason"))
                .error();
    }

    QuorumReply.AlteredPartitions.Result propose(int leader, IsrProposal proposal) {
        QuorumReply reply = run(new QuorumCommand.AlterPartition(leader, epoch(leader), List.of(proposal)));
        return ((QuorumReply.AlteredPartitions) reply).results().get(0);
    }

    /** @param target null to cancel */
    ErrorCode reassign(String topic, int partition, List<Integer> target) {
        PartitionId id = new PartitionId(topicId(topic), partition);
        QuorumReply reply = run(new QuorumCommand.AlterReassignments(
                List.of(new QuorumCommand.Reassignment(id, target)), true, "test"));
        return ((QuorumReply.Rows) reply).rows().get(0).error();
    }

    TopicId topicId(String name) {
        return image.topic(name).id();
    }

    /** Creates a topic whose partitions are all led by their second replica: 2 leads, and 1 is the first. */
    void manyLedByTheSecond(int partitions) {
        createTopic("many", Collections.nCopies(partitions, List.of(2, 1, 3)), Map.of());
        run(new QuorumCommand.AlterReassignments(
                image.topic("many").partitions().stream()
                        .map(state -> new QuorumCommand.Reassignment(state.id(), List.of(1, 2, 3)))
                        .toList(),
                true,
                ""));
    }
}

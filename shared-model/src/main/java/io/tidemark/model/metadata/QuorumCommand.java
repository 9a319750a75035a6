package io.tidemark.model.metadata;

import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.MetadataRecord.AclCreated;
import io.tidemark.model.metadata.MetadataRecord.UserScramCredentialSet;
import java.util.List;
import java.util.Map;

/** A command to the active controller; each becomes one entry of the metadata log. */
public sealed interface QuorumCommand {
    /** Marks commands that only the active controller itself may submit; it refuses them from other nodes (R10.2). */
    interface Duty {}

    /** A client's change of ACLs, SCRAM credentials or client quotas. */
    interface AccessChange {
        /** Most rows of one command, and most ACLs that it deletes (U3.7). */
        int MAX_ROWS = 10_000;

        int rows();

        String client();

        /** Returns the refusal of a command with too many rows; null if there is none. */
        default QuorumReply.Refused refusalOfSize() {
            return rows() <= MAX_ROWS
                    ? null
                    : new QuorumReply.Refused(
                            ErrorCode.POLICY_VIOLATION,
                            "a request can have at most " + MAX_ROWS + " changes, not " + rows() + "; split it");
        }
    }

    /**
     * Registers a broker process (R7.1-R7.3, B1, B5).
     *
     * @param endpoints addresses of the broker; the first one is for other brokers
     * @param previousBrokerEpoch from the clean-shutdown markers of all its directories, -1 without that evidence
     *     (R7.4)
     * @param bootEvidence kernel boot and mount of the directory, or {@link #SYNCED}; then {@link #SINCE} and an id of
     *     the run since which the broker knows of every loss. "" if unknown
     * @param nothingCut true if recovery found everything that the last run had acknowledged, except in the doubted logs
     *     of {@code directory}
     * @param reports describe the broker's logs, for members of the ELR that wait for a floor; may be empty
     * @param directory evidence against the data directory
     * @param disks replaces the evidence and the reports above if {@code log.dirs} has several directories
     * @param lastAnswer the highest index of an entry that has answered an earlier request of this process, or -1. It
     *     proves that the process was alive after that entry (R7.1)
     */
    record RegisterBroker(
            String clusterId,
            int brokerId,
            String incarnationId,
            List<String> directoryIds,
            List<Endpoint> endpoints,
            String rack,
            long previousBrokerEpoch,
            String bootEvidence,
            boolean nothingCut,
            int minLevel,
            int maxLevel,
            List<ReplicaReport> reports,
            DirectoryState directory,
            DiskReport.All disks,
            FileDefaults fileDefaults,
            long lastAnswer)
            implements QuorumCommand {
        /** Prefix of the boot evidence of a broker that acknowledges only synced records (B16). */
        public static final String SYNCED = "synced";
        /** Stands before the last part of the boot evidence. */
        public static final String SINCE = " since ";

        /** Registers a broker without evidence against its data directory. */
        public RegisterBroker(
                String clusterId,
                int brokerId,
                String incarnationId,
                List<String> directoryIds,
                List<Endpoint> endpoints,
                String rack,
                long previousBrokerEpoch,
                String bootEvidence,
                boolean nothingCut,
                int minLevel,
                int maxLevel,
                List<ReplicaReport> reports) {
            this(
                    clusterId,
                    brokerId,
                    incarnationId,
                    directoryIds,
                    endpoints,
                    rack,
                    previousBrokerEpoch,
                    bootEvidence,
                    nothingCut,
                    minLevel,
                    maxLevel,
                    reports,
                    DirectoryState.UNKNOWN);
        }

        /** Registers a broker with one data directory. */
        public RegisterBroker(
                String clusterId,
                int brokerId,
                String incarnationId,
                List<String> directoryIds,
                List<Endpoint> endpoints,
                String rack,
                long previousBrokerEpoch,
                String bootEvidence,
                boolean nothingCut,
                int minLevel,
                int maxLevel,
                List<ReplicaReport> reports,
                DirectoryState directory) {
            this(
                    clusterId,
                    brokerId,
                    incarnationId,
                    directoryIds,
                    endpoints,
                    rack,
                    previousBrokerEpoch,
                    bootEvidence,
                    nothingCut,
                    minLevel,
                    maxLevel,
                    reports,
                    directory,
                    DiskReport.All.NONE,
                    FileDefaults.UNKNOWN,
                    -1);
        }

        /** Registers a broker of this version. A single directory needs no list of disks. */
        public static RegisterBroker of(
                String clusterId,
                int brokerId,
                String incarnationId,
                List<Endpoint> endpoints,
                String rack,
                DiskReport.All all) {
            boolean single = all.complete() && all.disks().size() == 1;
            DiskReport only = single
                    ? all.disks().get(0)
                    : new DiskReport(all.disks().get(0).disk(), List.of());
            return new RegisterBroker(
                    clusterId,
                    brokerId,
                    incarnationId,
                    all.disks().stream().map(one -> one.disk().id()).toList(),
                    endpoints,
                    rack,
                    only.previousBrokerEpoch(),
                    single ? only.disk().evidence() : "",
                    only.nothingCut(),
                    MetadataLevel.LOWEST,
                    MetadataLevel.LATEST,
                    only.logs(),
                    only.doubts(),
                    single ? DiskReport.All.NONE : all,
                    FileDefaults.UNKNOWN,
                    -1);
        }

        public RegisterBroker with(FileDefaults defaults) {
            return with(defaults, lastAnswer);
        }

        /** Returns the request that the process sends after this answer. */
        public RegisterBroker after(QuorumReply.Answer answer) {
            return with(fileDefaults, Math.max(lastAnswer, answer.index()));
        }

        private RegisterBroker with(FileDefaults defaults, long answerIndex) {
            return new RegisterBroker(
                    clusterId,
                    brokerId,
                    incarnationId,
                    directoryIds,
                    endpoints,
                    rack,
                    previousBrokerEpoch,
                    bootEvidence,
                    nothingCut,
                    minLevel,
                    maxLevel,
                    reports,
                    directory,
                    disks,
                    defaults,
                    answerIndex);
        }

        /** The readable directories, in whichever form they were told. */
        public List<DiskReport> everyDisk() {
            return !disks.disks().isEmpty()
                    ? disks.disks()
                    : List.of(new DiskReport(
                            BrokerDisks.only(brokerId, directoryIds.get(0), bootEvidence)
                                    .disks()
                                    .get(0),
                            previousBrokerEpoch,
                            nothingCut,
                            directory,
                            reports));
        }
    }

    /**
     * The evidence that a broker itself has against its data directory (B1).
     *
     * @param lastEpoch broker epoch under which the directory was last used, -1 if unknown. If the controllers know a
     *     later one, the directory may be an older copy
     * @param doubted logs that miss records which they are known to have held, or may miss some since a loss of power
     * @param incarnations the processes that have asked to register with the directory since {@code lastEpoch}, and
     *     have ended before they stored a broker epoch. None of them has written to a log
     */
    record DirectoryState(long lastEpoch, List<LogRef> doubted, List<String> incarnations) {
        public static final DirectoryState UNKNOWN = new DirectoryState(-1, List.of());

        public DirectoryState {
            doubted = List.copyOf(doubted);
            incarnations = List.copyOf(incarnations);
        }

        public DirectoryState(long lastEpoch, List<LogRef> doubted) {
            this(lastEpoch, doubted, List.of());
        }

        /** True if the directory is as that registered incarnation has left it, and not an older copy. */
        public boolean wasLeftBy(BrokerState registered) {
            return lastEpoch == registered.epoch() || incarnations.contains(registered.incarnationId());
        }
    }

    /** A log by the name of its directory. It can belong to an earlier topic with the same name. */
    record LogRef(String topic, int partition) {
        @Override
        public String toString() {
            return topic + "-" + partition;
        }
    }

    /**
     * Fences brokers whose sessions expired or that asked for it, all by one decision (B4).
     *
     * @param rest true if this only continues an earlier fence that was too large for one entry; brokers that are
     *     unfenced by now stay so
     */
    record FenceBrokers(List<BrokerRef> brokers, String reason, boolean rest) implements QuorumCommand, Duty {
        public FenceBrokers(List<BrokerRef> brokers, String reason) {
            this(brokers, reason, false);
        }
    }

    record UnfenceBroker(BrokerRef broker) implements QuorumCommand, Duty {}

    /** Begins or continues the controlled shutdown of a broker (R7.21). */
    record ShutDownBroker(BrokerRef broker) implements QuorumCommand, Duty {}

    /** One incarnation of a broker. */
    record BrokerRef(int brokerId, long brokerEpoch) {}

    record CreateTopics(List<NewTopic> topics, boolean validateOnly, String client) implements QuorumCommand {}

    /**
     * @param partitions -1 for the default; must be -1 with an assignment; {@code replicationFactor} likewise
     * @param assignment replicas of partition 0, 1, ...; empty for automatic placement
     */
    record NewTopic(
            String name,
            int partitions,
            int replicationFactor,
            List<List<Integer>> assignment,
            Map<String, String> configs) {
        @Override
        public String toString() {
            return "NewTopic[name=" + name + ", partitions=" + partitions + ", replicationFactor=" + replicationFactor
                    + ", assignment=" + assignment + ", configs=" + Secret.hideValues(configs) + "]";
        }
    }

    /** Deletes topics, given by id (with the name "") or by name (with the id zero). */
    record DeleteTopics(List<TopicRef> topics, String client) implements QuorumCommand {}

    record TopicRef(String name, TopicId topicId) {}

    /**
     * Brings a hidden topic back (R7.85).
     *
     * @param replace true if a topic that has the name is hidden in turn
     * @param offsetsMs how long the saved offsets stay from now on
     */
    record RestoreTopic(Deletion.Ref deletion, String name, boolean replace, long offsetsMs, String client)
            implements QuorumCommand {}

    /** Erases hidden topics, and the saved offsets of restored ones (R7.87). The active controller gives a reason. */
    record PurgeTopics(List<Deletion.Ref> deletions, String reason, String client) implements QuorumCommand {}

    record SaveOffsets(TopicId topicId, List<SavedOffset> offsets) implements QuorumCommand {}

    /** The commands of backups and restores. Each carries a {@link BackupOrder} to the controllers. */
    sealed interface OfBackup extends QuorumCommand {
        String client();
    }

    record NoteBackup(BackupOrder.Note order, int topics, int clusterTopics, String client) implements OfBackup {
        /** Notes a backup whose numbers of topics are unknown. */
        public NoteBackup(BackupOrder.Note order, String client) {
            this(order, 0, 0, client);
        }
    }

    record BeginRestore(BackupOrder.Begin order, String client) implements OfBackup {}

    /** @param offsetsMs how long the saved offsets stay from now on */
    record NameTopics(Map<TopicId, Long> epochSums, boolean replace, long offsetsMs, String client)
            implements OfBackup {}

    /** @param secret random; becomes the cluster's secret if this is the first credential */
    record RestoreUser(UserScramCredentialSet credential, Secret secret, String client) implements OfBackup {}

    record FinishRestore(String key, String client) implements OfBackup {}

    /** Carries an order of the mirror tool or of the driver. */
    record OrderMirror(MirrorOrder order, String client) implements QuorumCommand {}

    /** The commands of brokers about the cold tier. */
    sealed interface OfTier extends QuorumCommand {
        int brokerId();

        long brokerEpoch();
    }

    /** Gives the cluster the id of its store. The first id stays, and another one is refused (H5). */
    record SetStoreId(int brokerId, long brokerEpoch, String storeId) implements OfTier {}

    /** Commits the next pointers of partitions that the broker leads, each by itself (H7). The reply has a row for each. */
    record CommitPointers(int brokerId, long brokerEpoch, List<PointerCommit> partitions) implements OfTier {
        /** Most partitions in one command, also in an {@link AdoptPointers}. */
        public static final int MAX_ROWS = 2_000;
    }

    record PointerCommit(PartitionId id, int leaderEpoch, TierPointer pointer) {}

    /** Removes the notes of erased topics, after the broker has emptied their prefixes for the last time (H13). */
    record ForgetErased(int brokerId, long brokerEpoch, List<TopicId> topics) implements OfTier {}

    /**
     * Commits pointers to manifests that are newer than the metadata, on an operator's order (H15). The reply has a row
     * for each.
     *
     * @param storeId the id of the store in which the manifests were found; the cluster takes it if it has none
     */
    record AdoptPointers(String storeId, List<Adoption> partitions, String client) implements QuorumCommand {}

    /** @param expectedNumber the number of the pointer that is replaced */
    record Adoption(PartitionId id, long expectedNumber, TierPointer pointer) {}

    /** The moves of the balancer that have the same cause (R7.121). */
    record MoveReplicas(List<ReplicaMove> moves, String why) implements QuorumCommand, Duty {}

    /**
     * @param reason NONE cancels the move, and LEADERS only exchanges the places of two replicas
     * @param directory the id of the target's directory that has room for the new replica; "" for any
     */
    record ReplicaMove(PartitionId id, int partitionEpoch, int from, int to, MoveReason reason, String directory) {
        /** Leaves the directory of the new replica to the controller. */
        public ReplicaMove(PartitionId id, int partitionEpoch, int from, int to, MoveReason reason) {
            this(id, partitionEpoch, from, to, reason, "");
        }
    }

    record RetireBroker(int brokerId, boolean retiring, String client) implements QuorumCommand {}

    /** Leaves the partitions of a topic to the balancer; those of all topics if the name is empty. */
    record Unpin(String topic, String client) implements QuorumCommand {}

    /** Carries an order of {@code tidemark apply}. */
    record Apply(ApplyOrder order, String client) implements QuorumCommand {}

    /**
     * Removes {@link LossNotice}s (R7.75).
     *
     * @param topic empty for all topics
     * @param partition -1 for all partitions
     * @param upToIndex the index of the newest notice that the operator has seen; later ones stay
     */
    record DismissLosses(String topic, int partition, long upToIndex, String client) implements QuorumCommand {}

    record CreatePartitions(List<Growth> topics, boolean validateOnly, String client) implements QuorumCommand {}

    /** {@code count} is the new total; {@code assignment} has the replicas of the added partitions or is empty. */
    record Growth(String name, int count, List<List<Integer>> assignment) {}

    /**
     * Changes dynamic configurations. Each resource is changed completely or not at all, independently of the others.
     */
    record AlterConfigs(List<ConfigChange> changes, boolean validateOnly, String client) implements QuorumCommand {}

    /** @param replace true if keys without an edit return to their defaults */
    record ConfigChange(ConfigResource resource, boolean replace, List<ConfigEdit> edits) {}

    /**
     * @param kind APPEND and SUBTRACT are for lists with commas between the items
     * @param value "" if the key is deleted
     */
    record ConfigEdit(Kind kind, String key, String value) {
        /** The kind of change to the key. */
        public enum Kind {
            SET,
            DELETE,
            APPEND,
            SUBTRACT
        }

        @Override
        public String toString() {
            return "ConfigEdit[kind=" + kind + ", key=" + key + ", value=" + Secret.HIDDEN + "]";
        }
    }

    /**
     * Elects the preferred replica as the leader of each partition. If {@code unclean}, elects any replica instead, but
     * only for partitions without a leader (R7.70).
     */
    record ElectLeaders(List<PartitionId> partitions, boolean unclean, String client) implements QuorumCommand {}

    /**
     * Assigns other replicas to partitions, or cancels reassignments in progress (R7.60-R7.62).
     *
     * @param allowReplicationFactorChange true if the number of replicas may change
     */
    record AlterReassignments(List<Reassignment> partitions, boolean allowReplicationFactorChange, String client)
            implements QuorumCommand {}

    /** @param target in order of preference; null cancels the reassignment in progress */
    record Reassignment(PartitionId id, List<Integer> target) {}

    /**
     * Elects leaders for many partitions: the preferred replicas; any replica where unclean elections are allowed
     * (R7.71, R7.72); or any replica that may lead a partition without a leader, if that was too much for one entry
     * before (R7.22, R7.35).
     */
    record BalanceLeaders(Balance kind) implements QuorumCommand, Duty {
        /** The three kinds of election. */
        public enum Balance {
            PREFERRED,
            UNCLEAN,
            LEADERLESS
        }
    }

    /** Removes a broker that will not return (R7.5). */
    record UnregisterBroker(int brokerId, String client) implements QuorumCommand {}

    record AlterPartition(int brokerId, long brokerEpoch, List<IsrProposal> partitions) implements QuorumCommand {}

    /** An ISR member with the broker epoch that the leader saw, -1 if unknown (R2.16). */
    record IsrMember(int brokerId, long brokerEpoch) {}

    /**
     * @param kind all kinds but a change repeat the committed ISR, and always increment PE
     *     (R7.53)
     * @param floor what the leader knows of the exposed records, NONE if nothing yet (B1 rule 2)
     * @param reason as text, for the log
     */
    record IsrProposal(
            PartitionId id,
            int leaderEpoch,
            int partitionEpoch,
            List<IsrMember> isr,
            boolean recovering,
            Kind kind,
            Floor floor,
            String reason) {
        /** See {@link IsrProposal}. */
        public enum Kind {
            CHANGE,
            REPORT,
            CANCEL,
            /** Asks that the first other member of the list leads, and that the sender leaves the ISR (B25). */
            HAND_OVER,
            /** Asks that the first of the two listed replicas leads, because it has records that the sender lacks (B26). */
            LONGER_LOG
        }

        /** The reason of a proposal that removes a slow replica. */
        public static String slow(int replica, String evidence) {
            return "replica " + replica + " is slow: " + evidence;
        }
    }

    /**
     * Reports all replicas of a broker that are out of service although the broker is alive (R7.24). A replica that was
     * in an earlier report and is not in this one is in service again.
     *
     * @param revision grows with every report of one incarnation, so that a delayed report has no effect
     */
    record ReportOutOfService(int brokerId, long brokerEpoch, long revision, List<FailedReplica> replicas)
            implements QuorumCommand {
        public ReportOutOfService {
            replicas = List.copyOf(replicas);
        }
    }

    /**
     * A replica that is out of service.
     *
     * @param offset of the record that the replica was reading when it failed, or the end of its log
     * @param reading true if it was reading that record. Otherwise it was about to append a record, which can get
     *     another offset from another leader
     * @param agoMs how long ago it failed
     * @param kept true if a controller has said that the replica keeps its role
     * @param reason as text, for the log
     */
    record FailedReplica(PartitionId id, long offset, boolean reading, long agoMs, boolean kept, String reason) {}

    /**
     * Asks for permission to delete a damaged log and to copy it again (R7.25).
     *
     * @param whole the replica that has intact copies of the damaged records
     * @param reason as text, for the log
     */
    record RenewReplica(int brokerId, long brokerEpoch, PartitionId id, int whole, String reason)
            implements QuorumCommand {}

    /**
     * Describes a broker's logs of the partitions that want its report: before an unclean election (R7.73), or after
     * one that the broker has won without a report (R7.74).
     */
    record ReportLogs(int brokerId, long brokerEpoch, List<ReportedLog> logs) implements QuorumCommand {}

    /**
     * @param leaderEpoch the epoch without a leader in which the replica was; its log does not change in that epoch.
     *     The winner of an election names its own epoch, and the high watermark with which it began that epoch
     */
    record ReportedLog(int leaderEpoch, ReplicaReport log) {}

    /** Elects the leaders of these partitions without waiting for further reports (R7.73). */
    record ElectFromReports(List<PartitionId> partitions) implements QuorumCommand, Duty {}

    /** Lets these partitions commit without the racks that they have lacked for their waiver's time (RK5). */
    record WaiveRacks(List<PartitionId> partitions) implements QuorumCommand, Duty {}

    /** Gives each of these partitions a further replica, or takes back one that cannot catch up (R7.134). */
    record AddReplicas(List<PartitionId> partitions) implements QuorumCommand, Duty {}

    /**
     * Reports the values of a controller's file that count for the whole cluster (R7.130).
     *
     * @param members the controllers whose files still count; empty if the sender does not know them
     */
    record NoteFile(int controllerId, Map<String, String> values, List<Integer> members) implements QuorumCommand {
        @Override
        public String toString() {
            return "NoteFile[controllerId=" + controllerId + ", values=" + Secret.hideValues(values) + ", members="
                    + members + "]";
        }
    }

    /**
     * Tells what the metadata log still says about the cluster's defaults that are older than level 7 (R7.132).
     *
     * @param copied the keys whose value the first entry has copied from a file
     * @param requested the keys whose value a request has set
     */
    record SettleOrigins(List<String> copied, List<String> requested) implements QuorumCommand {}

    /** Reports the {@code broker.rack} of a controller; the rack is empty if it has none any more (RK7). */
    record PlaceController(int controllerId, String rack) implements QuorumCommand {}

    /**
     * Reports all data directories of a running broker. One that is missing is gone for good, with its logs.
     *
     * @param revision grows with every report of one incarnation, so that a delayed report has no effect
     * @param sites where running replicas are, and where they are to move (D9)
     * @param reason as text, for the log
     */
    record ReportDisks(
            int brokerId,
            long brokerEpoch,
            long revision,
            List<DiskReport> disks,
            Map<PartitionId, Site> sites,
            String reason)
            implements QuorumCommand {}

    /** Places replicas of a directory that was given up in other directories of their broker (D8). */
    record RebuildReplicas(int brokerId, Map<PartitionId, Site> sites) implements QuorumCommand, Duty {}

    /** Reports the bytes that groups, transactional ids and producers take in the heap of a broker (R7.141). */
    record ReportHeap(int brokerId, long brokerEpoch, long bytes) implements QuorumCommand {}

    record AllocateProducerIds(int brokerId, long brokerEpoch) implements QuorumCommand {}

    /**
     * Writes the first entry of a new cluster: the metadata level, the cluster's default configuration and the first
     * users (U2.7).
     *
     * @param secret random; becomes the cluster's secret if there are first users
     */
    record Bootstrap(
            int level, Map<String, String> clusterConfigs, List<UserScramCredentialSet> firstUsers, Secret secret)
            implements QuorumCommand, Duty {
        /** Begins a cluster without users. */
        public Bootstrap(int level, Map<String, String> clusterConfigs) {
            this(level, clusterConfigs, List.of(), Secret.NONE);
        }

        @Override
        public String toString() {
            return "Bootstrap[level=" + level + ", clusterConfigs=" + Secret.hideValues(clusterConfigs)
                    + ", firstUsers=" + firstUsers + "]";
        }
    }

    /** Creates the ACLs that do not exist yet (U3.7). The sender draws their ids at random. */
    record CreateAcls(List<AclCreated> acls, String client) implements QuorumCommand, AccessChange {
        @Override
        public int rows() {
            return acls.size();
        }
    }

    /** Deletes every ACL that one of the filters selects (U3.7). */
    record DeleteAcls(List<AclFilter> filters, String client) implements QuorumCommand, AccessChange {
        @Override
        public int rows() {
            return filters.size();
        }
    }

    /**
     * Sets and removes SCRAM credentials (U2.5).
     *
     * @param secret random; becomes the cluster's secret if the command sets the first credential
     */
    record AlterScramCredentials(List<CredentialChange> changes, Secret secret, String client)
            implements QuorumCommand, AccessChange {
        @Override
        public int rows() {
            return changes.size();
        }
    }

    /** @param keys null removes the credential */
    record CredentialChange(ScramUser user, ScramKeys keys) {}

    /** Sets and removes client quotas (U5.3). */
    record AlterClientQuotas(List<QuotaChange> changes, boolean validateOnly, String client)
            implements QuorumCommand, AccessChange {
        @Override
        public int rows() {
            return changes.size();
        }
    }

    record QuotaChange(QuotaEntity entity, List<QuotaEdit> edits) {}

    /** @param value null removes the key */
    record QuotaEdit(String key, Double value) {}

    /**
     * Raises the level of a feature, on behalf of an administrator.
     *
     * @param voters the members of the quorum, each with the highest metadata level that it can read; 0 if it did not
     *     answer
     */
    record FinalizeLevel(String feature, int level, Map<Integer, Integer> voters, boolean validateOnly, String client)
            implements QuorumCommand {
        public FinalizeLevel {
            voters = Map.copyOf(voters);
        }
    }

    /** Writes an entry without records, which says that a node's metadata differed at {@code index} (R7.125). */
    record NoteDifference(Kind kind, int nodeId, long index) implements QuorumCommand {
        public enum Kind {
            /** A majority has outvoted the controller, which joins again. */
            CONTROLLER,
            /** The controller differs from another one, and no majority decides. */
            DISPUTE,
            /** A majority has outvoted the broker, which loads a new image. */
            BROKER
        }
    }

    /**
     * Writes an entry without records. On an idle log this finds followers that lost their disk. Brokers submit it too:
     * once a majority has committed it, the broker knows how long the log is.
     */
    record NoOp() implements QuorumCommand {}
}

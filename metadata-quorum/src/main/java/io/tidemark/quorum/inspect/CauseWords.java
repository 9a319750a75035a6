package io.tidemark.quorum.inspect;

import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.FenceReasons;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.MetadataRecord.BrokerFenced;
import io.tidemark.model.metadata.MetadataRecord.BrokerRegistered;
import io.tidemark.model.metadata.MetadataRecord.ConfigSet;
import io.tidemark.model.metadata.MetadataRecord.LevelFinalized;
import io.tidemark.model.metadata.RepairOrder;
import io.tidemark.model.metadata.Requester;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Puts the reason of an entry into words, as the first half of a sentence about a partition or the cluster. */
final class CauseWords {
    /** Separates the reasons of different partitions, and the count of omitted ones at the end. */
    private static final Pattern NEXT_PARTITION = Pattern.compile("; (?=[A-Za-z0-9_-]{22}-\\d+[ :]|and \\d+ more)");

    static final String NO_REASON = " requested a change";

    private CauseWords() {}

    /** Describes the reason for what happened to one partition. */
    static String of(MetadataEntry entry, long index, PartitionId partition) {
        MetadataEntry.Cause cause = entry.cause();
        return switch (cause.kind()) {
            case "AlterPartition" -> alter(cause, partition);
            case "CreateTopics" -> "created by " + client(cause);
            case "CreatePartitions" -> "added by " + client(cause);
            case "RestoreTopic" -> "topic restored by " + client(cause);
            case "NameTopics" -> "topic restored from a backup by " + client(cause);
            case "DeleteTopics" -> "topic deleted by " + client(cause);
            default -> of(entry, index);
        };
    }

    /** Describes the reason for an entry, in the same words for all partitions. */
    static String of(MetadataEntry entry, long index) {
        MetadataEntry.Cause cause = entry.cause();
        return switch (cause.kind()) {
            case "FenceBrokers" -> fence(entry);
            case "UnfenceBroker" -> "broker " + cause.brokerId() + " is back: unfenced" + by(cause);
            case "ShutDownBroker" -> "broker " + cause.brokerId() + " shuts down (controlled shutdown)";
            case "RegisterBroker" -> register(entry, index);
            case "RenewReplica", "ReportOutOfService", "ReportDisks", "ReportLogs", "ReportHeap" ->
                "broker " + cause.brokerId() + " reports: " + cause.reason();
            case "BalanceLeaders",
                    "RebuildReplicas",
                    "ElectFromReports",
                    "WaiveRacks",
                    "PlaceController",
                    "NoteFile",
                    "SettleOrigins",
                    "AddReplicas" -> cause.reason();
            case "MoveReplicas" -> "the balancer " + cause.reason();
            case "Unpin" -> client(cause) + " left the placement to the balancer";
            case "MarkOwners" -> client(cause) + " noted what its files define";
            case "TryPlan" -> client(cause) + " checked a plan, without a change";
            case "SetReplicas" -> client(cause) + " set the replication factor";
            case "DismissLosses" -> client(cause) + " dismissed notices of records that may be missing";
            case "RetireBroker" -> client(cause) + retirement(entry);
            case "Bootstrap" -> "the history of the cluster begins" + firstUsers(entry);
            case "CreateAcls", "DeleteAcls", "AlterScramCredentials", "RestoreUser", "AlterClientQuotas" ->
                client(cause) + " " + EventWords.some(AccessWords.deeds(entry.records()), "; ");
            case "OrderMirror" -> client(cause) + " " + MirrorWords.deeds(entry);
            case "SetStoreId" -> "broker " + cause.brokerId() + " began to use the store of the cold tier";
            case "AdoptPointers" -> client(cause) + " adopted newer records in the store of the cold tier";
            case "ElectLeaders" -> client(cause) + " asked for an election";
            case "AlterReassignments" -> client(cause) + " asked for other replicas";
            case "AlterConfigs" ->
                client(cause) + " " + repairOrder(entry).orElse("changed the configuration: " + settings(entry));
            case "FinalizeLevel" -> client(cause) + " raised " + levels(entry);
            case "UnregisterBroker" -> brokers(unregistered(entry)) + " unregistered by " + client(cause);
            default -> other(cause);
        };
    }

    private static String retirement(MetadataEntry entry) {
        return entry.records().stream()
                .map(MetadataRecord.BrokerRetiring.class::cast)
                .map(record -> (record.retiring() ? " began" : " cancelled") + " the retirement of broker "
                        + record.brokerId())
                .collect(Collectors.joining());
    }

    private static String firstUsers(MetadataEntry entry) {
        List<String> deeds = AccessWords.deeds(entry.records());
        return deeds.isEmpty() ? "" : "; formatting " + EventWords.some(deeds, "; ");
    }

    static String client(MetadataEntry.Cause cause) {
        return Requester.parse(cause.client()).toString();
    }

    private static String other(MetadataEntry.Cause cause) {
        String who = cause.brokerId() >= 0
                ? " by broker " + cause.brokerId()
                : cause.client().isEmpty() ? "" : " by " + client(cause);
        return cause.kind() + who + (cause.reason().isEmpty() ? "" : ": " + cause.reason());
    }

    private static String by(MetadataEntry.Cause cause) {
        return cause.controllerId() < 0 ? "" : " by controller " + cause.controllerId();
    }

    private static String fence(MetadataEntry entry) {
        List<Integer> fenced = entry.records().stream()
                .filter(BrokerFenced.class::isInstance)
                .map(record -> ((BrokerFenced) record).brokerId())
                .toList();
        MetadataEntry.Cause cause = entry.cause();
        if (fenced.isEmpty()) {
            return "the consequences of an earlier fence continue";
        }
        boolean orderly = FenceReasons.isOrderly(cause.reason());
        return orderly
                ? brokers(fenced) + " fenced" + by(cause) + ": " + cause.reason()
                : brokers(fenced) + " lost: " + cause.reason() + "; fenced" + by(cause);
    }

    private static String brokers(List<Integer> ids) {
        return (ids.size() == 1 ? "broker " : "brokers ")
                + ids.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    private static List<Integer> unregistered(MetadataEntry entry) {
        return entry.records().stream()
                .filter(MetadataRecord.BrokerUnregistered.class::isInstance)
                .map(EntryFilter::brokerOf)
                .toList();
    }

    private static String register(MetadataEntry entry, long index) {
        MetadataEntry.Cause cause = entry.cause();
        boolean anew = entry.records().stream()
                .anyMatch(record -> record instanceof BrokerRegistered registered
                        && registered.epoch() == BrokerRegistered.THIS_INDEX);
        return "broker " + cause.brokerId() + " registers (epoch " + (anew ? index : cause.brokerEpoch()) + "): "
                + cause.reason();
    }

    /**
     * Finds the reason for one partition in the leader's list of reasons: "ID ISR [1] -> [1, 2]: caught up; ID ...".
     */
    private static String alter(MetadataEntry.Cause cause, PartitionId partition) {
        String who = "leader " + cause.brokerId();
        for (String reason : NEXT_PARTITION.split(cause.reason())) {
            if (reason.startsWith(partition + " ISR ")) {
                int words = reason.indexOf("]: ", reason.indexOf(" -> "));
                return words < 0 ? who + NO_REASON : who + ": " + reason.substring(words + 3);
            }
        }
        return who + NO_REASON;
    }

    /** Returns the id of the partition if the record gives or ends a {@link RepairOrder}, or else "". */
    static String repaired(MetadataRecord record) {
        return record instanceof ConfigSet set && set.key().startsWith(RepairOrder.PREFIX)
                ? set.key().substring(RepairOrder.PREFIX.length())
                : "";
    }

    private static Optional<String> repairOrder(MetadataEntry entry) {
        if (entry.records().size() == 1
                && entry.records().get(0) instanceof ConfigSet set
                && !repaired(set).isEmpty()) {
            return set.value() == null
                    ? Optional.of("ended the repair of " + repaired(set))
                    : RepairOrder.parse(set.value()).map(order -> order.words(repaired(set)));
        }
        return Optional.empty();
    }

    private static String settings(MetadataEntry entry) {
        return entry.records().stream()
                .filter(ConfigSet.class::isInstance)
                .map(ConfigSet.class::cast)
                .map(set -> set.key() + (set.value() == null ? " unset" : "=" + set.value()) + " for "
                        + StateSelection.nameOf(set.resource()))
                .collect(Collectors.joining(", "));
    }

    private static String levels(MetadataEntry entry) {
        return entry.records().stream()
                .filter(LevelFinalized.class::isInstance)
                .map(LevelFinalized.class::cast)
                .map(raised -> raised.feature() + " to " + raised.level())
                .collect(Collectors.joining(", "));
    }
}
